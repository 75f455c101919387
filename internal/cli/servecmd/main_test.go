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

// timeout bounds the wait for something that should happen immediately. It is long so that a stalled or overloaded
// machine does not fail the test.
const timeout = time.Minute

// newServeFlags parses args as the flags of the serve command.
func newServeFlags(t *testing.T, args ...string) *serveFlags {
	t.Helper()
	var c ServeCommand
	if _, err := kong.Must(&c, cmdutil.ValueReaders()...).Parse(args); err != nil {
		t.Fatal(err)
	}
	return &c.serveFlags
}
