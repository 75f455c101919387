package cluster

import (
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

// Topics describes all topics as of now, in the order of their keys.
func (n *Node) Topics() (topics []sns.TopicCensus) {
	n.machine.View(func(v raftfsm.View) { topics = v.Topics().Census() })
	return topics
}

// Topic describes one topic, and up to limit of its subscriptions behind a place;
// false when there is no such topic.
func (n *Node) Topic(key sns.TopicKey, after sns.SubscriptionPlace, limit int) (c sns.TopicCensus, page sns.ListSubscriptionsResult, ok bool) {
	n.machine.View(func(v raftfsm.View) { c, page, ok = v.Topics().Describe(key, after, limit) })
	return c, page, ok
}

// AskTopics answers a question from this node's state, however old that is.
func (n *Node) AskTopics(q sns.Question) (result sns.Result, refusal *sns.Error) {
	now := n.clock.Now()
	n.machine.View(func(v raftfsm.View) { result, refusal = v.Topics().Answer(now, q) })
	return result, refusal
}

// TryPublish tells from this node's state what would become of a message.
func (n *Node) TryPublish(q sns.TrialQuery) (trial *sns.Trial, refusal *sns.Error) {
	now := n.clock.Now()
	n.machine.View(func(v raftfsm.View) { trial, refusal = v.TryPublish(now, q) })
	return trial, refusal
}
