package cluster

import (
	"context"
	"errors"
	"fmt"

	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// ErrTracing means that another trace is running. Traces run one at a time to bound their memory use.
var ErrTracing = errors.New("another trace is running")

// Trace reconstructs a message's history from the log on disk and the current state (see raftfsm.TraceMessage). It
// fails with ErrTracing, the error of ctx, or an internal error.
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

// shadow returns a state machine on which to replay a log that starts at index first. It restores the newest snapshot
// into the machine, unless the log is complete from index 1 or does not connect to a snapshot.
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
