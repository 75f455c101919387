package cluster

import (
	"context"
	"log/slog"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/raftfsm"
)

const (
	// tickInterval is the longest time between checks for due work, because commands can make work due earlier.
	tickInterval = 250 * time.Millisecond
	// tickGap is the minimum delay after a tick that leaves no work due. It lets many message move tasks with different
	// rates share ticks, and delays the slowest task by at most 0.5%.
	tickGap = 5 * time.Millisecond
)

// tickProposer proposes a raftfsm.Tick when the state has time-driven work that is due and that no other command
// performs. It keeps proposing ticks without delay until no such work is left.
type tickProposer struct {
	group   *group
	command func() raftfsm.Command
	log     *slog.Logger
}

func (p *tickProposer) run(ctx context.Context) {
	for delay := (tickDelay{most: tickInterval}); delay.sleep(ctx, p.group.guarded.fanOuts); {
		delay = p.work(ctx)
	}
}

// tickDelay bounds the time until the next check for due work. If the bounds conflict, least applies.
type tickDelay struct{ least, most time.Duration }

// afterFailedTick keeps a recurring failure from filling the log, even if work is still due.
var afterFailedTick = tickDelay{tickInterval, tickInterval}

// sleep waits for d.least, and then for the rest of d.most or for a signal on fanOuts. It returns false if ctx is done.
func (d tickDelay) sleep(ctx context.Context, fanOuts <-chan struct{}) bool {
	latest := time.NewTimer(d.most)
	defer latest.Stop()
	if !ctxtime.Sleep(ctx, d.least) {
		return false
	}
	select {
	case <-ctx.Done():
		return false
	case <-latest.C:
	case <-fanOuts:
	}
	return true
}

// work proposes ticks while work is due, and returns the delay until the next check.
func (p *tickProposer) work(ctx context.Context) tickDelay {
	for {
		if wait := p.wait(); wait > 0 {
			return tickDelay{tickGap, wait}
		}
		outcome, err := p.group.propose(ctx, p.command(), nil)
		if err == nil {
			err = outcome.Err
		}
		if err != nil {
			p.log.Debug("tick was not applied", "err", err)
			return afterFailedTick
		}
	}
}

// signalFanOuts wakes the tick proposer if fan-outs are unfinished, so that their messages do not wait for tickInterval.
func (m *raftMachine) signalFanOuts() {
	if m.Usage()[usage.Unfinished].Count > 0 {
		select {
		case m.fanOuts <- struct{}{}:
		default:
		}
	}
}

// tickCommand returns the tick to propose. Ticks bypass backpressure because they also free space, but a ThrottledTick,
// which does not continue fan-outs, is used while even previously accepted work is throttled.
func (n *Node) tickCommand() raftfsm.Command {
	if throttled := (raftfsm.ThrottledTick{}); n.group.admission.holdsAccepted() && n.machine.InForce(throttled) == nil {
		return throttled
	}
	return raftfsm.Tick{}
}

// wait returns the time until time-driven work is next due, capped at tickInterval.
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
