package cluster

import (
	"context"
	"maps"
	"sync"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
)

// The serial stages that limit the throughput of a Raft group.
const (
	stageApply    = "apply"    // time spent applying entries while the node is ready, which excludes catching up
	stageCommit   = "commit"   // time in which group commit is full; see groupCommitter.occupied
	stageSnapshot = "snapshot" // time in which the leader throttles sends because a snapshot has not saved the bodies
)

// CapacityStages returns the stages that Status.NearCapacity can name.
func CapacityStages() []string { return []string{stageApply, stageCommit, stageSnapshot} }

const (
	// capacityWindow is the period over which the use of a stage is averaged.
	capacityWindow = 10 * time.Minute
	capacityEvery  = time.Second

	// busyPercent is the share of the window from which apply or group commit is near its capacity.
	busyPercent = 70

	// throttledPercent is the corresponding share for snapshots. It is low because clients already wait. Snapshots that
	// merely run all the time are harmless: each then saves more bodies for the same fixed cost.
	throttledPercent = 1
)

// stageTimes holds the running totals of the stages.
type stageTimes struct{ apply, commit, snapshot time.Duration }

// capacity tracks how busy each stage has been recently. It is safe for concurrent use.
type capacity struct {
	mu      sync.Mutex
	samples [capacityWindow / capacityEvery]stageTimes // ring of past totals; zero for the time before startup
	oldest  int
	near    map[string]int
}

// observe records the current totals. It must be called every capacityEvery.
func (c *capacity) observe(now stageTimes) {
	c.mu.Lock()
	defer c.mu.Unlock()
	then := c.samples[c.oldest]
	c.samples[c.oldest], c.oldest = now, (c.oldest+1)%len(c.samples)

	percent := func(d time.Duration) int { return int(min(100*d/capacityWindow, 100)) }
	c.near = map[string]int{}
	// A commit lasts until its entry is applied, so a saturated apply fills group commit too.
	if p := percent(now.apply - then.apply); p >= busyPercent {
		c.near[stageApply] = p
	} else if p := percent(now.commit - then.commit); p >= busyPercent {
		c.near[stageCommit] = p
	}
	if p := percent(now.snapshot - then.snapshot); p >= throttledPercent {
		c.near[stageSnapshot] = p
	}
}

// nearStages returns the value of Status.NearCapacity.
func (c *capacity) nearStages() map[string]int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.near)
}

// watchCapacity samples the stages until ctx is done.
func (n *Node) watchCapacity(ctx context.Context) {
	g := n.group
	var total stageTimes
	var applyBefore time.Duration
	for ticks := time.Tick(capacityEvery); ctxtime.AwaitTick(ctx, ticks); {
		if g.leading.Load() && g.admission.waitsForSnapshot() {
			total.snapshot += capacityEvery
		}
		apply := time.Duration(g.guarded.applyTime.Load())
		if len(n.ownReasons()) == 0 {
			total.apply += apply - applyBefore
		}
		applyBefore, total.commit = apply, time.Duration(g.groupCommitter.occupied.Load())
		n.capacity.observe(total)
	}
}
