package wal

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func openStable(t *testing.T, path string) *Stable {
	t.Helper()
	s, err := OpenStable(path)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	return s
}

func checkVote(t *testing.T, s *Stable, term uint64, candidate string) {
	t.Helper()
	gotTerm, err := s.GetUint64(keyVoteTerm)
	if err != nil {
		t.Fatal(err)
	}
	gotCandidate, err := s.Get(keyVoteCandidate)
	if err != nil {
		t.Fatal(err)
	}
	if gotTerm != term || string(gotCandidate) != candidate {
		t.Errorf("got vote (%d, %s), want (%d, %s)", gotTerm, gotCandidate, term, candidate)
	}
}

func vote(t *testing.T, s *Stable, term uint64, candidate string) {
	t.Helper()
	if err := s.SetUint64(keyVoteTerm, term); err != nil {
		t.Fatal(err)
	}
	if err := s.Set(keyVoteCandidate, []byte(candidate)); err != nil {
		t.Fatal(err)
	}
}

func TestStableKeepsVoteWhole(t *testing.T) {
	path := filepath.Join(t.TempDir(), "stable.db")
	s := openStable(t, path)
	if err := s.SetUint64(keyTerm, 9); err != nil {
		t.Fatal(err)
	}
	vote(t, s, 7, "node-a")
	checkVote(t, s, 7, "node-a")

	// Simulate a crash between the two writes with which raft records a vote.
	if err := s.SetUint64(keyVoteTerm, 8); err != nil {
		t.Fatal(err)
	}
	checkVote(t, s, 7, "node-a")
	s.Close()
	s = openStable(t, path)
	checkVote(t, s, 7, "node-a")

	vote(t, s, 8, "node-b")
	s.Close()
	s = openStable(t, path)
	checkVote(t, s, 8, "node-b")
}

func TestStableRefusesCandidateWithoutTerm(t *testing.T) {
	s := openStable(t, filepath.Join(t.TempDir(), "stable.db"))
	if err := s.Set(keyVoteCandidate, []byte("node-a")); err == nil {
		t.Error("a candidate without a term was accepted")
	}
}

func TestStableAbsentKey(t *testing.T) {
	s := openStable(t, filepath.Join(t.TempDir(), "stable.db"))
	for _, key := range []string{"LastVoteTerm", "LastVoteCand", "CurrentTerm"} {
		if _, err := s.Get([]byte(key)); err == nil || err.Error() != "not found" {
			t.Errorf("%s: got error %v, want the text raft compares: not found", key, err)
		}
	}
}

func TestStableIsTheNodeLock(t *testing.T) {
	path := filepath.Join(t.TempDir(), "stable.db")
	openStable(t, path)
	if _, err := OpenStable(path); !errors.Is(err, ErrLocked) {
		t.Errorf("second open: got %v, want ErrLocked", err)
	}
}

func TestVoteAheadOfTheTermIsRefused(t *testing.T) {
	path := filepath.Join(t.TempDir(), "stable.db")
	s := openStable(t, path)
	vote(t, s, 3, "node-a")
	s.Close()
	if _, err := OpenStable(path); !errors.Is(err, ErrCorrupt) {
		t.Errorf("got %v, want ErrCorrupt", err)
	}
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	openStable(t, path)
}

func TestLockStableCreatesNoFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "stable.db")
	if _, err := LockStable(path); !errors.Is(err, os.ErrNotExist) || exists(path) {
		t.Errorf("got %v, and a file: %v; want ErrNotExist and none", err, exists(path))
	}
}
