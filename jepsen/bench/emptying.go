package bench

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/jepsen/fault"
)

const (
	// spaceLook is the interval at which the size of the segment files is polled.
	spaceLook = 100 * time.Millisecond
	// spaceTimeout bounds the wait for free space: a node takes a snapshot after
	// ten minutes at the latest.
	spaceTimeout = 12 * time.Minute
)

// empty removes all messages of the target's queue with call c. It measures the latency of another queue for a while
// beforehand, and then until the disk space is freed.
func (r *BacklogRun) empty(ctx context.Context, t *target, node *fault.Node, o Options, c call) error {
	e := &r.Emptied
	e.By = actions[c]
	other := &target{endpoints: t.endpoints, pid: t.pid}
	cleanup, err := other.createQueues(ctx, o)
	if err != nil {
		return err
	}
	defer cleanup()
	calm, _, err := probe(ctx, other, o, func() error {
		ctxtime.Sleep(ctx, o.Duration)
		return ctx.Err()
	})
	if err != nil {
		return err
	}
	segments := filepath.Join(node.DataDir(), "segments")
	before, err := bytesIn(segments)
	if err != nil {
		return err
	}
	watched, took, err := probe(ctx, other, o, func() error {
		responded, err := t.call(ctx, o, c)
		if err != nil {
			return err
		}
		e.Answer = milliseconds(responded)
		e.Left, err = awaitSpace(ctx, segments, before/10)
		return err
	})
	if err != nil {
		return err
	}
	after, err := node.Status(ctx)
	if err != nil {
		return err
	}
	e.Space = took.Seconds()
	e.AloneP99, e.AloneMax = milliseconds(calm.quantile(0.99)), milliseconds(calm.max)
	e.P99, e.Max = milliseconds(watched.quantile(0.99)), milliseconds(watched.max)
	e.Bytes = before - e.Left
	e.Pause = float64(after.Disk.SnapshotPauseUS) / 1000
	return nil
}

// probe sends, receives and deletes messages while f runs. It returns the latencies of those calls and the run time of
// f.
func probe(ctx context.Context, t *target, o Options, f func() error) (*histogram, time.Duration, error) {
	o.Batch, o.Duration = 1, spaceTimeout // Duration sets the deadline of the connection
	w := newWorker(t, 0, o)
	w.conn.until(time.Now().Add(o.Duration + timeout))
	defer w.conn.close()
	var stop atomic.Bool
	done := make(chan struct{})
	go func() {
		defer close(done)
		w.probing(ctx, &stop)
	}()
	start := time.Now()
	err := f()
	took := time.Since(start)
	stop.Store(true)
	<-done
	return &w.latency, took, errors.Join(err, w.first)
}

// call makes one API call on the target's first queue, and returns its latency.
func (t *target) call(ctx context.Context, o Options, c call) (time.Duration, error) {
	conn := newConnection(t.endpoints[0])
	conn.until(time.Now().Add(time.Minute))
	defer conn.close()
	r := newRequest(t.endpoints[0].Host, o.Protocol, c)
	s := shape{protocol: o.Protocol, queueURL: t.queues[0]}
	start := time.Now()
	status, response, err := conn.roundTrip(ctx, s.fill(r, c))
	if err == nil && status != http.StatusOK {
		err = fmt.Errorf("status %d: %s", status, response)
	}
	if err != nil {
		return 0, fmt.Errorf("%s: %w", actions[c], err)
	}
	return time.Since(start), nil
}

// awaitSpace waits until the files in dir total at most limit bytes, and returns their total size.
func awaitSpace(ctx context.Context, dir string, limit int64) (int64, error) {
	for end := time.Now().Add(spaceTimeout); ; {
		size, err := bytesIn(dir)
		if err != nil || size <= limit {
			return size, err
		}
		if time.Now().After(end) {
			return size, fmt.Errorf("after %v the segments still have %d bytes", spaceTimeout, size)
		}
		if !ctxtime.Sleep(ctx, spaceLook) {
			return size, ctx.Err()
		}
	}
}

// bytesIn returns the total size of the files in dir, skipping files that are deleted concurrently.
func bytesIn(dir string) (size int64, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return 0, fmt.Errorf("measure segments: %w", err)
	}
	for _, entry := range entries {
		info, err := entry.Info()
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return 0, fmt.Errorf("measure segments: %w", err)
		}
		size += info.Size()
	}
	return size, nil
}
