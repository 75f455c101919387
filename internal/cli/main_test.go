package cli

import (
	"flag"
	"os"
	"runtime/debug"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
)

// TestMain clears the environment, so that the variables of the user running the tests cannot affect them.
func TestMain(m *testing.M) {
	testenv.ClearEnvironment()
	// A node waits for an election timeout at each start, so more tests can run than there are cores.
	if err := flag.Set("test.parallel", "8"); err != nil {
		panic(err)
	}
	debug.SetGCPercent(400) // collect less often: every command rebuilds the whole parser, and the heap is small
	os.Exit(m.Run())
}
