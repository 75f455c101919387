package sns

import "holdfast.internal/internal/pure/target"

// JobCounters count what has happened to the jobs of one topic and protocol.
type JobCounters struct {
	Attempts       uint64 // of confirmations, too
	FailedAttempts uint64
	Delivered      uint64 // notifications, as are all below
	Failed         uint64 // given up
	Redriven       uint64 // of those, in a dead-letter queue
	RedriveFailed  uint64 // and those that had one which did not take them
	Dropped        uint64 // by an operator, or with their subscription
}

// all are the counters in the order of their encoding.
func (c *JobCounters) all() [7]*uint64 {
	return [...]*uint64{&c.Attempts, &c.FailedAttempts, &c.Delivered, &c.Failed, &c.Redriven, &c.RedriveFailed, &c.Dropped}
}

// JobCensus describes the jobs of one topic and protocol.
type JobCensus struct {
	Topic     TopicKey
	Protocol  Protocol
	Jobs      int
	Paused    int  // subscriptions
	OldestDue Time // the earliest due time, which may be to come; 0: there is no job
	JobCounters
}

// JobCensus describes the jobs by topic and protocol, leaving out those of which there
// is nothing to tell. It only reads.
func (s *State) JobCensus() (census []JobCensus) {
	for t := range s.directory.All {
		if t.jobs == nil {
			continue
		}
		var byProtocol [SQS + 1]JobCensus
		for o := range t.jobs.outboxes.All {
			c := &byProtocol[o.subscription().protocol]
			c.Jobs += o.jobs.Len()
			first, _ := o.due.First()
			c.OldestDue = earlier(c.OldestDue, first.at)
			if o.paused {
				c.Paused++
			}
		}
		for p, counters := range t.jobs.counters {
			c := byProtocol[p]
			if c.JobCounters = counters; c != (JobCensus{}) {
				c.Topic, c.Protocol = t.key, Protocol(p)
				census = append(census, c)
			}
		}
	}
	return census
}

// earlier is the earlier of two times, of which 0 stands for none.
func earlier(a, b Time) Time {
	if a == 0 || b == 0 {
		return max(a, b)
	}
	return min(a, b)
}

// Deliveries is what there is to know about the deliveries to one subscription.
type Deliveries struct {
	Jobs   int
	Paused bool
	Silent bool // the EndingPoint of its ReplayPolicy has passed
	Health
	Token   string // the newest that confirms a pending subscription, unless it has expired
	Redrive RedriveProgress

	ConfirmationTried  bool
	ConfirmationFailed bool // the latest attempt to send one
}

// Deliveries describes those of a subscription; false if there is none. It only reads.
func (s *State) Deliveries(now Time, key SubscriptionKey) (d Deliveries, ok bool) {
	t := s.anyTopic(key.Topic)
	if t == nil || t.ids[key.ID] == nil {
		return d, false
	}
	if o := t.outbox(key.ID); o != nil {
		d = Deliveries{Jobs: o.jobs.Len(), Paused: o.paused, Health: o.health, Redrive: o.redrive.RedriveProgress}
		d.ConfirmationTried = o.confirmation.sentAt != 0
		d.ConfirmationFailed = d.ConfirmationTried && o.confirmation.sentAt == o.health.LastFailure.At
	}
	if r := t.replayOf(key.ID); r != nil {
		d.Silent = now > r.end
	}
	if sub := t.ids[key.ID]; sub.pending() && sub.newestToken().until > now {
		d.Token = sub.newestToken().token.String()
	}
	return d, true
}

// JobCount is the number of all jobs. It only reads.
func (s *State) JobCount() int { return s.jobs }

// Backlogs describes the unfinished fan-outs of each topic that has any. It only reads.
func (s *State) Backlogs() (list []target.Backlog) {
	for _, t := range s.unfinished {
		oldest := t.fanOuts[0]
		stored, _ := ParseStored(oldest.record) // as in fanOut.parse, which would write
		b := target.Backlog{Account: t.key.Account, Topic: t.key.Name, Count: len(t.fanOuts), Oldest: stored.At}
		for sub := range t.receivers.From(&subscription{number: oldest.waitsFor}) {
			if state := sub.target(); state != nil && sub.number == oldest.waitsFor {
				b.WaitsFor = state.Target
			}
			break
		}
		list = append(list, b)
	}
	return list
}
