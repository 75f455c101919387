package jepsen_test

import (
	"fmt"
	"io/fs"
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
	"holdfast.internal/jepsen/workload"
)

// staleDir is the text with which nodes report a data directory that was rolled back to an earlier state.
const staleDir = "stale copy"

// restoreSnapshotEntries is the number of log entries between snapshots in these tests.
const restoreSnapshotEntries = 100

// restoreTest is a cluster in which one member's data directory is restored from a backup.
type restoreTest struct {
	*trio
	queue  workload.Queue
	bodies map[string]bool // bodies of the acknowledged messages
}

func newRestoreTest(t *testing.T) *restoreTest {
	t.Helper()
	skipUnderRace(t)
	c := startTrio(t, "--test-mode", "--test-snapshot-entries", fmt.Sprint(restoreSnapshotEntries))
	r := &restoreTest{c, createQueue(t, c.client(c.leader()), "q", "300"), map[string]bool{}}
	c.awaitCaughtUp()
	return r
}

// backUp copies the data directory of a running node, as a disk snapshot would.
func (c *restoreTest) backUp(n *fault.Node) fs.FS {
	c.t.Helper()
	testenv.Must(c.t, n.Pause())
	directory := copyDir(c.t, n)
	testenv.Must(c.t, n.Resume())
	return directory
}

// moveOn sends a few messages or, if pastSnapshot is set, enough for each node to take a new snapshot. When it returns,
// no snapshot is pending.
func (c *restoreTest) moveOn(pastSnapshot bool, nodes ...*fault.Node) {
	c.t.Helper()
	c.sendMore(nodes[0], c.queue, c.bodies)
	for first := lastApplied(c.t, nodes...); pastSnapshot && !haveSnapshots(c.t, first, nodes...); {
		c.sendMore(nodes[0], c.queue, c.bodies)
	}
	due := max(lastApplied(c.t, nodes...)+1, restoreSnapshotEntries) - restoreSnapshotEntries
	awaitTrue(c.t, "the snapshot that is due", func() bool { return haveSnapshots(c.t, due, nodes...) })
}

// A member restarts with a stale data directory while the leader is down. The third member knows that the directory is
// stale, and must not form a quorum with that member.
func TestClusterStaleDirectory(t *testing.T) {
	requireAll(t)
	rounds := 3
	if testenv.Long() {
		rounds = 30
	}
	c := newRestoreTest(t)
	for round := range rounds {
		stale := c.Nodes()[round%3]
		backup := c.backUp(stale)
		c.moveOn(round%2 == 0, c.Nodes()...)
		for _, n := range c.Others(stale) {
			c.awaitHeard(n, stale)
		}
		c.kill(stale)
		leader, witness := c.Others(stale)[0], c.Others(stale)[1]
		if c.leader(leader, witness) == witness {
			leader, witness = witness, leader
		}
		c.kill(leader)
		right := copyDir(t, stale)
		replaceDir(t, stale, backup)
		launchAs(t, binary, stale)
		c.expectRefused(stale, witness)

		c.kill(stale)
		replaceDir(t, stale, right)
		restart(t, stale)
		c.moveOn(false, stale, witness)
		c.restart(leader)
	}
	expectAll(t, c.client(c.leader()), c.queue, c.bodies)
	awaitEqualStates(t, c.Nodes()...)
}

// expectRefused checks that both nodes report the stale data directory, and that neither serves requests.
func (c *restoreTest) expectRefused(stale, witness *fault.Node) {
	t := c.t
	t.Helper()
	awaitTrue(t, "the reason of the witness", func() bool { return strings.Contains(c.member(witness, stale).Reason, staleDir) })
	awaitSaid(t, witness, staleDir)
	awaitReason(t, stale, staleDir)
	for _, n := range []*fault.Node{stale, witness} {
		client := c.unrecorded(n)
		client.Timeout = time.Second // long enough for an election
		if client.Call(t.Context(), "ListQueues", object{}, nil) == nil {
			t.Errorf("%s answers, by a majority that includes an older copy", c.status(n).Node)
		}
	}
	if s := c.status(stale); s.Ready || c.member(witness, stale).Up {
		t.Errorf("the older copy takes part: %+v", s)
	}
}

// Only the dead leader knew that a member's data directory is stale, and the other two members have continued without
// the leader. The leader holds the only copy of some acknowledged messages, and must preserve it.
func TestClusterStaleDirectoryWithoutWitness(t *testing.T) {
	requireAll(t)
	for _, test := range []struct {
		name                      string
		lostSnapshot, newSnapshot bool
		lostElections             int
	}{
		{"both histories in logs", false, false, 0},
		{"the lost history in a snapshot", true, false, 0},
		{"the new history in a snapshot", false, true, 0},
		{"both histories in the same term", false, false, 1},
		{"the lost history in a later term", false, false, 3},
	} {
		t.Run(test.name, func(t *testing.T) {
			c := newRestoreTest(t)
			leader := c.leader()
			stale, absent := c.Others(leader)[0], c.Others(leader)[1]
			c.kill(absent)
			backup := c.backUp(stale)
			for range test.lostElections {
				killAll(t, leader, stale)
				startAs(t, binary, leader, stale)
			}
			c.moveOn(test.lostSnapshot, leader, stale)
			killAll(t, leader, stale)
			before := storedData(t, leader)

			replaceDir(t, stale, backup)
			startAs(t, binary, stale, absent)
			c.moveOn(test.newSnapshot, stale, absent)
			for range 2 { // twice, because a supervisor would restart the node
				expectEndAs(t, binary, leader, 10, staleDir)
				expectStoredData(t, leader, before)
			}
			expectSound(t, binary, leader)
			c.moveOn(false, stale, absent)
		})
	}
}
