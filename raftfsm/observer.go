package raftfsm

// Observer receives the events that services emit (fsm.Entry.Emit) on one replica, in log order. Its methods run under
// the machine's lock, before AppliedIndex reaches View.Applied, so they must be quick and must not call the machine.
type Observer interface {
	// Emitted is called after each entry with events, also when the log is replayed.
	Emitted(v View, events []any)
	// Restored reports that a snapshot has replaced the entries up to v.Applied, whose events are lost.
	Restored(v View)
}

// Observe sets the observer. Call it before the first entry or snapshot.
func (m *Machine) Observe(o Observer) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.observer = o
}

func (e applying) Emit(event any) {
	if e.m.observer != nil {
		e.m.emitted = append(e.m.emitted, event)
	}
}

// flushEmitted gives the observer the events of the entry that was just applied.
func (m *Machine) flushEmitted() {
	if len(m.emitted) > 0 {
		m.observer.Emitted(View{&m.state, m}, m.emitted)
		m.emitted = nil
	}
}
