package sns

import (
	"cmp"

	"holdfast.internal/internal/pure/binding"
	"holdfast.internal/internal/pure/target"
)

// ReportAttempts records the outcomes of delivery attempts, which may belong to different topics. A report for a
// delivery that no longer exists is ignored, so the command is idempotent.
type ReportAttempts struct{ Reports []Report }

// Report is the outcome of one delivery attempt.
type Report struct {
	Subscription SubscriptionKey
	Job          uint64
	Attempt      uint32 // value of Job.Attempts when the attempt began
	Verdict      Verdict
	Status       uint16 // HTTP status of the response; 0: no response
	Detail       string // short one-line description of the failure
}

// Verdict classifies how a delivery attempt ended.
type Verdict uint8

// The verdicts (SNS developer guide, "Message delivery retries").
const (
	Succeeded Verdict = iota + 1
	Retryable         // a server-side error
	Permanent         // a client-side error
	Overdue           // not attempted: waited too long behind an open circuit breaker, or reached its Expiry

	// The remaining verdicts are for functions, and exist from binding.Version on.
	HandlerError // the function was reached, and its handler threw or timed out
	Exhausted    // not attempted: the event exceeds the function's maximum age or retry attempts
	Denied       // not attempted: the event expired while invoking the function was denied
	Throttled    // not attempted: the event expired while the function's reserved concurrency was zero
)

// Target implements Command.
func (ReportAttempts) Target() TopicKey { return TopicKey{} }

// ReportAttemptsResult reports how much of the command was applied.
type ReportAttemptsResult struct {
	// Applied is the number of leading reports that were applied. Expensive access policies of dead-letter queues can
	// exhaust the step budget, and the caller must then propose the remaining reports again.
	Applied int
}

func (ReportAttemptsResult) snsResult() {}

func (c ReportAttempts) apply(s *State, at Moment) (Result, *Error) {
	applied := 0
	for left := s.steps; applied < len(c.Reports) && left > 0; applied++ {
		r := &c.Reports[applied]
		s.working = r.Subscription.Topic
		left -= 1 + s.settle(&at, r)
	}
	s.working = TopicKey{}
	return ReportAttemptsResult{Applied: applied}, nil
}

// settle completes, reschedules or permanently fails the reported delivery, and returns the steps spent on
// dead-lettering. All retries are decided here, in the state machine, so their schedule survives a failover.
//
// The delivery worker only reports a verdict for each attempt. A retryable failure makes the job due again after the
// next delay of its RetrySchedule, which Outbox.Policy selects. Handler errors have their own schedule. Any other
// failure, or the end of the schedule, passes the job to failPermanently. A success of any attempt completes the
// delivery. Other verdicts count only for the current attempt, so a repeated report cannot use up a retry.
func (s *State) settle(at *Moment, r *Report) (steps int) {
	o := s.Outbox(r.Subscription)
	if o == nil {
		return 0
	}
	j, ok := o.job(r.Job)
	if !ok || r.Verdict != Succeeded && r.Attempt != j.Attempts {
		return 0
	}
	verdict := r.Verdict
	if verdict > Overdue && at.Version < binding.Version {
		verdict = Permanent // like any unknown verdict
	}
	if verdict == HandlerError {
		s.delayInvocation(at, o, j, r)
		return 0
	}
	if verdict < Overdue || verdict > Throttled {
		o.noteAttempt(s.now, j, r)
	}
	var why Outcome
	switch verdict {
	case Succeeded:
		s.removeJob(o, j)
		s.finishTargetJob(at, o, target.Delivered)
		return 0
	case Retryable:
		o.policy = o.Policy(cmp.Or(o.policy, s.policy), at.Rules.HTTPPolicy)
		s.policy = o.policy
		j.Attempts, j.Status = j.Attempts+1, r.Status
		if delay, ok := o.policy.Retries.delay(int(j.Attempts) - int(j.HandlerErrors)); ok {
			o.setDue(j, s.now.WindowEnd(jitter(delay, j)))
			return 0
		}
		why = RetriesExhausted
	case Overdue:
		why = WaitedTooLong
	case Exhausted, Denied, Throttled:
		why = verdict.endsInvocation(j)
	default:
		why, j.Attempts, j.Status = PermanentFailure, j.Attempts+1, r.Status
	}
	s.removeJob(o, j)
	steps = s.failPermanently(at, o, j, why)
	s.drainTarget(at, o.topic, o.id)
	return steps
}

// noteAttempt counts a delivery attempt and updates the endpoint's health.
func (o *Outbox) noteAttempt(now Time, j Job, r *Report) {
	counters, h := o.counters(), &o.health
	counters.Attempts++
	if j.Kind != Notification {
		o.confirmation.sentAt = now
	}
	if r.Verdict == Succeeded {
		h.Failures, h.FailingSince = 0, 0
		if j.Kind == Notification {
			counters.Delivered++
		}
		return
	}
	counters.FailedAttempts++
	h.LastFailure = Failure{At: now, Status: r.Status, Detail: r.Detail}
	if r.Verdict == Retryable {
		if h.Failures == 0 {
			h.FailingSince = now
		}
		h.Failures++
	}
}
