package servecmd

import (
	"net"
	"os"
	"path/filepath"
	"testing"

	"holdfast.internal/internal/cli/clitest"
)

func TestPortFileReplacesOnlyItsLike(t *testing.T) {
	for text, replaced := range map[string]bool{"": true, "4566\n": true, "mine\n": false, "a longer text\n": false} {
		path := filepath.Join(t.TempDir(), "port")
		clitest.WriteFile(t, path, text)
		err := clearPortFile(path)
		if _, gone := os.Stat(path); (err == nil) != replaced || (gone != nil) != replaced {
			t.Errorf("%q: got %v, then %v; want it replaced: %v", text, err, gone, replaced)
		}
	}
	for _, path := range []string{t.TempDir(), filepath.Join(t.TempDir(), "missing", "port")} {
		if clearPortFile(path) == nil {
			t.Errorf("%s: got no error", path)
		}
	}
}

func TestPortFileBelongsToOneNode(t *testing.T) {
	path := filepath.Join(t.TempDir(), "port")
	remove, err := writePortFile(path, &net.TCPAddr{Port: 1})
	if err != nil {
		t.Fatal(err)
	}
	if err := clearPortFile(path); err == nil {
		t.Error("a second node took the file")
	}
	os.Remove(path)
	clitest.WriteFile(t, path, "2\n")
	err = remove()
	if text, _ := os.ReadFile(path); err != nil || string(text) != "2\n" {
		t.Errorf("the next node's file: got %q, %v, want it left alone", text, err)
	}
}
