package bench

import (
	"bytes"
	"context"
	"errors"
	"fmt"
)

// Producer sends ten messages, with consecutive IDs from first, and waits for their confirmation.
type Producer func(ctx context.Context, first uint64) error

// Consumer waits for up to ten messages, calls delivered with the ID of each as it arrives,
// and acknowledges them. It returns how many it acknowledged, which may be none.
type Consumer func(ctx context.Context, delivered func(id uint64)) (int, error)

// Pipeline is a queue with separate producers and consumers, each on its own connection.
type Pipeline struct {
	Producers []Producer
	Consumers []Consumer
	Close     func() // closes the connections and deletes the queue
}

// NewPipeline prepares o.Connections producers, which call SendMessageBatch, and consumers that
// long-poll and call DeleteMessageBatch, on a new queue at o.Endpoints. It may run for o.Duration.
func NewPipeline(ctx context.Context, o Options, consumers int) (Pipeline, error) {
	if len(o.Endpoints) == 0 {
		return Pipeline{}, errors.New("a pipeline requires an endpoint")
	}
	o.Batch, o.Queues, o.Floor = maxBatch, 1, false
	o, err := o.withDefaults()
	if err != nil {
		return Pipeline{}, err
	}
	t, cleanup, err := o.loadTarget(ctx, phaseSend)
	if err != nil {
		return Pipeline{}, err
	}
	producers := o.Connections
	o.Connections += consumers
	workers := newWorkers(t, phaseSend, o)
	return newPipeline(workers[:producers], workers[producers:], cleanup), nil
}

func newPipeline(producers, consumers []*worker, cleanup func()) Pipeline {
	p := Pipeline{Close: func() { closeAll(producers); closeAll(consumers); cleanup() }}
	for _, w := range producers {
		p.Producers = append(p.Producers, w.produce)
	}
	for _, w := range consumers {
		w.prepare(pollSeconds)
		p.Consumers = append(p.Consumers, w.consume)
	}
	return p
}

func (w *worker) produce(ctx context.Context, first uint64) error {
	w.stamps = first
	w.send(ctx, callSendBatch)
	return w.first
}

func (w *worker) consume(ctx context.Context, delivered func(id uint64)) (int, error) {
	response := w.do(ctx, w.requests[callReceiveBatch].bytes)
	w.handles = w.fields.handles(w.handles[:0], response)
	if len(w.handles) == 0 {
		return 0, w.first
	}
	for range w.handles {
		var body []byte
		body, response = w.fields.find(response, w.fields.body)
		id, ok := parseStamp(body)
		if !ok {
			return 0, fmt.Errorf("received a message without an ID: %.40q", body)
		}
		delivered(id)
	}
	response = w.do(ctx, w.shape.fillDelete(w.requests[callDeleteBatch], callDeleteBatch, w.handles))
	if response == nil {
		return 0, w.first
	}
	if bytes.Contains(response, []byte("SenderFault")) { // every failed entry has a SenderFault field
		return 0, fmt.Errorf("DeleteMessageBatch has failed entries: %.300s", response)
	}
	return len(w.handles), nil
}
