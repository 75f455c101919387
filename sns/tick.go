package sns

// Tick performs time-driven work. It continues unfinished fan-outs and redrives, removes expired deduplication IDs,
// unconfirmed subscriptions and archived messages, and cleans up after deleted topics. Its steps are bounded, and
// NextTick reports whether more work is due. The events are valid until the next call.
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

// NextTick returns when Tick next has work to do, or false if nothing is scheduled. It is read-only.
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

// reschedule schedules t for the exact time of its next expiry of any kind.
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
