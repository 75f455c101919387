package raftguard

import (
	"errors"
	"io"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// acceptingFollower is a transport to a follower that accepts everything, unless it is down.
type acceptingFollower struct {
	Transport
	down      bool
	snapshots int
	pipeline  countingPipeline
}

func (f *acceptingFollower) AppendEntries(_ raft.ServerID, _ raft.ServerAddress, _ *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	resp.Success = true
	return nil
}

func (f *acceptingFollower) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return &f.pipeline, nil
}

func (f *acceptingFollower) InstallSnapshot(
	_ raft.ServerID, _ raft.ServerAddress, _ *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader,
) error {
	if f.down {
		return errors.New("connection refused")
	}
	f.snapshots++
	resp.Success = true
	_, err := io.Copy(io.Discard, data)
	return err
}

// sender is the guard of a node in term 3.
type sender struct {
	*Guard
	follower acceptingFollower
	deposed  atomic.Bool
	logged   strings.Builder
}

func newSender() *sender {
	s, began := &sender{}, time.Now()
	nameOf := func(id raft.ServerID) string { return strings.TrimSuffix(string(id), "/1") }
	s.Guard = &Guard{Transport: &s.follower, Config: Config{
		Term: func() uint64 { return 3 }, Durable: func(index uint64) uint64 { return index },
		Leads:   func() bool { return !s.deposed.Load() },
		Resends: NewSnapshotBackoff(func() time.Duration { return time.Since(began) }, nameOf, slog.New(slog.NewTextHandler(&s.logged, nil))),
	}}
	return s
}

func (s *sender) sendSnapshot(term uint64) error {
	return s.InstallSnapshot("n2/1", "", &raft.InstallSnapshotRequest{Term: term}, &raft.InstallSnapshotResponse{}, strings.NewReader("state"))
}

func (s *sender) sendAppend(request raft.AppendEntriesRequest) error {
	return s.AppendEntries("n2/1", "", &request, &raft.AppendEntriesResponse{})
}

func TestRequestsOfAnEndedTermAreNotSent(t *testing.T) {
	for term, want := range map[uint64]error{2: ErrDeposed, 3: nil} {
		s := newSender()
		p, _ := s.AppendEntriesPipeline("n2/1", "")
		_, pipelined := p.AppendEntries(&raft.AppendEntriesRequest{Term: term}, &raft.AppendEntriesResponse{})
		for i, err := range []error{s.sendAppend(raft.AppendEntriesRequest{Term: term}), pipelined, s.sendSnapshot(term)} {
			if !errors.Is(err, want) {
				t.Errorf("term %d, request %d: got %v, want %v", term, i, err, want)
			}
		}
	}
}

func TestRepeatedSnapshotsBackOffAndAreLogged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSender()
		s.follower.down = true
		for range 10 {
			_ = s.sendSnapshot(3)
		}
		s.follower.down = false
		timed := func() (time.Duration, error) {
			began := time.Now()
			err := s.sendSnapshot(3)
			return time.Since(began), err
		}
		pauses := []time.Duration{0, 0, 1, 2, 4, 8, 16, 16}
		for i, want := range pauses {
			waited, err := timed()
			heartbeat := s.sendAppend(raft.AppendEntriesRequest{Term: 3})
			if err := errors.Join(err, heartbeat); err != nil || waited != want*time.Second {
				t.Errorf("snapshot %d: got %v after %v, want it sent after %v", i+1, err, waited, want*time.Second)
			}
		}
		if got := strings.Count(s.logged.String(), `does not catch up" member=n2`); got != len(pauses)-2 {
			t.Errorf("got %d warnings for %d snapshots:\n%s", got, len(pauses), &s.logged)
		}

		s.deposed.Store(true)
		if waited, err := timed(); waited > 0 || !errors.Is(err, ErrDeposed) || s.follower.snapshots != len(pauses) {
			t.Errorf("after the leadership: got %v after %v, want %v at once", err, waited, ErrDeposed)
		}
		if err := s.sendAppend(raft.AppendEntriesRequest{Term: 3, PrevLogEntry: 7}); err != nil {
			t.Fatal(err)
		}
		if waited, err := timed(); waited > 0 || err != nil {
			t.Errorf("after an accepted append: got %v after %v, want no pause", err, waited)
		}
	})
}
