package main

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"holdfast.internal/jepsen/bench"
)

// publisher publishes messages on one connection to RabbitMQ or NATS, and waits for all confirmations.
type publisher func(ctx context.Context, bodies [][]byte) error

// pushQueue is a queue of a broker that pushes messages of type M to its consumers.
type pushQueue[M any] interface {
	newPublisher() (publisher, error)
	subscribe(ctx context.Context) (<-chan M, error)
	close()
}

// pushLoad connects the publishers of a workload and, if the workload consumes messages, one shared consumer.
func pushLoad[M any](ctx context.Context, q pushQueue[M], w work, acknowledge func(M) error) (_ bench.Load, err error) {
	var deliveries <-chan M
	if w.consumes {
		if deliveries, err = q.subscribe(ctx); err != nil {
			return bench.Load{}, err
		}
	}
	load := bench.Load{Close: q.close}
	for range publishers {
		publish, err := q.newPublisher()
		if err != nil {
			return bench.Load{}, err
		}
		load.Steps = append(load.Steps, pushStep(w, publish, deliveries, acknowledge))
	}
	return load, nil
}

// pushPipeline connects separate producers and consumers. q stands for the given number of queues.
func pushPipeline[M any](ctx context.Context, q pushQueue[M], queues int, bodyOf func(M) []byte, acknowledge func([]M) error) (bench.Pipeline, error) {
	p := bench.Pipeline{Close: q.close}
	for range producers {
		publish, err := q.newPublisher()
		if err != nil {
			return bench.Pipeline{}, err
		}
		p.Producers = append(p.Producers, pushProducer(publish))
	}
	for range pushConsumers * queues {
		deliveries, err := q.subscribe(ctx)
		if err != nil {
			return bench.Pipeline{}, err
		}
		p.Consumers = append(p.Consumers, pushConsumer(deliveries, bodyOf, acknowledge))
	}
	return p, nil
}

func closeOnError(closeQueue func(), err *error) {
	if *err != nil {
		closeQueue()
	}
}

func newBodies(n int) [][]byte {
	return slices.Collect(slices.Chunk(bytes.Repeat([]byte("x"), n*bodySize), bodySize))
}

// pushStep returns a Step that publishes and, if the workload consumes, acknowledges one prefetched message.
func pushStep[M any](w work, publish publisher, deliveries <-chan M, acknowledge func(M) error) bench.Step {
	bodies := newBodies(w.messages)
	return func(ctx context.Context) (int, error) {
		if err := publish(ctx, bodies); err != nil || !w.consumes {
			return w.messages, err
		}
		message, err := next(ctx, deliveries)
		if err != nil {
			return 0, err
		}
		return w.messages, acknowledge(message)
	}
}

// pushProducer returns a Producer that writes the ID of each message at the start of its body.
func pushProducer(publish publisher) bench.Producer {
	bodies := newBodies(batchSize)
	return func(ctx context.Context, first uint64) error {
		for i, body := range bodies {
			binary.BigEndian.PutUint64(body, first+uint64(i))
		}
		return publish(ctx, bodies)
	}
}

// next waits for a message that the broker has pushed.
func next[M any](ctx context.Context, deliveries <-chan M) (message M, err error) {
	select {
	case message, open := <-deliveries:
		if !open {
			return message, errors.New("the consumer was closed")
		}
		return message, nil
	case <-ctx.Done():
		return message, ctx.Err()
	}
}

// pushConsumer returns a Consumer that reports each message as it arrives, and acknowledges ten at a time.
func pushConsumer[M any](deliveries <-chan M, bodyOf func(M) []byte, acknowledge func([]M) error) bench.Consumer {
	batch := make([]M, batchSize)
	return func(ctx context.Context, delivered func(id uint64)) (_ int, err error) {
		for i := range batch {
			if batch[i], err = next(ctx, deliveries); err != nil {
				return 0, err
			}
			body := bodyOf(batch[i])
			if len(body) != bodySize {
				return 0, fmt.Errorf("received a body of %d bytes, want %d", len(body), bodySize)
			}
			delivered(binary.BigEndian.Uint64(body))
		}
		return batchSize, acknowledge(batch)
	}
}
