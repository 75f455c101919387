package inspect

import (
	"context"
	"errors"
	"io"
	"slices"
	"sync"
	"sync/atomic"

	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

const (
	// TailBuffer is how many message events (steps) a tail buffers. Further events are dropped.
	TailBuffer = 1024

	// MaxTails limits the number of open tails, because each one adds work to every command.
	MaxTails = 64
)

// ErrTooManyTails is returned by Open when MaxTails tails are already open.
var ErrTooManyTails = errors.New("too many tails are open")

// Tail is a live stream of the message events (raftfsm.Step) of one queue.
type Tail struct {
	queue   sqs.QueueKey
	tails   *Tails
	steps   chan raftfsm.Step // closed by Tails.Drain
	dropped atomic.Uint64
}

// Next waits for the next event, and also returns how many events were dropped before it. It returns io.EOF when the
// node stops, or the error of ctx.
func (t *Tail) Next(ctx context.Context) (_ raftfsm.Step, dropped uint64, _ error) {
	select {
	case step, open := <-t.steps:
		if !open {
			return raftfsm.Step{}, 0, io.EOF
		}
		return t.tails.identify(step), t.dropped.Swap(0), nil
	case <-ctx.Done():
		return raftfsm.Step{}, 0, ctx.Err()
	}
}

// Close unregisters the tail, so that it receives no more events.
func (t *Tail) Close() { t.tails.close(t) }

// Tails holds the open tails of a node. It watches the state machine only while at least one tail is open.
type Tails struct {
	Machine *raftfsm.Machine

	mu     sync.Mutex // lock order: the state machine's lock first, then mu
	all    []*Tail
	closed error // what Open returns after Drain
}

// Open starts a tail of a queue, which need not exist yet. The caller must close the tail.
func (h *Tails) Open(queue sqs.QueueKey) (*Tail, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.closed != nil {
		return nil, h.closed
	}
	if len(h.all) == MaxTails {
		return nil, ErrTooManyTails
	}
	t := &Tail{queue: queue, tails: h, steps: make(chan raftfsm.Step, TailBuffer)}
	h.all = append(h.all, t)
	h.Machine.Watch(h.onStep)
	return t, nil
}

func (h *Tails) close(t *Tail) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if i := slices.Index(h.all, t); i >= 0 {
		h.all = slices.Delete(h.all, i, i+1)
	}
	if len(h.all) == 0 {
		h.Machine.Watch(nil)
	}
}

// Drain ends all tails, and makes Open return err.
func (h *Tails) Drain(err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.closed = err
	h.Machine.Watch(nil)
	for _, t := range h.all {
		close(t.steps)
	}
	h.all = nil
}

// onStep is the state machine's watch callback, so it must not block on a slow reader. It drops the step's Content,
// because buffered steps could otherwise pin up to 1 GiB of message bodies.
func (h *Tails) onStep(s raftfsm.Step) {
	s.Content = nil
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, t := range h.all {
		if s.Queue != t.queue && s.To != t.queue {
			continue
		}
		select {
		case t.steps <- s:
		default:
			t.dropped.Add(1)
		}
	}
}

// identify fills in the step's MessageID from the stored message body, if the node still has that body.
func (h *Tails) identify(s raftfsm.Step) raftfsm.Step {
	if s.Body == 0 || s.MessageID != (sqs.MessageID{}) {
		return s
	}
	h.Machine.View(func(v raftfsm.View) { s.Content, _ = v.Body(s.Body, s.Copy) })
	if s.Content == nil {
		return s
	}
	if data, err := s.Content(); err == nil {
		if content, err := sqs.ParseContent(data); err == nil {
			s.MessageID = content.MessageID
		}
	}
	return s
}
