package inspect

import (
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// originsPage is how many messages CountOrigins reads per acquisition of the state machine's lock.
const originsPage = 1000

// CountOrigins counts the oldest visible messages of a queue, up to limit, by their dead-letter source.
func CountOrigins(n Node, queue sqs.QueueKey, limit int) (counts map[sqs.QueueKey]int, ok bool) {
	counts = map[sqs.QueueKey]int{}
	now := n.Now()
	for page := (sqs.PeekResult{More: true}); page.More && limit > 0; limit -= len(page.Messages) {
		n.View(func(v raftfsm.View) {
			page, ok = v.Queues().Peek(queue, now, sqs.Visible, page.Next, min(limit, originsPage))
		})
		for i := range page.Messages {
			counts[page.Messages[i].DeadLetterSource]++
		}
	}
	return counts, ok
}
