package raftfsm

import (
	"errors"
	"fmt"

	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/sqs"
)

// ErrNeedsLog says that a command may change something, so that only an entry can answer it.
var ErrNeedsLog = fsm.ErrNeedsLog

// IsRead reports whether c never changes anything.
func (r *Registry) IsRead(c Command) bool { return r.describe(c).Read }

// Probe is a question that costs nothing and is never refused. It tells the leader's applied index
// and, under a guard, whether the premises hold.
func Probe() Command { return sqs.ListQueues{Limit: 1} } // of no account

// AppendRead encodes a command for Machine.Read at another node, which needs no bodies.
func (r *Registry) AppendRead(dst []byte, c Command) ([]byte, error) {
	bare, _ := Unguard(c)
	return r.AppendCommand(dst, c, make([][]byte, r.describe(bare).Bodies))
}

// Read answers, from the state as it is and at a time, a question, or a command about a
// resource that does not exist. Outcome.Index is the applied index. The error is
// ErrNeedsLog for all other commands, or tells of a panic, which has changed nothing.
func (m *Machine) Read(now sqs.Time, c Command) (Outcome, error) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	c, premises := Unguard(c)
	o := Outcome{Index: m.state.applied, Err: ErrNeedsLog}
	report := m.catch(func() {
		if !m.holdsLocked(premises) {
			o.Err = ErrOutdated
		} else if k := m.services.commands.of(c); k != nil && k.service != machineKinds {
			if o.Result, o.Err = m.state.services[k.index].Read(max(now, m.state.now), c); !errors.Is(o.Err, ErrNeedsLog) {
				m.checkOutcome(k, &o)
			}
		}
	})
	switch {
	case report != nil:
		return Outcome{}, fmt.Errorf("%s panicked: %s\n%s", m.services.CommandName(c), report.Value, report.Stack)
	case errors.Is(o.Err, ErrNeedsLog):
		return Outcome{}, ErrNeedsLog
	}
	return o, nil
}

// Lacks reports whether this replica would answer c without a change, for want of the resource
// that it names. Only the leader knows whether that is still so. It usually takes no lock.
func (m *Machine) Lacks(c Command) bool {
	if key := m.services.ResourceOf(c); key.Name == "" || m.Resource(key).Exists {
		return false
	}
	_, err := m.Read(0, c)
	return err == nil
}
