//go:build linux

package hosts_test

import (
	"fmt"
	"os"
	"os/exec"
	"sync"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
)

// timeout limits every wait, with enough margin for a busy machine.
const timeout = 2 * time.Minute

// buildDir holds the broker binary if the tests have to build it.
var buildDir string

var build = sync.OnceValues(func() (string, error) { return testenv.Broker(buildDir) })

func TestMain(m *testing.M) {
	var err error
	if buildDir, err = os.MkdirTemp("", "holdfast-hosts-"); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	defer os.RemoveAll(buildDir)
	m.Run()
}

// broker returns the path of the broker under test.
func broker(t *testing.T) string {
	t.Helper()
	binary, err := build()
	testenv.Must(t, err)
	return binary
}

func await(t *testing.T, what string, done func() bool) {
	t.Helper()
	for deadline := time.Now().Add(timeout); !done(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("waited in vain for %s", what)
		}
	}
}

// program returns the path of the named executable, or skips the test if it is not installed.
func program(t *testing.T, name string) string {
	t.Helper()
	path, err := exec.LookPath(name)
	if err != nil {
		t.Skip(err)
	}
	return path
}
