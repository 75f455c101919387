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

// newNodes returns a standalone node or three cluster members, not yet started, for tests that apply to both.
func newNodes(t testing.TB, size int, flags ...string) []*fault.Node {
	t.Helper()
	if size == 1 {
		return []*fault.Node{newNode(t, filepath.Join(t.TempDir(), "n1"), flags...)}
	}
	return newTrio(t, fault.ClusterOptions{Flags: flags}).Nodes()
}

// launchAs starts nodes with the given binary, without waiting until they are ready.
func launchAs(t testing.TB, executable string, nodes ...*fault.Node) {
	t.Helper()
	for _, n := range nodes {
		n.SetBinary(executable)
		testenv.Must(t, n.Launch(t.Context()))
	}
}

// startAs starts nodes with the given binary, and waits until they are ready.
func startAs(t testing.TB, executable string, nodes ...*fault.Node) {
	t.Helper()
	launchAs(t, executable, nodes...)
	for _, n := range nodes {
		testenv.Must(t, n.AwaitReady(t.Context()))
	}
}

// expectEndAs starts a node with the given binary. The node must log words and exit with code.
func expectEndAs(t *testing.T, executable string, n *fault.Node, code int, words string) {
	t.Helper()
	n.SetBinary(executable)
	if err := n.Launch(t.Context()); !errors.Is(err, fault.ErrEnded) {
		testenv.Must(t, err)
	}
	expectExit(t, n, code, time.Minute)
	awaitSaid(t, n, words)
}

// killAll kills the nodes, and fails the test if any has already exited.
func killAll(t testing.TB, nodes ...*fault.Node) {
	t.Helper()
	for _, n := range nodes {
		if !n.Running() {
			t.Fatalf("the node in %s has ended by itself", n.DataDir())
		}
		testenv.Must(t, n.Kill())
	}
}

// status returns the status that the node reports.
func status(t testing.TB, n *fault.Node) fault.Status {
	t.Helper()
	s, err := n.Status(t.Context())
	testenv.Must(t, err)
	return s
}

// lastApplied returns the highest log index that any of the nodes has applied.
func lastApplied(t testing.TB, nodes ...*fault.Node) (index uint64) {
	t.Helper()
	for _, n := range nodes {
		index = max(index, status(t, n).Groups[0].Applied)
	}
	return index
}

// haveSnapshots reports whether every node has a snapshot that covers the log index.
func haveSnapshots(t testing.TB, index uint64, nodes ...*fault.Node) bool {
	t.Helper()
	return !slices.ContainsFunc(nodes, func(n *fault.Node) bool { return status(t, n).Groups[0].Snapshot < index })
}

// awaitEqualStates waits until the nodes, which must be idle, have identical state digests.
func awaitEqualStates(t *testing.T, nodes ...*fault.Node) {
	t.Helper()
	awaitTrue(t, "one state on all nodes", func() bool {
		first := fullDigest(t, nodes[0])
		return !slices.ContainsFunc(nodes[1:], func(n *fault.Node) bool { return fullDigest(t, n) != first })
	})
}

// awaitSaid waits until the node's log output contains words.
func awaitSaid(t testing.TB, n *fault.Node, words string) {
	t.Helper()
	awaitTrue(t, "a line of the log with "+words, func() bool { return strings.Contains(n.Output(), words) })
}

// awaitReason waits until the node reports that it is not ready, with a reason that contains words.
func awaitReason(t testing.TB, n *fault.Node, words string) {
	t.Helper()
	awaitTrue(t, "a reason with "+words, func() bool {
		s := status(t, n)
		return !s.Ready && strings.Contains(strings.Join(s.Reasons, "\n"), words)
	})
}
