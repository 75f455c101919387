package raftfsm

import (
	"runtime/debug"

	"holdfast.internal/internal/lib/redact"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/sqs"
)

// catch runs f, and returns the value and stack of its panic, or nil.
func (m *Machine) catch(f func()) (report *PanicReport) {
	defer func() {
		if m.letPanic {
			return
		}
		if p := recover(); p != nil {
			report = &PanicReport{Value: redact.Panic(p), Stack: string(debug.Stack())}
		}
	}()
	f()
	return nil
}

// isolateResource runs f. If f panics, it calls damage to take the affected resource out of service, and records the
// panic under name instead of exiting. Apply is deterministic, so all replicas do the same.
func (m *Machine) isolateResource(index uint64, name string, f func(), damage func() fsm.ResourceID) (panicked bool) {
	report := m.catch(f)
	if report == nil {
		return false
	}
	id := damage()
	m.resources.Delete(KeyOf(id))
	report.Index, report.Command, report.Queue = index, name, sqs.QueueKey{Account: id.Account, Name: id.Name}
	m.lastPanic.Store(report)
	m.panics.Add(1)
	return true
}

// isolate is like isolateResource, for work that cannot leave a resource inconsistent.
func (m *Machine) isolate(index uint64, name string, f func()) (panicked bool) {
	return m.isolateResource(index, name, f, func() fsm.ResourceID { return fsm.ResourceID{} })
}

// isolateQueue is like isolateResource, for a call into a queue outside a command. A panic marks the queue damaged.
func (m *Machine) isolateQueue(name string, queue sqs.QueueKey, f func() *sqs.Error) (err *sqs.Error) {
	if m.isolateResource(m.entryIndex, name, func() { err = f() }, func() fsm.ResourceID { return queueState{m.state.queues}.damage(queue) }) {
		return &errPanicked
	}
	return err
}

// failOnPanic applies a command with apply, and turns a panic into InternalFailure.
func (m *Machine) failOnPanic(o *Outcome, name string, apply func() error) {
	if m.isolate(o.Index, name, func() { o.Err = apply() }) {
		o.Err = &errPanicked
	}
}
