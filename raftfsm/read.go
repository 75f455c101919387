package raftfsm

import (
	"errors"
	"fmt"

	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/sqs"
)

// ErrNeedsLog means that a command may change the state, so it must go through the Raft log.
var ErrNeedsLog = fsm.ErrNeedsLog

// IsRead reports whether c is a read-only command.
func (r *Registry) IsRead(c Command) bool { return r.describe(c).Read }

// Probe returns a trivial read that always succeeds. Its outcome gives the leader's applied index and, if it is wrapped
// in a Guarded, shows whether the preconditions hold.
func Probe() Command { return sqs.ListQueues{Limit: 1} } // the empty account has no queues

// AppendRead encodes a command for Machine.Read on another node. Read ignores bodies, so they are left empty.
func (r *Registry) AppendRead(dst []byte, c Command) ([]byte, error) {
	bare, _ := Unguard(c)
	return r.AppendCommand(dst, c, make([][]byte, r.describe(bare).Bodies))
}

// Read serves a read, or a command on a resource that does not exist, from the current state at the time now.
// Outcome.Index is the applied index. For all other commands the error is ErrNeedsLog. Any other error reports a panic,
// which has not changed the state.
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

// Lacks reports whether c names a resource that this replica does not have, so that Read could serve it. Only the
// leader knows whether the resource is really missing. Lacks usually takes no lock.
func (m *Machine) Lacks(c Command) bool {
	if key := m.services.ResourceOf(c); key.Name == "" || m.Resource(key).Exists {
		return false
	}
	_, err := m.Read(0, c)
	return err == nil
}
