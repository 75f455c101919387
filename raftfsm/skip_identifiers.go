package raftfsm

// SkipIdentifiers adds gap to every counter from which client-visible identifiers are derived, so that a restored state
// does not reissue identifiers from the history that it has lost. It changes no format, and so works in every state
// version.
//
// It is not a command: call it while no node is running, then take a snapshot and discard the machine. Bodies accepts a
// gap in its numbers only when it opens a snapshot.
func (m *Machine) SkipIdentifiers(gap uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.state.nextBody += gap
	for _, s := range m.state.services {
		s.SkipIdentifiers(gap)
	}
	m.identities.Store(m.state.identities.State)
}

// SkipReceipts advances only the counters that identify messages in receipt handles. More entries may be applied
// afterward, but an entry that deletes a message sent after the skip will not find it, because its number has shifted.
func (m *Machine) SkipReceipts(gap uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.state.queues.SkipIdentifiers(gap)
}
