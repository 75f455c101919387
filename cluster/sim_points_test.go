package cluster

import (
	"fmt"
	"syscall"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
)

// simPoint names a kind of call from a node into the simulation, such as a log write, where a fault can be injected.
type simPoint string

const (
	pointLog      simPoint = "log write"
	pointStable   simPoint = "stable write"
	pointSnapshot simPoint = "snapshot write"
)

var errSimDisk = fmt.Errorf("injected disk error: %w", syscall.EIO)

// simTrap is a fault that affects a number of consecutive fsyncs at one simPoint.
type simTrap struct {
	skip, times int // number of syncs to let pass first, and number of syncs to affect

	name   string
	delay  time.Duration
	action func() // called after the delay, with simWorld.mu held
	err    error
}

// sync simulates the latency of an fsync, and triggers the simTrap that is set for point, if any.
func (p *simProcess) sync(point simPoint) error {
	w := p.w
	var latency time.Duration
	w.locked(func() {
		if len(w.raft.committed) > 0 && !p.crashed() { // no latency in the bootstrap, which holds a mutex
			latency = between(w.dice, w.plan.syncLatency/4, w.plan.syncLatency)
		}
	})
	time.Sleep(latency)

	var trap simTrap
	w.locked(func() {
		next := p.traps[point]
		switch {
		case next.skip > 0:
			next.skip--
		case next.times > 0 && !p.crashed():
			next.times--
			trap, p.stalled = next, p.stalled || next.delay > 0
		}
		p.traps[point] = next
	})
	if trap.name == "" {
		return nil
	}
	w.tracef("%s: %s: %s, delay %v", p.name, point, trap.name, trap.delay)
	w.reach(fmt.Sprint(point, ": ", trap.name))
	if ctxtime.Sleep(p.ctx, trap.delay) && trap.action != nil {
		w.locked(trap.action)
	}
	return trap.err
}
