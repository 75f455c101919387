package raftfsm

// SkipIdentifiers advances every counter from which client-visible identifiers are made by gap,
// so that a restored state does not issue those of the history that it has lost. It changes
// values only, and so works in every state version.
//
// It is not a command: call it while no node runs, then take a snapshot and discard the machine.
// Bodies accepts a gap in its numbers only when it opens a snapshot.
func (m *Machine) SkipIdentifiers(gap uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.state.nextBody += gap
	for _, s := range m.state.services {
		s.SkipIdentifiers(gap)
	}
	m.identities.Store(m.state.identities.State)
}

// SkipReceipts advances only the counters by which receipt handles name messages. Entries may be
// applied afterwards, but those that delete a message numbered after the gap no longer find it.
func (m *Machine) SkipReceipts(gap uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.state.queues.SkipIdentifiers(gap)
}
