package backup_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/cluster/backup"
	"holdfast.internal/internal/testutil/testenv"
)

// runSchedule runs, for the duration life, a schedule that saves data every hour and keeps two backups.
func runSchedule(t *testing.T, dir string, data []byte, reserve int64, life time.Duration) backup.Status {
	s := &backup.Schedule{
		Dir: dir, Every: time.Hour, Keep: 2, Node: "n1", ClusterID: func() string { return "0123abcd-ef" },
		Open:    func(context.Context) (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(data)), nil },
		DataDir: dir, DiskReserve: reserve, Now: time.Now, Logger: slog.New(slog.DiscardHandler),
	}
	ctx, cancel := context.WithTimeout(t.Context(), life)
	defer cancel()
	s.Run(ctx)
	return s.Status()
}

func TestSchedule(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { // virtual time starts at midnight on 1 January 2000
		good, dir := recorded(t), t.TempDir()
		foreign := []string{
			"19990101T000000Z.backup",
			"19990101T000000Z.backup.partial-1",
			"holdfast-0123abcd-n1-19990101T000000Z.backup.keep",
			"holdfast-0123abcd-n1-20990101T000000Z.backup",
			"holdfast-0123abcd-n1-b-19990101T000000Z.backup",
			"holdfast-0123abcd-n2-19990101T000000Z.backup.partial-1",
			"holdfast-ffffffff-n1-19990101T000000Z.backup",
		}
		for _, name := range append(foreign, "holdfast-0123abcd-n1-19990101T000000Z.backup.partial-1") {
			testenv.Must(t, os.WriteFile(filepath.Join(dir, name), nil, 0o600))
		}
		want := append(foreign, "holdfast-0123abcd-n1-20000101T020000Z.backup", "holdfast-0123abcd-n1-20000101T030000Z.backup")
		runSchedule(t, dir, good, 0, 3*time.Hour+10*time.Minute)
		expectFiles(t, dir, want...)

		if got := runSchedule(t, dir, good, 0, 20*time.Minute); got.Age != 30*time.Minute {
			t.Errorf("after a restart: got %+v, want an age of 30m", got)
		}
		got := runSchedule(t, dir, good[:len(good)/2], 0, 32*time.Minute+time.Second)
		if got.Failures != 3 || !errors.Is(got.Err, backup.ErrCutOff) || got.Age < time.Hour {
			t.Errorf("got %+v, want a failure a minute, and the age of the last good one", got)
		}
		if got := runSchedule(t, dir, good, 1<<62, time.Second); !errors.Is(got.Err, syscall.ENOSPC) {
			t.Errorf("within the reserve: got %+v, want %v", got, syscall.ENOSPC)
		}
		expectFiles(t, dir, want...)
	})
}
