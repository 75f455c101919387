package peer

import (
	"fmt"
	"net"
	"sync"
)

// link is an outgoing connection on which this node sends requests to another node.
type link struct {
	port *Port
	conn net.Conn
	out  *outbox

	mu      sync.Mutex
	next    uint64
	waiting map[uint64]chan Reply // pending calls by request ID; the channels are closed if the link breaks
	broken  error
}

func newLink(p *Port, conn net.Conn) *link {
	l := &link{port: p, conn: conn, out: newOutbox(conn, p.config.Now), waiting: map[uint64]chan Reply{}}
	writes := p.spawn(func() { l.end(l.out.run()) })
	if !writes || !p.spawn(func() { l.end(l.read()) }) {
		l.end(ErrClosed)
	}
	return l
}

// read delivers responses to the waiting calls until the link breaks.
func (l *link) read() error {
	r := newFrameReader(l.conn, l.port.config.Now)
	for {
		f, err := r.next()
		if err != nil {
			return err
		}
		if f.kind < frameResponse || f.kind > frameFailed {
			return fmt.Errorf("read frame: unknown type %d", f.kind)
		}
		if c := l.forget(f.id); c != nil {
			c <- Reply{f}
		}
	}
}

// end marks the link as broken, closes its connection, and fails all pending calls.
func (l *link) end(err error) {
	l.mu.Lock()
	if l.broken == nil {
		l.broken = err
	}
	waiting := l.waiting
	l.waiting = nil
	l.mu.Unlock()
	l.out.fail(err)
	_ = l.port.drop(l.conn)
	for _, c := range waiting {
		close(c)
	}
}

// expect registers a call and returns its request ID and reply channel, or an error if the link is broken.
func (l *link) expect() (uint64, chan Reply, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.broken != nil {
		return 0, nil, l.broken
	}
	l.next++
	c := make(chan Reply, 1)
	l.waiting[l.next] = c
	return l.next, c, nil
}

// forget unregisters a call and returns its reply channel, or nil if the call is no longer registered.
func (l *link) forget(id uint64) chan Reply {
	l.mu.Lock()
	defer l.mu.Unlock()
	c := l.waiting[id]
	delete(l.waiting, id)
	return c
}

func (l *link) isBroken() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.broken != nil
}

// fate tries to withdraw a queued request. It returns ErrNotSent on success, and ErrBroken if it may have been sent.
func (l *link) fate(sent ticket) error {
	if l.out.recall(sent) {
		return ErrNotSent
	}
	return ErrBroken
}

// result converts a response frame to the payload or error that the caller receives.
func (f frame) result() ([]byte, error) {
	switch f.kind {
	case frameRefused:
		return nil, fmt.Errorf("%w: the other node reports: %s", ErrNotSent, f.payload)
	case frameFailed:
		return nil, fmt.Errorf("%w: the other node reports: %s", ErrBroken, f.payload)
	}
	return f.payload, nil
}
