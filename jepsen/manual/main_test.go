package manual_test

import (
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/manual"
)

// buildDir holds the broker binary if the tests have to build it.
var buildDir string

var build = sync.OnceValues(func() (string, error) { return testenv.Broker(buildDir) })

func TestMain(m *testing.M) {
	var err error
	if buildDir, err = os.MkdirTemp("", "holdfast-manual-"); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	defer os.RemoveAll(buildDir)
	m.Run()
}

// broker returns the path of the broker under test.
func broker(t testing.TB) string {
	t.Helper()
	binary, err := build()
	testenv.Must(t, err)
	return binary
}

// open opens a page of docs/ and marks the test parallel. Running a page needs bash, curl and other tools.
func open(t *testing.T, name string) *manual.Page {
	t.Helper()
	testenv.RequireAll(t)
	t.Parallel()
	return manual.Open(t, filepath.Join("..", "..", "docs", name), broker(t))
}
