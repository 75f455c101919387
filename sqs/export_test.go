package sqs

// SetSteps makes commands do so little that work is left over all the time.
func (s *State) SetSteps(n int) { s.steps = steps(n) }

// AppendTo appends all parts of the encoding, in the newest version.
func (z *Frozen) AppendTo(dst []byte) []byte {
	z.Encode(0, func(part []byte) { dst = append(dst, part...) })
	return dst
}

// HasNotedMessages includes messages that have expired but are not removed yet.
func (s *State) HasNotedMessages(key QueueKey) bool { return s.queues[key].hasNotedMessages() }
