package store

import (
	"errors"
	"log/slog"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/wal"
)

func TestOpenSeesWhatTheLastHolderOfTheLockWrote(t *testing.T) {
	first := mintIdentity("n1", false)
	for name, tt := range map[string]struct {
		write func(dir string) error
		want  error
	}{
		"an identity":           {first.write, nil},
		"an unfinished command": {func(dir string) error { return markUnfinished(dir, recovering) }, ErrIdentity},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				dir := t.TempDir()
				lock, err := wal.OpenStable(filepath.Join(dir, wal.StableFile))
				if err != nil {
					t.Fatal(err)
				}
				go func() {
					time.Sleep(time.Millisecond) // gives Open time to block on the lock
					if err := errors.Join(tt.write(dir), lock.Close()); err != nil {
						t.Error(err)
					}
				}()
				s, id, err := Open(Config{DataDir: dir, NodeName: "n1", Elapsed: func() time.Duration { return 0 }, Logger: slog.New(slog.DiscardHandler)})
				if !errors.Is(err, tt.want) || err == nil && id.RaftID != first.RaftID {
					t.Errorf("got %s, %v; want %s, %v", id.RaftID, err, first.RaftID, tt.want)
				}
				if err == nil {
					s.Close()
				}
			})
		})
	}
}
