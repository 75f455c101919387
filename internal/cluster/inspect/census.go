package inspect

import (
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// CensusPage is how many queues are counted per acquisition of the state machine's lock.
const CensusPage = 2000

// Queues returns statistics for all queues in key order. It releases the lock between pages, so commands can run.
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
