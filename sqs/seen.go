package sqs

// MaxSeenMessages bounds Seen.Messages.
const MaxSeenMessages = 100

// Seen is a precondition for a change: the state of the queue that the caller saw when deciding on it. (Not in AWS.)
type Seen struct {
	Incarnation uint64 // expected incarnation of the queue; 0 matches any
	Messages    []SeenMessage
}

// SeenMessage identifies a message that the caller saw, with its receive count at that time.
type SeenMessage struct {
	Sequence     uint64
	ReceiveCount int
}

// CheckSeen returns an error if the queue was deleted or recreated since it was seen, or if one of the seen messages
// has been removed or received since. It is read-only.
func (s *State) CheckSeen(key QueueKey, seen Seen, now Time) *Error {
	if q := s.queues[key]; seen.Incarnation != 0 && (q == nil || q.incarnation != seen.Incarnation) {
		return Invalid(ReasonQueueDeletedSince)
	}
	if _, err := s.sound(key); err != nil && len(seen.Messages) > 0 {
		return err
	}
	for _, m := range seen.Messages {
		switch page, _ := s.Peek(key, now, AnyState, max(m.Sequence, 1)-1, 1); {
		case len(page.Messages) == 0 || page.Messages[0].Sequence != m.Sequence:
			return Invalid(ReasonMessageLeftSince, m.Sequence)
		case page.Messages[0].ReceiveCount != m.ReceiveCount:
			return Invalid(ReasonMessageReceivedSince, m.Sequence)
		}
	}
	return nil
}
