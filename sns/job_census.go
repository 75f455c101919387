package sns

import "holdfast.internal/internal/pure/target"

// JobCounters count the attempts and outcomes of the deliveries of one topic and protocol.
type JobCounters struct {
	Attempts       uint64 // includes attempts to send confirmations
	FailedAttempts uint64
	Delivered      uint64 // this and the following counters exclude confirmations
	Failed         uint64 // deliveries that failed permanently
	Redriven       uint64 // failed deliveries that went to a dead-letter queue
	RedriveFailed  uint64 // failed deliveries that the dead-letter queue rejected
	Dropped        uint64 // deliveries dropped by an operator or with their subscription
}

// all returns pointers to the counters, in encoding order.
func (c *JobCounters) all() [7]*uint64 {
	return [...]*uint64{&c.Attempts, &c.FailedAttempts, &c.Delivered, &c.Failed, &c.Redriven, &c.RedriveFailed, &c.Dropped}
}

// JobCensus holds the delivery statistics of one topic and protocol.
type JobCensus struct {
	Topic     TopicKey
	Protocol  Protocol
	Jobs      int
	Paused    int  // number of paused subscriptions
	OldestDue Time // earliest due time, possibly in the future; 0 if no delivery is pending
	JobCounters
}

// JobCensus returns the delivery statistics by topic and protocol, omitting those that are all zero. It is read-only.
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

// earlier returns the earlier of two times, ignoring a time that is 0.
func earlier(a, b Time) Time {
	if a == 0 || b == 0 {
		return max(a, b)
	}
	return min(a, b)
}

// Deliveries describes the delivery status of one subscription.
type Deliveries struct {
	Jobs   int
	Paused bool
	Silent bool // the EndingPoint of the subscription's ReplayPolicy has passed
	Health
	Token   string // newest confirmation token of an unconfirmed subscription; empty if it has expired
	Redrive RedriveProgress

	ConfirmationTried  bool
	ConfirmationFailed bool // the latest attempt to send a confirmation failed
}

// Deliveries returns the delivery status of a subscription, or false if it does not exist. It is read-only.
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

// JobCount returns the total number of pending deliveries. It is read-only.
func (s *State) JobCount() int { return s.jobs }

// Backlogs describes the unfinished fan-outs of each topic that has any. It is read-only.
func (s *State) Backlogs() (list []target.Backlog) {
	for _, t := range s.unfinished {
		oldest := t.fanOuts[0]
		stored, _ := ParseStored(oldest.record) // fanOut.parse would modify the state, so it cannot be used here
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
