package peer

import (
	"context"
	"fmt"
	"net"
	"sync"
)

// inbound serves the requests that arrive on one connection.
type inbound struct {
	port *Port
	conn net.Conn
	from hello
	out  *outbox
	ctx  context.Context // canceled when the connection closes
	stop context.CancelFunc

	mu      sync.Mutex
	running map[uint64]context.CancelFunc
	bytes   int // total payload size of the running requests
}

// Limits on the running requests of one connection. A request beyond them is rejected without being executed.
const (
	maxRunning      = 1 << 16  // number of requests
	maxRunningBytes = 64 << 20 // total payload size
)

// BufferedBytes returns the total size of the requests from other nodes that are being handled.
func (p *Port) BufferedBytes() int64 { return p.buffered.Load() }

func newInbound(p *Port, conn net.Conn, h hello) *inbound {
	ctx, stop := context.WithCancel(p.ctx)
	return &inbound{
		port: p, conn: conn, from: h, out: newOutbox(conn, p.config.Now),
		ctx: ctx, stop: stop, running: map[uint64]context.CancelFunc{},
	}
}

// serve reads requests until the connection breaks.
func (s *inbound) serve() {
	s.port.spawn(func() {
		_ = s.out.run()
		_ = closeNow(s.conn)
	})
	r := newFrameReader(s.conn, s.port.config.Now)
	for {
		f, err := r.next()
		if err == nil {
			err = s.take(f)
		}
		if err != nil {
			s.out.fail(err)
			s.stop()
			_ = s.port.drop(s.conn)
			return
		}
	}
}

func (s *inbound) take(f frame) error {
	switch f.kind {
	case frameVoid:
		return nil
	case frameRequest:
		return s.request(f)
	case frameCancel:
		s.mu.Lock()
		cancel := s.running[f.id]
		s.mu.Unlock()
		if cancel != nil {
			cancel()
		}
		return nil
	}
	return fmt.Errorf("read frame: unknown type %d", f.kind)
}

func (s *inbound) request(f frame) error {
	handler := s.port.handlers[f.method]
	if handler == nil || (f.method == MethodBootstrap) != (s.from.kind == kindBootstrap) {
		return s.refuse(f.id, fmt.Sprintf("no method %d", f.method))
	}
	ctx, cancel := context.WithCancel(s.ctx)
	s.mu.Lock()
	_, used := s.running[f.id]
	busy := len(s.running) >= maxRunning || s.bytes+len(f.payload) > s.port.maxBytes
	if !busy && !used {
		s.running[f.id] = cancel
		s.bytes += len(f.payload)
		s.port.buffered.Add(int64(len(f.payload)))
	}
	s.mu.Unlock()
	if used {
		cancel()
		return fmt.Errorf("read frame: request %d is already in progress", f.id)
	}
	if busy {
		cancel()
		return s.refuse(f.id, "too many requests in flight")
	}
	go func() {
		defer cancel()
		response := frame{kind: frameResponse, id: f.id, payload: handler(ctx, s.from.from, f.payload)}
		if len(response.payload) > MaxFrame {
			response.kind, response.payload = frameFailed, []byte("response too large")
		}
		if ctx.Err() == nil {
			_, _ = s.out.add(ctx, response) // fails only if the caller is no longer waiting
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.running, f.id)
		s.bytes -= len(f.payload)
		s.port.buffered.Add(-int64(len(f.payload)))
	}()
	return nil
}

func (s *inbound) refuse(id uint64, reason string) error {
	_, err := s.out.add(s.ctx, frame{kind: frameRefused, id: id, payload: []byte(reason)})
	return err
}
