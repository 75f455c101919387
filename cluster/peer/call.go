package peer

import (
	"context"
	"fmt"
	"time"
)

// linkName identifies the connection that a call uses. Pings have their own connection, because their round-trip time
// is measured and must not include waiting behind large frames.
type linkName struct {
	to    Target
	pings bool
}

// linkSlot holds one attempt to dial a link, and its result.
type linkSlot struct {
	made   chan struct{} // closed when the dial has finished
	link   *link
	err    error
	failed time.Time
}

// Call sends a request to a node and returns the response. Calls to the same node share a connection, which the first
// call dials. When ctx ends, the call returns and the remote handler is canceled. An error wraps ErrNotSent or
// ErrBroken, and also the error of ctx if that was the cause. The request is limited to MaxFrame bytes, and its buffer
// may be reused after Call returns.
func (p *Port) Call(ctx context.Context, to Target, method byte, request []byte) ([]byte, error) {
	if method == MethodBootstrap {
		return p.callOnce(ctx, to, method, request)
	}
	pending, err := p.Start(ctx, to, method, request)
	if err != nil {
		return nil, err
	}
	response, err := pending.await(ctx)
	if err != nil {
		return nil, fmt.Errorf("call %s: %w", to, err)
	}
	return response, nil
}

// callOnce sends a bootstrap request on a dedicated connection, which is not kept because bootstrap is temporary.
func (p *Port) callOnce(ctx context.Context, to Target, method byte, request []byte) ([]byte, error) {
	conn, err := p.dial(ctx, to, kindBootstrap, 0)
	if err != nil {
		return nil, fmt.Errorf("call: %w: %w", ErrNotSent, err)
	}
	l := newLink(p, conn)
	defer l.end(ErrClosed)
	pending, err := l.start(ctx, method, request)
	if err != nil {
		return nil, fmt.Errorf("call %s: %w", to, err)
	}
	response, err := pending.await(ctx)
	if err != nil {
		return nil, fmt.Errorf("call %s: %w", to, err)
	}
	return response, nil
}

// link returns a working link, and dials one if necessary. Concurrent callers share one dial, and wait for it for at
// most dialTimeout. After a failed dial, the next one starts no sooner than redialAfter.
func (p *Port) link(ctx context.Context, name linkName) (*link, error) {
	p.mu.Lock()
	slot := p.links[name]
	if p.closed {
		p.mu.Unlock()
		return nil, ErrClosed
	}
	if slot == nil || slot.stale(p.config.Now()) {
		slot = &linkSlot{made: make(chan struct{})}
		p.links[name] = slot
		p.done.Go(func() { p.make(slot, name) })
	}
	p.mu.Unlock()
	select {
	case <-slot.made:
		return slot.link, slot.err
	default:
	}
	late := time.NewTimer(p.dialTimeout)
	defer late.Stop()
	select {
	case <-slot.made:
		return slot.link, slot.err
	case <-late.C:
		return nil, errStillDialling
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// make dials the named link and stores the result in slot.
func (p *Port) make(slot *linkSlot, name linkName) {
	conn, err := p.dial(p.ctx, name.to, kindRequests, 0)
	if err != nil {
		slot.err, slot.failed = err, p.config.Now()
	} else {
		slot.link = newLink(p, conn)
	}
	close(slot.made)
}

// stale reports whether the slot needs a new dial: its link is broken, or its dial failed at least redialAfter ago.
func (s *linkSlot) stale(now time.Time) bool {
	select {
	case <-s.made:
	default:
		return false
	}
	if s.err != nil {
		return now.Sub(s.failed) >= redialAfter
	}
	return s.link.isBroken()
}
