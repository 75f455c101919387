package cluster

import (
	"context"
	"errors"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/raftfsm"
)

// propose commits one command and returns its outcome, retrying while there is no leader. The error is nil,
// ErrNoLeader, ErrOutcomeUnknown, ErrOverloaded or an encoding error.
func (g *group) propose(ctx context.Context, c raftfsm.Command, bodies [][]byte) (raftfsm.Outcome, error) {
	if ctx.Err() != nil {
		return raftfsm.Outcome{}, ErrNoLeader
	}
	p := g.groupCommitter.take()
	p.expired.Reset(g.timeout)
	var err error
	if p.command, err = g.machine.Services().AppendCommand(p.bufferFor(bodies), c, bodies); err != nil {
		g.groupCommitter.recycle(p)
		return raftfsm.Outcome{}, err
	}
	if err := g.admit(ctx, c, p); err != nil {
		g.groupCommitter.recycle(p)
		return raftfsm.Outcome{}, err
	}
	return g.submit(ctx, p)
}

// admit applies backpressure to the proposal of a command.
func (g *group) admit(ctx context.Context, c raftfsm.Command, p *proposal) error {
	switch info := g.machine.Describe(c); {
	case !info.Grows:
		return nil
	case info.Accepted:
		return g.admission.admitAccepted(ctx, p.expired.C)
	}
	size := int64(len(p.command)) + commandOverhead
	if err := g.admission.admit(ctx, p.expired.C, size); err != nil {
		return err
	}
	p.held = size
	return nil
}

// proposeOnce is like propose, but makes a single attempt under the session and number in o.
func (g *group) proposeOnce(ctx context.Context, c raftfsm.Command, o raftfsm.Origin, timeout time.Duration) (raftfsm.Outcome, error) {
	p := g.groupCommitter.take()
	p.expired.Reset(timeout)
	p.origin = o
	var err error
	if p.command, err = g.machine.Services().AppendCommand(p.command[:0], g.machine.Sendable(c), nil); err != nil {
		g.groupCommitter.recycle(p)
		return raftfsm.Outcome{}, err
	}
	if err := g.groupCommitter.submit(ctx, p); err != nil {
		return raftfsm.Outcome{}, err
	}
	outcome, err := p.outcome, p.err
	g.groupCommitter.recycle(p)
	return outcome, err
}

// submit proposes p, and retries while it fails with ErrNoLeader and time is left.
func (g *group) submit(ctx context.Context, p *proposal) (raftfsm.Outcome, error) {
	for {
		if err := g.groupCommitter.submit(ctx, p); err != nil {
			return raftfsm.Outcome{}, err
		}
		if errors.Is(p.err, ErrNoLeader) && g.pause(ctx, p) {
			continue
		}
		outcome, err := p.outcome, p.err
		g.groupCommitter.recycle(p)
		return outcome, err
	}
}

// pause waits before the next attempt to propose p. It returns false if no time is left or the node is closing.
func (g *group) pause(ctx context.Context, p *proposal) bool {
	if g.groupCommitter.isClosed() {
		return false
	}
	select {
	case <-time.After(retryEvery):
		return true
	case <-p.expired.C:
	case <-ctx.Done():
	}
	return false
}

// apply passes an entry to Raft if this node may propose. The caller must call the future's Error method exactly once.
func (g *group) apply(entry []byte) raft.ApplyFuture {
	if !g.proposing.Load() || g.isRemoved() {
		return refused{}
	}
	began, ok := g.asked.Ask()
	if !ok {
		return refused{}
	}
	ticket := g.confirmations.tickets.Load()
	future := g.asked.Track(g.raft.Load().Apply(entry, g.timeout), began)
	if g.lease == nil {
		return future
	}
	return &proof{future, func() {
		g.lease.prove(began)
		g.confirmations.commit(ticket)
	}}
}

// refused is the future of an entry that was never passed to Raft.
type refused struct{ raft.ApplyFuture }

func (refused) Error() error { return raft.ErrNotLeader }

// proof wraps an entry's future and calls committed on success, because a commit proves leadership as of the proposal.
type proof struct {
	raft.ApplyFuture
	committed func()
}

// Error implements raft.Future.
func (p *proof) Error() error {
	err := p.ApplyFuture.Error()
	if err == nil {
		p.committed()
	}
	return err
}
