package jepsen_test

import (
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

// newNodes returns a node that is alone, or three members, for what holds of both. They
// have yet to be started.
func newNodes(t testing.TB, size int, flags ...string) []*fault.Node {
	t.Helper()
	if size == 1 {
		return []*fault.Node{newNode(t, filepath.Join(t.TempDir(), "n1"), flags...)}
	}
	return newTrio(t, fault.ClusterOptions{Flags: flags}).Nodes()
}

// launchAs starts nodes with a program, and does not wait until they are ready.
func launchAs(t testing.TB, executable string, nodes ...*fault.Node) {
	t.Helper()
	for _, n := range nodes {
		n.SetBinary(executable)
		testenv.Must(t, n.Launch(t.Context()))
	}
}

// startAs starts nodes with a program, and waits until they are ready.
func startAs(t testing.TB, executable string, nodes ...*fault.Node) {
	t.Helper()
	launchAs(t, executable, nodes...)
	for _, n := range nodes {
		testenv.Must(t, n.AwaitReady(t.Context()))
	}
}

// expectEndAs starts a node with a program, which must end with that code and have said
// these words.
func expectEndAs(t *testing.T, executable string, n *fault.Node, code int, words string) {
	t.Helper()
	n.SetBinary(executable)
	if err := n.Launch(t.Context()); !errors.Is(err, fault.ErrEnded) {
		testenv.Must(t, err)
	}
	expectExit(t, n, code, time.Minute)
	awaitSaid(t, n, words)
}

// killAll kills nodes, none of which may have ended by itself.
func killAll(t testing.TB, nodes ...*fault.Node) {
	t.Helper()
	for _, n := range nodes {
		if !n.Running() {
			t.Fatalf("the node in %s has ended by itself", n.DataDir())
		}
		testenv.Must(t, n.Kill())
	}
}

// status is what a node says of itself.
func status(t testing.TB, n *fault.Node) fault.Status {
	t.Helper()
	s, err := n.Status(t.Context())
	testenv.Must(t, err)
	return s
}

// lastApplied is the highest index that one of the nodes has applied.
func lastApplied(t testing.TB, nodes ...*fault.Node) (index uint64) {
	t.Helper()
	for _, n := range nodes {
		index = max(index, status(t, n).Groups[0].Applied)
	}
	return index
}

// haveSnapshots reports whether each node has a snapshot that includes an entry.
func haveSnapshots(t testing.TB, index uint64, nodes ...*fault.Node) bool {
	t.Helper()
	return !slices.ContainsFunc(nodes, func(n *fault.Node) bool { return status(t, n).Groups[0].Snapshot < index })
}

// awaitEqualStates waits until nodes without load have the same state, to the last bit.
func awaitEqualStates(t *testing.T, nodes ...*fault.Node) {
	t.Helper()
	awaitTrue(t, "one state on all nodes", func() bool {
		first := fullDigest(t, nodes[0])
		return !slices.ContainsFunc(nodes[1:], func(n *fault.Node) bool { return fullDigest(t, n) != first })
	})
}

// awaitSaid waits until the log of a node has these words.
func awaitSaid(t testing.TB, n *fault.Node, words string) {
	t.Helper()
	awaitTrue(t, "a line of the log with "+words, func() bool { return strings.Contains(n.Output(), words) })
}

// awaitReason waits until a node is not ready for a reason with these words.
func awaitReason(t testing.TB, n *fault.Node, words string) {
	t.Helper()
	awaitTrue(t, "a reason with "+words, func() bool {
		s := status(t, n)
		return !s.Ready && strings.Contains(strings.Join(s.Reasons, "\n"), words)
	})
}
