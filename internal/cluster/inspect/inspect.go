// Package inspect shows operators the queues and topics of one node's state. It changes nothing, and
// holds the state machine's lock for one page at a time, so that commands are not delayed.
package inspect

import (
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// Node provides read access to the replicated state and to cluster time.
type Node interface {
	View(func(raftfsm.View))
	Now() sqs.Time
}

// DeliveryWorker reports the status of pending deliveries that is not kept in the replicated state.
type DeliveryWorker interface {
	Running() map[sns.JobPlace]bool
	BreakerOpen(sns.SubscriptionKey, sns.Health) bool
}

// PendingDeliveries lists pending deliveries. Only the leader's delivery worker knows which of them are in progress.
func PendingDeliveries(n Node, w DeliveryWorker, q sns.JobQuery) (page sns.JobPage) {
	running, now := w.Running(), n.Now()
	n.View(func(v raftfsm.View) { page = v.Topics().Jobs(now, q, running) })
	for i := range page.Jobs {
		j := &page.Jobs[i]
		j.BreakerOpen = w.BreakerOpen(j.Subscription, j.Health)
	}
	return page
}
