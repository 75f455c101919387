package audit

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

func newFile(t *testing.T, size int64) File {
	return File{Path: filepath.Join(t.TempDir(), "log"), Size: size, Keep: 2}
}

func write(t *testing.T, f File, lines string) {
	t.Helper()
	if n, err := f.Write([]byte(lines)); n != len(lines) || err != nil {
		t.Fatalf("write %q: got %d, %v", lines, n, err)
	}
}

func wantFiles(t *testing.T, f File, want map[string]string) {
	t.Helper()
	got := map[string]string{}
	paths, _ := filepath.Glob(f.Path + "*")
	for _, path := range paths {
		text, _ := os.ReadFile(path)
		got[filepath.Base(path)] = string(text)
	}
	if !maps.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestRotation(t *testing.T) {
	f := newFile(t, 5)
	write(t, f, "a\n")
	write(t, f, "b\nc\nd\ne\n")
	wantFiles(t, f, map[string]string{"log.2": "a\nb\n", "log.1": "c\nd\n", "log": "e\n"})
	write(t, f, "too long\nf\n")
	wantFiles(t, f, map[string]string{"log.2": "e\n", "log.1": "too long\n", "log": "f\n"})
	if info, _ := os.Stat(f.Path); info.Mode() != 0o600 {
		t.Errorf("got mode %v, want a file of its owner alone", info.Mode())
	}
}

func TestRotationByAnotherProgram(t *testing.T) {
	f := newFile(t, 0)
	write(t, f, "a\n")
	os.Rename(f.Path, f.Path+".old")
	write(t, f, "b\n")
	wantFiles(t, f, map[string]string{"log.old": "a\n", "log": "b\n"})
}

func TestLinkIsNotRotated(t *testing.T) {
	f := newFile(t, 2)
	os.Symlink("log.target", f.Path)
	write(t, f, "a\nb\n")
	wantFiles(t, f, map[string]string{"log.target": "a\nb\n", "log": "a\nb\n"})
}

func TestLineTornByACrash(t *testing.T) {
	f := newFile(t, 0)
	os.WriteFile(f.Path, []byte("a\nto"), 0o600)
	write(t, f, "b\n")
	wantFiles(t, f, map[string]string{"log": "a\nto\nb\n"})
}

// A file size limit truncates a write, as a full disk does. The limit applies to the whole process, so it is set far
// above the size of anything that the test runner writes.
func TestFullDiskLeavesWholeLines(t *testing.T) {
	const start = 1 << 30
	f := newFile(t, 0)
	sparse, _ := os.Create(f.Path)
	defer sparse.Close()
	sparse.WriteAt([]byte("\n"), start-1)
	var before syscall.Rlimit
	syscall.Getrlimit(syscall.RLIMIT_FSIZE, &before)
	syscall.Setrlimit(syscall.RLIMIT_FSIZE, &syscall.Rlimit{Cur: start + 6, Max: before.Max})
	n, err := f.Write([]byte("one\ntwo\n"))
	syscall.Setrlimit(syscall.RLIMIT_FSIZE, &before)
	if info, _ := sparse.Stat(); n != 4 || err == nil || info.Size() != start+4 {
		t.Errorf("got %d, %v and %d bytes more, want the first line and an error", n, err, info.Size()-start)
	}
}

func TestPipeIsRefused(t *testing.T) {
	f := newFile(t, 0)
	syscall.Mkfifo(f.Path, 0o600)
	if err := f.Check(); !errors.Is(err, errNamedPipe) {
		t.Errorf("got %v, want %v", err, errNamedPipe)
	}
}
