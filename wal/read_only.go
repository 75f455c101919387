package wal

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"holdfast.internal/internal/lib/encryption"
)

// OpenReadOnly opens the newest snapshot of a data directory, if any, and its bodies. It never modifies the disk;
// appended bodies stay in memory. A missing or damaged segment fails only the reads of the lost bodies. No node may be
// running on the directory (see LockStable).
func OpenReadOnly(dataDir string) (*Snapshots, *Segments, error) {
	return OpenReadOnlyWithKey(dataDir, nil)
}

// OpenReadOnlyWithKey is like OpenReadOnly, but decrypts with key. A nil key means no encryption.
func OpenReadOnlyWithKey(dataDir string, key *encryption.Key) (*Snapshots, *Segments, error) {
	segments := &Segments{
		dir: filepath.Join(dataDir, SegmentDir), options: SegmentOptions{Key: key, salvage: true, files: readOnlyFiles{}}.withDefaults(),
		open: &openChunk{}, known: map[uint64]*bodySegment{}, cipher: newBodyCipher(key),
	}
	snapshots := &Snapshots{
		dir: filepath.Join(dataDir, SnapshotDir), options: SnapshotOptions{Segments: segments, Key: key, files: readOnlyFiles{}}.withDefaults(),
	}
	names, err := snapshotNames(snapshots.dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, nil, fmt.Errorf("list snapshots: %w", err)
	}
	if finished := sortedSnapshots(names); len(finished) > 0 {
		if err := snapshots.openNewest(finished[0]); err != nil {
			return nil, nil, fmt.Errorf("open snapshot: %w", err)
		}
	}
	return snapshots, segments, nil
}

var errReadOnly = errors.New("the data directory is open read-only")

// readOnlyFiles implements files by rejecting every change.
type readOnlyFiles struct{}

func (readOnlyFiles) create(string) (file, error)  { return nil, errReadOnly }
func (readOnlyFiles) mkdir(string) error           { return errReadOnly }
func (readOnlyFiles) rename(string, string) error  { return errReadOnly }
func (readOnlyFiles) removeAll(string) error       { return errReadOnly }
func (readOnlyFiles) truncate(string, int64) error { return errReadOnly }
func (readOnlyFiles) settle(string) error          { return errReadOnly }
func (readOnlyFiles) syncDir(string) error         { return errReadOnly }
