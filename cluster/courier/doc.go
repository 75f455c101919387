// Package courier is the delivery worker. On the leader, it attempts the pending deliveries (jobs) of topics, and
// reports the outcomes through the log. The state machine decides when a job is due or has failed permanently; the
// worker only chooses which due job runs next. It starts from scratch in each term, and keeps nothing a later leader
// needs.
//
// # Scheduling
//
// Each subscription with jobs has an outbox in the replicated state, and a lane here with its own circuit breaker and
// rate limit. A lane with a due job queues in a line at its endpoint. A line with spare capacity queues in one of two
// shares of the total concurrency: one for healthy subscriptions, and a capped one for failing subscriptions, so that
// dead endpoints cannot starve the rest. All levels are served round-robin, and each account has slots of its own on
// top of both limits, so that its hanging endpoints cannot stall another account (endpoint.go). Functions also need a
// slot of a limit shared with other workers (function_slots.go). A lane whose function is denied or throttled queues nowhere
// until that changes (functions.go).
//
// One goroutine serves all these queues (dispatcher.go), so a waiting job costs neither a goroutine nor a timer. Each
// attempt runs in its own goroutine (attempt.go), and one more batches the reports into commands (reporter.go).
//
// The exception to the state machine's authority is a function's event that expires or whose handler keeps failing. The
// worker ends it (expiry.go, invocation.go), because only the worker can read the event to build the failure messages.
//
// # Invariants
//
//   - An attempt starts only while the leader lease is valid.
//   - A job is "taken" from the start of its attempt until its report is applied, and is not attempted again meanwhile.
//     A failover therefore repeats only taken jobs. Their number is bounded, so attempts stop when commits do.
//   - Only the worker reports a job as overdue, because only it knows which attempts are running. A message is
//     therefore never being delivered while it is dead-lettered.
//   - Subscriptions share concurrency limits, but not circuit breakers: one URL or relay may serve several tenants.
//
// # Lock order
//
// The state machine's lock is taken before dispatcher.mu. A scheduling round holds both and so blocks apply, which is
// why its work is bounded by roundSteps. Attempts and proposals run without either lock.
package courier
