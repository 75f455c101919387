package cluster

import (
	"context"
	"log/slog"
	"time"

	"holdfast.internal/raftfsm"
)

const (
	// tickInterval is how long it is at most until it is looked whether work is due:
	// commands may bring it forward.
	tickInterval = 250 * time.Millisecond
	// tickGap is how long it is at least from a pulse that has left nothing to the
	// next. So many move tasks, each with a rhythm of its own, share pulses, and
	// the slowest one is not late by more than a half percent.
	tickGap = 5 * time.Millisecond
)

// tickProposer proposes a raftfsm.Tick when the state has work that is due by the
// clock and that no command does: then at once again until nothing is left.
type tickProposer struct {
	group   *group
	command func() raftfsm.Command
	log     *slog.Logger
}

func (p *tickProposer) run(ctx context.Context) {
	timer := time.NewTimer(tickInterval)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-timer.C:
		}
		timer.Reset(p.work(ctx))
	}
}

// work proposes pulses as long as something is due, and returns when to look
// again. After a failure that is not at once, even if something is due.
func (p *tickProposer) work(ctx context.Context) time.Duration {
	for {
		if wait := p.wait(); wait > 0 {
			return max(wait, tickGap)
		}
		outcome, err := p.group.propose(ctx, p.command(), nil)
		if err == nil {
			err = outcome.Err
		}
		if err != nil {
			p.log.Debug("tick was not applied", "err", err)
			return tickInterval
		}
	}
}

// tickCommand returns the tick to propose. Ticks bypass backpressure, because they also free space,
// but they continue fan-outs only while accepted work may go on.
func (n *Node) tickCommand() raftfsm.Command {
	if throttled := (raftfsm.ThrottledTick{}); n.group.admission.holdsAccepted() && n.machine.InForce(throttled) == nil {
		return throttled
	}
	return raftfsm.Tick{}
}

// wait is how long it is until work is due by the clock, at most tickInterval.
func (p *tickProposer) wait() time.Duration {
	if !p.group.leading.Load() {
		return tickInterval
	}
	at, ever := p.group.machine.NextTick()
	if !ever {
		return tickInterval
	}
	return min(at.Sub(p.group.clock.Now()), tickInterval)
}
