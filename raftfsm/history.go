package raftfsm

import (
	"io"
	"slices"

	"github.com/cespare/xxhash/v2"

	"holdfast.internal/pure/fields"
	"holdfast.internal/sqs"
)

// maxTermStarts is how many terms a History reaches back.
const maxTermStarts = 256

// TermStart is the first command entry of a term. Its time tells apart two terms of one
// number, which there can be when a member has forgotten its vote.
type TermStart struct {
	Term  uint64   `json:"term"`
	Index uint64   `json:"index"`
	At    sqs.Time `json:"at"`
}

// Mark is a committed entry, with the start of its term. The zero value stands for none.
type Mark struct {
	Index uint64    `json:"index"`
	Start TermStart `json:"start"`
}

// History is the outline of a committed log. Raft promises that of two such logs one is
// the beginning of the other; it holds no longer when a member comes back on an older copy
// of its data, and Contradicts notices that.
type History struct {
	Starts []TermStart `json:"starts,omitempty"` // oldest first; replaced, never changed
	Last   uint64      `json:"last"`             // index of the newest command entry
}

// History is as much of one as the mark tells.
func (m Mark) History() History {
	if m.Index == 0 {
		return History{}
	}
	return History{Starts: []TermStart{m.Start}, Last: m.Index}
}

// Mark is the newest entry.
func (h History) Mark() Mark {
	if len(h.Starts) == 0 {
		return Mark{}
	}
	return Mark{Index: h.Last, Start: h.Starts[len(h.Starts)-1]}
}

// Contradicts reports whether the two cannot be outlines of one log.
func (h History) Contradicts(other History) bool {
	if len(h.Starts) == 0 || len(other.Starts) == 0 {
		return false
	}
	return h.excludes(other.Mark()) || other.excludes(h.Mark())
}

// excludes reports whether m is neither in h nor could lie before or behind it.
func (h History) excludes(m Mark) bool {
	if newest := h.Mark().Start; m.Index > h.Last {
		return m.Start != newest && (m.Start.Term <= newest.Term || m.Start.Index <= h.Last)
	}
	for _, start := range slices.Backward(h.Starts) {
		if start.Index <= m.Index {
			return start != m.Start
		}
	}
	return m.Start.Term >= h.Starts[0].Term
}

func (h *History) add(index, term uint64, at sqs.Time) {
	h.Last = index
	if n := len(h.Starts); n == 0 || h.Starts[n-1].Term != term {
		h.Starts = append(h.Starts[max(0, n+1-maxTermStarts):n:n], TermStart{term, index, at})
	}
}

// History is that of the entries applied since RollingVersion came in force. It takes no lock.
func (m *Machine) History() History { return *m.history.Load() }

// SnapshotHistory reads a snapshot as far as its History.
func (r *Registry) SnapshotHistory(from io.Reader) (History, error) {
	l, err := readMagic(from)
	if err != nil {
		return History{}, err
	}
	data, err := readSection(from, xxhash.New())
	if err != nil {
		return History{}, err
	}
	f := fields.Walk{Data: data, Reading: true}
	s := r.readMachine(&f, l)
	return s.history, f.End()
}

func historyFields(f *fields.Walk, h History) History {
	h.Starts = fields.List(f, h.Starts, maxTermStarts, func(f *fields.Walk, s TermStart) TermStart {
		s.Term = f.U64(s.Term)
		s.Index = f.U64(s.Index)
		s.At = fields.Time(f, s.At)
		return s
	})
	h.Last = f.U64(h.Last)
	return h
}
