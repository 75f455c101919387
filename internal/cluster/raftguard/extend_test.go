package raftguard

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// newExtender returns a sender whose log has 10,000 entries that take 1 KiB each, and a request with entries 11 to 20.
func newExtender(t *testing.T) (*sender, *raft.AppendEntriesRequest) {
	s, request := newSender(), &raft.AppendEntriesRequest{Term: 3, PrevLogEntry: 10, PrevLogTerm: 3, LeaderCommitIndex: 30}
	s.Log, s.Servers = raft.NewInmemStore(), func() []raft.Server { return []raft.Server{{ID: "n2/1", Suffrage: raft.Nonvoter}} }
	s.Elapsed = func() time.Duration { return 0 }
	data := make([]byte, 1<<10-entryOverhead)
	for index := uint64(1); index <= 10_000; index++ {
		e := &raft.Log{Index: index, Term: 3, Data: data}
		if err := s.Log.StoreLog(e); err != nil {
			t.Fatal(err)
		}
		if index > 10 && index <= 20 {
			request.Entries = append(request.Entries, e)
		}
	}
	return s, request
}

func TestRequestToANonvoterIsExtendedWithCommittedEntries(t *testing.T) {
	type request = raft.AppendEntriesRequest
	for _, test := range []struct {
		name         string
		change       func(*sender, *request)
		last, commit uint64
		err          error
	}{
		{"up to the commit index", func(*sender, *request) {}, 30, 30, nil},
		{"nothing further is committed", func(_ *sender, r *request) { r.LeaderCommitIndex = 15 }, 20, 15, nil},
		{"not yet durable", func(s *sender, _ *request) { s.Durable = func(i uint64) uint64 { return min(i, 25) } }, 25, 25, nil},
		{"compacted meanwhile", func(s *sender, _ *request) { _ = s.Log.DeleteRange(1, 22) }, 20, 20, nil},
		{"no entries", func(_ *sender, r *request) { r.Entries = nil }, 10, 10, nil},
		{"voter", func(s *sender, _ *request) { s.Servers = func() []raft.Server { return []raft.Server{{ID: "n2/1"}} } }, 20, 20, nil},
		{"removed", func(s *sender, _ *request) { s.Servers = func() []raft.Server { return nil } }, 20, 20, nil},
		{"deposed leader", func(_ *sender, r *request) { r.Term = 2 }, 20, 30, ErrDeposed},
	} {
		s, r := newExtender(t)
		test.change(s, r)
		err := s.prepare("n2/1", r)
		if !errors.Is(err, test.err) || lastIndexOf(r) != test.last || r.LeaderCommitIndex != test.commit {
			t.Errorf("%s: got entries up to %d, commit index %d and %v; want %d, %d and %v",
				test.name, lastIndexOf(r), r.LeaderCommitIndex, err, test.last, test.commit, test.err)
		}
		for i, e := range r.Entries {
			if e.Index != uint64(11+i) {
				t.Errorf("%s: got entry %d in place of %d", test.name, e.Index, 11+i)
			}
		}
	}
}

func TestExtendedRequestsFollowThePaceOfTheLink(t *testing.T) {
	s, first := newExtender(t)
	first.LeaderCommitIndex = 10_000
	var got []int
	var now time.Duration
	s.Elapsed = func() time.Duration { return now }
	for _, ms := range []time.Duration{0, 200, 200, 700, 200, 200, 200, 200, 200, 1100, 1100} {
		now += ms * time.Millisecond
		r := *first
		if err := s.prepare("n2/1", &r); err != nil {
			t.Fatal(err)
		}
		got = append(got, len(r.Entries))
	}
	if want := []int{64, 128, 256, 256, 512, 1024, 2048, 4096, 4096, 2048, 1024}; !slices.Equal(got, want) {
		t.Errorf("got requests of %v KiB, want %v", got, want)
	}
}
