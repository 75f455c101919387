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

// TrailingEntries is how many entries Raft keeps when it compacts the log after a snapshot. It is minimal because one
// entry can be megabytes. The wal log itself retains more, limited by size, and Raft can still read those entries.
const TrailingEntries = 1

// Config specifies the data directory to open and the node that opens it.
type Config struct {
	DataDir                  string
	NodeName                 string
	Member                   bool  // the node is a member of a multi-node cluster
	RetainBytes, RetainLimit int64 // see wal.LogOptions; capped at a tenth of the disk
	Elapsed                  func() time.Duration
	Observe                  func(time.Duration) // called with the duration of each log fsync
	Fatal                    func(error)         // called with the error of the first failed write
	Logger                   *slog.Logger

	// Encrypt encrypts a new directory, and rejects an existing unencrypted one. An encrypted directory stays encrypted
	// even if Encrypt is not set.
	Encrypt    bool
	MasterKeys *keyring.Ring // needed for an encrypted directory

	command string // offline command that opens the directory, as named in UnfinishedFile; "" for a node
	noSync  bool   // set only by OpenEphemeral
}

// Stores holds the storage of one Raft group: the log, the stable store, the snapshots and the message bodies.
type Stores struct {
	Log       raft.LogStore
	Stable    raft.StableStore
	Snapshots raft.SnapshotStore
	Bodies    raftfsm.Bodies
	Hold      func() *wal.Held
	Repair    func(number uint64, body []byte) (kept bool, err error) // replaces a damaged message body
	Integrity *Integrity                                              // nil for in-memory stores

	// Scan calls visit for each log entry in the inclusive range from..to (see wal.Scan).
	Scan     func(from, to uint64, visit func(*raft.Log) error) error
	LogBytes func() int64            // size of the log on disk
	Oldest   func() uint64           // index of the oldest entry on disk, 0 if there is none
	Segments func() wal.SegmentStats // statistics of the segment files that hold message bodies
	Busy     func() time.Duration    // how long the current disk write has been running
	Written  func() uint64           // bytes written to the log by this process
	Stop     func()                  // aborts a snapshot that is being written

	Retention *Retention   // tracks the log entries that other members need
	trim      func() error // frees the disk space of log entries that are no longer needed
	Close     func() error

	Committed *Committed

	Encrypted bool // whether data is encrypted at rest; never changes for a data directory

	dataKey       dataKey
	writeIdentity func(Identity) error
	identity      atomic.Pointer[Identity]
	amending      sync.Mutex
	upgraded      atomic.Bool
}

// Integrity finds and repairs damage to the log, the snapshot and the segments. Package wal describes each function.
type Integrity struct {
	Scrub          func(pause func(bytes int) error) error
	CheckIndexes   func()
	Damage         func() wal.Damage
	PrepareRepair  func(live iter.Seq2[uint64, uint64], fetch func(number uint64) ([]byte, error)) bool
	DropDamagedLog func(covered uint64) error
}

// Open locks the data directory, reads or creates the node's identity, and opens the log and the snapshots.
func Open(c Config) (_ *Stores, _ Identity, err error) {
	if err := makeDirs(c.DataDir); err != nil {
		return nil, Identity{}, fmt.Errorf("create data directory: %w", err)
	}
	if err := syncDir(c.DataDir); err != nil { // reject a file system that cannot sync directories before writing any file
		return nil, Identity{}, fmt.Errorf("check data directory: %w", err)
	}
	id, _, _, err := c.inspect() // validate first, because taking the lock writes to the directory
	if err == nil {
		err = checkStableThere(c.DataDir)
	}
	if err != nil {
		return nil, id, openError(c.DataDir, err)
	}
	stable, err := wal.OpenStable(filepath.Join(c.DataDir, wal.StableFile))
	if err != nil {
		return nil, id, err // this error, like those below, already names what could not be opened
	}
	s := &Stores{Stable: stable, Close: stable.Close, writeIdentity: func(id Identity) error { return id.write(c.DataDir) }}
	defer func() {
		if err != nil {
			err = errors.Join(err, s.Close())
		}
	}()
	id, key, known, err := c.inspect() // inspect again: a previous lock holder may have changed the directory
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

// create initializes an empty directory: it writes the data key, if encryption is enabled, and then the identity.
func (c Config) create() (id Identity, key dataKey, err error) {
	// Remove files left by a script that emptied the directory incompletely, or by a crash before the identity was
	// written.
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

// inspect reads the directory's identity and data key without modifying anything.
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

// identity reads the directory's identity, and checks that the node or command in c may open the directory.
func (c Config) identity() (id Identity, known bool, err error) {
	if err := checkFinished(c.DataDir, c.command); err != nil {
		return id, false, err
	}
	if c.command != "" {
		return loadIdentity(c.DataDir)
	}
	return readIdentity(c.DataDir, c.NodeName, c.Member)
}

// closeFirst adds first to the start of s.Close, so that resources are closed in the reverse order of opening.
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
	var covered wal.Covered
	if c.command == recovering {
		covered = wal.ReadCovered(c.DataDir, s.Committed.Mark().Index)
	}
	log, err := wal.OpenLog(dir, wal.LogOptions{
		RetainBytes: int(min(c.RetainBytes, size/10)), RetainLimit: int(min(c.RetainLimit, size/10)), Needed: s.Retention.Needed,
		Scarce: s.Retention.scarce.Load, Committed: s.Committed.Mark().Index, Fatal: c.Fatal, Observe: c.Observe, Logger: c.Logger, NoSync: c.noSync, Key: s.dataKey.key,
		Covered: covered,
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
	s.Integrity = &Integrity{
		Scrub:          func(pause func(bytes int) error) error { return errors.Join(log.Scrub(pause), snapshots.Scrub(pause)) },
		CheckIndexes:   segments.CheckIndexes,
		Damage:         func() wal.Damage { return log.AddDamage(snapshots.Damage()) },
		PrepareRepair:  segments.PrepareRepair,
		DropDamagedLog: log.Repair,
	}
	s.Snapshots = pinnedSnapshots{snapshots, s.Retention, log}
	if err := trimAtStart(log, snapshots); err != nil {
		return fmt.Errorf("trim log: %w", err)
	}
	return nil
}

// trimAtStart trims the log to its size limits. The log may exceed them while a snapshot is being sent, and if that
// filled the disk, the node could not start without this step.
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

// LimitMerges limits the bytes that later snapshots copy between segment files.
func (s *Stores) LimitMerges(bytes int64) {
	if segments, ok := s.Bodies.(*wal.Segments); ok {
		segments.LimitMerges(bytes)
	}
}

// DiskIsScarce records whether free disk space is below the reserve and, if it is, trims the log as far as possible.
func (s *Stores) DiskIsScarce(low bool) {
	s.Retention.scarce.Store(low)
	if low {
		_ = s.trim() // the log reports any error through Config.Fatal
	}
}

// openError adds the path of the data directory to err.
func openError(dir string, err error) error { return fmt.Errorf("open %s: %w", dir, err) }
