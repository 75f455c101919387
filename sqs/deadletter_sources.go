package sqs

import (
	"cmp"
	"slices"
)

// ListDeadLetterSourceQueues lists, in key order, the queues whose RedrivePolicy currently names Queue.
type ListDeadLetterSourceQueues struct {
	Queue QueueKey
	After QueueKey // list only keys greater than this
	Limit int      // 1–1,000
}

// ListDeadLetterSourceQueuesResult lists queues in ascending order.
type ListDeadLetterSourceQueuesResult struct {
	Queues []QueueKey
	More   bool
}

// Target implements Command.
func (c ListDeadLetterSourceQueues) Target() QueueKey { return c.Queue }

func (ListDeadLetterSourceQueues) readOnly() {}

func (ListDeadLetterSourceQueuesResult) sqsResult() {}

func (c ListDeadLetterSourceQueues) apply(s *State, _ Moment) (Result, []Event, *Error) {
	if _, err := s.found(c.Queue); err != nil {
		return nil, nil, err
	}
	from := link{target: c.Queue, source: c.After}
	i, ok := slices.BinarySearchFunc(s.links, from, link.compare)
	if ok {
		i++
	}
	var r ListDeadLetterSourceQueuesResult
	for _, l := range s.links[i:] {
		if l.target != c.Queue {
			break
		}
		if len(r.Queues) >= c.Limit {
			r.More = true
			break
		}
		r.Queues = append(r.Queues, l.source)
	}
	return r, nil, nil
}

// link records that target is the dead-letter queue of source.
type link struct{ target, source QueueKey }

func (l link) compare(m link) int {
	return cmp.Or(l.target.compare(m.target), l.source.compare(m.source))
}

// link adds the queue's RedrivePolicy, if any, to the s.links index.
func (s *State) link(q *queue) {
	if q.settings.redriveText == "" {
		return
	}
	l := link{target: q.settings.redrive.Target, source: q.key}
	i, _ := slices.BinarySearchFunc(s.links, l, link.compare)
	s.links = slices.Insert(s.links, i, l)
}

// unlink removes the queue's RedrivePolicy from the s.links index.
func (s *State) unlink(q *queue) {
	l := link{target: q.settings.redrive.Target, source: q.key}
	if i, ok := slices.BinarySearchFunc(s.links, l, link.compare); ok {
		s.links = slices.Delete(s.links, i, i+1)
	}
}

// hasNotedMessages reports whether the queue holds dead letters from another service. Their sender, such as a one-time
// schedule, may no longer exist, so a move task must be able to move them.
func (q *queue) hasNotedMessages() bool {
	return slices.ContainsFunc(q.knownOrigins().entries, func(e nameEntry[origin]) bool { return e.name.isNoted() })
}

// isDeadLetterQueue reports whether any queue's RedrivePolicy names this queue.
func (s *State) isDeadLetterQueue(key QueueKey) bool {
	i, _ := slices.BinarySearchFunc(s.links, link{target: key}, link.compare)
	return i < len(s.links) && s.links[i].target == key
}

// Origins returns, sorted, the queues to which a move task without a destination may return a queue's messages: the
// queues that they came from, and the queues that use it as their dead-letter queue. It is read-only.
func (s *State) Origins(key QueueKey) (origins []QueueKey) {
	q := s.queues[key]
	if q == nil {
		return nil
	}
	for _, e := range q.knownOrigins().entries {
		if e.name.source != (QueueKey{}) {
			origins = append(origins, e.name.source)
		}
	}
	i, _ := slices.BinarySearchFunc(s.links, link{target: key}, link.compare)
	for ; i < len(s.links) && s.links[i].target == key; i++ {
		origins = append(origins, s.links[i].source)
	}
	slices.SortFunc(origins, QueueKey.compare)
	return slices.Compact(origins)
}

func (q *standardQueue) knownOrigins() *names[origin] { return &q.messages.origins }
func (q *fifoQueue) knownOrigins() *names[origin]     { return &q.fifo.origins }
