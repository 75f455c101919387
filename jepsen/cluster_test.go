package jepsen_test

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/balance"
	"holdfast.internal/jepsen/fault"
	"holdfast.internal/jepsen/history"
	"holdfast.internal/jepsen/workload"
)

// trio is a three-node cluster under test, with the history of its clients' operations.
type trio struct {
	*fault.Cluster
	t         testing.TB
	recorder  *history.Recorder
	stepDowns *stepDowns
}

// stepDowns watches the nodes' logs and records in the history when a leader steps down. A busy machine can cause that
// without an injected fault, and the checker allows a receive to run twice only at such times.
type stepDowns struct {
	recorder atomic.Pointer[history.Recorder]
}

func (s *stepDowns) Write(log []byte) (int, error) {
	if r := s.recorder.Load(); r != nil && bytes.Contains(log, []byte("this node is no longer the leader")) {
		r.Stall(0)
	}
	return len(log), nil
}

// startTrio runs three nodes on this machine.
func startTrio(t testing.TB, flags ...string) *trio {
	t.Helper()
	return startTrioWith(t, fault.ClusterOptions{Flags: flags})
}

// startTrioWith starts three nodes with their data in a temporary directory. If the test fails, the end of each node's
// output is logged.
func startTrioWith(t testing.TB, o fault.ClusterOptions) *trio {
	t.Helper()
	c := newTrio(t, o)
	c.start()
	return c
}

// newTrio is like startTrioWith, but does not start the nodes.
func newTrio(t testing.TB, o fault.ClusterOptions) *trio {
	t.Helper()
	o.Binary, o.Dir = cmp.Or(o.Binary, binary), t.TempDir()
	watcher, adjust := &stepDowns{}, o.Adjust
	o.Adjust = func(i int, o *fault.Options) {
		if !testenv.Long() { // the long tier runs on an idle machine, so no step-down is excused there
			o.Output = watcher
		}
		if adjust != nil {
			adjust(i, o)
		}
	}
	c, err := fault.NewCluster(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := c.Kill(); err != nil {
			t.Error(err)
		}
		for i, n := range c.Nodes() {
			output := n.Output()
			if t.Failed() {
				lines := strings.Split(strings.TrimSpace(output), "\n")
				t.Logf("output of n%d ends:\n%s", i+1, strings.Join(lines[max(0, len(lines)-30):], "\n"))
			}
			if strings.Contains(output, "WARNING: DATA RACE") {
				t.Errorf("n%d has a data race", i+1)
			}
		}
	})
	return &trio{Cluster: c, t: t, recorder: history.NewRecorder(io.Discard), stepDowns: watcher}
}

// skipUnderRace skips a test that is too slow under the race detector. Other tests exercise the same code there.
func skipUnderRace(t *testing.T) {
	t.Helper()
	if testenv.Race {
		testenv.LeaveTo(t, "test-all")
	}
}

// newNetwork makes a network for three nodes and their clients.
func newNetwork(t *testing.T) *fault.Network {
	t.Helper()
	n, err := fault.NewNetwork(4, 1)
	if errors.Is(err, fault.ErrUnavailable) {
		t.Skip(err)
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(n.Close)
	return n
}

// within returns a context that times out after d.
func (c *trio) within(d time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(c.t.Context(), d)
	c.t.Cleanup(cancel)
	return ctx
}

// leader waits until one of the given nodes (by default, any node) is the leader, and returns it.
func (c *trio) leader(among ...*fault.Node) *fault.Node {
	c.t.Helper()
	n, err := c.Leader(c.within(30*time.Second), among...)
	if err != nil {
		c.t.Fatal(err)
	}
	return n
}

// client returns a client of one node.
func (c *trio) client(n *fault.Node) *workload.Client {
	return &workload.Client{
		Endpoint: n.Endpoint(), Recorder: c.recorder, Process: 1, Timeout: 15 * time.Second,
		HTTP: &http.Client{Transport: c.Transport()},
	}
}

// unrecorded returns a client of n whose operations are not recorded in the history.
func (c *trio) unrecorded(n *fault.Node) *workload.Client {
	client := c.client(n)
	dropHistory(client)
	return client
}

// dropHistory gives a client an empty history of its own. A history keeps every body in memory,
// which adds up to gigabytes in the long tier.
func dropHistory(client *workload.Client) { client.Recorder = history.NewRecorder(io.Discard) }

func (c *trio) status(n *fault.Node) fault.Status {
	c.t.Helper()
	return status(c.t, n)
}

// kill kills a node's process and records the fault in the history.
func (c *trio) kill(n *fault.Node) {
	c.t.Helper()
	kill(c.t, n, c.recorder)
}

// restart starts a stopped node and waits until all nodes have caught up.
func (c *trio) restart(n *fault.Node) {
	c.t.Helper()
	restart(c.t, n)
	c.awaitCaughtUp()
}

// restartAll kills all nodes at once and starts them again.
func (c *trio) restartAll() {
	c.t.Helper()
	if err := c.Kill(); err != nil {
		c.t.Fatal(err)
	}
	c.recorder.Fault("kill all")
	c.start()
}

// start starts the nodes that are not running, and waits until all are ready.
func (c *trio) start() {
	c.t.Helper()
	if err := c.Start(c.t.Context()); err != nil {
		c.t.Fatal(err)
	}
}

func (c *trio) awaitCaughtUp() {
	c.t.Helper()
	if err := c.AwaitCaughtUp(c.within(time.Minute)); err != nil {
		c.t.Fatal(err)
	}
}

// balanced returns a transport that sends requests round-robin to the ready nodes.
func (c *trio) balanced() http.RoundTripper {
	c.t.Helper()
	return c.balancedOver(3)
}

// balancedOver is like balanced, for a cluster in which only the given number of nodes is ready initially.
func (c *trio) balancedOver(ready int) http.RoundTripper {
	c.t.Helper()
	b, err := balance.New(c.Endpoints(), c.Transport())
	if err != nil {
		c.t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.WithoutCancel(c.t.Context()))
	var watching sync.WaitGroup
	watching.Go(func() { b.Watch(ctx, nil) })
	c.t.Cleanup(func() {
		cancel()
		watching.Wait()
	})
	awaitTrue(c.t, "ready nodes", func() bool { return b.Ready() == ready })
	return b.Transport()
}

// member returns the witness node's view of another cluster member.
func (c *trio) member(witness, of *fault.Node) fault.Member {
	c.t.Helper()
	name := c.Name(of)
	members := c.status(witness).Members
	if i := slices.IndexFunc(members, func(m fault.Member) bool { return m.Name == name }); i >= 0 {
		return members[i]
	}
	return fault.Member{}
}

// awaitHeard waits until witness knows that each of others has applied the highest index applied so far by any of these
// nodes.
func (c *trio) awaitHeard(witness *fault.Node, others ...*fault.Node) {
	c.t.Helper()
	goal := max(lastApplied(c.t, witness), lastApplied(c.t, others...))
	for _, n := range others {
		awaitTrue(c.t, "the report of a member", func() bool { return c.member(witness, n).Applied >= goal })
	}
}
