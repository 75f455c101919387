package store_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
	"holdfast.internal/wal"
)

func TestTermWithoutEntriesIsSoundOnlyWhileJoining(t *testing.T) {
	for _, joining := range []bool{true, false} {
		dir := t.TempDir()
		s, _, err := openAsNode(dir)
		testenv.Must(t, err)
		testenv.Must(t, s.Amend(func(id *store.Identity) { id.Joining = joining }))
		testenv.Must(t, s.Stable.SetUint64(store.KeyCurrentTerm, 4))
		if _, err := s.Check(); (err == nil) != joining {
			t.Errorf("joining %v: a start got %v", joining, err)
		}
		testenv.Must(t, s.Close())
		if report, err := store.Verify(dir); err != nil || report.OK() != joining || report.Stable.Term != 4 {
			t.Errorf("joining %v: got %+v, %v", joining, report, err)
		}
		if f, err := store.Survey(dir); joining && (err != nil || !f.Empty) {
			t.Errorf("got %+v, %v; want nothing to recover", f, err)
		}
	}
}

func TestLostVoteOfANodeWithoutEntriesIsReported(t *testing.T) {
	for name, lose := range map[string]func(string) error{
		"removed": os.Remove,
		"emptied": func(path string) error { return os.Truncate(path, 0) },
	} {
		dir := t.TempDir()
		s, _, err := openAsNode(dir)
		testenv.Must(t, err)
		testenv.Must(t, errors.Join(s.Stable.SetUint64(store.KeyCurrentTerm, 1), s.Close(), lose(filepath.Join(dir, wal.StableFile))))
		for start := range 2 { // the first failed start must not create a new stable store
			if _, _, err := openAsNode(dir); !errors.Is(err, wal.ErrCorrupt) {
				t.Errorf("%s: start %d got %v, want %v", name, start, err, wal.ErrCorrupt)
			}
		}
		if report, err := store.Verify(dir); err != nil || report.OK() {
			t.Errorf("%s: got %+v, %v; want a problem", name, report, err)
		}
	}
}

// Deleting every file of a node leaves its directories behind.
func TestEmptyLogDirectoryNeedsNoStableStore(t *testing.T) {
	dir := t.TempDir()
	testenv.Must(t, os.Mkdir(filepath.Join(dir, wal.LogDir), 0o700))
	s, _, err := openAsNode(dir)
	testenv.Must(t, err)
	testenv.Must(t, s.Close())
}

func TestReadersNameAnUnfinishedCommand(t *testing.T) {
	for command, readable := range map[string]bool{"recover": true, "snapshot restore": false} {
		named := func(err error) bool {
			return errors.Is(err, store.ErrIdentity) && strings.Contains(err.Error(), command+" has not finished")
		}
		dir, _ := formedDir(t, "eu-west-1")
		testenv.Must(t, os.WriteFile(filepath.Join(dir, store.UnfinishedFile), []byte(command+"\n"), 0o600))
		if _, err := store.Verify(dir); !named(err) {
			t.Errorf("Verify during %s: got %v", command, err)
		}
		err := store.ReadState(t.Context(), dir, func(raftfsm.View, error) error { return nil })
		if readable && err != nil || !readable && !named(err) {
			t.Errorf("ReadState during %s: got %v", command, err)
		}
	}
}
