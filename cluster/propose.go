package cluster

import (
	"context"
	"errors"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/raftfsm"
)

// propose puts one command into the log and returns its outcome. While there is
// no leader it tries again. The error is nil, ErrNoLeader, ErrOutcomeUnknown,
// ErrOverloaded, or that of a command that cannot be encoded.
func (g *group) propose(ctx context.Context, c raftfsm.Command, bodies [][]byte) (raftfsm.Outcome, error) {
	if ctx.Err() != nil {
		return raftfsm.Outcome{}, ErrNoLeader
	}
	p := g.groupCommitter.take()
	p.expired.Reset(g.timeout)
	var err error
	if p.command, err = g.machine.Services().AppendCommand(p.command[:0], c, bodies); err != nil {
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

// proposeOnce puts one command into the log, under its origin, and returns its
// outcome. It does not try again; else it is as propose.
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

// submit puts p into the log, again and again until it meets a leader.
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

// pause waits before the next try of p; false means that there is no time for
// one.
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

// apply puts an entry into the log if this node may propose. Error of the future is
// called once.
func (g *group) apply(entry []byte) raft.ApplyFuture {
	if !g.proposing.Load() {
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

// refused is the answer to an entry that was not given to raft.
type refused struct{ raft.ApplyFuture }

func (refused) Error() error { return raft.ErrNotLeader }

// proof is the answer to an entry, whose commit proves the leadership at the time of its proposal.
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
