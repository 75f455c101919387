package store

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/hashicorp/raft"
	"golang.org/x/sys/unix"

	"holdfast.internal/wal"
)

// Restore installs a snapshot stream with the given index and term in a directory without data, and then proceeds like
// ForceNew. If it fails or is interrupted, no node can start on the directory, even as an empty node, until a Restore
// succeeds.
func Restore(ctx context.Context, dir string, index, term uint64, stream io.Reader, r ForceNewOptions) (NewCluster, error) {
	if err := makeDirs(filepath.Clean(dir)); err != nil {
		return NewCluster{}, fmt.Errorf("create data directory: %w", err)
	}
	lock, err := os.Open(dir)
	if err != nil {
		return NewCluster{}, err
	}
	defer lock.Close() //nolint:errcheck // nothing is written to it
	// Lock the directory itself, because claim removes the node's lock file. Some file systems cannot lock directories.
	if err := unix.Flock(int(lock.Fd()), unix.LOCK_EX|unix.LOCK_NB); errors.Is(err, unix.EWOULDBLOCK) {
		return NewCluster{}, fmt.Errorf("another restore is writing to %s", dir)
	}
	if err := claim(dir); err != nil {
		return NewCluster{}, err
	}
	s, err := openOffline(dir, restoring, r)
	if err != nil {
		return NewCluster{}, err
	}
	if err := s.install(index, term, stream); err != nil {
		return NewCluster{}, errors.Join(err, s.Close())
	}
	result, err := s.forceNew(ctx, dir, restoring, r)
	return result, errors.Join(err, s.Close())
}

// claim marks a directory without data as the target of a restore, after removing what an interrupted Restore left.
// Files that a node did not create are not touched.
func claim(dir string) error {
	command, err := unfinished(dir)
	if err != nil {
		return err
	}
	for _, name := range ownFiles(dir, IdentityFile, CommittedFile, wal.StableFile, wal.LogDir, wal.SnapshotDir, wal.SegmentDir) {
		path := filepath.Join(dir, name)
		_, err := os.Lstat(path)
		switch {
		case errors.Is(err, fs.ErrNotExist):
			continue
		case err != nil:
			return err
		case command != restoring:
			return fmt.Errorf("%s contains the data of a node (%s), and a restore never overwrites data: choose another directory or move this one away", dir, name)
		}
		if err := os.RemoveAll(path); err != nil {
			return err
		}
	}
	return markUnfinished(dir, restoring)
}

func (s *Stores) install(index, term uint64, stream io.Reader) error {
	if err := s.Stable.SetUint64(KeyCurrentTerm, term); err != nil {
		return err
	}
	return s.writeSnapshot(index, term, nil, func(sink raft.SnapshotSink) error {
		_, err := io.Copy(sink, stream)
		return err
	})
}
