package sns

// Read is a Command that changes nothing, so that State.Read can answer it
// without an entry in the log. Logs of state version 1 hold questions; State.Apply
// moves time for them as for any command.
type Read interface {
	Command
	readOnly()
}

// Read answers a question as Apply would at now, or at the time of the latest
// command if that is later. It only reads.
func (s *State) Read(now Time, q Read) (Result, *Error) {
	result, err := q.apply(s, Moment{Now: max(now, s.now)})
	return result, err.bounded()
}

// Missing reports whether c is about a topic that does not exist, so that Apply would
// change nothing, and returns the answer that Apply would give. It only reads.
func (s *State) Missing(c Command) (Result, *Error, bool) {
	_, creates := c.(CreateTopic)
	_, confirms := c.(ConfirmSubscription) // goes by its token, whatever topic it names
	_, counts := c.(PublishEvents)         // the events of a missing bus
	if key := c.Target(); creates || confirms || counts || key.Name == "" || s.Has(key) || key.isInternal() && worksOnTargets(c) {
		return nil, nil, false
	}
	// The topic is as missing from an empty state, which nobody else reads.
	result, err := c.apply(new(State), Moment{})
	return result, err.bounded(), true
}
