package cluster

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// When a node starts with another cluster's data, both it and its peers report the problem and the remedy. The peers
// carry on without the node, and accept it again once it restarts with its own data.
func TestNodeWithTheDataOfAnotherCluster(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, other := startNodes(t, 3), startNodes(t, 3)
		ours, theirs := c.list[0].clusterID(), other.list[0].clusterID()
		c.stop(2)
		other.stop(2)
		home := c.configs[2].InMemory
		c.configs[2].InMemory = other.configs[2].InMemory
		c.start(2)
		time.Sleep(time.Minute)

		_, reasons := c.list[2].Ready()
		for _, want := range []string{
			"no leader",
			"n1 has the data of cluster " + ours,
			"n2 has the data of cluster " + ours,
			"this node belongs to cluster " + theirs + ": " + strangerAdvice,
		} {
			if !slices.Contains(reasons, want) {
				t.Errorf("got %q, want %q among the reasons", reasons, want)
			}
		}
		for i, n := range c.list[:2] {
			if ready, reasons := n.Ready(); !ready {
				t.Errorf("n%d is not ready: %q", i+1, reasons)
			}
			want := "it has the data of cluster " + theirs + ", but this node belongs to cluster " + ours + ": " + strangerAdvice
			if got := n.Status().Members[2]; got.Up || got.Reason != want {
				t.Errorf("n%d says of n3: %+v, want %q", i+1, got, want)
			}
		}

		c.stop(2)
		c.configs[2].InMemory = home
		c.start(2)
		c.awaitReady()
		time.Sleep(upFor)
		for i, n := range c.list {
			for _, m := range n.Status().Members {
				if !m.Up || m.Reason != "" {
					t.Errorf("n%d says of %s: up %v, %q", i+1, m.Name, m.Up, m.Reason)
				}
			}
		}
	})
}

// The status explains two kinds of failure: a member that is unreachable, and a member whose data was wiped.
func TestStatusSaysWhyMembersAreDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startNodes(t, 3)
		c.stop(1)
		_ = c.lan.listen(c.address(1)).Close() // nothing listens at this address any more
		c.stop(2)
		c.wipe(2)
		c.start(2)
		time.Sleep(time.Minute)
		status := c.list[0].Status()
		if got := status.Members[1]; got.Up || got.Reason != "the request timed out" {
			t.Errorf("got %+v of one that is gone", got)
		}
		const want = "n3 has no data from this cluster"
		if got := status.Members[2]; got.Up || !strings.HasPrefix(got.Reason, "it has no data from this cluster") || got.LastContact == 0 {
			t.Errorf("got %+v of one that was wiped", got)
		}
		if !slices.Contains(status.Reasons, want) || slices.ContainsFunc(status.Reasons, func(r string) bool { return strings.Contains(r, strangerAdvice) }) {
			t.Errorf("got the reasons %q, want %q, and not that a node is of another cluster", status.Reasons, want)
		}
	})
}
