package cluster

import (
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// Resource is a queue or topic as this node has applied it, for decisions.
func (n *Node) Resource(key raftfsm.ResourceKey) *raftfsm.Resource { return n.machine.Resource(key) }

// Origins are the queues to which a move task without a destination may take messages, as far as
// this node has applied.
func (n *Node) Origins(source sqs.QueueKey) (origins []sqs.QueueKey) {
	n.machine.View(func(v raftfsm.View) { origins = v.Queues().Origins(source) })
	return origins
}
