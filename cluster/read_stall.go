package cluster

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/raftfsm"
)

// readGrace is how long one read of a body may take before the node is unready and should not lead.
const readGrace = 4 * time.Second

// watchedBodies counts the reads in progress in two generations. A new generation begins only when
// the previous one has no reads left, so one read that hangs is noticed however many others finish.
type watchedBodies struct {
	raftfsm.Bodies
	generation atomic.Uint64
	reads      [2]atomic.Int64
	stalled    atomic.Int64 // how long the previous generation has had unfinished reads, in ns
}

// Pin implements raftfsm.Bodies.
func (b *watchedBodies) Pin(number uint64) (func() ([]byte, error), bool) {
	read, found := b.Bodies.Pin(number)
	if !found {
		return nil, false
	}
	return func() ([]byte, error) {
		reads := &b.reads[b.generation.Load()%2]
		reads.Add(1)
		defer reads.Add(-1)
		return read()
	}, true
}

// watchReads measures for how long a read of a body has hung, until ctx is done.
func (n *Node) watchReads(ctx context.Context) {
	b := &n.bodies
	for ticks := time.Tick(progressCheck); ctxtime.AwaitTick(ctx, ticks); {
		if b.reads[(b.generation.Load()+1)%2].Load() == 0 {
			b.generation.Add(1)
			if time.Duration(b.stalled.Swap(0)) >= readGrace {
				n.config.Logger.Info("message bodies are read from disk again")
			}
		} else if time.Duration(b.stalled.Add(int64(progressCheck))) == readGrace {
			n.config.Logger.Warn("a read of a message body from disk hangs")
		}
	}
}

// readStall describes a hung read of a message body. It returns "" if there is none, or if this node is the only voter.
func (n *Node) readStall() string {
	stalled := time.Duration(n.bodies.stalled.Load())
	if stalled < readGrace || n.members.isOnlyVoter() {
		return ""
	}
	return fmt.Sprintf("a read of a message body has not finished in %s", stalled)
}
