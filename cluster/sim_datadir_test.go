package cluster

import (
	"bytes"
	"context"
	"errors"
	"io"
	"log/slog"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/backup"
	"holdfast.internal/cluster/store"
	"holdfast.internal/raftfsm"
)

// Backup, restore and recovery work on files, so these functions write a simulated node's data to a real directory.

func simOpenDataDir(dir, node string) (*store.Stores, error) {
	s, _, err := store.Open(store.Config{
		DataDir: dir, NodeName: node, Member: true,
		Elapsed: func() time.Duration { return 0 }, Fatal: func(error) {}, Logger: slog.New(slog.DiscardHandler),
	})
	return s, err
}

// simWriteDataDir writes a data directory with the contents of a simulated disk.
func simWriteDataDir(dir string, from *simDisk) (err error) {
	to, err := simOpenDataDir(dir, from.identity.Name)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, to.Close()) }()
	if from.snapshot.Index > 0 {
		if _, err := simWriteSnapshot(to, &from.snapshot, from.snapshotData); err != nil {
			return err
		}
	}
	if at := from.mark.Index; len(from.log) == 0 && at > 0 { // a real log that was emptied keeps its position
		if err := errors.Join(to.Log.StoreLog(&raft.Log{Index: at}), to.Log.DeleteRange(at, at)); err != nil {
			return err
		}
	}
	var entries []*raft.Log
	for i := range from.log {
		entries = append(entries, &from.log[i])
	}
	return errors.Join(
		to.Identify(from.identity),
		to.Stable.SetUint64(store.KeyCurrentTerm, from.term),
		to.Log.StoreLogs(entries),
		to.Committed.SetMark(from.mark),
	)
}

// A snapshot install empties the log, and leaves the mark of the last applied entry as it is.
func TestSimDiskWithAnEmptiedLogOpensAsADataDirectory(t *testing.T) {
	_, id, _ := store.NewInMemory().Open("n1", true)
	dir := t.TempDir()
	if err := simWriteDataDir(dir, &simDisk{identity: id, term: 4, mark: raftfsm.Mark{Index: 58}}); err != nil {
		t.Fatal(err)
	}
	stores, err := simOpenDataDir(dir, "n1")
	if err != nil {
		t.Fatal(err)
	}
	defer stores.Close()
	if last, err := stores.Log.LastIndex(); last != 0 || err != nil {
		t.Errorf("got the last index %d, %v; want an empty log", last, err)
	}
}

// simWriteSnapshot writes a snapshot by way of a state machine, which moves the message bodies into segment files.
func simWriteSnapshot(to *store.Stores, meta *raft.SnapshotMeta, data []byte) (id string, err error) {
	machine := simServices.NewMachine(to.Bodies, nil)
	if err := machine.Restore(io.NopCloser(bytes.NewReader(data))); err != nil {
		return "", err
	}
	snapshot, err := machine.Snapshot()
	if err != nil {
		return "", err
	}
	defer snapshot.Release()
	sink, err := to.Snapshots.Create(meta.Version, meta.Index, meta.Term, meta.Configuration, meta.ConfigurationIndex, nil)
	if err != nil {
		return "", err
	}
	if err := snapshot.Persist(sink); err != nil {
		return "", errors.Join(err, sink.Cancel())
	}
	return sink.ID(), sink.Close()
}

// simRestoreSnapshot backs up a snapshot as Node.Backup does, and restores the backup to dir. The snapshot is first
// written to the directory scratch, because only the on-disk store can produce a backup.
func simRestoreSnapshot(ctx context.Context, dir, scratch string, b simBackup) (_ store.NewCluster, err error) {
	disk, err := simOpenDataDir(scratch, "n1")
	if err != nil {
		return store.NewCluster{}, err
	}
	defer func() { err = errors.Join(err, disk.Close()) }()
	id, err := simWriteSnapshot(disk, b.meta, b.snapshot)
	if err != nil {
		return store.NewCluster{}, err
	}
	meta, stored, err := disk.Unpinned().Open(id)
	if err != nil {
		return store.NewCluster{}, err
	}
	header := backup.Header{StateVersion: b.version, Index: meta.Index, Term: meta.Term, Bytes: meta.Size}
	file := backup.NewStream(header, stored, nil)
	defer file.Close()
	reader, err := backup.NewReader(file)
	if err != nil {
		return store.NewCluster{}, err
	}
	reader.Services = simServices
	return backup.Restore(ctx, reader, dir, "n1")
}
