package bench

import (
	"context"
	"fmt"
	"time"
)

// Step performs one operation on one connection, waits for the responses, and returns the number of messages processed.
type Step func(context.Context) (messages int, err error)

// Load is a prepared benchmark phase for a caller that runs and times the steps itself, such as package turn.
type Load struct {
	Steps []Step // one step per connection
	Close func() // closes the connections and deletes the queues
}

// NewLoad prepares the phase send, batch or cycle on new queues at o.Endpoints. With o.Floor, the load instead goes to
// an echo server that replays the broker's responses. The load may run for o.Duration. With o.Signer, one send request
// is signed once and then reused, so that signing adds no client cost.
//
// The phases put-events and filtered-publish send JSON through a filter to one queue. They support neither o.Floor nor
// o.Signer.
//
// The phases topic-cycle and raw-topic-cycle publish, receive and delete batches of ten through a topic and one queue,
// with the default envelope and with raw delivery. The phase json-cycle is cycle with JSON documents as bodies. These
// three do not support o.Floor.
func NewLoad(ctx context.Context, o Options, phase string) (Load, error) {
	switch phase {
	case phasePutEvents, phaseFilteredPublish:
		return newFilteredLoad(ctx, o, phase)
	case phaseTopicCycle, phaseRawTopicCycle:
		return newTopicLoad(ctx, o, phase == phaseRawTopicCycle)
	case phaseJSONCycle:
		return newJSONLoad(ctx, o)
	case phaseBatch:
		phase, o.Batch = phaseSend, maxBatch
	}
	if len(o.Endpoints) == 0 || phase != phaseSend && phase != phaseCycle {
		return Load{}, fmt.Errorf("load %q at %v: the phase must be send, batch or cycle, and an endpoint is required", phase, o.Endpoints)
	}
	o, err := o.withDefaults()
	if err != nil {
		return Load{}, err
	}
	t, cleanup, err := o.loadTarget(ctx, phase)
	if err != nil {
		return Load{}, err
	}
	workers := newWorkers(t, phase, o)
	load := Load{Close: func() { closeAll(workers); cleanup() }}
	for i, w := range workers {
		step := w.cycleOnce
		if phase == phaseSend {
			if step, err = w.sendStep(t.endpoints[i%len(t.endpoints)], o); err != nil {
				load.Close()
				return Load{}, err
			}
		}
		load.Steps = append(load.Steps, step)
	}
	return load, nil
}

func (o Options) loadTarget(ctx context.Context, phase string) (t *target, cleanup func(), err error) {
	if t, _, err = o.product(ctx); err != nil {
		return nil, nil, err
	}
	if !o.Floor {
		cleanup, err = t.createQueues(ctx, o)
		return t, cleanup, err
	}
	f, err := startFloor(ctx, o.Binary)
	if err != nil {
		return nil, nil, err
	}
	cleanup = func() { _ = f.stop() } // if this fails, the echo server is still killed when ctx is done
	if err := f.learn(ctx, t, phase, o); err != nil {
		cleanup()
		return nil, nil, err
	}
	return f.target, cleanup, nil
}

// sendStep returns a Step in which the worker sends one message or batch to endpoint e.
func (w *worker) sendStep(e endpoint, o Options) (Step, error) {
	c := sendCall(o)
	if e.signer == nil {
		return func(ctx context.Context) (int, error) {
			n := w.send(ctx, c)
			return n, w.first
		}, nil
	}
	signed, err := e.signer.rewrite(w.requests[c].bytes)
	if err != nil {
		return nil, fmt.Errorf("sign request: %w", err)
	}
	w.conn = newClient(o.Client, endpoint{URL: e.URL, tls: e.tls})
	w.conn.until(time.Now().Add(o.Duration + timeout))
	return func(ctx context.Context) (int, error) {
		w.do(ctx, signed)
		return o.Batch, w.first
	}, nil
}

// cycleOnce sends a message, polls until it receives a message, and deletes the received message.
func (w *worker) cycleOnce(ctx context.Context) (int, error) {
	w.send(ctx, callSend)
	for w.first == nil && ctx.Err() == nil {
		if handles := w.receive(ctx, callReceive); len(handles) > 0 && w.remove(ctx, callDelete, handles) {
			return 1, nil
		}
	}
	return 0, w.first
}
