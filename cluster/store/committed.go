package store

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cespare/xxhash/v2"

	"holdfast.internal/pure/fields"
	"holdfast.internal/raftfsm"
	"holdfast.internal/wal"
)

// CommittedFile records the indexes that this node and the other members knew to be committed. It consists of
// fixed-size slots, each of which lies within one sector and is overwritten in place:
//
//	slot = xxhash64 of the rest 8 · fields · zeros
//
// The first slot holds the node's own raftfsm.Mark, and each other slot a Note. The file is created at full size, so a
// full disk cannot block updates. Every slot is a lower bound: a slot that is outdated, or is ignored because of a bad
// checksum, can hide data loss but never causes a false report of it.
const CommittedFile = "committed"

const (
	slotSize = 128
	slots    = 64
	sumSize  = 8
)

// damagedNotes is the warning for operators when a slot of the CommittedFile fails its checksum.
const damagedNotes = "the record of committed indexes is damaged: data loss before this start may go undetected"

// Note is the highest term and commit index that a member has reported. An intact member never falls below them.
type Note struct {
	RaftID    string `json:"raft_id"`
	Term      uint64 `json:"term"`
	Committed uint64 `json:"committed"` // commit index
}

// Committed holds the contents of the CommittedFile. It is safe for concurrent use, except that SetMark and Flush must
// each be called by only one goroutine at a time.
type Committed struct {
	path    string // empty if the record is kept only in memory
	file    atomic.Pointer[os.File]
	elapsed func() time.Duration
	began   atomic.Int64 // value of elapsed when the running SetMark write began; 0 if none is running

	damaged  bool   // part of the file was unreadable when it was loaded
	written  []Note // the notes that Flush last wrote
	unsynced bool

	mu    sync.Mutex
	mark  raftfsm.Mark
	notes []Note
}

// readCommitted loads the CommittedFile in dir, if it exists, without modifying it.
func readCommitted(dir string, elapsed func() time.Duration) (*Committed, error) {
	c := &Committed{path: filepath.Join(dir, CommittedFile), elapsed: elapsed}
	data, err := os.ReadFile(c.path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("read committed indexes: %w", err)
	}
	c.damaged = err == nil && len(data) != slots*slotSize
	for i := range min(len(data)/slotSize, slots) {
		slot := data[i*slotSize:][:slotSize]
		f := fields.Walk{Data: slot[sumSize:], Reading: true}
		switch {
		case binary.LittleEndian.Uint64(slot) != xxhash.Sum64(f.Data):
			c.damaged = c.damaged || [slotSize]byte(slot) != [slotSize]byte{}
		case i == 0:
			c.mark = markFields(&f, c.mark)
		default:
			c.Hear(noteFields(&f, Note{}))
		}
	}
	return c, nil
}

// open opens the file for writing, after recreating it if it is missing or damaged.
func (c *Committed) open() error {
	if c.path == "" || c.file.Load() != nil {
		return nil
	}
	_, err := os.Stat(c.path)
	if errors.Is(err, fs.ErrNotExist) || c.damaged {
		data := make([]byte, slots*slotSize)
		copy(data, appendNotes(encodeSlot(c.Mark(), markFields), c.Notes()))
		err = replaceFile(c.path, data)
	}
	if err != nil {
		return fmt.Errorf("create file of committed indexes: %w", err)
	}
	f, err := os.OpenFile(c.path, os.O_WRONLY, 0)
	if err != nil {
		return fmt.Errorf("open file of committed indexes: %w", err)
	}
	c.file.Store(f)
	return nil
}

func (c *Committed) close() error {
	f := c.file.Load()
	if f == nil {
		return nil
	}
	return errors.Join(c.Flush(false), f.Close())
}

// Mark returns the newest entry of its own log that this node has ever applied, including before restarts.
func (c *Committed) Mark() raftfsm.Mark {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.mark
}

// SetMark records an applied entry, unless a later one is already recorded. The write is not synced, so it survives a
// process crash but may be lost in a power failure.
func (c *Committed) SetMark(m raftfsm.Mark) error {
	if m.Index <= c.Mark().Index {
		return nil
	}
	c.mu.Lock()
	c.mark = m
	c.mu.Unlock()
	f := c.file.Load()
	if f == nil {
		return nil
	}
	c.began.Store(max(int64(c.elapsed()), 1))
	defer c.began.Store(0)
	if _, err := f.WriteAt(encodeSlot(m, markFields), 0); err != nil {
		return fmt.Errorf("record applied index: %w", err)
	}
	return nil
}

// busy returns how long the current SetMark write has been running, or 0 if there is none.
func (c *Committed) busy() time.Duration {
	if began := c.began.Load(); began != 0 {
		return c.elapsed() - time.Duration(began)
	}
	return 0
}

// Hear records a member's reported term and commit index in memory. Flush writes them to the file.
func (c *Committed) Hear(n Note) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for i := range c.notes {
		if known := &c.notes[i]; known.RaftID == n.RaftID {
			known.Term, known.Committed = max(known.Term, n.Term), max(known.Committed, n.Committed)
			return
		}
	}
	if len(c.notes) == slots-1 {
		c.notes = c.notes[1:] // all slots are in use: evict the member that was recorded first
	}
	c.notes = append(c.notes, n)
}

// Notes returns a copy of the notes of all members that have reported to this node.
func (c *Committed) Notes() []Note {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.notes)
}

// Flush writes the notes if they have changed. If sync is set, it also waits until they are durable.
func (c *Committed) Flush(sync bool) error {
	f := c.file.Load()
	if f == nil {
		return nil
	}
	if notes := c.Notes(); !slices.Equal(notes, c.written) {
		if _, err := f.WriteAt(appendNotes(nil, notes), slotSize); err != nil {
			return fmt.Errorf("record the commit indexes of members: %w", err)
		}
		c.written, c.unsynced = notes, true
	}
	if !sync || !c.unsynced {
		return nil
	}
	c.unsynced = false
	if err := f.Sync(); err != nil {
		return fmt.Errorf("record the commit indexes of members: %w", err)
	}
	return nil
}

func appendNotes(dst []byte, notes []Note) []byte {
	for _, n := range notes {
		dst = append(dst, encodeSlot(n, noteFields)...)
	}
	return dst
}

func encodeSlot[T any](v T, describe func(*fields.Walk, T) T) []byte {
	f := fields.Walk{Data: make([]byte, sumSize, slotSize)}
	describe(&f, v)
	slot := f.Data[:slotSize]
	binary.LittleEndian.PutUint64(slot, xxhash.Sum64(slot[sumSize:]))
	return slot
}

func markFields(f *fields.Walk, m raftfsm.Mark) raftfsm.Mark {
	m.Index = f.U64(m.Index)
	m.Start.Term = f.U64(m.Start.Term)
	m.Start.Index = f.U64(m.Start.Index)
	m.Start.At = fields.Time(f, m.Start.At)
	return m
}

func noteFields(f *fields.Walk, n Note) Note {
	n.Term = f.U64(n.Term)
	n.Committed = f.U64(n.Committed)
	n.RaftID = f.Text(n.RaftID)
	return n
}

// withAdvice appends instructions for the operator to a wal.ErrCommitted, and returns other errors unchanged.
func withAdvice(err error, dir string) error {
	if !errors.Is(err, wal.ErrCommitted) {
		return err
	}
	return fmt.Errorf("%w; put the files back, or remove %s to continue without their entries", err, filepath.Join(dir, CommittedFile))
}
