package jepsen_test

import (
	"bytes"
	"encoding/json"
	"hash/crc32"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

// dirFormat returns the format version recorded in a node's data directory.
func dirFormat(t *testing.T, n *fault.Node) int {
	t.Helper()
	var identity struct{ Format int }
	readJSON(t, filepath.Join(n.DataDir(), "node.json"), &identity)
	return identity.Format
}

func readJSON(t *testing.T, path string, v any) {
	t.Helper()
	data, err := os.ReadFile(path)
	testenv.Must(t, err)
	testenv.Must(t, json.Unmarshal(data, v))
}

// copyDir copies the data directory of a stopped or paused node.
func copyDir(t testing.TB, n *fault.Node) fs.FS {
	t.Helper()
	dir := t.TempDir()
	testenv.Must(t, os.CopyFS(dir, os.DirFS(n.DataDir())))
	return os.DirFS(dir)
}

// replaceDir replaces the data directory of a stopped node.
func replaceDir(t *testing.T, n *fault.Node, directory fs.FS) {
	t.Helper()
	testenv.Must(t, os.RemoveAll(n.DataDir()))
	testenv.Must(t, os.CopyFS(n.DataDir(), directory))
}

// checksums maps file paths to CRC-32 checksums.
type checksums map[string]uint32

// storedData returns a checksum for each of a node's log, snapshot and body files. Trailing zeros are ignored, because
// the log preallocates them and truncates them when it is opened.
func storedData(t *testing.T, n *fault.Node) checksums {
	t.Helper()
	directory, sums := os.DirFS(n.DataDir()), checksums{}
	testenv.Must(t, fs.WalkDir(directory, ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || !strings.Contains(path, "/") {
			return err
		}
		data, err := fs.ReadFile(directory, path)
		sums[path] = crc32.ChecksumIEEE(bytes.TrimRight(data, "\x00"))
		return err
	}))
	return sums
}

// expectStoredData fails the test unless the node's files still have the checksums in want.
func expectStoredData(t *testing.T, n *fault.Node, want checksums) {
	t.Helper()
	if got := storedData(t, n); len(got) == 0 || !maps.Equal(got, want) {
		t.Errorf("the data in %s has changed:\n got %v\nwant %v", n.DataDir(), got, want)
	}
}

// expectSound checks that the given binary's `wal verify` accepts the node's data directory.
func expectSound(t *testing.T, executable string, n *fault.Node, flags ...string) {
	t.Helper()
	if code, said := execute(t, executable, append([]string{"wal", "verify", n.DataDir()}, flags...)...); code != 0 {
		t.Errorf("wal verify %s: exit code %d:\n%s", n.DataDir(), code, said)
	}
}

// loggedKinds runs the given binary's `wal dump`, and counts by kind the commands that follow the given log index.
func loggedKinds(t *testing.T, executable string, n *fault.Node, after uint64, flags ...string) map[string]int {
	t.Helper()
	code, said := execute(t, executable, append([]string{"wal", "dump", n.DataDir()}, flags...)...)
	if code != 0 {
		t.Fatalf("wal dump %s: exit code %d: … %s", n.DataDir(), code, said[max(0, len(said)-500):])
	}
	kinds := map[string]int{}
	for text := range strings.Lines(said) {
		var line struct {
			Index uint64
			Kind  string
		}
		testenv.Must(t, json.Unmarshal([]byte(text), &line))
		if line.Index > after {
			kinds[line.Kind]++
		}
	}
	return kinds
}
