package store

import (
	"io"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/wal"
)

// fixedLog is a log store that reports a fixed last index.
type fixedLog struct {
	raft.LogStore
	last uint64
}

func (l *fixedLog) LastIndex() (uint64, error) { return l.last, nil }

func TestRetention(t *testing.T) {
	var lowest uint64
	var now time.Duration
	keep := &Retention{Lowest: func() uint64 { return lowest }, elapsed: func() time.Duration { return now }}
	log := &fixedLog{last: 150}
	store, err := wal.OpenSnapshots(t.TempDir(), wal.SnapshotOptions{})
	if err != nil {
		t.Fatal(err)
	}
	snapshots := pinnedSnapshots{store, keep, log}
	sink, err := snapshots.Create(raft.SnapshotVersionMax, 100, 1, raft.Configuration{}, 1, nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := sink.Close(); err != nil {
		t.Fatal(err)
	}
	check := func(when string, wanted, pinned uint64) {
		t.Helper()
		if got, want := keep.Needed(), (wal.Needed{Wanted: wanted, Pinned: pinned}); got != want {
			t.Errorf("%s: got %+v, want %+v", when, got, want)
		}
	}
	lowest = 120
	check("before", 120, wal.Nothing)
	for _, end := range []func(){
		func() { lowest = 200 },
		func() { now += pinnedAfter },
	} {
		lowest, log.last = 40, 150
		_, r, err := snapshots.Open(sink.ID())
		if err != nil {
			t.Fatal(err)
		}
		now += time.Hour
		check("while it is sent", 40, 100)
		log.last = 200
		if _, err := io.Copy(io.Discard, r); err != nil {
			t.Fatal(err)
		}
		if err := r.Close(); err != nil {
			t.Fatal(err)
		}
		lowest, log.last = 199, 300
		check("the receiver is not where the log was", 199, 100)
		now += pinnedAfter - 1
		check("shortly before ten minutes", 199, 100)
		now -= pinnedAfter - 1
		end()
		check("after that", lowest, wal.Nothing)
	}
	_, r, err := snapshots.Open(sink.ID())
	if err != nil {
		t.Fatal(err)
	}
	if err := r.Close(); err != nil {
		t.Fatal(err)
	}
	lowest = 40
	check("after a try that failed", 40, wal.Nothing)
	if _, _, err = snapshots.Open(sink.ID()); err != nil {
		t.Fatal(err)
	}
	keep.scarce.Store(true)
	check("the disk is scarce", 40, wal.Nothing)
}
