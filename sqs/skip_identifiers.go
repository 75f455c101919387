package sqs

// SkipIdentifiers advances the incarnation counter and the sequence number of every queue by
// gap. Existing queues and messages keep their numbers. The work is not bounded: it is for a
// state that is being restored.
func (s *State) SkipIdentifiers(gap uint64) {
	s.lastIncarnation += gap
	for _, q := range s.directory {
		q.lastSequence += gap
	}
}
