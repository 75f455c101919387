package jepsen_test

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"holdfast.internal/jepsen/fault"
	"holdfast.internal/jepsen/history"
	"holdfast.internal/jepsen/workload"
)

const (
	pourBody  = 50_000
	pourBatch = 10
)

// pour sends messages through nodes at up to rate bytes per second, until size bytes are acknowledged or ctx is done.
// It returns the number of acknowledged messages, and the number whose outcome is unknown.
func (c *trio) pour(ctx context.Context, q workload.Queue, nodes []*fault.Node, size, rate int64) (sent, unknown int64) {
	c.t.Helper()
	const perCall = pourBody * pourBatch
	ticker := time.NewTicker(time.Second * perCall / time.Duration(rate))
	defer ticker.Stop()
	var acknowledged, lost, calls atomic.Int64
	var pouring sync.WaitGroup
	for i := range 2 * len(nodes) {
		client := c.unrecorded(nodes[i%len(nodes)])
		pouring.Go(func() {
			for ctx.Err() == nil && calls.Add(1) <= size/perCall {
				<-ticker.C
				dropHistory(client)
				bodies := make([]string, pourBatch)
				for j := range bodies {
					bodies[j] = history.Body(history.Name{Run: "pour", Process: i, Counter: j}, pourBody)
				}
				for _, o := range client.SendBatch(context.WithoutCancel(ctx), q, bodies) {
					switch o.Outcome {
					case history.OK:
						acknowledged.Add(1)
					case history.Info:
						lost.Add(1)
					}
				}
			}
		})
	}
	pouring.Wait()
	return acknowledged.Load(), lost.Load()
}

// flow sends, receives and deletes messages through nodes at rate bytes per second until ctx is done. This grows the
// log without growing the state.
func (c *trio) flow(ctx context.Context, q workload.Queue, nodes []*fault.Node, rate int64) {
	var consuming sync.WaitGroup
	for i := range 2 * len(nodes) {
		client := c.unrecorded(nodes[i%len(nodes)])
		consuming.Go(func() {
			for ctx.Err() == nil {
				dropHistory(client)
				var handles []string
				for _, m := range client.Receive(context.WithoutCancel(ctx), q, 10, history.QueueDefault, time.Second).Messages {
					handles = append(handles, m.Handle)
				}
				if len(handles) > 0 {
					client.DeleteBatch(context.WithoutCancel(ctx), q, handles)
				}
			}
		})
	}
	c.pour(ctx, q, nodes, 1<<40, rate)
	consuming.Wait()
}
