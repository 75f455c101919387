package sns

// PauseEndpoints pauses every subscription whose endpoint is called, confirmed or not.
// One that has departed could not be resumed, so the notice of its departure is dropped.
// The work is not bounded: it is for a state that serves nobody yet.
func (s *State) PauseEndpoints() {
	for t := range s.all.All {
		for sub := range t.directory.All {
			if sub.protocol.called() {
				t.openOutbox(sub.id).paused = true
			}
		}
		if t.jobs == nil {
			continue
		}
		for sub := range t.jobs.departed.All {
			s.dropConfirmation(t.outbox(sub.id))
		}
	}
}

// Paused lists the subscriptions that are paused, by topic. It only reads.
func (s *State) Paused() (paused []SubscriptionKey) {
	for t := range s.all.All {
		if t.jobs == nil {
			continue
		}
		for o := range t.jobs.outboxes.All {
			if o.paused && o.departed == nil {
				paused = append(paused, o.key())
			}
		}
	}
	return paused
}
