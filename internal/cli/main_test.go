package cli

import (
	"flag"
	"os"
	"runtime/debug"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
)

// The environment of whoever runs the tests is not theirs.
func TestMain(m *testing.M) {
	testenv.ClearEnvironment()
	// A node waits for an election timeout at each start, so more tests can run than there are cores.
	if err := flag.Set("test.parallel", "8"); err != nil {
		panic(err)
	}
	debug.SetGCPercent(400) // each command line builds the whole parser, on a small heap
	os.Exit(m.Run())
}
