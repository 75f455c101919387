package cluster

import (
	"time"

	"holdfast.internal/sqs"
)

// Metrics are counters since the process began, for the metrics endpoint.
type Metrics struct {
	Commands      uint64 // commands packed into entries
	Entries       uint64 // entries proposed; Commands/Entries is the average group commit size
	EntryBytes    uint64
	Refused       uint64 // state-growing commands rejected by backpressure
	LeaderChanges uint64
	Snapshots     uint64
	Panics        uint64 // commands that panicked in the state machine
	Fsyncs        Histogram
	ApplyTime     time.Duration // spent applying entries
	SnapshotTime  time.Duration // spent taking snapshots, including those that failed
	// EmptyReceives counts empty receives per queue. The counts are not replicated, because most empty receives write
	// no log entry.
	EmptyReceives map[sqs.QueueKey]uint64
}

// Metrics returns the current values of the counters.
func (n *Node) Metrics() Metrics {
	c := n.group.groupCommitter
	return Metrics{
		Commands:      c.commands.Load(),
		Entries:       c.entries.Load(),
		EntryBytes:    c.bytes.Load(),
		Refused:       n.group.admission.refusals(),
		LeaderChanges: n.group.changes.Load(),
		Snapshots:     n.snapshotter.taken.Load(),
		Panics:        n.machine.Panics(),
		Fsyncs:        n.fsyncs.snapshot(),
		ApplyTime:     time.Duration(n.group.guarded.applyTime.Load()),
		SnapshotTime:  time.Duration(n.group.guarded.snapshotTime.Load()),
		EmptyReceives: n.line.EmptyReceives(),
	}
}
