package sqs

// SetSteps lowers the step budget per command, so that commands regularly leave work unfinished.
func (s *State) SetSteps(n int) { s.steps = steps(n) }

// AppendTo appends the complete snapshot encoding to dst, in the newest state version.
func (z *Frozen) AppendTo(dst []byte) []byte {
	z.Encode(0, func(part []byte) { dst = append(dst, part...) })
	return dst
}

// HasNotedMessages reports whether any message has a Copy.Note, including expired messages not yet removed.
func (s *State) HasNotedMessages(key QueueKey) bool { return s.queues[key].hasNotedMessages() }
