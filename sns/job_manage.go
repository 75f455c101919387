package sns

import "holdfast.internal/internal/pure/target"

// RetryJob makes a pending delivery due now. Its retry schedule continues from that attempt. (Not in AWS.)
type RetryJob struct {
	Subscription SubscriptionKey
	Job          uint64
}

// Target implements Command.
func (c RetryJob) Target() TopicKey { return c.Subscription.Topic }

func (c RetryJob) apply(s *State, _ Moment) (Result, *Error) {
	o, j, err := s.foundJob(c.Subscription, c.Job)
	if err != nil {
		return nil, err
	}
	o.setDue(j, min(j.DueAt, s.now))
	s.touch(o)
	return Done{}, nil
}

// RetryJobs applies RetryJob to the next MaxSteps pending deliveries of a subscription. (Not in AWS.)
type RetryJobs struct {
	Subscription SubscriptionKey
	After        uint64 // only jobs with higher numbers are retried
}

// RetryJobsResult reports the progress of a RetryJobs command.
type RetryJobsResult struct {
	Retried int    // number of jobs that were not already due
	Next    uint64 // RetryJobs.After for the next command; 0 if no jobs remain
}

// Target implements Command.
func (c RetryJobs) Target() TopicKey { return c.Subscription.Topic }

func (RetryJobsResult) snsResult() {}

func (c RetryJobs) apply(s *State, _ Moment) (Result, *Error) {
	o, err := s.managedOutbox(c.Subscription)
	if err != nil {
		return nil, err
	}
	var r RetryJobsResult
	var jobs []Job
	for j := range o.jobs.From(Job{Number: c.After + 1}) {
		if len(jobs) == s.steps {
			r.Next = j.Number - 1
			break
		}
		jobs = append(jobs, j)
	}
	for _, j := range jobs {
		if j.DueAt > s.now {
			o.setDue(j, s.now)
			r.Retried++
		}
	}
	s.touch(o)
	return r, nil
}

// DropJob deletes a pending delivery without dead-lettering it. (Not in AWS.)
type DropJob struct {
	Subscription SubscriptionKey
	Job          uint64
}

// Target implements Command.
func (c DropJob) Target() TopicKey { return c.Subscription.Topic }

func (c DropJob) apply(s *State, at Moment) (Result, *Error) {
	o, j, err := s.foundJob(c.Subscription, c.Job)
	if err != nil {
		return nil, err
	}
	s.removeJob(o, j)
	if j.Kind == Notification {
		o.counters().Dropped++
	}
	s.finishTargetJob(&at, o, target.Dropped)
	return Done{}, nil
}

// PauseSubscription pauses or resumes deliveries to a subscription. While it is paused, pending deliveries accumulate
// up to the subscription's limit. (Not in AWS.)
type PauseSubscription struct {
	Subscription SubscriptionKey
	Paused       bool
}

// Target implements Command.
func (c PauseSubscription) Target() TopicKey { return c.Subscription.Topic }

func (c PauseSubscription) apply(s *State, _ Moment) (Result, *Error) {
	o, err := s.managedOutbox(c.Subscription)
	if err != nil {
		return nil, err
	}
	if o.paused && !c.Paused {
		o.resumedAt = s.now
		s.touch(o)
	}
	o.paused = c.Paused
	s.releaseTarget(o.topic, o.id)
	return Done{}, nil
}

// managedOutbox returns a subscription's outbox, or an error if its protocol does not use pending deliveries.
func (s *State) managedOutbox(key SubscriptionKey) (*Outbox, *Error) {
	t, sub, err := s.foundAny(key)
	if err != nil {
		return nil, err
	}
	switch {
	case sub.protocol.called():
		return t.openOutbox(sub.id), nil
	case t.isInternal():
		return nil, Invalid(ReasonTargetHasNoJobs)
	}
	return nil, Invalid(ReasonProtocolHasNoJobs, sub.protocol)
}

func (s *State) foundJob(key SubscriptionKey, number uint64) (*Outbox, Job, *Error) {
	if o := s.Outbox(key); o != nil {
		if j, ok := o.job(number); ok {
			return o, j, nil
		}
	}
	return nil, Job{}, Refuse(NotFound, ReasonNoSuchJob)
}
