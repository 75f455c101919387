package inspect

import (
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// CensusPage is how many queues are counted under the machine's lock at a time.
const CensusPage = 2000

// Queues describes all queues, in the order of their keys. Commands go on between its pages.
func Queues(n Node) []sqs.QueueCensus {
	var count int
	n.View(func(v raftfsm.View) { count = v.Queues().QueueCount() })
	queues := make([]sqs.QueueCensus, 0, count)
	for {
		had, now := len(queues), n.Now()
		n.View(func(v raftfsm.View) { queues = v.Queues().ContinueCensus(queues, CensusPage, now) })
		if len(queues)-had < CensusPage {
			return queues
		}
	}
}
