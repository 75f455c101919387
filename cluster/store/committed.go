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

// CommittedFile is where a node notes what it, and the other members, knew as committed.
// It has slots of a fixed size, each overwritten in place and within one sector:
//
//	slot = xxhash64 of the rest 8 · fields · zeros
//
// The first has the node's own raftfsm.Mark, each other one a Note. The file has its whole
// size from the start, so a full disk does not stop it. Every slot is a lower bound: one that is
// old, or fails its checksum and is ignored, hides a loss at worst and never makes one up.
const CommittedFile = "committed"

const (
	slotSize = 128
	slots    = 64
	sumSize  = 8
)

// damagedNotes is what operators are told of a slot that fails its checksum.
const damagedNotes = "the record of committed indexes is damaged: data loss before this start may go undetected"

// Note is how far a member said that it had come. It can never lawfully be below that again.
type Note struct {
	RaftID    string `json:"raft_id"`
	Term      uint64 `json:"term"`
	Committed uint64 `json:"committed"` // index
}

// Committed is the content of the CommittedFile. It is safe for concurrent use, but for
// SetMark and Flush, each of which has one caller.
type Committed struct {
	path    string // empty: in memory
	file    atomic.Pointer[os.File]
	elapsed func() time.Duration
	began   atomic.Int64 // the write of the mark that runs, by elapsed; 0: none runs

	damaged  bool   // some of the file could not be read
	written  []Note // by Flush
	unsynced bool

	mu    sync.Mutex
	mark  raftfsm.Mark
	notes []Note
}

// readCommitted reads the file of a directory, if it has one, and changes nothing.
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

// open makes the file if it is not there or damaged, and writes to it from then on.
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

// Mark is the newest entry of its own log that this node has applied, in any of its lives.
func (c *Committed) Mark() raftfsm.Mark {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.mark
}

// SetMark notes an entry that was applied, unless a later one is noted. It is written and not
// synced: it outlives the process, and perhaps not the power.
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

// busy is how long the SetMark that runs now has been running.
func (c *Committed) busy() time.Duration {
	if began := c.began.Load(); began != 0 {
		return c.elapsed() - time.Duration(began)
	}
	return 0
}

// Hear takes in what a member has reported; Flush writes it down.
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
		c.notes = c.notes[1:] // of a member of long ago
	}
	c.notes = append(c.notes, n)
}

// Notes are those of all members that have ever reported.
func (c *Committed) Notes() []Note {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.notes)
}

// Flush writes the notes if they have changed, and with sync waits until they are on disk.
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

// withAdvice adds to a wal.ErrCommitted of a start what can be done about it.
func withAdvice(err error, dir string) error {
	if !errors.Is(err, wal.ErrCommitted) {
		return err
	}
	return fmt.Errorf("%w; put the files back, or remove %s to continue without their entries", err, filepath.Join(dir, CommittedFile))
}
