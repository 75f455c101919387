package cluster

import (
	"holdfast.internal/internal/loss"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

const (
	// checkupPage is how much is read under the machine's lock at a time.
	checkupPage = 256

	// Up to maxTopicRoutes subscriptions of a topic are described. If the cluster has more
	// than maxRoutes, the topics get equal shares of that number.
	maxTopicRoutes = 10_000
	maxRoutes      = 100_000
)

// Checkups describes all queues and topics while commands go on. Topics are read first, so
// that a queue which is made and subscribed meanwhile does not seem to be missing.
func (n *Node) Checkups() ([]*sqs.Checkup, []*sns.Checkup) {
	topics := n.topicCheckups()
	for _, t := range topics {
		for i := range t.Stalled {
			s := &t.Stalled[i]
			s.BreakerOpen = n.courier.BreakerOpen(sns.SubscriptionKey{Topic: t.Topic, ID: s.Subscription}, s.Health)
		}
	}
	return n.queueCheckups(), topics
}

// RecentDrops lists the queues and topics that dropped messages in the last loss.Window.
func (n *Node) RecentDrops() []loss.Record {
	var ledger loss.Ledger
	n.machine.View(func(v raftfsm.View) { ledger = v.Losses() })
	return ledger.Recent(n.clock.Now()) // sorts, so apply must not wait for it
}

func (n *Node) queueCheckups() (all []*sqs.Checkup) {
	var after sqs.QueueKey
	for {
		var page []*sqs.Checkup
		now := n.clock.Now()
		n.machine.View(func(v raftfsm.View) { page = v.Queues().Checkups(after, checkupPage, now, v.Settings().Rules) })
		if len(page) == 0 {
			return all
		}
		all, after = append(all, page...), page[len(page)-1].Queue
	}
}

func (n *Node) topicCheckups() (all []*sns.Checkup) {
	routes := maxTopicRoutes
	n.machine.View(func(v raftfsm.View) {
		if totals := v.Topics().Totals(); totals.Confirmed > maxRoutes {
			routes = min(routes, max(1, maxRoutes/totals.Topics))
		}
	})
	var after sns.TopicKey
	for {
		var page []*sns.Checkup
		n.machine.View(func(v raftfsm.View) { page = v.Topics().Checkups(after, checkupPage, routes) })
		if len(page) == 0 {
			return all
		}
		all, after = append(all, page...), page[len(page)-1].Topic
	}
}
