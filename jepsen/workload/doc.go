// Package workload drives queues as applications do and records what it asked
// and was told in a history: producers, and consumers that delete, extend,
// release, forget and come back late.
//
// Its client is the AWS SDK without retries, and knows when a failed call certainly
// did nothing.
//
// The workloads of the Catalogue make their own queues under the prefix of an Env, say
// what a run must cover, and can be mixed. Those of queues need nothing but
// the API of SQS. A check sees only what a workload provokes, so each is tested against
// a reference model with the flaws that it is meant to find. Standard, FIFO and Register
// are for tests that bring their own queues.
//
// The workloads of topics subscribe queues of their own, and an HTTP endpoint in this
// process that records each attempt and misbehaves by the seed (endpoint_script.go).
//
// The workloads of queue controls and event source mappings also need the admin port, so the
// model does not run them; planted bugs (jepsen/mutants) test them instead.
//
// The workloads of event buses and schedules collect their queues as those of topics do.
package workload
