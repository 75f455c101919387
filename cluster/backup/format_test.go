package backup_test

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"holdfast.internal/cluster/backup"
	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/wal"
)

func recorded(t *testing.T) []byte {
	t.Helper()
	data, err := os.ReadFile("testdata/format1-state3.backup")
	testenv.Must(t, err)
	return data
}

func open(t *testing.T, data []byte) *backup.Reader {
	t.Helper()
	r, err := backup.NewReader(bytes.NewReader(data))
	testenv.Must(t, err)
	return r
}

func verify(t *testing.T, data []byte) (backup.Contents, error) {
	t.Helper()
	r, err := backup.NewReader(bytes.NewReader(data))
	if err != nil {
		return backup.Contents{}, err
	}
	if err := r.Unlock(masterKeys(t, zeroKey)); err != nil {
		return backup.Contents{}, err
	}
	return backup.Verify(r)
}

// Backups recorded by a release must never be re-recorded. For a new format or state version, add a backup with:
//
//	go test ./internal/cli -run TestSnapshotRestore -record-backup $PWD/cluster/backup/testdata/formatF-stateS.backup
func TestRecordedBackups(t *testing.T) {
	paths, _ := filepath.Glob("testdata/*.backup")
	if len(paths) == 0 {
		t.Fatal("got no backups")
	}
	for _, path := range paths {
		data, err := os.ReadFile(path)
		testenv.Must(t, err)
		want := backup.Contents{Queues: 2, Messages: 2, Topics: 2, Subscriptions: 1, Jobs: 1, Archived: 1}
		if got, err := verify(t, data); err != nil || got != want {
			t.Errorf("%s: got %+v, %v; want %+v", path, got, err, want)
		}
		dir := t.TempDir()
		made, err := backup.Restore(t.Context(), unlocked(t, data), dir, "n1")
		testenv.Must(t, err)
		expectRestored(t, dir, made)
	}
}

func expectRestored(t *testing.T, dir string, made store.NewCluster) {
	t.Helper()
	report, err := store.Verify(dir)
	if err != nil || !report.OK() || report.Segments.Bodies != 4 || made.Paused != 1 {
		t.Errorf("got %+v, %v, %d paused; want a sound directory with 4 bodies, and 1 paused", report, err, made.Paused)
	}
	testenv.Must(t, openAsNode(t, dir))
}

func TestEveryChangeIsFound(t *testing.T) {
	t.Run("plain", func(t *testing.T) { testEveryChangeIsFound(t, recorded(t)) })
	t.Run("encrypted", func(t *testing.T) { testEveryChangeIsFound(t, encrypted(t)) })
}

func testEveryChangeIsFound(t *testing.T, good []byte) {
	step := testenv.Size(t, 7, 1, 1)
	for i := 0; i < len(good); i += step {
		flipped := slices.Clone(good)
		flipped[i] ^= 1 << (i % 8)
		if _, err := verify(t, flipped); err == nil {
			t.Errorf("a bit of byte %d: got no error", i)
		}
		if _, err := verify(t, good[:i]); !errors.Is(err, backup.ErrCutOff) && !errors.Is(err, backup.ErrNotBackup) {
			t.Errorf("cut at %d: got %v, want %v", i, err, backup.ErrCutOff)
		}
	}
	if _, err := verify(t, append(good, '\n')); !errors.Is(err, wal.ErrCorrupt) {
		t.Errorf("one more byte: got %v, want %v", err, wal.ErrCorrupt)
	}
}

func TestNewerBackupsAreRefused(t *testing.T) {
	if _, err := verify(t, bytes.Replace(recorded(t), []byte(`"format":1`), []byte(`"format":99`), 1)); !errors.Is(err, wal.ErrFormat) {
		t.Errorf("format: got %v, want %v", err, wal.ErrFormat)
	}
	r := open(t, recorded(t))
	r.Header.StateVersion = 99
	if _, err := backup.Restore(t.Context(), r, t.TempDir(), "n1"); !errors.Is(err, wal.ErrFormat) {
		t.Errorf("state version: got %v, want %v", err, wal.ErrFormat)
	}
}

// A message body that cannot be repaired loses only that message; the backup still succeeds.
func TestDamagedBody(t *testing.T) {
	r := open(t, recorded(t))
	snapshot, err := io.ReadAll(r)
	testenv.Must(t, err)
	snapshot[bytes.Index(snapshot, []byte("waiting"))]++
	stream := backup.NewStream(r.Header, io.NopCloser(bytes.NewReader(snapshot)), func(uint64) ([]byte, error) {
		return []byte("of another size"), nil
	})
	defer stream.Close()
	data, err := io.ReadAll(stream)
	testenv.Must(t, err)
	if damaged, err := save(t, filepath.Join(t.TempDir(), "b"), data, 0); err != nil || damaged != 1 {
		t.Errorf("save: got %d damaged, %v; want 1", damaged, err)
	}
	if got, err := verify(t, data); err != nil || got.Lost != 1 {
		t.Errorf("verify: got %+v, %v; want 1 lost", got, err)
	}
	_, err = backup.Restore(t.Context(), open(t, data), t.TempDir(), "n1")
	testenv.Must(t, err)
}
