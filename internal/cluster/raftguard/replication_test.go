package raftguard

import (
	"errors"
	"io"
	"log/slog"
	"slices"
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
	if f.down {
		return errors.New("connection refused")
	}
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

// sender is the Guard of a node that replicates to a fake follower in term 3.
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
		Logger: slog.New(slog.DiscardHandler),
		Term:   func() uint64 { return 3 }, Durable: func(index uint64) uint64 { return index },
		Servers: func() []raft.Server { return nil },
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

func TestOutageEndsThePauseBetweenSnapshots(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSender()
		for range 6 {
			_ = s.sendSnapshot(3)
		}
		s.follower.down = true
		_ = s.sendAppend(raft.AppendEntriesRequest{Term: 3})
		s.follower.down = false
		began := time.Now()
		if err := s.sendSnapshot(3); err != nil || time.Since(began) > 0 {
			t.Errorf("got %v after %v, want it sent at once", err, time.Since(began))
		}
	})
}

// failingFollower accepts heartbeats, but fails its first append requests with the errors in failures.
type failingFollower struct {
	Transport
	failures []error // a nil error means that the follower rejects the request
	entries  []int   // number of entries in each request
}

func (f *failingFollower) AppendEntries(_ raft.ServerID, _ raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) (err error) {
	if lastIndexOf(args) == 0 {
		return nil
	}
	f.entries = append(f.entries, len(args.Entries))
	if resp.Success = len(f.failures) == 0; !resp.Success {
		err, f.failures = f.failures[0], f.failures[1:]
	}
	return err
}

func TestFailedAppendIsRepeatedWithoutItsEntries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, follower := newSender(), &failingFollower{failures: []error{io.EOF, nil, io.EOF}}
		s.Transport, s.Servers = follower, func() []raft.Server { return []raft.Server{{ID: "n2/1"}} }
		request := raft.AppendEntriesRequest{Term: 3, PrevLogEntry: 7, PrevLogTerm: 3, Entries: []*raft.Log{{Index: 8, Term: 3}}, LeaderCommitIndex: 8}
		var response raft.AppendEntriesResponse
		result := make(chan error, 1)
		go func() { result <- s.AppendEntries("n2/1", "", &request, &response) }()
		for ; len(result) == 0; time.Sleep(time.Second) {
			_ = s.sendAppend(raft.AppendEntriesRequest{Term: 3})
		}
		if err := <-result; err != nil || !response.Success || !slices.Equal(follower.entries, []int{1, 0, 0, 0}) {
			t.Errorf("got %v and %+v after requests with %v entries", err, response, follower.entries)
		}
		if len(request.Entries) > 0 || request.LeaderCommitIndex != 7 {
			t.Errorf("got request %+v, want nothing in it that the follower has not stored", request)
		}
	})
}

type closeCounter struct {
	io.Reader
	closed atomic.Int32
}

func (c *closeCounter) Close() error { c.closed.Add(1); return nil }

func TestSnapshotIsNotKeptOpenForAFollowerThatIsDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, snapshot := newSender(), &closeCounter{Reader: strings.NewReader("state")}
		s.follower.down, s.Servers = true, func() []raft.Server { return []raft.Server{{ID: "n2/1"}} }
		result := make(chan error, 1)
		go func() {
			result <- s.InstallSnapshot("n2/1", "", &raft.InstallSnapshotRequest{Term: 3}, &raft.InstallSnapshotResponse{}, snapshot)
		}()
		time.Sleep(time.Minute)
		if len(result) > 0 || snapshot.closed.Load() != 1 {
			t.Errorf("during the outage: got %d results and %d closes, want 0 and 1", len(result), snapshot.closed.Load())
		}
		s.deposed.Store(true)
		if err := <-result; err == nil {
			t.Error("got no error")
		}
	})
}
