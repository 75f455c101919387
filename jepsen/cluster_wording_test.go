package jepsen_test

import (
	"bytes"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"syscall"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

// rewordings are other words, of the same length, for a refusal that a look at the state
// decides and for one that is the outcome of an entry.
var rewordings = []struct {
	request      request
	usual, other string
}{
	{sendRequest("missing", "m"), "The specified queue does not exist.", "The specified queue is not present."},
	{createRequest("taken", object{"VisibilityTimeout": "1"}), "A queue already exists with", "A queue exists already with"},
}

// The words of a refusal belong to the node that has the client: they are in no outcome
// and in no digest.
func TestClusterRewordedRefusals(t *testing.T) {
	requireAll(t)
	skipUnderRace(t)
	c := newTrio(t, fault.ClusterOptions{})
	reworded := c.Nodes()[0]
	reworded.SetBinary(rewordedBinary(t))
	c.start()
	createQueue(t, c.client(c.leader()), "taken", "30")
	load := c.drive(timeout)
	callers := callersOf(c.Nodes()...)
	refuse := func() {
		for _, r := range rewordings {
			testenv.Must(t, callers[0].refused(r.request, r.other))
			testenv.Must(t, callers[1].refused(r.request, r.usual))
			testenv.Must(t, callers[2].refused(r.request, r.usual))
		}
	}
	leader := callersOf(c.leader())[0]
	for slices.ContainsFunc(c.Nodes(), func(n *fault.Node) bool { return len(c.status(n).Groups[0].Digests) == 0 }) {
		refuse()
		for range 100 { // the quickest way to the next digest
			testenv.Must(t, leader.refused(rewordings[1].request, "QueueNameExists"))
		}
	}
	c.expectSameState()
	c.awaitHeard(reworded, c.Others(reworded)...) // and with that their digests
	refuse()
	load.judge(tolerance(time.Second, 10*time.Second))
	expectNoErrors(t, c.recorder.Operations())
	awaitEqualStates(t, c.Nodes()...)
	killAll(t, reworded)
	if logged := loggedKinds(t, binary, reworded, 0)["CreateQueue"]; logged < 100 {
		t.Errorf("%d CreateQueue in the log: the refusals did not go through it, and nothing was tested", logged)
	}
}

// rewordedBinary is a copy of the broker with the rewordings.
func rewordedBinary(t *testing.T) string {
	t.Helper()
	if runtime.GOOS == "darwin" {
		t.Skip("a program whose bytes were changed does not match its signature")
	}
	executable, err := os.ReadFile(binary)
	testenv.Must(t, err)
	for _, r := range rewordings {
		executable = bytes.ReplaceAll(executable, []byte(r.usual), []byte(r.other))
	}
	path := filepath.Join(t.TempDir(), "holdfast")
	// A child forked meanwhile would hold the file open for writing, and exec would fail with ETXTBSY.
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	testenv.Must(t, os.WriteFile(path, executable, 0o700))
	return path
}
