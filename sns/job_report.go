package sns

import (
	"cmp"

	"holdfast.internal/internal/pure/target"
)

// ReportAttempts tells what became of jobs of any topics. A report about a job that is
// gone does nothing, so the command may be repeated.
type ReportAttempts struct{ Reports []Report }

// Report is the end of one attempt.
type Report struct {
	Subscription SubscriptionKey
	Job          uint64
	Attempt      uint32 // Job.Attempts when it began
	Verdict      Verdict
	Status       uint16 // of the answer; 0: there was none
	Detail       string // of a failure, in one short line
}

// Verdict says how an attempt ended.
type Verdict uint8

// The verdicts (SNS developer guide, "Message delivery retries").
const (
	Succeeded Verdict = iota + 1
	Retryable         // a server-side error
	Permanent         // a client-side error
	Overdue           // no attempt: the job has waited behind an open circuit breaker for too long, or reached its Expiry
)

// Target implements Command.
func (ReportAttempts) Target() TopicKey { return TopicKey{} }

// ReportAttemptsResult tells how far the command came.
type ReportAttemptsResult struct {
	// Applied counts reports from the first. Dead-letter queues whose access policies take
	// long leave the others to be sent again.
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

// settle decides what is next for a job, and returns the steps of its dead letter. A
// success ends the job, whichever attempt it was; anything else counts for the current
// attempt only.
func (s *State) settle(at *Moment, r *Report) (steps int) {
	o := s.Outbox(r.Subscription)
	if o == nil {
		return 0
	}
	j, ok := o.job(r.Job)
	if !ok || r.Verdict != Succeeded && r.Attempt != j.Attempts {
		return 0
	}
	if r.Verdict != Overdue {
		o.noteAttempt(s.now, j, r)
	}
	var why Outcome
	switch r.Verdict {
	case Succeeded:
		s.removeJob(o, j)
		s.finishTargetJob(at, o, target.Delivered)
		return 0
	case Retryable:
		o.policy = o.Policy(cmp.Or(o.policy, s.policy), at.Rules.HTTPPolicy)
		s.policy = o.policy
		j.Attempts, j.Status = j.Attempts+1, r.Status
		if delay, ok := o.policy.Retries.delay(int(j.Attempts)); ok {
			o.setDue(j, s.now.WindowEnd(jitter(delay, j)))
			return 0
		}
		why = RetriesExhausted
	case Overdue:
		why = WaitedTooLong
	default:
		why, j.Attempts, j.Status = PermanentFailure, j.Attempts+1, r.Status
	}
	s.removeJob(o, j)
	steps = s.failPermanently(at, o, j, why)
	s.drainTarget(at, o.topic, o.id)
	return steps
}

// noteAttempt counts an attempt, and keeps what it tells of the endpoint.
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
