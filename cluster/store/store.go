package store

import (
	"errors"
	"fmt"
	"iter"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/keyring"
	"holdfast.internal/raftfsm"
	"holdfast.internal/wal"
)

// TrailingEntries stay in raft's view of the log behind a snapshot: as few as
// possible, since an entry may have megabytes. The log itself keeps more, by
// bytes, and raft finds it there.
const TrailingEntries = 1

// Config says which data directory to open, and for whom.
type Config struct {
	DataDir                  string
	NodeName                 string
	Member                   bool  // of a cluster of several
	RetainBytes, RetainLimit int64 // as in wal.LogOptions; a tenth of the disk at most
	Elapsed                  func() time.Duration
	Observe                  func(time.Duration) // hears how long each fsync of the log took
	Fatal                    func(error)         // hears of the first write that fails
	Logger                   *slog.Logger

	// Encrypt creates a new directory encrypted, and rejects an existing one that is not.
	// An encrypted directory stays so without it.
	Encrypt    bool
	MasterKeys *keyring.Ring // needed for an encrypted directory

	command string // that opens it in place of a node, as an UnfinishedFile names it
	noSync  bool   // set by OpenEphemeral alone
}

// Stores are what a group keeps its state in.
type Stores struct {
	Log       raft.LogStore
	Stable    raft.StableStore
	Snapshots raft.SnapshotStore
	Bodies    raftfsm.Bodies
	Hold      func() *wal.Held
	Repair    func(number uint64, body []byte) (kept bool, err error) // of a damaged body
	Integrity *Integrity                                              // nil in memory

	// Scan reads entries of the log, both ends included (wal.Scan).
	Scan     func(from, to uint64, visit func(*raft.Log) error) error
	LogBytes func() int64            // on disk
	Oldest   func() uint64           // index of the oldest entry on disk, 0 if there is none
	Segments func() wal.SegmentStats // of the bodies on disk
	Busy     func() time.Duration    // how long the write that runs now has been running
	Written  func() uint64           // bytes written to the log by this process
	Stop     func()                  // gives up a snapshot that is being written

	Retention *Retention   // of the log
	trim      func() error // gives back what the log has and nobody needs
	Close     func() error

	Committed *Committed

	Encrypted bool // at rest; it never changes for a data directory

	dataKey       dataKey
	writeIdentity func(Identity) error
	identity      atomic.Pointer[Identity]
	amending      sync.Mutex
	upgraded      atomic.Bool
}

// Integrity finds and repairs damage to the snapshot and the segments. Package wal describes each function.
type Integrity struct {
	Scrub         func(pause func(bytes int) error) error
	CheckIndexes  func()
	Damage        func() wal.Damage
	PrepareRepair func(live iter.Seq2[uint64, uint64], fetch func(number uint64) ([]byte, error)) bool
}

// Open opens the data directory: it takes the node's lock, finds out or
// writes down who the node is, and opens log and snapshots.
func Open(c Config) (_ *Stores, _ Identity, err error) {
	if err := makeDirs(c.DataDir); err != nil {
		return nil, Identity{}, fmt.Errorf("create data directory: %w", err)
	}
	if err := syncDir(c.DataDir); err != nil { // a file system that cannot is refused before a file is written
		return nil, Identity{}, fmt.Errorf("check data directory: %w", err)
	}
	id, _, _, err := c.inspect() // before the lock, which writes
	if err == nil {
		err = checkStableThere(c.DataDir)
	}
	if err != nil {
		return nil, id, openError(c.DataDir, err)
	}
	stable, err := wal.OpenStable(filepath.Join(c.DataDir, wal.StableFile))
	if err != nil {
		return nil, id, err // says what was to be opened, as the others below
	}
	s := &Stores{Stable: stable, Close: stable.Close, writeIdentity: func(id Identity) error { return id.write(c.DataDir) }}
	defer func() {
		if err != nil {
			err = errors.Join(err, s.Close())
		}
	}()
	id, key, known, err := c.inspect() // whoever held the lock meanwhile may have changed it
	if err != nil {
		return nil, id, openError(c.DataDir, err)
	}
	if !known {
		if id, key, err = c.create(); err != nil {
			return nil, id, err
		}
	} else if err := wal.CheckLogThere(c.DataDir); err != nil {
		return nil, id, fmt.Errorf("open log: %w", err)
	}
	s.dataKey, s.Encrypted = key, id.encrypted()
	if s.Committed, err = readCommitted(c.DataDir, c.Elapsed); err != nil {
		return nil, id, err
	}
	if s.Committed.damaged {
		c.Logger.Warn(damagedNotes, "path", s.Committed.path)
	}
	s.closeFirst(s.Committed.close)
	log, err := s.openLog(c)
	if err != nil {
		return nil, id, err
	}
	if err := s.openSnapshots(c, log); err != nil {
		return nil, id, err
	}
	if c.command == "" {
		if err := s.dataKey.addMasterKeys(); err != nil {
			return nil, id, err
		}
	}
	return s, id, s.begin(id)
}

// create gives a directory without data its key, if it is to be encrypted, and then its identity.
func (c Config) create() (id Identity, key dataKey, err error) {
	// A script that empties a directory file by file, or a crash before the identity was written, leaves these behind.
	for _, name := range ownFiles(c.DataDir, CommittedFile) {
		if err := os.RemoveAll(filepath.Join(c.DataDir, name)); err != nil {
			return id, key, err
		}
	}
	id = mintIdentity(c.NodeName, c.Member)
	if c.Encrypt {
		id.Format = encryptedFormat
		if key, err = createDataKey(c.DataDir, c.MasterKeys); err != nil {
			return id, key, err
		}
	}
	return id, key, id.write(c.DataDir)
}

// inspect reads the identity and the key of the directory, and changes nothing.
func (c Config) inspect() (id Identity, key dataKey, known bool, err error) {
	switch id, known, err = c.identity(); {
	case err != nil || !known:
	case id.encrypted():
		key, err = readDataKey(c.DataDir, c.MasterKeys)
	case c.Encrypt:
		err = fmt.Errorf("%w: %w", ErrIdentity, errNotEncrypted)
	}
	return id, key, known, err
}

// identity reads that of the directory, and checks that the caller may open it.
func (c Config) identity() (id Identity, known bool, err error) {
	if err := checkFinished(c.DataDir, c.command); err != nil {
		return id, false, err
	}
	if c.command != "" {
		return loadIdentity(c.DataDir)
	}
	return readIdentity(c.DataDir, c.NodeName, c.Member)
}

// closeFirst has Close begin with what was opened last.
func (s *Stores) closeFirst(first func() error) {
	rest := s.Close
	s.Close = func() error { return errors.Join(first(), rest()) }
}

func (s *Stores) openLog(c Config) (*wal.Log, error) {
	size, _, err := DiskSpace(c.DataDir)
	if err != nil {
		return nil, fmt.Errorf("read disk size: %w", err)
	}
	dir := filepath.Join(c.DataDir, wal.LogDir)
	s.Retention = &Retention{elapsed: c.Elapsed, Lowest: func() uint64 { return 0 }}
	log, err := wal.OpenLog(dir, wal.LogOptions{
		RetainBytes: int(min(c.RetainBytes, size/10)), RetainLimit: int(min(c.RetainLimit, size/10)), Needed: s.Retention.Needed,
		Scarce: s.Retention.scarce.Load, Committed: s.Committed.Mark().Index, Fatal: c.Fatal, Observe: c.Observe, Logger: c.Logger, NoSync: c.noSync, Key: s.dataKey.key,
	})
	if err != nil {
		return nil, withAdvice(err, c.DataDir)
	}
	s.closeFirst(log.Close)
	s.Log, s.LogBytes, s.Oldest, s.Written, s.trim = log, log.Bytes, log.Oldest, log.Written, log.Trim
	s.Busy = func() time.Duration { return max(log.Busy(), s.Committed.busy()) }
	s.Scan = func(from, to uint64, visit func(*raft.Log) error) error {
		return wal.ScanWithKey(dir, s.dataKey.key, from, to, visit)
	}
	return log, nil
}

func (s *Stores) openSnapshots(c Config, log *wal.Log) error {
	segments, err := wal.OpenSegments(filepath.Join(c.DataDir, wal.SegmentDir), wal.SegmentOptions{
		Logger: c.Logger, NoSync: c.noSync, Key: s.dataKey.key,
	})
	if err != nil {
		return err
	}
	s.closeFirst(segments.Close)
	s.Bodies, s.Repair, s.Segments, s.Stop = segments, segments.Repair, segments.Stats, segments.Stop
	s.Hold = segments.Hold
	snapshots, err := wal.OpenSnapshots(filepath.Join(c.DataDir, wal.SnapshotDir), wal.SnapshotOptions{
		Logger: c.Logger, Segments: segments, NoSync: c.noSync, Key: s.dataKey.key,
	})
	if err != nil {
		return err
	}
	s.Integrity = &Integrity{snapshots.Scrub, segments.CheckIndexes, snapshots.Damage, segments.PrepareRepair}
	s.Snapshots = pinnedSnapshots{snapshots, s.Retention, log}
	if err := trimAtStart(log, snapshots); err != nil {
		return fmt.Errorf("trim log: %w", err)
	}
	return nil
}

// trimAtStart gives back what the log has beyond its limits. While a snapshot is
// sent it may grow beyond them, and if that filled the disk, the node could not
// start before this.
func trimAtStart(log *wal.Log, snapshots *wal.Snapshots) error {
	list, err := snapshots.List()
	if err != nil || len(list) == 0 {
		return err
	}
	last, err := log.LastIndex()
	if err != nil {
		return err
	}
	covered := min(list[0].Index, last)
	if covered <= TrailingEntries {
		return nil
	}
	return log.DeleteRange(0, covered-TrailingEntries)
}

// DiskIsScarce hears whether the disk is below its reserve, and gives back what it
// can of the log.
func (s *Stores) DiskIsScarce(low bool) {
	s.Retention.scarce.Store(low)
	if low {
		_ = s.trim() // an error is fatal, which the log has said
	}
}

// openError says which directory cannot be opened.
func openError(dir string, err error) error { return fmt.Errorf("open %s: %w", dir, err) }
