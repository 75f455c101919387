package cluster

import (
	"context"
	"encoding/binary"
	"sync"
	"sync/atomic"

	"holdfast.internal/cluster/peer"
	"holdfast.internal/internal/lib/ctxtime"
)

// confirmations makes reads linearizable without a log entry and without relying on clocks.
//
// The leader may serve a read from its applied state only if it was still the leader after the read arrived. That state
// is then complete: the leader began its term with a barrier, and every later acknowledgment came from its own apply.
// Each read takes a ticket from a counter, and waits for one of two proofs of leadership:
//
//   - An entry that was proposed after the ticket was taken has been committed (commit).
//   - A majority of voters, asked after the ticket was taken, are still in the leader's term (poll).
//
// A proof for one ticket covers all earlier tickets, so concurrent reads share it. Each voter has at most one request
// in flight, so a dead voter blocks nothing. Followers forward reads in batches that carry their own term, which counts
// as their confirmation, so a three-node cluster serves a batch at once. Reads have no effects, so retries need no
// session.
//
// Raft's VerifyLeader is not used because it counts responses from before the read. Followers do not serve reads
// because they learn of a commit only with the next append.
//
// Lock order: mu, then members.mu (through majority), then clock.mu.
type confirmations struct {
	majority func(agrees func(name string) bool) bool
	tickets  atomic.Uint64

	mu        sync.Mutex
	committed uint64            // newest ticket that a committed entry has confirmed
	voters    map[string]*voter // other members by name, including non-voters, which majority ignores
	progress  chan struct{}     // closed at the next update; nil while no read waits
}

// voter holds another member's latest response to a request for its term.
type voter struct {
	wanted chan struct{} // capacity 1; signals poll to ask the member again
	term   uint64        // term that the member reported
	ticket uint64        // newest ticket taken before the member was asked
}

func newConfirmations(majority func(agrees func(name string) bool) bool) *confirmations {
	return &confirmations{majority: majority, voters: map[string]*voter{}}
}

// await waits until leadership in term is confirmed as of this call. It returns false if ctx ends or over is closed
// first. witness, if not empty, names a member that has already confirmed the term.
func (c *confirmations) await(ctx context.Context, over <-chan struct{}, term uint64, witness string) bool {
	ticket := c.tickets.Add(1)
	for {
		progress, proven := c.check(ticket, term, witness)
		if proven {
			return true
		}
		select {
		case <-progress:
		case <-over:
			return false
		case <-ctx.Done():
			return false
		}
	}
}

// check reports whether ticket is confirmed. If not, it has the voters asked again, and returns a channel that is
// closed when it is worth checking again.
func (c *confirmations) check(ticket, term uint64, witness string) (progress <-chan struct{}, proven bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	agrees := func(name string) bool {
		v := c.voters[name]
		return name == witness || v != nil && v.confirms(ticket, term)
	}
	if c.committed >= ticket || c.majority(agrees) {
		return nil, true
	}
	for _, v := range c.voters {
		if !v.confirms(ticket, term) {
			notify(v.wanted)
		}
	}
	if c.progress == nil {
		c.progress = make(chan struct{})
	}
	return c.progress, false
}

func (v *voter) confirms(ticket, term uint64) bool { return v.ticket >= ticket && v.term == term }

// update runs change under mu and wakes all waiting reads.
func (c *confirmations) update(change func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	change()
	if c.progress != nil {
		close(c.progress)
		c.progress = nil
	}
}

// commit records the commit of an entry that was proposed after ticket was taken.
func (c *confirmations) commit(ticket uint64) {
	c.update(func() { c.committed = max(c.committed, ticket) })
}

// poll asks one member for its term whenever a read needs it, one request at a time, until ctx is done. ask returns 0
// if there is no response. Each member has its own poll, so one that hangs delays no other.
func (c *confirmations) poll(ctx context.Context, name string, ask func() uint64) {
	v := &voter{wanted: make(chan struct{}, 1)}
	c.update(func() { c.voters[name] = v })
	defer c.update(func() { delete(c.voters, name) })
	for {
		select {
		case <-v.wanted:
		case <-ctx.Done():
			return
		}
		ticket := c.tickets.Load()
		term := ask()
		c.update(func() { v.ticket, v.term = ticket, term })
	}
}

// notify signals a channel of capacity 1 without blocking.
func notify(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// pollTerms runs confirmations.poll for each other member until ctx is done.
func (g *gateway) pollTerms(ctx context.Context) {
	g.members.each(ctx, func(ctx context.Context, name string) {
		g.group.confirmations.poll(ctx, name, func() uint64 { return g.askTerm(ctx, name) })
	})
}

// askTerm returns a member's current term, or 0 if it does not respond. If that is not this leader's term, askTerm
// sleeps first, because the member will be asked again immediately.
func (g *gateway) askTerm(ctx context.Context, name string) uint64 {
	call, cancel := context.WithTimeout(ctx, pingTimeout)
	defer cancel()
	var response []byte
	if to, err := g.members.target(name); err == nil {
		response, _ = g.port.Call(call, to, peer.MethodTerm, nil) // the ping loop reports failures
	}
	term, _ := binary.Uvarint(response)
	if term != g.group.term.Load() {
		ctxtime.Sleep(ctx, retryEvery)
	}
	return term
}

// handleTerm is the peer.Handler for askTerm. Raft raises its term before voting, so the member has not voted in a
// later one.
func (g *gateway) handleTerm(context.Context, string, []byte) []byte {
	return binary.AppendUvarint(nil, g.group.raft.Load().CurrentTerm())
}

// confirm reports whether this node is the leader and its state includes every write acknowledged before the call.
// witness, if not empty, names a member that was in witnessTerm after the reads that it forwards had arrived.
func (g *group) confirm(ctx context.Context, witness string, witnessTerm uint64) bool {
	over, term := g.changed(), g.term.Load()
	leads := func() bool { return g.leading.Load() && g.raft.Load().CurrentTerm() == term }
	if witnessTerm != term {
		witness = ""
	}
	return leads() && g.confirmations.await(ctx, over, term, witness) && leads()
}
