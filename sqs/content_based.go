package sqs

// DeduplicatesByContent reports whether a queue has ContentBasedDeduplication. It only reads.
func (s *State) DeduplicatesByContent(key QueueKey) bool {
	q := s.queues[key]
	return q != nil && q.settings.contentBased
}
