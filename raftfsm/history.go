package raftfsm

import (
	"io"
	"slices"

	"github.com/cespare/xxhash/v2"

	"holdfast.internal/pure/fields"
	"holdfast.internal/sqs"
)

// maxTermStarts is the number of most recent terms that a History retains.
const maxTermStarts = 256

// TermStart identifies the first command entry of a term. Its time distinguishes two terms with the same number, which
// can occur if a member has lost the record of its vote.
type TermStart struct {
	Term  uint64   `json:"term"`
	Index uint64   `json:"index"`
	At    sqs.Time `json:"at"`
}

// Mark identifies a committed entry by its index and the start of its term. The zero value means no entry.
type Mark struct {
	Index uint64    `json:"index"`
	Start TermStart `json:"start"`
}

// History summarizes a committed log by the start of each term. Raft guarantees that of two committed logs, one is a
// prefix of the other. A member that restarts from a stale data directory can break that, which Contradicts detects.
type History struct {
	Starts []TermStart `json:"starts,omitempty"` // oldest first; copied on write
	Last   uint64      `json:"last"`             // index of the newest command entry
}

// History returns the partial History that consists of only the mark's term.
func (m Mark) History() History {
	if m.Index == 0 {
		return History{}
	}
	return History{Starts: []TermStart{m.Start}, Last: m.Index}
}

// Mark returns the mark of the newest entry in h.
func (h History) Mark() Mark {
	if len(h.Starts) == 0 {
		return Mark{}
	}
	return Mark{Index: h.Last, Start: h.Starts[len(h.Starts)-1]}
}

// Contradicts reports whether h and other cannot describe the same log.
func (h History) Contradicts(other History) bool {
	if len(h.Starts) == 0 || len(other.Starts) == 0 {
		return false
	}
	return h.excludes(other.Mark()) || other.excludes(h.Mark())
}

// excludes reports whether m cannot belong to h's log, whether before, within or after the range that h covers.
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

// History returns the history of the entries applied since RollingVersion became active. It takes no lock.
func (m *Machine) History() History { return *m.history.Load() }

// SnapshotHistory returns the History in a snapshot, reading only the first section.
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
