package sns

// PauseEndpoints pauses every subscription with an external endpoint, confirmed or not. An unsubscribed one could not
// be resumed, so its pending UnsubscribeConfirmation is dropped instead. The work is unbounded, so call this only on a
// state that is not serving requests yet.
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

// Paused lists the paused subscriptions, ordered by topic. It is read-only.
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
