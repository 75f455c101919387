package peer

import (
	"context"
	"errors"
	"fmt"
)

// Pending is a request that is awaiting its response.
type Pending struct {
	link  *link
	id    uint64
	sent  ticket
	reply chan Reply
}

// Reply is the raw response to a request. Pending.Result decodes it.
type Reply struct{ frame frame }

// Start sends a request like Call, but does not wait for the response. ctx applies only until the request is queued.
// Any error wraps ErrNotSent.
func (p *Port) Start(ctx context.Context, to Target, method byte, request []byte) (*Pending, error) {
	l, err := p.link(ctx, linkName{to, method == MethodPing})
	if err != nil {
		return nil, fmt.Errorf("call %s: %w: %w", to, ErrNotSent, err)
	}
	pending, err := l.start(ctx, method, request)
	if err != nil {
		return nil, fmt.Errorf("call %s: %w", to, err)
	}
	return pending, nil
}

func (l *link) start(ctx context.Context, method byte, request []byte) (*Pending, error) {
	if len(request) > MaxFrame {
		return nil, fmt.Errorf("%w: %w: %d bytes", ErrNotSent, errTooLarge, len(request))
	}
	id, reply, err := l.expect()
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrNotSent, err)
	}
	sent, err := l.out.addSoon(ctx, frame{kind: frameRequest, method: method, id: id, payload: request})
	if err != nil {
		l.forget(id)
		return nil, fmt.Errorf("%w: %w", ErrNotSent, err)
	}
	return &Pending{l, id, sent, reply}, nil
}

// Reply returns a channel that yields one value, or is closed if the connection breaks first. Pass both results of the
// channel receive to Result.
func (p *Pending) Reply() <-chan Reply { return p.reply }

// Result converts a receive from the Reply channel to the response. Any error wraps ErrNotSent or ErrBroken.
func (p *Pending) Result(r Reply, ok bool) ([]byte, error) {
	if ok {
		return r.frame.result()
	}
	return nil, fmt.Errorf("%w: %w", p.link.fate(p.sent), p.link.broken)
}

// await waits for the response, and cancels the request if ctx ends first.
func (p *Pending) await(ctx context.Context) ([]byte, error) {
	select {
	case r, ok := <-p.reply:
		return p.Result(r, ok)
	case <-ctx.Done():
		return p.Cancel(ctx.Err())
	}
}

// Cancel abandons the request with the given reason, and notifies the remote node. If a reply has already arrived,
// Cancel returns that reply instead.
func (p *Pending) Cancel(reason error) ([]byte, error) {
	if p.link.forget(p.id) == nil { // the response arrived first, or the link broke
		if r, ok := <-p.reply; ok {
			return r.frame.result()
		}
		return nil, fmt.Errorf("%w: %w", p.link.fate(p.sent), reason)
	}
	fate := p.link.fate(p.sent)
	if errors.Is(fate, ErrBroken) {
		p.link.out.addNow(frame{kind: frameCancel, id: p.id})
	}
	return nil, fmt.Errorf("%w: %w", fate, reason)
}
