package nemesis

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
)

var programs string

// build returns the broker binary. The long tests inject every fault, which needs failpoints.
var build = sync.OnceValues(func() (string, error) {
	if testenv.Long() {
		return testenv.Broker(programs, "-tags", "failpoint")
	}
	return testenv.Broker(programs)
})

func TestMain(m *testing.M) {
	err := inScratch(func(dir string) error {
		programs = dir
		m.Run()
		return nil
	})
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// options returns cluster options that fail the test if a node exits unexpectedly or any resource is left behind.
func options(t *testing.T, mode Mode) Options {
	t.Helper()
	if mode == Netns {
		testenv.RequireAll(t)
	}
	if err := tryMode(mode); err != nil {
		t.Skip(err)
	}
	binary, err := build()
	testenv.Must(t, err)
	dir := t.TempDir()
	t.Cleanup(func() { expectNothingLeft(t, dir) })
	return Options{
		Mode: mode, Binary: binary, Dir: dir, Seed: 1, Flags: []string{"--inflight-limit", "500"},
		OnExit: func(e Exit) { t.Errorf("%s ended with %d:\n%s", e.Node, e.Code, e.Output) },
	}
}

func start(t *testing.T, o Options) *Cluster {
	t.Helper()
	c, err := Start(t.Context(), o)
	testenv.Must(t, err)
	t.Cleanup(func() { testenv.Must(t, c.Close()) })
	return c
}

// expectNothingLeft checks that no mount or process refers to dir, and that no namespace is still held open.
func expectNothingLeft(t *testing.T, dir string) {
	t.Helper()
	files, _ := filepath.Glob("/proc/[0-9]*/cmdline")
	for _, file := range append(files, "/proc/self/mounts") {
		if contains(file, dir) {
			t.Errorf("%s still names %s", file, dir)
		}
	}
	open, _ := filepath.Glob("/proc/self/fd/*")
	for _, fd := range open {
		if target, _ := os.Readlink(fd); strings.HasPrefix(target, "net:") || target == "/dev/net/tun" {
			t.Errorf("%s is still open", target)
		}
	}
}

func contains(file, text string) bool {
	content, _ := os.ReadFile(file)
	return strings.Contains(string(content), text)
}

// reasons maps each fault name to the reason why the fault cannot be injected.
func reasons(ctx context.Context, o Options) map[string]string {
	found := map[string]string{}
	for _, f := range Probe(ctx, o) {
		found[f.Fault] = f.Reason
	}
	return found
}
