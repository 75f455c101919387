package jepsen_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

// format1Release is the commit of a release that reads and writes only storage format 1.
const format1Release = "c823ed7"

// The current binary opens the data that an older release stored, and loses none of it.
func TestUpgrade(t *testing.T)        { testUpgrade(t, 1) }
func TestClusterUpgrade(t *testing.T) { testUpgrade(t, 3) }

func testUpgrade(t *testing.T, size int) {
	shareMachine(t)
	for _, r := range allRecordings(t, size) {
		t.Run(r.name(), func(t *testing.T) {
			shareMachine(t)
			nodes := r.unpack(t)
			for i, n := range nodes {
				expectSound(t, binary, n, r.keyFlags(t)...)
				if got := loggedKinds(t, binary, n, 0, r.keyFlags(t)...); !maps.Equal(got, r.Logs[i]) {
					t.Errorf("wal dump of n%d: got %v, want %v", i+1, got, r.Logs[i])
				}
			}
			startAs(t, binary, nodes...)
			r.expectMetricHistory(t, nodes)
			r.expectWhole(t, nodes)
			r.expectReadable(t, nodes)
		})
		t.Run(r.name()+" from a new snapshot", func(t *testing.T) {
			shareMachine(t)
			nodes := r.unpack(t, "--test-mode", "--test-snapshot-entries", "1")
			startAs(t, binary, nodes...)
			opened := lastApplied(t, nodes...)
			awaitTrue(t, "a new snapshot", func() bool { return haveSnapshots(t, opened, nodes...) })
			killAll(t, nodes...)
			startAs(t, binary, nodes...)
			r.expectWhole(t, nodes)
			r.expectReadable(t, nodes)
		})
	}
}

// expectReadable kills the nodes and runs `wal verify` and `wal dump` on their data directories, which both the old
// release and the current binary have written to.
func (r *recording) expectReadable(t *testing.T, nodes []*fault.Node) {
	t.Helper()
	killAll(t, nodes...)
	for _, n := range nodes {
		expectSound(t, binary, n, r.keyFlags(t)...)
		if kinds := loggedKinds(t, binary, n, 0, r.keyFlags(t)...); kinds["SetVersion"] == 0 && r.Commit == format1Release {
			t.Errorf("wal dump of %s: got %v, want a SetVersion", n.DataDir(), kinds)
		}
	}
}

// The migration from format 1 is interrupted repeatedly. Each data directory must be either unchanged or rejected by
// the old release, and no data may be missing at the end.
func TestUpgradeInterrupted(t *testing.T)        { testUpgradeInterrupted(t, 1) }
func TestClusterUpgradeInterrupted(t *testing.T) { testUpgradeInterrupted(t, 3) }

func testUpgradeInterrupted(t *testing.T, size int) {
	requireAll(t)
	rounds := 1
	if testenv.Long() {
		rounds = 50
	}
	random := rand.New(rand.NewPCG(newSeed(t), 3))
	// Migration steps take from microseconds (a rename) to a second (an election).
	moment := func(limit time.Duration) time.Duration {
		return time.Duration(random.Int64N(int64(limit))) >> random.IntN(6)
	}
	r := readRecording(t, format1Release, size)
	for round := range rounds {
		t.Run(fmt.Sprint(round), func(t *testing.T) {
			nodes := r.unpack(t)
			changed := func(n *fault.Node) bool { return dirFormat(t, n) != 1 }
			for _, await := range []func(){
				func() { time.Sleep(moment(200 * time.Millisecond)) },
				func() {
					awaitTrue(t, "format 2", func() bool { return slices.ContainsFunc(nodes, changed) })
					time.Sleep(moment(50 * time.Millisecond))
				},
				func() { time.Sleep(moment(2 * time.Second)) },
			} {
				before := map[*fault.Node]checksums{}
				for _, n := range nodes {
					before[n] = storedData(t, n)
				}
				runUntil(t, nodes, await)
				for _, n := range nodes {
					if !changed(n) {
						expectStoredData(t, n, before[n])
					}
				}
				t.Run("the release", func(t *testing.T) { r.tryFormat1Release(t, nodes) })
			}
			startAs(t, binary, nodes...)
			r.expectWhole(t, nodes)
			r.expectReadable(t, nodes)
		})
	}
}

// runUntil starts the nodes concurrently and kills them when await returns, even if they are not listening yet.
func runUntil(t *testing.T, nodes []*fault.Node, await func()) {
	t.Helper()
	var running sync.WaitGroup
	defer running.Wait()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	for _, n := range nodes {
		n.SetBinary(binary)
		running.Go(func() {
			if err := n.Launch(ctx); err != nil {
				if !errors.Is(err, fault.ErrNotReady) {
					t.Error(err)
				}
				return
			}
			if code, err := n.Wait(ctx); err == nil {
				t.Errorf("the node in %s has ended by itself, with exit code %d", n.DataDir(), code)
			}
			if err := n.Kill(); err != nil {
				t.Error(err)
			}
		})
	}
	await()
}

// tryFormat1Release starts the old release on each data directory. It must reject directories in format 2 and open the
// others. If the nodes that open form a majority, they must return the recorded responses.
func (r *recording) tryFormat1Release(t *testing.T, nodes []*fault.Node) {
	release := releasedBinary(t, format1Release)
	var unchanged []*fault.Node
	for _, n := range nodes {
		if dirFormat(t, n) == 1 {
			expectSound(t, release, n)
			unchanged = append(unchanged, n)
			continue
		}
		before := storedData(t, n)
		expectEndAs(t, release, n, 7, "node.json")
		expectStoredData(t, n, before)
	}
	t.Logf("%d of %d directories have format 1", len(unchanged), len(nodes))
	if 2*len(unchanged) > len(nodes) {
		startAs(t, release, unchanged...)
		replay(t, r.Reads, unchanged...)
	} else {
		launchAs(t, release, unchanged...)
	}
	killAll(t, unchanged...)
}

// One node of a format 1 cluster is upgraded by mistake: it reports the problem, changes nothing, and can be rolled
// back. Then two nodes are upgraded, and serve without the third until it is upgraded too.
func TestClusterOfTwoFormats(t *testing.T) {
	requireAll(t)
	skipUnderRace(t)
	release := releasedBinary(t, format1Release)
	c := startTrioWith(t, fault.ClusterOptions{Binary: release, Flags: []string{"--request-timeout", "5s"}})
	q := createQueue(t, c.client(c.leader()), "kept", "300")
	bodies := map[string]bool{}
	expectServing := func(nodes ...*fault.Node) {
		c.leader(nodes...)
		for _, n := range nodes {
			c.sendMore(n, q, bodies)
		}
	}
	load := c.drive(2 * time.Second)
	expectServing(c.Nodes()...)

	mistaken := c.leader()
	c.kill(mistaken)
	before := storedData(t, mistaken)
	launchAs(t, binary, mistaken)
	awaitReason(t, mistaken, "format 1")
	awaitSaid(t, mistaken, "format 1")
	expectServing(c.Others(mistaken)...)
	stop(t, mistaken)
	expectStoredData(t, mistaken, before)
	startAs(t, release, mistaken)
	expectServing(c.Nodes()...)

	last := c.leader() // killed last, so that its log may end in unreplicated entries
	for _, n := range c.Others(last) {
		c.kill(n)
	}
	startAs(t, binary, c.Others(last)...)
	expectServing(c.Others(last)...)
	awaitReason(t, last, "no leader")
	c.kill(last)
	expectSound(t, release, last)
	startAs(t, binary, last)
	expectServing(c.Nodes()...)

	load.judge(15 * time.Second)
	expectAll(t, c.unrecorded(last), q, bodies)
	awaitEqualStates(t, c.Nodes()...)
	for i, n := range c.Nodes() {
		if dirFormat(t, n) == 1 {
			t.Errorf("the directory of n%d still has format 1", i+1)
		}
	}
}
