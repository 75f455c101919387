package atomicfile

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
)

func expectOnly(t *testing.T, path string) {
	t.Helper()
	if entries, err := os.ReadDir(filepath.Dir(path)); len(entries) != 1 || entries[0].Name() != filepath.Base(path) {
		t.Errorf("got %v, %v in the directory; want only %s", entries, err, filepath.Base(path))
	}
}

func TestWriteReplacesTheFileAndAStrayTemporaryFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "file")
	testenv.Must(t, errors.Join(os.WriteFile(path, []byte("old"), 0o644), os.WriteFile(path+".tmp", []byte("left by a crash"), 0o600)))
	reader, err := os.Open(path)
	testenv.Must(t, err)
	defer reader.Close()

	testenv.Must(t, Write(path, []byte("new"), 0o600))
	if got, err := os.ReadFile(path); string(got) != "new" {
		t.Errorf("got %q, %v; want new", got, err)
	}
	if got, err := io.ReadAll(reader); string(got) != "old" {
		t.Errorf("earlier reader: got %q, %v; want old", got, err)
	}
	expectOnly(t, path)
}

func TestWriteSetsTheMode(t *testing.T) {
	path := filepath.Join(t.TempDir(), "file")
	testenv.Must(t, errors.Join(os.WriteFile(path, nil, 0o644), Write(path, nil, 0o600)))
	info, err := os.Stat(path)
	testenv.Must(t, err)
	if info.Mode() != 0o600 {
		t.Errorf("got mode %v, want 0600", info.Mode())
	}
}

func TestFailedWriteLeavesNoTemporaryFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "directory")
	testenv.Must(t, os.Mkdir(path, 0o700))
	if Write(path, []byte("new"), 0o600) == nil {
		t.Error("replacing a directory: got no error")
	}
	expectOnly(t, path)
}
