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

// pause may delay the calling goroutine while faults are being injected, as a scheduler might.
//
// Uniformly random pauses would nearly always hit the few busiest code paths. Unless a simPauses fault is active, the
// probability of a pause is therefore inversely proportional to how often the run has taken the path.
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
		case storm == nil || p.node == nil: // never pause in Start, which holds mutexes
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

// simFSM wraps the state machine to add random pauses where the failpoints before-apply and after-apply are.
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

// pauseBeforeResponse may pause a request before it responds, simulating the failpoint before-answer.
func (w *simWorld) pauseBeforeResponse(n *Node) {
	if p := w.processOf(n); p != nil {
		p.pause()
	}
}
