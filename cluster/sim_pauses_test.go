package cluster

import (
	"runtime"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/internal/lib/ctxtime"
)

// simPauses is a fault that pauses many goroutines of one process.
type simPauses struct {
	probability float64
	length      time.Duration
}

// simCallStack identifies the code path that leads to a pause.
type simCallStack [5]uintptr

// pause may hold up the calling goroutine during a storm, as a scheduler might.
//
// Pauses at random calls nearly always hit the few busiest code paths. So, apart from simPauses,
// the probability of a pause is inversely proportional to how often the run has taken the path.
func (p *simProcess) pause() {
	w := p.w
	var stack simCallStack
	if w.plan.rarePathPauses > 0 {
		runtime.Callers(2, stack[:])
	}
	var storm *simStorm
	var d time.Duration
	w.locked(func() {
		w.visits[stack]++
		switch storm = w.storm; {
		case storm == nil || p.node == nil: // Start holds mutexes
		case w.dice.Float64() < p.pauses.probability:
			w.reach("goroutine paused")
			d = between(w.dice, 0, p.pauses.length)
		case w.dice.Float64() < w.plan.rarePathPauses/float64(w.visits[stack]):
			w.reach("goroutine paused on a rare path")
			d = simDelay(w.dice)
		}
		p.stalled = p.stalled || d > 0
	})
	if d > 0 {
		ctxtime.Sleep(storm.ctx, d)
	}
}

// simFSM pauses at the failpoints before-apply and after-apply.
type simFSM struct {
	raft.BatchingFSM
	p *simProcess
}

func (p *simProcess) wrapFSM(fsm raft.BatchingFSM) raft.BatchingFSM { return simFSM{fsm, p} }

func (f simFSM) ApplyBatch(entries []*raft.Log) []any {
	f.p.pause()
	results := f.BatchingFSM.ApplyBatch(entries)
	f.p.pause()
	return results
}

// pauseBeforeResponse stands for the failpoint before-answer.
func (w *simWorld) pauseBeforeResponse(n *Node) {
	if p := w.processOf(n); p != nil {
		p.pause()
	}
}
