package cluster

import (
	"context"
	"encoding/binary"
	"sync"
	"sync/atomic"

	"holdfast.internal/cluster/peer"
	"holdfast.internal/internal/lib/ctxtime"
)

// confirmations finds out, for a leader that was asked something, whether it still led when the
// question arrived: a majority must have been in its term since. No clock takes part. Each
// question draws a ticket, and a proof that was asked for after that holds for it and for all
// before it.
type confirmations struct {
	majority func(agrees func(name string) bool) bool
	tickets  atomic.Uint64

	mu        sync.Mutex
	committed uint64            // ticket at the proposal of the newest entry that was committed
	voters    map[string]*voter // the others that are polled, by name; majority knows who counts
	progress  chan struct{}     // closed at the next proof; nil while nobody waits
}

// voter is another member, and its last word.
type voter struct {
	wanted chan struct{} // capacity 1: somebody needs a newer word
	term   uint64        // that it was in after
	ticket uint64        // this one was drawn
}

func newConfirmations(majority func(agrees func(name string) bool) bool) *confirmations {
	return &confirmations{majority: majority, voters: map[string]*voter{}}
}

// await returns true once enough others have been in the term since it was called, and false when
// ctx is done or over is closed before. Witness, unless it is empty, has said so already.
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

// check looks for a proof. Without one it has the voters asked, and says when to look again.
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

// update changes what is known, and has all who wait look again.
func (c *confirmations) update(change func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	change()
	if c.progress != nil {
		close(c.progress)
		c.progress = nil
	}
}

// commit notes that an entry was committed which was proposed after the ticket was drawn.
func (c *confirmations) commit(ticket uint64) {
	c.update(func() { c.committed = max(c.committed, ticket) })
}

// poll asks one voter for its term whenever that is wanted, one request at a time, until ctx is
// done. Ask returns 0 for no answer. A voter that hangs holds up no other.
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

// notify wakes whoever waits on a channel of capacity 1, or will.
func notify(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// pollTerms asks the other members for their terms whenever that is wanted, until ctx is done.
func (g *gateway) pollTerms(ctx context.Context) {
	g.members.each(ctx, func(ctx context.Context, name string) {
		g.group.confirmations.poll(ctx, name, func() uint64 { return g.askTerm(ctx, name) })
	})
}

// askTerm asks a member which term it is in; 0 if it does not say. It pauses after an answer
// that confirms nothing, since it will be asked again at once.
func (g *gateway) askTerm(ctx context.Context, name string) uint64 {
	call, cancel := context.WithTimeout(ctx, pingTimeout)
	defer cancel()
	var response []byte
	if to, err := g.members.target(name); err == nil {
		response, _ = g.port.Call(call, to, peer.MethodTerm, nil) // the pings tell why
	}
	term, _ := binary.Uvarint(response)
	if term != g.group.term.Load() {
		ctxtime.Sleep(ctx, retryEvery)
	}
	return term
}

// handleTerm is the peer.Handler of askTerm. Raft raises its term before it votes in it.
func (g *gateway) handleTerm(context.Context, string, []byte) []byte {
	return binary.AppendUvarint(nil, g.group.raft.Load().CurrentTerm())
}

// confirm reports whether this node's state has all that was acknowledged before the call. A
// witness, if there is one, was in the given term after its questions had arrived.
func (g *group) confirm(ctx context.Context, witness string, witnessTerm uint64) bool {
	over, term := g.changed(), g.term.Load()
	leads := func() bool { return g.leading.Load() && g.raft.Load().CurrentTerm() == term }
	if witnessTerm != term {
		witness = ""
	}
	return leads() && g.confirmations.await(ctx, over, term, witness) && leads()
}
