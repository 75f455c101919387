package trouble

import (
	"fmt"

	"holdfast.internal/sns"
)

// quotaPercent is the usage, as a percentage of a storage quota, at which the warning begins.
const quotaPercent = 80

// Storage is an account's usage and storage quotas, in messages. A quota of 0 means no limit.
type Storage struct {
	Messages, MaxMessages, MaxQueueMessages int
}

func isReached(used, quota int) bool { return quota > 0 && used >= quota }

// quotaKind returns the kind of finding to report if used is near or at the quota.
func quotaKind(used, quota int) (k kind, found bool) {
	if isReached(used, quota) {
		return quotaReached, true
	}
	return quotaNear, quota > 0 && float64(used) >= float64(quota)*quotaPercent/100
}

func (q *queue) stored() int { return q.Visible + q.InFlight + q.Delayed }

func (r *Report) examineAccountQuota(account string, s Storage) {
	k, found := quotaKind(s.Messages, s.MaxMessages)
	if !found {
		return
	}
	r.seen(k, Subject{AccountSubject, account, account}, "", func(sh shell) (string, string) {
		return fmt.Sprintf("The account stores %s, including pending deliveries and archives. At its quota of %d, sends and publishes "+
				"are rejected. Consume or purge messages, or have the operator raise --max-messages.", count(s.Messages, "message"), s.MaxMessages),
			sh.holdfast("queue", "list", "--account", account)
	})
}

func (r *Report) examineQueueQuota(q *queue) {
	quota := r.facts.Storage[q.Queue.Account].MaxQueueMessages
	k, found := quotaKind(q.stored(), quota)
	if !found {
		return
	}
	if q.holdsDeadLetters { // a full dead-letter queue still accepts dead letters
		k = quotaNear
	}
	r.seen(k, q.subject(), "", func(sh shell) (string, string) {
		return fmt.Sprintf("The queue stores %s. At its quota of %d, sends and the publishes that would reach it are rejected. "+
			"Consume or purge messages, or have the operator raise --max-queue-messages.", count(q.stored(), "message"), quota), sh.queue("show", q)
	})
}

// examineSubscribedQuotas reports the first subscribed queue whose quota makes the topic reject publishes. If the
// topic's own account is full, that is reported for the account instead.
func (r *Report) examineSubscribedQuotas(t *sns.Checkup) {
	if len(r.facts.Storage) == 0 {
		return
	}
	for i := range t.Routes {
		route := &t.Routes[i]
		q, s := r.queues[queueKey(route.Queue)], r.facts.Storage[route.Queue.Account]
		if q == nil || q.Damaged || route.Queue.Region != r.facts.Region {
			continue
		}
		full := isReached(q.stored(), s.MaxQueueMessages) || q.Queue.Account != t.Topic.Account && isReached(s.Messages, s.MaxMessages)
		if full && r.admits(q, r.policyOf(q), t.Topic) {
			r.seen(quotaReached, topicSubject(t), "", func(sh shell) (string, string) {
				return fmt.Sprintf("The subscribed queue %q has reached a storage quota, so publishes that would reach it are rejected. "+
					"Consume or purge its messages, or unsubscribe it.", q.Queue.Account+"/"+q.Queue.Name), sh.subscriptions(t.Topic.Name)
			})
			return
		}
	}
}
