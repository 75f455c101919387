package cluster

import (
	"cmp"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"holdfast.internal/cluster/peer"
	"holdfast.internal/raftfsm"
)

// nodes is a test cluster (n1, n2, …) with in-memory stores and network, for use in a synctest bubble.
type nodes struct {
	t       *testing.T
	lan     *lan
	configs []Config
	list    []*Node // an element is nil while its node is stopped
}

// newNodes configures n nodes without starting them, so that the caller can adjust the configurations.
func newNodes(t *testing.T, n int) *nodes {
	t.Helper()
	c := &nodes{t: t, lan: newLAN(), list: make([]*Node, n)}
	var members []peer.Target
	for i := range n {
		name := fmt.Sprintf("n%d", i+1)
		members = append(members, peer.Target{Name: name, Address: name + ":1"})
	}
	for i := range n {
		config := bubbleConfig()
		config.NodeName, config.Members = members[i].Name, members
		config.peerDial = c.lan.dialer(members[i].Address)
		config.Fatal = func(code int, err error) { t.Errorf("%s ends itself: exit %d: %v", config.NodeName, code, err) }
		if testing.Verbose() {
			config.Logger = slog.New(slog.NewTextHandler(os.Stderr, nil)).With("at", config.NodeName)
		}
		c.configs = append(c.configs, config)
	}
	t.Cleanup(func() {
		// Kill the leader first: Raft may leak goroutines if it transfers leadership to a stopped node.
		if leader := c.leader(); leader >= 0 {
			c.kill(leader)
		}
		for i := range c.list {
			c.stop(i)
		}
	})
	return c
}

// startNodes starts a cluster of n nodes and waits until all are ready.
func startNodes(t *testing.T, n int) *nodes {
	t.Helper()
	c := newNodes(t, n)
	for i := range n {
		c.start(i)
	}
	c.awaitReady()
	return c
}

// self returns the name and address that node i has in its own --cluster list.
func (c *nodes) self(i int) peer.Target {
	return newMembers(c.configs[i].NodeName, c.configs[i].Members, nil).self
}

func (c *nodes) address(i int) string { return c.self(i).Address }

// start starts node i. Its in-memory stores keep their contents from the previous run.
func (c *nodes) start(i int) *Node {
	c.t.Helper()
	config := c.configs[i]
	config.PeerListener = c.lan.listen(c.address(i))
	n, err := Start(c.t.Context(), config)
	if err != nil {
		c.t.Fatalf("start %s: %v", config.NodeName, err)
	}
	c.list[i] = n
	return n
}

// stop shuts node i down gracefully, as SIGTERM does.
func (c *nodes) stop(i int) {
	c.t.Helper()
	n := c.list[i]
	if n == nil {
		return
	}
	c.list[i] = nil
	if err := n.Close(); err != nil {
		c.t.Errorf("close %s: %v", n.config.NodeName, err)
	}
}

// kill stops node i as kill -9 does, without transferring leadership or notifying its peers.
func (c *nodes) kill(i int) {
	c.t.Helper()
	c.list[i].group.leading.Store(false)
	_ = c.list[i].port.Close()
	c.stop(i)
}

// cut blocks all traffic from node i to node j.
func (c *nodes) cut(i, j int) { c.lan.cut(c.address(i), c.address(j)) }

// isolate cuts node i off, in both directions.
func (c *nodes) isolate(i int) {
	for j := range c.list {
		if j != i {
			c.cut(i, j)
			c.cut(j, i)
		}
	}
}

// heal restores all links that were cut.
func (c *nodes) heal() { c.lan.heal() }

// leader returns the index of the node that is serving as leader, or -1 if there is none.
func (c *nodes) leader() int {
	for i, n := range c.list {
		if n != nil && n.group.leading.Load() {
			return i
		}
	}
	return -1
}

// awaitLeader waits until a node is serving as leader, and returns its index.
func (c *nodes) awaitLeader() int {
	c.t.Helper()
	c.await("leader", 10*time.Second, func() bool { return c.leader() >= 0 })
	return c.leader()
}

// follower returns the index of a running node other than the leader, or -1 if there is none.
func (c *nodes) follower() int {
	for i, n := range c.list {
		if n != nil && i != c.leader() {
			return i
		}
	}
	return -1
}

// awaitReady waits until all running nodes are ready. If no node is stopped, it also waits for the state version
// upgrade, because a cluster that bootstraps before its last member responds starts at an older version.
func (c *nodes) awaitReady() {
	c.t.Helper()
	c.await("all ready", 30*time.Second, func() bool {
		for _, n := range c.list {
			if n == nil {
				continue
			}
			if ready, _ := n.Ready(); !ready {
				return false
			}
			if s := n.Settings(); !slices.Contains(c.list, nil) && s.Version < cmp.Or(s.VersionLimit, raftfsm.StateVersion) {
				return false
			}
		}
		return true
	})
}

// awaitApplied waits until all running nodes have applied the same entries as the leader.
func (c *nodes) awaitApplied() {
	c.t.Helper()
	c.await("all applied", 30*time.Second, func() bool {
		leader := c.leader()
		if leader < 0 {
			return false
		}
		for _, n := range c.list {
			if n != nil && n.machine.AppliedIndex() != c.list[leader].machine.AppliedIndex() {
				return false
			}
		}
		return true
	})
}

// await polls until done returns true, and fails the test after limit of virtual time.
func (c *nodes) await(what string, limit time.Duration, done func() bool) {
	c.t.Helper()
	for end := time.Now().Add(limit); !done(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(end) {
			for _, n := range c.list {
				if n != nil {
					_, reasons := n.Ready()
					c.t.Logf("%s: not ready because of %q", n.config.NodeName, reasons)
				}
			}
			c.t.Fatalf("not so within %v: %s", limit, what)
		}
	}
}

// logBuffer collects log output. It is safe for concurrent use.
type logBuffer struct {
	mu   sync.Mutex
	text strings.Builder
}

func (b *logBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.Write(p)
}

func (b *logBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.String()
}
