package sqs

import "slices"

// Origins are the queues to which a move task without a destination may take messages, in order:
// those that its messages came from, and those whose dead-letter queue it is. It only reads.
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
