package sns

// DeleteTopic removes a topic and its subscriptions. It succeeds if the topic does not exist.
type DeleteTopic struct{ Topic TopicKey }

// Target implements Command.
func (c DeleteTopic) Target() TopicKey { return c.Topic }

func (c DeleteTopic) apply(s *State, at Moment) (Result, *Error) {
	t := s.topics[c.Topic]
	if t == nil {
		return Done{}, nil
	}
	if t.archives() {
		return nil, Refuse(InvalidState, ReasonTopicHasArchive)
	}
	s.deleteTopic(t, t.droppedWithTopic(at.Version))
	return Done{}, nil
}

func (s *State) deleteTopic(t *topic, dropped int) {
	if dropped > 0 {
		s.addEvent(Event{Kind: JobsDropped, Topic: t.key, Jobs: dropped})
	}
	s.schedule.Remove(t)
	s.dropArchive(t)
	s.dropFanOuts(t)
	s.leaveJobs(t)
	s.clearUsage(t)
	delete(s.topics, t.key)
	s.directory.Remove(t)
	delete(s.internal, t.key)
	s.all.Remove(t)
	s.leave(t)
}
