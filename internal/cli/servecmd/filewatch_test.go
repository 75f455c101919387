package servecmd

import (
	"path/filepath"
	"testing"

	"holdfast.internal/internal/cli/clitest"
)

func TestFileWatchWaitsForTheWriter(t *testing.T) {
	path := filepath.Join(t.TempDir(), "file")
	clitest.WriteFile(t, path, "old")
	w := watchFiles(path)
	for i, look := range []struct {
		text string
		want bool
	}{{"old", false}, {"old", false}, {"n", false}, {"new", false}, {"new", true}, {"new", false}} {
		clitest.WriteFile(t, path, look.text)
		if got := w.changed(); got != look.want {
			t.Errorf("look %d at %q: got %v, want %v", i, look.text, got, look.want)
		}
	}
}
