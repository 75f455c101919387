package nemesis

import (
	"context"
	"fmt"
	"slices"

	"holdfast.internal/jepsen/fault"
)

// snapshotInstall partitions the target until both other nodes have compacted away the log entries that it needs.
func (in *injection) snapshotInstall(ctx context.Context) error {
	// After sending a snapshot, a node retains the later log entries until it knows that the receiver has caught up.
	if err := in.awaitHeard(ctx, 0); err != nil {
		return err
	}
	in.setPeerLinks(severed, severed)
	others := in.Others(in.target)
	via, err := in.leader(ctx, others...)
	if err != nil {
		return err
	}
	at, ok := positionOf(ctx, via)
	if !ok {
		return fmt.Errorf("%w: %s did not report its status", errMissed, in.Name(via))
	}
	lacks := at.applied + entriesUnderWay
	in.note("until the log begins after entry %d", lacks)
	return in.pushLog(ctx, via, 3*retainedLog, func() bool {
		return !slices.ContainsFunc(others, func(n *fault.Node) bool {
			p, _ := positionOf(ctx, n)
			return p.first <= lacks
		})
	})
}

// awaitHeard waits until both other nodes see the target's applied index at least entries beyond its current value.
func (in *injection) awaitHeard(ctx context.Context, entries uint64) error {
	now, ok := positionOf(ctx, in.target)
	if !ok {
		return fmt.Errorf("%w: %s did not report its status", errMissed, in.Name(in.target))
	}
	further := func(m fault.Member) bool { return m.Name == in.Name(in.target) && m.Applied >= now.applied+entries }
	for _, witness := range in.Others(in.target) {
		err := in.pushLog(ctx, witness, 0, func() bool {
			s, _ := witness.Status(ctx)
			return slices.ContainsFunc(s.Members, further)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// entriesUnderWay is an upper bound on how many entries a node's log can be ahead of the leader's applied index.
const entriesUnderWay = 64

// position holds a node's first log index, newest snapshot index and applied index.
type position struct{ first, snapshot, applied uint64 }

func positionOf(ctx context.Context, n *fault.Node) (position, bool) {
	s, err := n.Status(ctx)
	if err != nil || len(s.Groups) == 0 {
		return position{}, false
	}
	g := s.Groups[0]
	return position{first: g.First, snapshot: g.Snapshot, applied: g.Applied}, true
}
