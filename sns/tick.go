package sns

// Tick does what time alone asks for: it goes on with publishes to many
// subscriptions and with redrives, and forgets deduplication ids, subscriptions that nobody
// confirmed, expired messages of archives, and what deleted topics have left behind. It takes a bounded number of
// steps; NextTick tells whether more is due. The events are valid until the next
// call.
func (s *State) Tick(at Moment) []Event {
	s.setTime(&at)
	s.sweep(sweptPerTick)
	kept := max(0, s.left-TickSteps)
	s.left -= kept
	s.continueFanOuts(&at, &s.left)
	s.left += kept
	for s.schedule.Next() <= at.Now && s.left > 0 {
		s.left--
		t := s.schedule.First()
		s.working = t.key
		s.left = max(0, s.left-t.dedup.Forget(at.Now, at.Rules.DedupWindow, forgottenPerTick))
		s.dropUnconfirmed(t, &s.left)
		s.dropDeparted(t, &s.left)
		s.left = max(0, s.left-t.trimArchive(at.Now))
		s.recount(t)
		s.recountTopic(t)
		s.reschedule(t)
	}
	s.runRedrives(&at, &s.left)
	s.working = TopicKey{}
	return s.events
}

// NextTick returns when Pulse next has something to do; false when it has nothing
// to wait for. It only reads.
func (s *State) NextTick() (Time, bool) {
	if s.nextFanOut() <= s.now || len(s.deleted) > 0 {
		return s.now, true
	}
	_, redrive := s.nextRedrive(false)
	if at := min(s.schedule.Next(), redrive, s.nextFanOut()); at != never {
		return at, true
	}
	return 0, false
}

// reschedule notes exactly when something of t ends.
func (s *State) reschedule(t *topic) {
	s.schedule.Remove(t)
	s.schedule.Note(t, t.dedup.Due(s.now, s.rules.DedupWindow))
	s.schedule.Note(t, t.trimDue(s.now))
	for sub := range t.unconfirmed.All {
		s.schedule.Note(t, sub.more.expires)
		break
	}
	if sub, ok := t.nextDeparted(); ok {
		s.schedule.Note(t, sub.more.expires)
	}
}
