// Package timerworker fires the timers of a service on the leader: schedules, or scheduled rules.
// Package timer describes the protocol, which makes each occurrence take effect exactly once.
package timerworker

import (
	"cmp"
	"context"
	"errors"
	"time"

	"holdfast.internal/internal/cluster/worker"
	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/internal/services/eventbridge/timer"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

const (
	// batchBytes ends a batch once its payloads total this size, including those only checked for capacity.
	batchBytes = 256 << 10

	// The delay after a failed proposal doubles from minBackoff to maxBackoff.
	minBackoff = 100 * time.Millisecond
	maxBackoff = 5 * time.Second

	// maxSleep is the longest the worker sleeps before rereading the clock, because cluster time can jump forward.
	maxSleep = 10 * time.Second

	// warnInterval is the shortest time between two warnings about timers that cannot fire.
	warnInterval = time.Minute
)

var errNoProgress = errors.New("the timer is still due after it was fired")

// For returns the worker factory for a service whose state is a timer.Owner. The worker consumes the service's
// raftfsm.Machine.Changed channel.
func For(service string) worker.Factory {
	return func(node worker.Node) worker.Worker { return &timerWorker{node: node, service: service} }
}

type timerWorker struct {
	node        worker.Node
	service     string
	nextWarning time.Duration // earliest node.Elapsed time at which to log another warning
}

// dueTimer is a due timer with a function that fetches its stored definition without the state's lock.
type dueTimer struct {
	timer.Timer
	fetch raftfsm.Fetch // nil if this node lacks the body
}

// Serve implements worker.Worker.
func (w *timerWorker) Serve(ctx context.Context) {
	for backoff := minBackoff; w.awaitDue(ctx); {
		err := w.fireBatch(ctx)
		if err == nil {
			backoff = minBackoff
			continue
		}
		w.node.Logger.Debug("timers were not fired", "service", w.service, "err", err)
		ctxtime.Sleep(ctx, backoff)
		backoff = min(2*backoff, maxBackoff)
	}
}

// awaitDue blocks until some timer reaches its wake time. It returns false if ctx is done first.
func (w *timerWorker) awaitDue(ctx context.Context) bool {
	changed := w.node.Machine.Changed(w.service)
	for next := w.nextTimer(); ctx.Err() == nil; {
		var elapsed <-chan time.Time
		if now := w.node.Now(); next <= now {
			return true
		} else if next != clustertime.Never {
			elapsed = time.After(min(next, now.Add(maxSleep)).Sub(now))
		}
		select {
		case <-changed:
			next = w.nextTimer()
		case <-elapsed:
		case <-ctx.Done():
		}
	}
	return false
}

func (w *timerWorker) nextTimer() (next clustertime.Time) {
	w.node.Machine.View(func(v raftfsm.View) { next = v.State(w.service).(timer.Owner).NextTimer() })
	return next
}

// fireBatch proposes one batch of firings, for the timers that are first in firing order.
func (w *timerWorker) fireBatch(ctx context.Context) error {
	now := w.node.Now()
	owner, due := w.readDue(now, timer.MaxBatch)
	if len(due) == 0 {
		return nil
	}
	batch, payloads := w.prepare(due, now)
	outcome, err := w.node.ProposeWithBodies(ctx, owner.FireCommand(batch), payloads)
	if err = cmp.Or(err, outcome.Err); err != nil {
		return err
	}
	fired := due[0]
	if _, left := w.readDue(now, 1); len(left) > 0 && left[0].ID == fired.ID && left[0].Revision == fired.Revision && left[0].Due == fired.Due {
		return errNoProgress // back off, so that a bug in the timer.Owner cannot flood the Raft log
	}
	return nil
}

// readDue returns the first n timers that are due at now.
func (w *timerWorker) readDue(now clustertime.Time, n int) (owner timer.Owner, due []dueTimer) {
	w.node.Machine.View(func(v raftfsm.View) {
		owner = v.State(w.service).(timer.Owner)
		for t := range owner.DueTimers(now) {
			d := dueTimer{Timer: t}
			if t.Stored {
				d.fetch, _ = v.Body(t.Body, sqs.Copy{})
			}
			if due = append(due, d); len(due) == n {
				break
			}
		}
	})
	return owner, due
}

// prepare returns the firings of as many timers as fit in a batch, and their payloads.
func (w *timerWorker) prepare(due []dueTimer, now clustertime.Time) (batch timer.Batch, payloads [][]byte) {
	size := 0
	for _, t := range due {
		f, payload, err := t.fire(now)
		if err != nil && w.node.Elapsed() >= w.nextWarning {
			w.nextWarning = w.node.Elapsed() + warnInterval
			w.node.Logger.Warn("schedule cannot fire and is postponed", "service", w.service, "account", t.ID.Account, "name", t.ID.Name, "err", err)
		}
		if f.Action == timer.Deliver {
			full, checked := w.lacksCapacity(t, payload, now)
			if size += max(len(payload), checked); full {
				f.Action, f.Next, f.Missed = timer.Throttled, 0, 0
			} else {
				payloads = append(payloads, payload)
			}
		}
		if batch.Firings = append(batch.Firings, f); size >= batchBytes {
			break
		}
	}
	return batch, payloads
}

// lacksCapacity reports whether a destination is full, in which case proposing the payload would only postpone the
// timer. It also returns the total bytes that the timer's targets would receive.
func (w *timerWorker) lacksCapacity(t dueTimer, payload []byte, now clustertime.Time) (full bool, size int) {
	settings := w.node.Machine.Settings()
	if settings.Version < timer.ThrottledVersion {
		return false, 0
	}
	defer func() { _ = recover() }() // after a panic, propose anyway: apply hits the same panic and contains it
	delivery := t.Delivery(settings.ARNs(), settings.Version, now, payload)
	for _, e := range delivery.Entries {
		size += len(e.Body)
	}
	w.node.Machine.View(func(v raftfsm.View) { full = v.LacksCapacity(delivery) })
	return full, size
}

// fire returns the timer's firing and payload at now. On error, the returned firing postpones the timer.
func (t dueTimer) fire(now clustertime.Time) (_ timer.Firing, payload []byte, _ error) {
	f := timer.Firing{ID: t.ID, Revision: t.Revision, Due: t.Due}
	d, err := t.definition()
	if err != nil {
		f.Action = timer.Unreadable
		return f, nil, err
	}
	times, err := newTimetable(d)
	if err != nil {
		f.Action = timer.Invalid
		return f, nil, err
	}
	// Due is only a lower bound, but the owner checks it to prevent early firings. If the real occurrence is later,
	// correct Due first.
	scheduled := times.pending(t.Timer)
	if scheduled > t.Due {
		f.Action, f.Next = timer.Reschedule, scheduled
		return f, nil, nil
	}
	if payload, err = newPayload(d, scheduled); err != nil {
		f.Action = timer.Invalid
		return f, nil, err
	}
	f.Action = timer.Deliver
	f.Next, f.Missed = times.advance(scheduled, now)
	return f, payload, nil
}

func (t dueTimer) definition() (timer.Definition, error) {
	switch {
	case !t.Stored:
		return t.Define(nil)
	case t.fetch == nil:
		return timer.Definition{}, raftfsm.ErrNoBody
	}
	stored, err := t.fetch()
	if err != nil {
		return timer.Definition{}, err
	}
	return t.Define(stored)
}
