package cluster

import (
	"context"
	"errors"
	"fmt"

	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// ErrTracing says that a trace is running already. One at a time bounds the
// memory that traces take.
var ErrTracing = errors.New("another trace is running")

// Trace follows a message through the log that is still on disk and the state
// (raftfsm.TraceMessage). The error is ErrTracing, that of ctx, or a fault.
func (n *Node) Trace(ctx context.Context, id sqs.MessageID) (raftfsm.Trace, error) {
	if !n.tracing.TryLock() {
		return raftfsm.Trace{}, ErrTracing
	}
	defer n.tracing.Unlock()
	return raftfsm.TraceMessage(ctx, id, raftfsm.TraceSources{
		View:   n.machine.View,
		Replay: n.shadow,
		Scan:   n.stores.Scan,
		Last:   n.machine.AppliedIndex(),
	})
}

// shadow returns a copy of the state of the newest snapshot, if the log, beginning
// with first, goes on from it and does not have all there ever was; else an empty one.
func (n *Node) shadow(first uint64) (*raftfsm.Machine, error) {
	machine := n.machine.Services().NewShadow()
	snapshots, err := n.stores.Snapshots.List()
	if err != nil {
		return nil, fmt.Errorf("list snapshots: %w", err)
	}
	if first == 1 || len(snapshots) == 0 || snapshots[0].Index+1 < first {
		return machine, nil
	}
	_, state, err := n.stores.Snapshots.Open(snapshots[0].ID)
	if err != nil {
		return nil, fmt.Errorf("open snapshot: %w", err)
	}
	return machine, errors.Join(machine.Restore(state), state.Close())
}
