package backup_test

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"holdfast.internal/cluster/backup"
	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/testutil/testenv"
)

func openAsNode(t *testing.T, dir string) error {
	t.Helper()
	s, _, err := store.Open(store.Config{
		DataDir: dir, NodeName: "n1", Elapsed: func() time.Duration { return 0 }, Logger: slog.New(slog.DiscardHandler),
		MasterKeys: masterKeys(t, zeroKey),
	})
	if err != nil {
		return err
	}
	return s.Close()
}

// fuse is a context that reports cancellation after it has been checked a set number of times.
type fuse struct {
	context.Context
	left int
}

func (f *fuse) Err() error {
	if f.left--; f.left < 0 {
		return context.Canceled
	}
	return nil
}

func TestRestoreCutOffAtEveryStep(t *testing.T) {
	t.Run("plain", func(t *testing.T) { testRestoreCutOff(t, recorded(t)) })
	t.Run("encrypted", func(t *testing.T) { testRestoreCutOff(t, encrypted(t)) })
}

func testRestoreCutOff(t *testing.T, good []byte) {
	dir := t.TempDir()
	foreign := filepath.Join(dir, "lost+found")
	testenv.Must(t, os.Mkdir(foreign, 0o700))
	made, err := backup.Restore(t.Context(), unlocked(t, good[:len(good)-1]), dir, "n1")
	if !errors.Is(err, backup.ErrCutOff) {
		t.Fatalf("got %v, want %v", err, backup.ErrCutOff)
	}
	for steps := 0; err != nil; steps++ {
		if err := openAsNode(t, dir); !errors.Is(err, store.ErrIdentity) || !strings.Contains(err.Error(), "snapshot restore has not finished") {
			t.Fatalf("a node after %d steps: got %v, want a refusal", steps, err)
		}
		if _, err := store.ForceNew(t.Context(), dir, store.ForceNewOptions{}); !errors.Is(err, store.ErrIdentity) {
			t.Fatalf("a recovery after %d steps: got %v, want a refusal", steps, err)
		}
		if made, err = backup.Restore(&fuse{t.Context(), steps}, unlocked(t, good), dir, "n1"); !errors.Is(err, context.Canceled) {
			testenv.Must(t, err)
		}
	}
	if _, err := backup.Restore(t.Context(), unlocked(t, good), dir, "n2"); err == nil {
		t.Error("a finished restore was replaced")
	}
	expectRestored(t, dir, made)
	testenv.Must(t, os.Remove(foreign))
}

func TestRestoreBesideAnother(t *testing.T) {
	first, dir := open(t, recorded(t)), t.TempDir()
	first.Progress = func(int64) error {
		if _, err := backup.Restore(t.Context(), open(t, recorded(t)), dir, "n2"); err == nil {
			t.Error("the second one succeeded")
		}
		return nil
	}
	made, err := backup.Restore(t.Context(), first, dir, "n1")
	testenv.Must(t, err)
	expectRestored(t, dir, made)
}
