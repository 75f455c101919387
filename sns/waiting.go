package sns

import (
	"slices"

	"holdfast.internal/internal/pure/share"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/pure/usage"
)

// Every limit on pending work has two levels. At the first, new work is rejected. Work that was already accepted
// continues up to the second, and then waits. An account that uses less than its share of a cluster-wide limit has
// higher levels, so that other accounts cannot block it.

const (
	// boundsVersion is the state version from which accepted work waits for storage quotas, waiting
	// events can be overtaken, and accounts have shares.
	boundsVersion = 6
	// maxOvershoot is how many messages already accepted work may add beyond a storage quota or MaxSubscriptionJobs
	// before it must wait.
	maxOvershoot = 1000
	// maxForwardedBytes limits the size of the unfinished fan-outs that targets have started. It applies per account,
	// separately to buses and to topics. Each target copies the event, so one event could otherwise exhaust memory.
	maxForwardedBytes = 4 << 20
)

// The levels of a cluster-wide limit, expressed as multiples of the limit.
const (
	forNewWork      = 1
	forAcceptedWork = 2
	forIdleTopic    = 3 // new work for a topic that has no backlog of its own
	forUrgent       = 3 // see PublishBatch.Urgent
	withinShare     = 2 // added to a pending delivery level for an account that is below its share
)

// atJobLimit reports whether the cluster has too many pending deliveries for an account to add more.
func (s *State) atJobLimit(at *Moment, account string, level int) bool {
	limit := s.jobLimits.total
	if s.jobs < level*limit {
		return false
	}
	return at.Version < boundsVersion || s.jobsOf(account) >= level*share.Limit(limit).Share() || s.jobs >= (level+withinShare)*limit
}

// hasTooManyJobs reports whether a publish could add pending deliveries beyond the cluster's limit.
func (s *State) hasTooManyJobs(at *Moment, t *topic) bool {
	return t.called > 0 && s.atJobLimit(at, t.key.Account, forNewWork)
}

// isBacklogged reports whether count more publishes of the given total size would exceed the limits on unfinished
// fan-outs. Buses can fill twice maxUnfinishedBytes and then wait for hours, so a topic without a backlog of its own
// has a higher limit.
func (s *State) isBacklogged(at *Moment, t *topic, count, size int) bool {
	level := forNewWork
	if len(t.fanOuts) == 0 && at.Version >= targetVersion {
		level = forIdleTopic
	}
	if at.Version >= boundsVersion && s.usage.OfClass(t.key.Account, usage.Unfinished).BodyBytes+size <= share.Limit(maxUnfinishedBytes).Share() {
		level = forIdleTopic * share.OverallFactor
	}
	return len(t.fanOuts)+count > maxUnfinished || s.waitingBytes()+size > level*maxUnfinishedBytes
}

// isCongested reports whether accepted events must wait for t's backlog of fan-outs. Its limits are twice those of
// isBacklogged, so that publishers cannot starve a bus.
func (s *State) isCongested(t *topic) bool {
	return len(t.fanOuts) >= forAcceptedWork*maxUnfinished || s.waitingBytes() >= forAcceptedWork*maxUnfinishedBytes
}

// mustWait reports whether an accepted event in t must wait for capacity before it is delivered to a target.
//
// Waiting cannot deadlock. An SNS topic waits only for consumers and endpoints. Only forwarded events can make others
// wait for a bus, and they overtake that bus's own events and never wait for a bus themselves.
func (s *State) mustWait(at *Moment, t *topic, state *targetState, forwarded bool) bool {
	if isOverdrawn(at, t.key.Account) {
		return true
	}
	switch state.destination.Kind {
	case target.Queue:
		queue := state.queue()
		return hasExcess(at) && at.Excess.QueueExcess(queue.Account, queue.Name) >= maxOvershoot && at.Quotas.QueueFull(t.key, queue)
	case target.Function:
		return s.atJobLimit(at, t.key.Account, forAcceptedWork)
	case target.Topic:
		dest := s.topics[state.topicKey()]
		return dest != nil && (!dest.damaged && s.topicIsOverfull(at, dest) || len(dest.fanOuts) > 0 && s.isCongested(dest) || s.holdsTooManyCopies(at, dest))
	case target.Bus:
		dest := s.internal[state.topicKey()]
		return dest != nil && !forwarded && (s.isCongested(dest) && dest.charged[ofForwarded].Count > 0 || s.holdsTooManyCopies(at, dest))
	}
	return false
}

// limitsAt returns the Moment with which to decide whether f must wait. For an urgent fan-out, no quota is exceeded.
func (f *fanOut) limitsAt(at *Moment) *Moment {
	if !f.urgent {
		return at
	}
	exempt := *at
	exempt.Excess = nil
	return &exempt
}

// holdsTooManyCopies reports whether dest's account has reached maxForwardedBytes. The limit is doubled if dest itself
// holds no fan-outs started by targets, so that another destination's backlog does not block it.
func (s *State) holdsTooManyCopies(at *Moment, dest *topic) bool {
	limit := maxForwardedBytes
	if dest.charged[ofForwarded].Count == 0 {
		limit *= 2
	}
	return at.Version >= boundsVersion && s.usage.Of(dest.key.Account, dest.kindOf(ofForwarded)).BodyBytes >= limit
}

// topicIsOverfull reports whether targets must stop publishing to a topic because its subscribed queues or its pending
// deliveries are too far over their limits.
func (s *State) topicIsOverfull(at *Moment, t *topic) bool {
	if t.called > 0 && s.atJobLimit(at, t.key.Account, forAcceptedWork) || len(t.outboxesWith(s.jobLimits.perSubscription+maxOvershoot)) > 0 {
		return true
	}
	return hasExcess(at) && slices.ContainsFunc(t.stillFull(at), func(id SubscriptionID) bool {
		queue, _ := parseQueueARN(t.ids[id].endpoint)
		return at.Excess.QueueExcess(queue.Account, queue.Name) >= maxOvershoot
	})
}

// waitsForJobs reports whether an SNS topic's fan-outs must wait because the cluster has too many pending deliveries.
// They never wait for a single queue or subscription, because each fan-out adds at most one message to it.
func (s *State) waitsForJobs(at *Moment, t *topic) bool {
	return t.fanOuts[0].fromTarget && t.called > 0 && s.atJobLimit(at, t.key.Account, forAcceptedWork)
}

func hasExcess(at *Moment) bool { return at.Version >= boundsVersion && at.Excess != nil }

// isOverdrawn reports whether an account exceeds its storage quota by maxOvershoot messages or more.
func isOverdrawn(at *Moment, account string) bool {
	return hasExcess(at) && at.Excess.AccountExcess(account) >= maxOvershoot
}

// noteFullOutbox records a subscription that has reached its limit of pending deliveries.
func (t *topic) noteFullOutbox(id SubscriptionID, limit int) {
	if slices.Contains(t.fullOutboxes, id) {
		return
	}
	if full := t.outboxesWith(limit); len(full) < maxFullQueues {
		t.fullOutboxes = append(full, id)
	}
}

// outboxesWith returns, in a new slice, the subscriptions in t.fullOutboxes with at least jobs pending deliveries.
func (t *topic) outboxesWith(jobs int) (ids []SubscriptionID) {
	for _, id := range t.fullOutboxes {
		if o := t.outbox(id); o != nil && t.ids[id] != nil && o.jobs.Len() >= jobs {
			ids = append(ids, id)
		}
	}
	return ids
}
