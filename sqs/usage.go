package sqs

import "holdfast.internal/internal/pure/usage"

var (
	kindQueues   = &usage.Kind{Name: "queues", Class: usage.Definitions, Itemized: true}
	kindMessages = &usage.Kind{Name: "messages", Class: usage.Messages, Itemized: true}
)

// Estimated memory use per item, in bytes. TestMemory checks these against the heap.
const (
	queueMemory      = 1000
	runMemory        = 32 // per never-received message, although messages sent in the same millisecond can share a run
	recordMemory     = 80
	fifoRecordMemory = 90
	groupMemory      = 280
	fifoGroupMemory  = 130
	originMemory     = 320
	dedupMemory      = 48
)

// charge is a queue's current contribution to the usage ledger. It is a compact form of two usage.Amount values.
type charge struct {
	messages      int
	messageMemory int
	queueMemory   int32 // 0: the queue is not in the ledger
}

func (c charge) ofQueue() usage.Amount {
	return usage.Amount{Count: min(1, int(c.queueMemory)), Memory: int(c.queueMemory)}
}

func (c charge) ofMessages() usage.Amount {
	return usage.Amount{Count: c.messages, Memory: c.messageMemory, Bodies: c.messages}
}

// Usage returns the ledger of each account's queue and message usage. It is read-only.
func (s *State) Usage() *usage.Ledger { return &s.usage }

// StoredIn returns the number of messages in a queue that count against storage quotas. An expired message counts until
// a tick drops it. It is read-only.
func (s *State) StoredIn(key QueueKey) int {
	if q := s.queues[key]; q != nil {
		return q.charged.messages
	}
	return 0
}

// StoredBy returns the sum of StoredIn over the queues of an account. It is read-only.
func (s *State) StoredBy(account string) int { return s.usage.Of(account, kindMessages).Count }

// recount updates the usage of a queue's account. It must be called after every change to the queue.
func (s *State) recount(q *queue) {
	s.setUsage(q, charge{messages: q.held(), messageMemory: q.memory(), queueMemory: int32(q.definitionMemory())})
}

func (s *State) setUsage(q *queue, c charge) {
	s.usage.Change(q.key.Account, kindQueues, q.charged.ofQueue(), c.ofQueue())
	s.usage.Change(q.key.Account, kindMessages, q.charged.ofMessages(), c.ofMessages())
	q.charged = c
}

func (h *header) definitionMemory() int {
	c := &h.settings
	n := queueMemory + len(h.key.Name) + usage.PolicyMemory(c.policy) + len(c.kmsKey) + 2*(len(c.redriveText)+len(c.allowText))
	for i := range h.tags {
		n += usage.TagMemory(h.tags[i].Key, h.tags[i].Value)
	}
	return n
}

func (q *standardQueue) memory() int {
	m := &q.messages
	return (m.ready+m.delayed)*runMemory + int(m.records.used)*recordMemory + len(m.groups.ids)*groupMemory + len(m.origins.ids)*originMemory
}

func (q *fifoQueue) memory() int {
	f := q.fifo
	return int(f.records.used)*fifoRecordMemory + len(f.groups.names.ids)*fifoGroupMemory + len(f.origins.ids)*originMemory + f.dedup.Len()*dedupMemory
}

// addsMessages reports whether a send would store any of its entries.
func (q *queue) addsMessages(at Moment, entries []SendEntry) bool {
	for i := range entries {
		if e := &entries[i]; e.Size <= int(q.settings.maxSize) && !q.isDuplicate(at, e) {
			return true
		}
	}
	return false
}
