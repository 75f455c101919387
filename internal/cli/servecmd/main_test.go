package servecmd

import (
	"testing"
	"time"

	"github.com/alecthomas/kong"

	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/testutil/testenv"
)

func TestMain(m *testing.M) {
	testenv.ClearEnvironment()
	m.Run()
}

// timeout is how long a test waits for what should come at once: a machine that has
// stood still, or has ten times too much to do, is no fault of the broker.
const timeout = time.Minute

// newServeFlags are the flags of a command line of serve.
func newServeFlags(t *testing.T, args ...string) *serveFlags {
	t.Helper()
	var c ServeCommand
	if _, err := kong.Must(&c, cmdutil.ValueReaders()...).Parse(args); err != nil {
		t.Fatal(err)
	}
	return &c.serveFlags
}
