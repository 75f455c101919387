package cluster

import (
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestBodyLimits(t *testing.T) {
	for _, test := range []struct {
		name            string
		memory          int64
		up              []pong
		sends, accepted int64
	}{
		{"tiny", 64 << 20, nil, 192 << 20, 24 << 20},
		{"small", 512 << 20, nil, 192 << 20, 144 << 20},
		{"medium", 4 << 30, []pong{{Memory: 64 << 30}}, 1 << 30, 768 << 20},
		{"large", 64 << 30, nil, 2 << 30, 1536 << 20},
		{"member of an older release", 64 << 30, []pong{{Memory: 64 << 30}, {}}, 192 << 20, 144 << 20},
	} {
		sends := bodyLimit(test.memory, 0, test.up)
		if accepted := acceptedBodyLimit(test.memory, sends); sends != test.sends || accepted != test.accepted {
			t.Errorf("%s: got limits %d and %d, want %d and %d", test.name, sends, accepted, test.sends, test.accepted)
		}
	}
}

// setUnsaved makes the node's backpressure see the given bytes of unsaved bodies.
func setUnsaved(n *Node, bytes int64) {
	n.gauges.looking.Lock()
	defer n.gauges.looking.Unlock()
	a := n.group.admission
	a.mu.Lock()
	defer a.mu.Unlock()
	a.pending = func() int64 { return bytes }
}

func TestMemberWithTheLeastMemoryLimitsUnsavedBodies(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startNodes(t, 3)
		leader, small := c.list[c.awaitLeader()], c.follower()
		expect := func(unsaved int64, sendsWait, acceptedWaits bool) {
			t.Helper()
			setUnsaved(leader, unsaved)
			time.Sleep(2 * upFor)
			sends, accepted := slices.Contains(leader.Status().Held, HeldForBodies), leader.group.admission.holdsAccepted()
			if sends != sendsWait || accepted != acceptedWaits {
				t.Errorf("at %d bytes: sends wait %t, accepted work waits %t; want %t, %t", unsaved, sends, accepted, sendsWait, acceptedWaits)
			}
		}
		c.stop(small)
		expect(1<<30, false, false)

		c.configs[small].Memory = 4 << 30
		c.start(small)
		c.awaitReady()
		expect(1<<30-1, false, true)
		expect(1<<30, true, true)

		c.stop(small)
		expect(1<<30, false, false)
	})
}

func TestUnsavedBodiesExceedTheLowerBoundOnlyIfTheirSnapshotFitsOnEveryDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const ample, unsaved = 1 << 40, 1 << 30
		c := newNodes(t, 3)
		var free [3]atomic.Int64
		for i := range free {
			free[i].Store(ample)
			c.configs[i].Memory, c.configs[i].DiskReserve = 64<<30, testReserve
			c.configs[i].FreeDisk = func() (int64, error) { return free[i].Load(), nil }
			c.start(i)
		}
		c.awaitReady()
		for _, n := range c.list {
			setUnsaved(n, unsaved)
		}
		leader := c.list[c.awaitLeader()]
		for i := range free {
			for _, bytes := range []int64{unsaved, ample} {
				free[i].Store(bytes)
				time.Sleep(upFor)
				if got, want := slices.Contains(leader.Status().Held, HeldForBodies), bytes != ample; got != want {
					t.Errorf("with %d bytes free on n%d: sends wait %t, want %t", bytes, i+1, got, want)
				}
			}
		}
	})
}

func TestMergesTakeHalfOfTheFreeSpace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const free = 1 << 30
		config := bubbleConfig()
		config.DiskReserve, config.FreeDisk = testReserve, func() (int64, error) { return free, nil }
		n := start(t, config)
		synctest.Wait()
		var limit atomic.Int64
		n.gauges.looking.Lock()
		n.gauges.limitMerges = limit.Store
		n.gauges.looking.Unlock()
		n.gauges.look()
		if got := limit.Load(); got != free/2 {
			t.Errorf("got the limit %d, want half of the free space", got)
		}
	})
}
