package wal

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"os"
	"path/filepath"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"
	"golang.org/x/sys/unix"
)

var _ raft.StableStore = (*Stable)(nil)

// lockTimeout is how long OpenStable waits for another process to release the file lock.
const lockTimeout = time.Second

// The first three keys are Raft's: its current term and the two halves of its last vote. keyVote is the record in which
// Stable stores both halves together.
var (
	keyTerm          = []byte("CurrentTerm")
	keyVoteTerm      = []byte("LastVoteTerm")
	keyVoteCandidate = []byte("LastVoteCand")
	keyVote          = []byte("vote")
)

// keyFormat is the key of the store's format number. This release reads and writes only stableFormat.
var keyFormat = []byte("format")

const stableFormat = 1

// errNotFound is returned for a key that was never set. Raft compares the error's text, so it must not change.
var errNotFound = errors.New("not found")

// Stable stores Raft's term and vote. It is safe for concurrent use. Each value has a checksum. After a failed write,
// all later writes are rejected.
//
// Raft writes a vote in two steps: the term, then the candidate. A crash between them would pair the new term with the
// old candidate, which could then be granted a vote that it never won in that term. Stable therefore stages the term in
// memory, and writes both as one record when the candidate is set.
type Stable struct {
	file   *os.File
	bolt   *raftboltdb.BoltStore        // used only for writes, after the file is verified; owns file
	values atomic.Pointer[stableValues] // the durable values; each write replaces the map

	mu     sync.Mutex
	image  []byte // contents of the file after the last write
	staged []byte // LastVoteTerm (8 bytes), held until LastVoteCand is set
	failed error
}

// OpenStable opens or creates the store at path, whose directory must exist. It holds a file lock until Close, so that
// only one process uses a data directory. It returns ErrLocked if the lock is not free within a second, ErrFormat for
// an unsupported format, and ErrCorrupt if the file is damaged. Damage to a single meta page is repaired instead.
func OpenStable(path string) (*Stable, error) {
	f, err := lockStableFile(path, true, lockTimeout)
	if err != nil {
		return nil, fmt.Errorf("open %s: %w", path, err)
	}
	s := &Stable{file: f.File}
	s.values.Store(&f.values)
	if err = f.rollForward(); err == nil {
		err = guarded(path, func() (err error) {
			// bbolt locks the file again, which succeeds on the same descriptor.
			locked := func(string, int, os.FileMode) (*os.File, error) { return f.File, nil }
			s.bolt, err = raftboltdb.New(raftboltdb.Options{Path: path, BoltOptions: &bbolt.Options{OpenFile: locked}})
			return err
		})
	}
	if err != nil {
		_ = f.Close() // bbolt may have closed the file already
		return nil, fmt.Errorf("open stable store: %w", err)
	}
	if s.image, err = readWhole(s.file); err == nil && f.values[string(keyFormat)] == nil { // a new store
		if err = (osFiles{}).syncDir(filepath.Dir(path)); err == nil {
			err = s.SetUint64(keyFormat, stableFormat)
		}
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("open stable store: %w", err), s.Close())
	}
	return s, nil
}

// LockStable prevents a node from starting on the store at path until the result is closed. Unlike OpenStable, it never
// writes to the file. It returns ErrLocked if a node is running.
func LockStable(path string) (io.Closer, error) {
	f, err := lockStableFile(path, false, lockTimeout)
	if err != nil {
		return nil, fmt.Errorf("open %s: %w", path, err)
	}
	return f, nil
}

// stableFile is a stable store that is locked and verified.
type stableFile struct {
	*os.File
	stableContents
}

// rollForward recommits the write that a damaged meta page lost. It must run before raft-boltdb opens the file, whose
// first transaction would reuse that write's pages. Only the damaged page is overwritten, so after a crash the next
// start finds the same values.
func (f stableFile) rollForward() error {
	if f.lost == nil {
		return nil
	}
	if err := f.Sync(); err != nil { // as in any commit, the data pages must be durable before the meta page
		return err
	}
	if _, err := f.WriteAt(f.lost.encode()); err != nil {
		return err
	}
	return f.Sync()
}

// lockStableFile opens the file, takes the same lock as bbolt (shared unless write is set), and verifies the contents.
func lockStableFile(path string, write bool, timeout time.Duration) (f stableFile, err error) {
	flag, lock := os.O_RDONLY, unix.LOCK_SH
	if write {
		flag, lock = os.O_RDWR|os.O_CREATE, unix.LOCK_EX
	}
	if f.File, err = os.OpenFile(path, flag, 0o600); err != nil {
		return f, err
	}
	var image []byte
	if err = flock(f.File, lock, timeout); err == nil {
		image, err = readWhole(f.File)
	}
	if err == nil {
		f.stableContents, err = decodeStable(path, image)
	}
	if err != nil {
		return f, errors.Join(err, f.Close())
	}
	return f, nil
}

// flock returns ErrLocked if the lock is not free within the timeout.
func flock(f *os.File, lock int, timeout time.Duration) error {
	const retry = 50 * time.Millisecond
	for ; ; timeout -= retry {
		if err := unix.Flock(int(f.Fd()), lock|unix.LOCK_NB); !errors.Is(err, unix.EWOULDBLOCK) {
			return err
		}
		if timeout < retry {
			return ErrLocked
		}
		time.Sleep(retry)
	}
}

func readWhole(f *os.File) ([]byte, error) {
	return io.ReadAll(io.NewSectionReader(f, 0, math.MaxInt64))
}

// guarded runs a bbolt call, and converts a panic or memory fault into ErrCorrupt. bbolt memory-maps the file, so a
// disk read error surfaces as a fault.
func guarded(path string, call func() error) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if p := recover(); p != nil {
			err = corrupt(path, 0, "%v", p)
		}
	}()
	return call()
}

// Close releases the file and its lock.
func (s *Stable) Close() error { return s.bolt.Close() }

// Set durably stores value under key. The exception is LastVoteTerm, which becomes durable only when LastVoteCand is
// set.
func (s *Stable) Set(key, value []byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case bytes.Equal(key, keyVoteTerm):
		if len(value) != 8 {
			return fmt.Errorf("set %s: %d bytes is not a valid length for a term", key, len(value))
		}
		s.staged = bytes.Clone(value)
		return nil
	case bytes.Equal(key, keyVoteCandidate):
		return s.setVote(value)
	}
	return s.put(key, value)
}

// setVote writes the staged term and the candidate as one record.
func (s *Stable) setVote(candidate []byte) error {
	if s.staged == nil {
		return fmt.Errorf("set %s: no %s was set before", keyVoteCandidate, keyVoteTerm)
	}
	record := append(bytes.Clone(s.staged), candidate...)
	if err := s.put(keyVote, record); err != nil {
		return err
	}
	s.staged = nil
	return nil
}

// put durably stores value under key. The caller holds mu.
func (s *Stable) put(key, value []byte) error {
	if s.failed != nil {
		return s.failed
	}
	if err := s.commit(key, value); err != nil {
		s.failed = fmt.Errorf("set %s in stable store: %w", key, err)
		return s.failed
	}
	values := maps.Clone(*s.values.Load())
	values[string(key)] = bytes.Clone(value)
	s.values.Store(&values)
	return nil
}

// commit writes one value with its checksum.
func (s *Stable) commit(key, value []byte) error {
	if err := s.restoreImage(); err != nil {
		return err
	}
	err := guarded(s.file.Name(), func() error { return s.bolt.Set(key, withChecksum(string(key), value)) })
	if err == nil {
		s.image, err = readWhole(s.file)
	}
	return err
}

// restoreImage rewrites the file if it has changed since the last write, so that bbolt never builds on damaged pages.
func (s *Stable) restoreImage() error {
	if current, err := readWhole(s.file); err == nil && bytes.HasPrefix(current, s.image) {
		return nil
	}
	if _, err := s.file.WriteAt(s.image, 0); err != nil {
		return err
	}
	return s.file.Sync()
}

// Get returns the durable value of key. For a key that was never set, the error has the text "not found", which Raft
// checks for.
func (s *Stable) Get(key []byte) ([]byte, error) {
	switch {
	case bytes.Equal(key, keyVoteTerm):
		vote, err := s.get(keyVote)
		if err != nil {
			return nil, err
		}
		return vote[:8], nil
	case bytes.Equal(key, keyVoteCandidate):
		vote, err := s.get(keyVote)
		if err != nil {
			return nil, err
		}
		return vote[8:], nil
	}
	return s.get(key)
}

func (s *Stable) get(key []byte) ([]byte, error) {
	value, ok := (*s.values.Load())[string(key)]
	if !ok {
		return nil, errNotFound
	}
	return bytes.Clone(value), nil
}

// SetUint64 is like Set, for an integer value.
func (s *Stable) SetUint64(key []byte, value uint64) error {
	return s.Set(key, binary.BigEndian.AppendUint64(nil, value))
}

// GetUint64 is like Get, for an integer value.
func (s *Stable) GetUint64(key []byte) (uint64, error) {
	value, err := s.Get(key)
	if err != nil {
		return 0, err
	}
	if len(value) != 8 {
		return 0, fmt.Errorf("get %s from stable store: %d bytes is not a valid length for a number", key, len(value))
	}
	return binary.BigEndian.Uint64(value), nil
}
