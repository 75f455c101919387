package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/jepsen/bench"
	"holdfast.internal/jepsen/bench/turn"
)

// lossTimeout is how long consumers may receive nothing before the missing messages count as lost.
const lossTimeout = 10 * time.Second

// pollInterval is how often the progress of a turn is checked before and after its measurement.
const pollInterval = 10 * time.Millisecond

// notDelivered is the arrival time of a message in transit.
const notDelivered time.Duration = -1

var errDrained = errors.New("all messages were delivered")

// pipelineTurn runs the producers and consumers of any broker. Messages have consecutive IDs from 0.
type pipelineTurn struct {
	duration time.Duration // measured time, which follows a warm-up of at least duration/10
	offered  float64       // messages per second; 0 for as many as the backlog allows
	copies   int           // queues that get each message; consumer i reads queue i modulo copies. 1 if a rate is offered.

	start  time.Time
	credit chan struct{} // holds a token for each batch in the backlog
	fail   context.CancelCauseFunc

	mu           sync.Mutex
	arrivals     []time.Duration // delivery times since start, indexed by message ID × copies + queue
	deliveries   int
	acknowledged int
}

// run calls watch after the warm-up, and counts the copies that are acknowledged until it returns.
// It then drains the queues, and fails unless each of them delivered each message exactly once.
func (t *pipelineTurn) run(ctx context.Context, p bench.Pipeline, watch func(context.Context) (turn.Usage, error)) (turn.Result, error) {
	ctx, t.fail = context.WithCancelCause(ctx)
	t.start, t.credit = time.Now(), make(chan struct{}, maxBacklog/batchSize)
	sending, stop := context.WithCancel(ctx)
	defer stop()
	var producing, consuming sync.WaitGroup
	for _, producer := range p.Producers {
		producing.Go(func() { t.produce(ctx, sending, producer) })
	}
	for i, consumer := range p.Consumers {
		consuming.Go(func() { t.consume(ctx, consumer, i%t.copies) })
	}

	before := t.awaitSteadyState(ctx)
	usage, err := watch(ctx)
	if err != nil {
		t.fail(err)
	}
	_, after := t.progress()

	if t.offered > 0 { // producers that have fallen behind get time to catch up
		defer time.AfterFunc(t.duration, stop).Stop()
	} else {
		stop()
	}
	producing.Wait()
	t.fail(t.drain(ctx))
	consuming.Wait()
	if err := context.Cause(ctx); !errors.Is(err, errDrained) {
		return turn.Result{}, err
	}
	if after == before {
		return turn.Result{}, errors.New("no message was acknowledged")
	}
	r := turn.Result{Usage: usage, Messages: after - before}
	if t.offered > 0 {
		r.P50, r.P99 = t.latencies()
	}
	return r, nil
}

func (t *pipelineTurn) warmUp() time.Duration { return t.duration / 10 }

// awaitSteadyState waits out the warm-up, and returns the number of acknowledged messages. Without an offered rate, it
// also waits until a full backlog is acknowledged, because a broker may serve its producers first.
func (t *pipelineTurn) awaitSteadyState(ctx context.Context) (acknowledged int) {
	for wait := t.warmUp(); ctxtime.Sleep(ctx, wait); wait = pollInterval {
		if _, acknowledged = t.progress(); t.offered > 0 || acknowledged >= maxBacklog*t.copies {
			break
		}
	}
	return acknowledged
}

// dueBefore returns the number of messages, in whole batches, that are due in the first d of the turn.
func (t *pipelineTurn) dueBefore(d time.Duration) int {
	return batchSize * int(math.Ceil(t.offered*d.Seconds()/batchSize))
}

// due returns the scheduled send time of the batch that contains message id, relative to the start.
func (t *pipelineTurn) due(id int) time.Duration {
	return time.Duration(float64(id-id%batchSize) * float64(time.Second) / t.offered)
}

// produce sends batches until the sending context is done. It always completes the current batch.
func (t *pipelineTurn) produce(ctx, sending context.Context, producer bench.Producer) {
	for sending.Err() == nil {
		select {
		case t.credit <- struct{}{}:
		case <-sending.Done():
			return
		}
		first, ok := t.nextBatch()
		if !ok || t.offered > 0 && !ctxtime.Sleep(ctx, t.due(first)-time.Since(t.start)) {
			return
		}
		if err := producer(ctx, uint64(first)); err != nil {
			t.fail(fmt.Errorf("send: %w", err))
		}
	}
}

// nextBatch allocates IDs and returns the first, or false at the end of the schedule.
func (t *pipelineTurn) nextBatch() (first int, ok bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	first = len(t.arrivals) / t.copies
	if t.offered > 0 && first >= t.dueBefore(t.warmUp()+t.duration) {
		return 0, false
	}
	for range batchSize * t.copies {
		t.arrivals = append(t.arrivals, notDelivered)
	}
	return first, true
}

func (t *pipelineTurn) consume(ctx context.Context, consumer bench.Consumer, queue int) {
	deliver := func(id uint64) { t.deliver(id, queue) }
	for ctx.Err() == nil {
		n, err := consumer(ctx, deliver)
		if err != nil {
			t.fail(fmt.Errorf("consume: %w", err))
		}
		t.acknowledge(n)
	}
}

func (t *pipelineTurn) deliver(id uint64, queue int) {
	now := time.Since(t.start)
	t.mu.Lock()
	defer t.mu.Unlock()
	switch i := int(id)*t.copies + queue; {
	case id >= uint64(len(t.arrivals)/t.copies):
		t.fail(fmt.Errorf("message %d was delivered but never sent", id))
	case t.arrivals[i] != notDelivered:
		t.fail(fmt.Errorf("message %d was delivered twice", id))
	default:
		t.arrivals[i] = now
		t.deliveries++
	}
}

// acknowledge takes n messages out of the backlog.
func (t *pipelineTurn) acknowledge(n int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	n = min(n, t.deliveries-t.acknowledged) // duplicate or unknown messages hold no token in t.credit
	perToken := batchSize * t.copies
	for range (t.acknowledged%perToken + n) / perToken {
		<-t.credit
	}
	t.acknowledged += n
}

func (t *pipelineTurn) progress() (undelivered, acknowledged int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.arrivals) - t.deliveries, t.acknowledged
}

// drain waits for the remaining messages, and returns errDrained if they all arrive.
func (t *pipelineTurn) drain(ctx context.Context) error {
	previous, since := 0, time.Now()
	for ctxtime.Sleep(ctx, pollInterval) {
		switch undelivered, _ := t.progress(); {
		case undelivered == 0:
			return errDrained
		case undelivered != previous:
			previous, since = undelivered, time.Now()
		case time.Since(since) >= lossTimeout:
			return fmt.Errorf("confirmed messages were lost: %d of %d", undelivered, len(t.arrivals))
		}
	}
	return context.Cause(ctx)
}

// latencies returns percentiles of the time from scheduled send to delivery, for all messages due after the warm-up. A
// stall therefore also counts against the sends that it delayed. An unsent message counts as delivered now.
func (t *pipelineTurn) latencies() (p50, p99 time.Duration) {
	var all []time.Duration
	now, end := time.Since(t.start), t.dueBefore(t.warmUp()+t.duration)
	for id := min(t.dueBefore(t.warmUp()), end-batchSize); id < end; id++ {
		arrival := now
		if id < len(t.arrivals) {
			arrival = t.arrivals[id]
		}
		all = append(all, arrival-t.due(id))
	}
	slices.Sort(all)
	return all[len(all)/2], all[len(all)*99/100]
}
