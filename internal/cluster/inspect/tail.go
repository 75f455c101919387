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
	// TailBuffer is how many steps a tail may be behind before it loses some.
	TailBuffer = 1024

	// MaxTails bounds what tails cost each command.
	MaxTails = 64
)

// ErrTooManyTails says that MaxTails tails are open already.
var ErrTooManyTails = errors.New("too many tails are open")

// Tail listens to the steps of one queue.
type Tail struct {
	queue   sqs.QueueKey
	tails   *Tails
	steps   chan raftfsm.Step // closed when there will be no more
	dropped atomic.Uint64
}

// Next waits for the next step, and returns how many were dropped before it. The error is io.EOF
// when the node stops, or that of ctx.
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

// Close ends the listening.
func (t *Tail) Close() { t.tails.close(t) }

// Tails are all tails of a node. The machine is watched only while there is one.
type Tails struct {
	Machine *raftfsm.Machine

	mu     sync.Mutex // taken inside of the machine's lock, never around it
	all    []*Tail
	closed error // what Open returns after Drain
}

// Open begins to listen to a queue, which need not exist yet. The tail must be closed.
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
	h.Machine.Watch(h.hear)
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

// hear is the machine's watcher. It must not wait for a slow reader. A content
// is not kept: the buffers would pin up to 1 GiB of bodies.
func (h *Tails) hear(s raftfsm.Step) {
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

// identify adds the MessageId from the content, if the node still has it.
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
