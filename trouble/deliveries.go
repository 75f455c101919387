package trouble

import (
	"fmt"
	"slices"

	"holdfast.internal/sns"
)

// examineDeliveries reports a topic's stalled subscriptions: one finding for all paused subscriptions, and one for all
// that are behind an open circuit breaker.
func (r *Report) examineDeliveries(t *sns.Checkup) {
	paused := slices.DeleteFunc(slices.Clone(t.Stalled), func(s sns.Stalled) bool { return !s.Paused })
	if len(paused) > 0 {
		r.seen(subscriptionPaused, topicSubject(t), "", func(sh shell) (string, string) {
			arn := sh.arnOf(t.Topic, paused[0].Subscription)
			return fmt.Sprintf("The topic has %s paused by a restore or an operator, with %s. "+
					"New deliveries fail once a subscription has %d pending. The command resumes %s.",
					count(len(paused), "subscription"), pendingOf(paused), sns.MaxSubscriptionJobs, arn),
				sh.holdfast("topic", "resume", arn)
		})
	}
	open := slices.DeleteFunc(slices.Clone(t.Stalled), func(s sns.Stalled) bool { return s.Paused || !s.BreakerOpen })
	if len(open) > 0 {
		r.seen(breakerOpen, topicSubject(t), "", func(sh shell) (string, string) {
			return fmt.Sprintf("The topic has %s behind an open circuit breaker, with %s. The endpoint of %s keeps failing. "+
				"Fix the endpoint before the retries are exhausted.",
				count(len(open), "subscription"), pendingOf(open), sh.arnOf(t.Topic, open[0].Subscription)), sh.subscriptions(t.Topic.Name)
		})
	}
}

func pendingOf(stalled []sns.Stalled) string {
	n := 0
	for _, s := range stalled {
		n += s.Jobs
	}
	if n == 1 {
		return "1 pending delivery"
	}
	return fmt.Sprintf("%d pending deliveries", n)
}
