package sns

import "slices"

const (
	// quotaVersion is the state version from which a topic records its full queues.
	quotaVersion = 5
	// maxFullQueues bounds topic.fullQueues, and so the work of a publish. A topic with that many
	// rejects every publish, because it cannot record another one.
	maxFullQueues = 32
)

// StorageQuotas tells a publish which storage quotas are used up.
type StorageQuotas interface {
	// AccountFull returns the quota of an account, and whether its usage has reached it.
	AccountFull(account string) (quota int, full bool)
	// QueueFull reports whether a queue accepts copies from a topic, and has reached its own
	// quota or that of its account.
	QueueFull(topic TopicKey, queue QueueARN) bool
	// AtQueueQuota reports whether a queue is undamaged and has reached its own quota.
	AtQueueQuota(queue QueueARN) bool
}

// noteIfFull records a subscription whose queue has just taken a copy, if that queue is now full.
// Later publishes check only the recorded subscriptions, however many the topic has.
func (t *topic) noteIfFull(at *Moment, sub *subscription, queue QueueARN) {
	if at.Quotas == nil || len(t.fullQueues) == maxFullQueues || slices.Contains(t.fullQueues, sub.id) {
		return
	}
	if at.Quotas.QueueFull(t.key, queue) {
		t.noteFull(sub.id)
	}
}

func (t *topic) noteFull(id SubscriptionID) {
	if len(t.fullQueues) < maxFullQueues && !slices.Contains(t.fullQueues, id) {
		t.fullQueues = append(slices.Clip(t.fullQueues), id)
	}
}

// checkQuotas rejects a batch with a new message if the topic's account is full, or if that
// message would be copied to a full queue. Duplicates store nothing, so they pass. It only reads.
func (t *topic) checkQuotas(at *Moment, fullQueues []SubscriptionID, entries []PublishEntry, left *int) *Error {
	if at.Quotas == nil {
		return nil
	}
	quota, accountFull := at.Quotas.AccountFull(t.key.Account)
	if !accountFull && len(fullQueues) == 0 {
		return nil
	}
	budget := maxCheckSteps
	defer func() { spend(left, maxCheckSteps-budget) }()
	for i := range entries {
		if _, _, duplicate := t.original(at, &entries[i]); duplicate {
			continue
		}
		if accountFull {
			return Refuse(OverLimit, ReasonAccountFull, t.key.Account, quota)
		}
		if sub := t.fullReceiver(at, fullQueues, &entries[i], &budget); sub != nil {
			return fullQueueError(t, sub)
		}
	}
	return nil
}

// stillFull returns those of fullQueues that still exist and whose queue is still full. It only reads.
func (t *topic) stillFull(at *Moment) []SubscriptionID {
	drained := func(id SubscriptionID) bool {
		sub := t.ids[id]
		if sub == nil || at.Quotas == nil {
			return true
		}
		queue, _ := parseQueueARN(sub.endpoint)
		return !at.Quotas.QueueFull(t.key, queue)
	}
	if slices.ContainsFunc(t.fullQueues, drained) {
		return slices.DeleteFunc(slices.Clone(t.fullQueues), drained)
	}
	return t.fullQueues
}

// fullReceiver returns a subscription with a full queue that would get a copy of e, or nil. Once no steps
// are left to find out, it assumes that the next one would.
func (t *topic) fullReceiver(at *Moment, fullQueues []SubscriptionID, e *PublishEntry, left *int) *subscription {
	if len(fullQueues) == maxFullQueues {
		return t.ids[fullQueues[0]]
	}
	var f fanOut
	f.stored.Message, _ = ParseMessage(e.Content) // as in fanOut.parse
	for _, id := range fullQueues {
		if r := t.replayOf(id); r != nil && at.Now > r.end {
			continue // it gets nothing after its EndingPoint
		}
		if sub := t.ids[id]; *left == 0 && at.Version >= byteCostVersion || f.evaluate(at.Version, sub, left) == Matched {
			return sub
		}
	}
	return nil
}

// fullQueueError does not name a queue of another account, which a publisher may not list.
func fullQueueError(t *topic, sub *subscription) *Error {
	if queue, _ := parseQueueARN(sub.endpoint); queue.Account == t.key.Account {
		return Refuse(OverLimit, ReasonQueueFull, queue.Account, queue.Name)
	}
	return Refuse(OverLimit, ReasonForeignQueueFull, t.key.Account)
}
