package lambdaworker

import (
	"time"

	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// readQueue returns false if the queue does not exist or is damaged.
func (p *Poller) readQueue(key sqs.QueueKey) (q sqs.ReceiveStatus, ok bool) {
	now := p.node.Now()
	p.node.Machine.View(func(v raftfsm.View) { q, ok = v.Queues().ReceiveStatus(key, now) })
	return q, ok
}

// visibilityTimeout returns the timeout with which a mapping receives from a queue.
func (c *config) visibilityTimeout(q sqs.ReceiveStatus) time.Duration {
	needed := c.BatchingWindow + c.function.InvokeTimeout
	switch {
	case c.BatchingWindow > 0 && needed > q.VisibilityTimeout:
		return needed + 30*time.Second // as AWS does
	case q.VisibilityTimeout == 0: // no call could start
		return needed
	}
	return q.VisibilityTimeout
}
