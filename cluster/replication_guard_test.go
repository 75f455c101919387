package cluster

import (
	"errors"
	"io"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// acceptingFollower is a transport to a follower that accepts everything, unless it is down.
type acceptingFollower struct {
	raft.Transport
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
	*guard
	follower acceptingFollower
	now      time.Duration
	logged   logBuffer
}

func newSender() *sender {
	s := &sender{}
	s.guard = &guard{Transport: &s.follower, guardConfig: guardConfig{
		term: func() uint64 { return 3 }, durable: func(index uint64) uint64 { return index },
		resends: newSnapshotBackoff(func() time.Duration { return s.now }, slog.New(slog.NewTextHandler(&s.logged, nil))),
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
	for term, want := range map[uint64]error{2: errDeposed, 3: nil} {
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
	s := newSender()
	s.follower.down = true
	for range 10 {
		_ = s.sendSnapshot(3)
	}
	s.follower.down = false
	var sentAt []int
	for ; s.now < time.Minute; s.now += 100 * time.Millisecond {
		if err := s.sendSnapshot(3); err == nil {
			sentAt = append(sentAt, int(s.now.Seconds()))
		}
		if err := s.sendAppend(raft.AppendEntriesRequest{Term: 3}); err != nil { // a heartbeat
			t.Fatal(err)
		}
	}
	if want := []int{0, 0, 1, 3, 7, 15, 31, 47}; !slices.Equal(sentAt, want) {
		t.Errorf("sent at seconds %v, want %v", sentAt, want)
	}
	if got := strings.Count(s.logged.String(), `does not catch up" member=n2`); got != len(sentAt)-2 {
		t.Errorf("got %d warnings for %d snapshots:\n%s", got, len(sentAt), &s.logged)
	}
	if err := errors.Join(s.sendAppend(raft.AppendEntriesRequest{Term: 3, PrevLogEntry: 7}), s.sendSnapshot(3)); err != nil {
		t.Errorf("after an accepted append: got %v, want no pause", err)
	}
}
