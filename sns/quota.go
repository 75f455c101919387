package sns

import "slices"

const (
	// quotaVersion is the state version from which a topic records its full queues.
	quotaVersion = 5
	// maxFullQueues bounds topic.fullQueues, and so the work of a publish. A topic with that many
	// rejects every publish, because it cannot record another one.
	maxFullQueues = 32
)

// StorageQuotas lets a publish check which storage quotas are exhausted.
type StorageQuotas interface {
	// AccountFull returns the quota of an account, and whether its usage has reached it.
	AccountFull(account string) (quota int, full bool)
	// QueueFull reports whether a queue accepts copies from a topic, and has reached its own
	// quota or that of its account.
	QueueFull(topic TopicKey, queue QueueARN) bool
	// AtQueueQuota reports whether a queue is undamaged and has reached its own quota.
	AtQueueQuota(queue QueueARN) bool
}

// noteIfFull records the subscription if the copy just delivered left its queue full. Later publishes check only the
// recorded subscriptions, however many the topic has.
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

// checkQuotas rejects a batch if the topic's account is at its storage quota, or if a message would be copied to a full
// queue. Duplicates store nothing, so they pass. It does not modify the topic.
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

// stillFull returns the subscriptions in t.fullQueues that still exist and whose queue is still full. It is read-only.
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

// fullReceiver returns a subscription with a full queue that would get a copy of e, or nil. If the step budget for
// evaluating filters runs out, it assumes that the next subscription matches.
func (t *topic) fullReceiver(at *Moment, fullQueues []SubscriptionID, e *PublishEntry, left *int) *subscription {
	if len(fullQueues) == maxFullQueues {
		return t.ids[fullQueues[0]]
	}
	var f fanOut
	f.stored.Message, _ = ParseMessage(e.Content) // the error is ignored, as in fanOut.parse
	for _, id := range fullQueues {
		if r := t.replayOf(id); r != nil && at.Now > r.end {
			continue // the subscription receives nothing after its replay's EndingPoint
		}
		if sub := t.ids[id]; *left == 0 && at.Version >= byteCostVersion || f.evaluate(at.Version, sub, left) == Matched {
			return sub
		}
	}
	return nil
}

// fullQueueError returns the error for a full queue. It omits the name of another account's queue, which the publisher
// may not be allowed to list.
func fullQueueError(t *topic, sub *subscription) *Error {
	if queue, _ := parseQueueARN(sub.endpoint); queue.Account == t.key.Account {
		return Refuse(OverLimit, ReasonQueueFull, queue.Account, queue.Name)
	}
	return Refuse(OverLimit, ReasonForeignQueueFull, t.key.Account)
}
