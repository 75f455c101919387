package cluster

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hashicorp/raft"

	"holdfast.internal/raftfsm"
	"holdfast.internal/wal"
)

// A data directory of another format version is reported as such. The exit code is the one for a foreign directory, not
// the one for corruption.
func TestDirectoryOfAnotherVersion(t *testing.T) {
	t.Parallel()
	c := diskConfig(t)
	if err := start(t, c).Close(); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(c.DataDir, wal.LogDir, "FORMAT")
	written, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	newer := strings.Replace(string(written), "1", "3", 1)
	if err := os.WriteFile(path, []byte(newer), 0o600); err != nil {
		t.Fatal(err)
	}
	_, err = Start(t.Context(), c)
	const want = "format 3, written by a newer Holdfast; this release reads formats 1 to 2"
	if !errors.Is(err, wal.ErrFormat) || ExitCode(err) != ExitIdentity || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v with exit code %d, want %q with %d", err, ExitCode(err), want, ExitIdentity)
	}
}

// The state in a snapshot has its own format version, which the state machine checks. Raft does not pass on the state
// machine's error, but the node must still report it.
func TestSnapshotOfAnotherVersion(t *testing.T) {
	t.Parallel()
	c := diskConfig(t)
	if err := start(t, c).Close(); err != nil {
		t.Fatal(err)
	}
	snapshots, err := wal.OpenSnapshots(filepath.Join(c.DataDir, wal.SnapshotDir), wal.SnapshotOptions{})
	if err != nil {
		t.Fatal(err)
	}
	sink, err := snapshots.Create(raft.SnapshotVersionMax, 2, 1, raft.Configuration{}, 1, nil)
	if err != nil {
		t.Fatal(err)
	}
	_, err = sink.Write([]byte("HFSTATE\x02 and what nobody knows here"))
	if err := errors.Join(err, sink.Close()); err != nil {
		t.Fatal(err)
	}
	_, err = Start(t.Context(), c)
	if !errors.Is(err, raftfsm.ErrFormat) || ExitCode(err) != ExitIdentity {
		t.Errorf("got %v with exit code %d, want %v with %d", err, ExitCode(err), raftfsm.ErrFormat, ExitIdentity)
	}
}
