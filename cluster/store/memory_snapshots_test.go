package store

import (
	"errors"
	"io"
	"io/fs"
	"testing"

	"github.com/hashicorp/raft"

	"holdfast.internal/wal"
)

func TestInMemoryKeepsTheNewestCompleteSnapshot(t *testing.T) {
	snapshots := NewInMemory().Snapshots
	write := func(index uint64, data string) raft.SnapshotSink {
		sink, _ := snapshots.Create(raft.SnapshotVersionMax, index, 1, raft.Configuration{}, 1, nil)
		io.WriteString(sink, data)
		return sink
	}
	expect := func(when, want string) {
		t.Helper()
		list, _ := snapshots.List()
		meta, r, err := snapshots.Open(list[0].ID)
		if err != nil {
			t.Fatal(err)
		}
		if got, _ := io.ReadAll(r); string(got) != want || meta.Size != int64(len(want)) {
			t.Errorf("%s: got %q of size %d, want %q", when, got, meta.Size, want)
		}
	}
	write(1, "first").Close()
	canceled, overtaken := write(2, "canceled"), write(3, "overtaken")
	expect("during writes", "first")
	canceled.Cancel()
	canceled.Close()
	expect("after a cancellation", "first")
	write(4, "installed").Close()
	if err := overtaken.Close(); !errors.Is(err, wal.ErrStaleSnapshot) {
		t.Errorf("closing an older snapshot: got %v, want %v", err, wal.ErrStaleSnapshot)
	}
	if _, _, err := snapshots.Open(overtaken.ID()); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("opening it: got %v, want %v", err, fs.ErrNotExist)
	}
	expect("after an older snapshot ends", "installed")
}
