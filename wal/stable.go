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

// lockTimeout is how long OpenStable waits for another process to go.
const lockTimeout = time.Second

// raft's keys: its term, and the two under which it keeps one fact, its last
// vote; and the key of the record that holds both.
var (
	keyTerm          = []byte("CurrentTerm")
	keyVoteTerm      = []byte("LastVoteTerm")
	keyVoteCandidate = []byte("LastVoteCand")
	keyVote          = []byte("vote")
)

// keyFormat is the key of the store's format, and stableFormat the number there that
// this program writes, and the only one it reads.
var keyFormat = []byte("format")

const stableFormat = 1

// errNotFound is what raft expects for a key that was never set: it compares
// the text.
var errNotFound = errors.New("not found")

// Stable keeps raft's term and vote. It is safe for concurrent use. Each value
// has a checksum; after an error of a write it refuses all others.
//
// raft writes a vote as its term, then its candidate. A crash between the two
// would leave the new term with the old candidate, and that candidate could
// then be voted for in a term in which it never won the vote. So the term is
// only staged in memory, and the candidate writes both as one record.
type Stable struct {
	file   *os.File
	bolt   *raftboltdb.BoltStore        // only writes, and only to a verified file; it closes file
	values atomic.Pointer[stableValues] // what is durable; each write replaces the map

	mu     sync.Mutex
	image  []byte // the file after the last write
	staged []byte // 8 bytes of LastVoteTerm, until LastVoteCand comes
	failed error
}

// OpenStable opens or creates the store at path, whose directory must exist,
// and holds a file lock on it until Close: one process has a data directory.
// It returns ErrLocked if the lock is not free within a second, ErrFormat for the
// store of another version, and ErrCorrupt if the file is damaged. Damage to one
// meta page is repaired instead.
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
		_ = f.Close() // unless bbolt has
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

// LockStable keeps a node from starting on the store at path until Close, and changes nothing:
// OpenStable writes at each call. It returns ErrLocked if a node runs.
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

// rollForward commits the write that a damaged meta page has lost, before raft-boltdb opens the file:
// its first transaction would reuse the pages of that write. Only the damaged page is overwritten,
// so after a crash the next start finds the same values.
func (f stableFile) rollForward() error {
	if f.lost == nil {
		return nil
	}
	if err := f.Sync(); err != nil { // as in any commit, the data pages are durable first
		return err
	}
	if _, err := f.WriteAt(f.lost.encode()); err != nil {
		return err
	}
	return f.Sync()
}

// lockStableFile takes the lock that bbolt would, shared for a reader, and then reads the file.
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

// guarded calls bbolt, which maps the file: a read error is a memory fault. It becomes ErrCorrupt,
// as does a panic.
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

// Set stores value under key, durably; but LastVoteTerm is durable only when
// LastVoteCand is set.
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

// put makes value durable. The caller holds mu.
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

// restoreImage undoes any damage since the last write, on which bbolt would otherwise build.
func (s *Stable) restoreImage() error {
	if current, err := readWhole(s.file); err == nil && bytes.HasPrefix(current, s.image) {
		return nil
	}
	if _, err := s.file.WriteAt(s.image, 0); err != nil {
		return err
	}
	return s.file.Sync()
}

// Get returns the durable value of key. The error of a key that was never set
// has the text "not found", which raft looks for.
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

// SetUint64 is Set of a number.
func (s *Stable) SetUint64(key []byte, value uint64) error {
	return s.Set(key, binary.BigEndian.AppendUint64(nil, value))
}

// GetUint64 is Get of a number.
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
