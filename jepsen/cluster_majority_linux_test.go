package jepsen_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
	"holdfast.internal/jepsen/history"
)

// Two of three nodes must keep serving load from the balancer: first after one of the two stalls right after installing
// a snapshot, then after one of the two misses a membership change.
func TestClusterMajorityKeepsServing(t *testing.T) {
	requireAll(t)
	skipUnderRace(t)
	executable := failpointBinary(t)
	sockets, err := os.MkdirTemp("", "failpoints") //nolint:usetesting // the path of a socket must be short
	testenv.Must(t, err)
	defer os.RemoveAll(sockets)
	proxy := fault.NewProxy(1)
	defer proxy.Close()
	c := startTrioWith(t, fault.ClusterOptions{
		Binary: executable, Proxy: proxy, Flags: []string{"--test-mode", "--test-retain-log", "1MiB"},
		Adjust: func(_ int, o *fault.Options) {
			o.Env = []string{fault.FailpointVariable + "=" + filepath.Join(sockets, filepath.Base(o.DataDir))}
		},
	})
	founders := c.Nodes()
	spare, err := c.Spare(t.Context())
	testenv.Must(t, err)
	testenv.Must(t, spare.Launch(t.Context())) // start the spare now, because the balancer needs its port
	load := c.drive(timeout)

	leader := c.leader(founders...)
	followers := slices.DeleteFunc(slices.Clone(founders), func(n *fault.Node) bool { return n == leader })
	slow, third := followers[0], followers[1]
	c.stallAfterSnapshot(proxy, filepath.Join(sockets, c.Name(slow)), leader, slow, third)
	c.expectFullCycle()
	if strings.Contains(leader.Output(), "sent snapshots repeatedly") {
		t.Error("the leader repeated the snapshot")
	}

	restart(t, third)
	c.kill(slow)
	c.change("add", c.Add, spare, leader)
	c.change("remove", c.Remove, third, leader)
	c.kill(leader)
	restart(t, slow)
	c.expectFullCycle()

	load.stop()
	load.options.Slack = time.Minute // messages may be late, because quorum was lost for a while
	load.storm.judge()
	awaitEqualStates(t, slow, spare)
}

// failpointBinary builds the broker with failpoints.
func failpointBinary(t *testing.T) string {
	t.Helper()
	if fault.CheckFailpoints(binary) == nil {
		return binary
	}
	executable, err := testenv.Broker(t.TempDir(), "-tags", "failpoint")
	testenv.Must(t, err)
	return executable
}

// stallAfterSnapshot makes a follower install a snapshot, and blocks its next fsync until the leader's request times
// out. The third node is killed meanwhile. Only backups trigger snapshots, since a newer snapshot would hide the fault.
func (c *trio) stallAfterSnapshot(proxy *fault.Proxy, socket string, leader, follower, third *fault.Node) {
	c.t.Helper()
	setLinks := func(l fault.Link) {
		for _, from := range []*fault.Node{leader, third} {
			proxy.Set(c.Name(from), c.Name(follower), l)
		}
	}
	c.kill(follower)
	lacks := c.status(leader).Groups[0].Applied + 10 // add a margin, as the follower may have stored entries that are not yet applied
	filler := createQueue(c.t, c.unrecorded(leader), "filler", "30")
	for _, n := range []*fault.Node{leader, third} {
		awaitTrue(c.t, "the compaction of the log", func() bool {
			c.pour(c.t.Context(), filler, []*fault.Node{n}, 5<<20, 1<<40)
			_, err := n.Ask(c.t.Context(), "snapshot", "save", filepath.Join(c.t.TempDir(), "backup"))
			testenv.Must(c.t, err)
			return c.status(n).Groups[0].First > lacks
		})
	}
	setLinks(fault.Link{Cut: true})
	testenv.Must(c.t, follower.Launch(c.t.Context()))
	point, err := fault.ArmFailpoint(c.t.Context(), socket, "before-log-sync", "wait")
	testenv.Must(c.t, err)
	setLinks(fault.Link{})
	select {
	case <-point.Reached():
	case <-c.within(2 * time.Minute).Done():
		c.t.Fatal("the follower stores no entry")
	}
	c.kill(third)
	if got := c.status(follower).Groups[0].Snapshot; got < lacks {
		c.t.Fatalf("the follower has a snapshot of entry %d, want the leader's", got)
	}
	time.Sleep(3500 * time.Millisecond)
	testenv.Must(c.t, point.Close())
}

// expectFullCycle waits until the load has sent, received and deleted more messages.
func (c *trio) expectFullCycle() {
	c.t.Helper()
	since := c.recorder.Now()
	awaitTrue(c.t, "sends, receives and deletes", func() bool {
		time.Sleep(100 * time.Millisecond)
		done := map[history.Kind]int{}
		for _, o := range c.recorder.Operations() {
			if o.Call > since && o.Outcome == history.OK && (o.Kind != history.Receive || len(o.Messages) > 0) {
				done[o.Kind]++
			}
		}
		return min(done[history.Send], done[history.Receive], done[history.Delete]) >= 20
	})
}
