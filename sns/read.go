package sns

// Read is a Command that changes nothing, so State.Read can serve it without a log entry. Logs of state version 1 do
// contain reads, and State.Apply advances time for them as for any command.
type Read interface {
	Command
	readOnly()
}

// Read returns what Apply would return for q at time now, or at the time of the latest command if that is later. It
// does not modify the state.
func (s *State) Read(now Time, q Read) (Result, *Error) {
	result, err := q.apply(s, Moment{Now: max(now, s.now)})
	return result, err.bounded()
}

// Missing reports whether c refers to a topic that does not exist, so that Apply would change nothing. If so, it also
// returns the result that Apply would return. It is read-only.
func (s *State) Missing(c Command) (Result, *Error, bool) {
	_, creates := c.(CreateTopic)
	_, confirms := c.(ConfirmSubscription) // looked up by token, regardless of the topic that it names
	_, counts := c.(PublishEvents)         // must be applied, to count the events sent to a missing bus
	if key := c.Target(); creates || confirms || counts || key.Name == "" || s.Has(key) || key.isInternal() && worksOnTargets(c) {
		return nil, nil, false
	}
	// A private empty state gives the same result, and cannot race with concurrent readers.
	result, err := c.apply(new(State), Moment{})
	return result, err.bounded(), true
}
