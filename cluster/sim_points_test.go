package cluster

import (
	"fmt"
	"syscall"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
)

// simPoint is a kind of call from a node into the simulation, at which a fault can strike.
type simPoint string

const (
	pointLog      simPoint = "log write"
	pointStable   simPoint = "stable write"
	pointSnapshot simPoint = "snapshot write"
)

var errSimDisk = fmt.Errorf("injected disk error: %w", syscall.EIO)

// simTrap is what happens in some consecutive syncs at a point.
type simTrap struct {
	skip, times int // how many syncs pass before it, and how many it affects

	name   string
	delay  time.Duration
	action func() // called after the delay, with mu held
	err    error
}

// sync takes the time of an fsync, and springs the trap of its point.
func (p *simProcess) sync(point simPoint) error {
	w := p.w
	var latency time.Duration
	w.locked(func() {
		if len(w.raft.committed) > 0 && !p.crashed() { // the bootstrap writes with a mutex held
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
