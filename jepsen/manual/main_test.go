package manual_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"holdfast.internal/jepsen/manual"
)

var binary = os.Getenv("HOLDFAST_BIN")

func TestMain(m *testing.M) {
	if err := buildAndRun(m); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func buildAndRun(m *testing.M) error {
	if binary == "" {
		dir, err := os.MkdirTemp("", "holdfast-manual-")
		if err != nil {
			return err
		}
		defer os.RemoveAll(dir)
		binary = filepath.Join(dir, "holdfast")
		build := exec.Command("go", "build", "-buildvcs=false", "-o", binary, "holdfast.internal/cmd/holdfast")
		if output, err := build.CombinedOutput(); err != nil {
			return fmt.Errorf("build the broker: %w\n%s", err, output)
		}
	}
	m.Run()
	return nil
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// open opens a page of docs/.
func open(t *testing.T, name string) *manual.Page {
	t.Helper()
	return manual.Open(t, filepath.Join("..", "..", "docs", name), binary)
}

// contains checks that the output has all the texts.
func contains(t *testing.T, output string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if !strings.Contains(output, text) {
			t.Errorf("want %q in:\n%s", text, output)
		}
	}
}
