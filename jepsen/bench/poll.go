package bench

import (
	"context"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// pollSeconds is the wait time of long polls, and so the longest that a poller runs on after a measurement ends.
	pollSeconds = 1
	// parkPause is how long phase wake waits, in addition to the median send latency, to be sure that a long poll is
	// waiting at the broker.
	parkPause = 2 * time.Millisecond
)

// trips runs senders and an equal number of long pollers. Each send waits for an earlier message to arrive, so there
// are never more messages in transit than senders. Latency is measured from the start of the send to the poll's
// response.
func trips(ctx context.Context, stop *atomic.Bool, senders, pollers []*worker) {
	free := make(chan struct{}, len(senders))
	for range senders {
		free <- struct{}{}
	}
	done := make(chan struct{})
	start := time.Now()
	var sending, polling sync.WaitGroup
	for _, w := range senders {
		sending.Go(func() { w.tripSending(ctx, stop, start, free) })
	}
	for _, w := range pollers {
		w.prepare(pollSeconds)
		polling.Go(func() { w.tripPolling(ctx, done, start, free) })
	}
	sending.Wait()
	close(done)
	polling.Wait()
}

func (w *worker) tripSending(ctx context.Context, stop *atomic.Bool, start time.Time, free chan struct{}) {
	lost := time.NewTicker(pollSeconds * time.Second) // avoids blocking forever, because a lost response never releases its slot
	defer lost.Stop()
	for w.goesOn(ctx, stop, w.tally.requests) {
		select {
		case <-free:
		case <-lost.C:
			continue
		}
		w.stamps = uint64(time.Since(start))
		if w.send(ctx, callSend) == 0 {
			free <- struct{}{}
		}
	}
}

func (w *worker) tripPolling(ctx context.Context, done <-chan struct{}, start time.Time, free chan<- struct{}) {
	for ctx.Err() == nil {
		response := w.do(ctx, w.requests[callReceive].bytes)
		arrived := time.Since(start)
		w.handles = w.fields.handles(w.handles[:0], response)
		if len(w.handles) > 0 {
			if sent, ok := w.fields.stamp(response); ok {
				w.latency.record(arrived - time.Duration(sent))
			}
			w.messages++
			w.remove(ctx, callDelete, w.handles)
			select {
			case free <- struct{}{}:
			default:
			}
			continue
		}
		select {
		case <-done:
			return
		default:
		}
	}
}

// wakes measures the time from a send's response to the response of a waiting long poll, one message at a time. It
// records the latencies of the sends, which equal the commit latency of an idle broker, in sender.commit.
func wakes(ctx context.Context, stop *atomic.Bool, sender, poller *worker) {
	poller.prepare(pollSeconds)
	type arrival struct {
		at      time.Time
		handles [][]byte
	}
	parked := make(chan struct{})
	arrivals := make(chan arrival)
	go func() {
		defer close(arrivals)
		for range parked {
			handles := poller.receive(ctx, callReceive)
			arrivals <- arrival{time.Now(), handles}
		}
	}()
	for sender.goesOn(ctx, stop, sender.messages) {
		parked <- struct{}{}
		time.Sleep(parkPause + sender.commit.quantile(0.5))
		start := time.Now()
		sent := sender.send(ctx, callSend)
		responded := time.Now()
		a := <-arrivals
		for sent > 0 && len(a.handles) == 0 && ctx.Err() == nil { // the long poll expired before the send
			a.handles = poller.receive(ctx, callReceive)
			sent = -1 // discard this sample
		}
		if sent > 0 {
			sender.commit.record(responded.Sub(start))
			sender.latency.record(a.at.Sub(responded))
			sender.messages++
		}
		if len(a.handles) > 0 {
			poller.remove(ctx, callDelete, a.handles)
		}
	}
	close(parked)
	for range arrivals {
	}
}
