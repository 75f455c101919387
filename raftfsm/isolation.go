package raftfsm

import "fmt"

// isolate runs f, and reports a panic in it under that name instead of ending the process. It is
// for work that leaves no queue or topic half changed.
func (m *Machine) isolate(index uint64, name string, f func()) (panicked bool) {
	defer func() {
		if m.letPanic {
			return
		}
		if p := recover(); p != nil {
			m.report(PanicReport{Index: index, Command: name, Value: fmt.Sprint(p)})
			panicked = true
		}
	}()
	f()
	return false
}

// failOnPanic applies a command with apply, and turns a panic into InternalFailure.
func (m *Machine) failOnPanic(o *Outcome, c Command, apply func() error) {
	if m.isolate(o.Index, CommandName(c), func() { o.Err = apply() }) {
		o.Err = &errPanicked
	}
}
