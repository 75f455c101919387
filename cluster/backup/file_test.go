package backup_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"

	"holdfast.internal/cluster/backup"
	"holdfast.internal/internal/testutil/testenv"
)

func save(t *testing.T, path string, data []byte, reserve int64) (damaged uint64, err error) {
	t.Helper()
	f, err := backup.Create(path)
	testenv.Must(t, err)
	defer f.Close()
	return f.Save(open(t, data), reserve)
}

func expectFiles(t *testing.T, dir string, want ...string) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	testenv.Must(t, err)
	var got []string
	for _, e := range entries {
		got = append(got, e.Name())
	}
	if !slices.Equal(got, slices.Sorted(slices.Values(want))) {
		t.Errorf("got files %q, want %q", got, want)
	}
}

func TestFailedSaveKeepsTheOlderBackup(t *testing.T) {
	good, dir := recorded(t), t.TempDir()
	path := filepath.Join(dir, "b")
	testenv.Must(t, os.WriteFile(path, nil, 0o644))
	_, err := save(t, path, good, 0)
	testenv.Must(t, err)
	if _, err := save(t, path, good[:len(good)-1], 0); !errors.Is(err, backup.ErrCutOff) {
		t.Errorf("got %v, want %v", err, backup.ErrCutOff)
	}
	if _, err := save(t, path, good, 1<<62); !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("got %v, want %v", err, syscall.ENOSPC)
	}
	expectFiles(t, dir, "b")
	got, err := os.ReadFile(path)
	testenv.Must(t, err)
	info, err := os.Stat(path)
	testenv.Must(t, err)
	if !bytes.Equal(got, good) || info.Mode() != 0o600 {
		t.Errorf("got %d bytes of mode %v, want the first backup and 0600", len(got), info.Mode())
	}
}
