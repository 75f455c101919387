package sqs

// Read is a read-only Command, which State.Read can run without a log entry. Logs written at state version 1 do contain
// reads, and State.Apply advances time for them as for any other command.
type Read interface {
	Command
	readOnly()
}

// Read returns what Apply would return at now, or at the time of the latest command if that is later. It is read-only.
func (s *State) Read(now Time, q Read) (Result, *Error) {
	result, _, err := q.apply(s, Moment{Now: max(now, s.now)})
	return result, err
}

// Missing reports whether c targets a queue that does not exist, in which case Apply would change nothing. If so, it
// also returns the response that Apply would return. It is read-only.
func (s *State) Missing(c Command) (Result, *Error, bool) {
	key := c.Target()
	if _, creates := c.(CreateQueue); creates || key.Name == "" || s.Has(key) {
		return nil, nil, false
	}
	// Run c on a private, empty State. The queue is missing there too, so the response is the same.
	result, _, err := c.apply(new(State), Moment{})
	return result, err, true
}
