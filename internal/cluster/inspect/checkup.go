package inspect

import (
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

const (
	// checkupPage is how many queues or topics are read per acquisition of the state machine's lock.
	checkupPage = 256

	// A checkup describes up to maxTopicRoutes subscriptions per topic. If the cluster has more than maxRoutes
	// subscriptions, maxRoutes is divided equally among the topics.
	maxTopicRoutes = 10_000
	maxRoutes      = 100_000
)

// Checkups returns health data for all queues and topics, without pausing commands. Topics are read first, so that a
// queue that is created and subscribed during the call is not reported as missing.
func Checkups(n Node, w DeliveryWorker) ([]*sqs.Checkup, []*sns.Checkup) {
	topics := topicCheckups(n)
	for _, t := range topics {
		for i := range t.Stalled {
			s := &t.Stalled[i]
			s.BreakerOpen = w.BreakerOpen(sns.SubscriptionKey{Topic: t.Topic, ID: s.Subscription}, s.Health)
		}
	}
	return queueCheckups(n), topics
}

func queueCheckups(n Node) (all []*sqs.Checkup) {
	var after sqs.QueueKey
	for {
		var page []*sqs.Checkup
		now := n.Now()
		n.View(func(v raftfsm.View) { page = v.Queues().Checkups(after, checkupPage, now, v.Settings().Rules) })
		if len(page) == 0 {
			return all
		}
		all, after = append(all, page...), page[len(page)-1].Queue
	}
}

func topicCheckups(n Node) (all []*sns.Checkup) {
	routes := maxTopicRoutes
	n.View(func(v raftfsm.View) {
		if totals := v.Topics().Totals(); totals.Confirmed > maxRoutes {
			routes = min(routes, max(1, maxRoutes/totals.Topics))
		}
	})
	var after sns.TopicKey
	for {
		var page []*sns.Checkup
		n.View(func(v raftfsm.View) { page = v.Topics().Checkups(after, checkupPage, routes) })
		if len(page) == 0 {
			return all
		}
		all, after = append(all, page...), page[len(page)-1].Topic
	}
}
