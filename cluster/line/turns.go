package line

import (
	"holdfast.internal/sqs"
)

// Notify wakes the receives that can proceed because of a batch's events. It must be called after the batch was
// applied, without the state machine's lock.
func (l *Line) Notify(events []sqs.Event) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, e := range events {
		q := l.queues[e.Queue]
		if q == nil || e.Kind == sqs.DeadLetterTargetMissing || e.Kind == sqs.MessagesRemoved || e.Kind == sqs.MessageLost {
			continue
		}
		if e.Kind == sqs.QueueDeleted {
			l.letGo(q, sight{}) // skip the lookup: a new queue with the same name may already exist
			continue
		}
		l.dispatch(q)
	}
}

// dispatch checks the queue's available messages and gives turns to waiters accordingly. The caller holds mu.
func (l *Line) dispatch(q *queueLine) {
	if q.waiters.len == 0 {
		return
	}
	l.letGo(q, l.look(q.key, q.demand()))
}

// letGo gives turns to waiters, in order, until all available messages are claimed. If the queue is missing or damaged,
// every waiter gets a turn, so that the log returns the error. The caller holds mu.
func (l *Line) letGo(q *queueLine, sight sight) {
	for w := q.waiters.first; w != nil && (!sight.open || sight.available > q.claimed); w = q.waiters.first {
		l.giveTurn(w)
		w.wake()
	}
	if !sight.open && l.queues[q.key] == q {
		delete(l.queues, q.key)
	}
	l.setAlarm(q, sight.next)
}

// giveTurn unparks w, allows it to propose, and adds its claim to the queue's total. The caller holds mu.
func (l *Line) giveTurn(w *waiter) {
	l.unpark(w)
	w.turn = true
	w.queue.claimed += w.claim
}

// setAlarm makes the ticker recheck q at the given time if q has waiters; 0 means never. The caller holds mu.
func (l *Line) setAlarm(q *queueLine, at sqs.Time) {
	if q.waiters.len == 0 {
		at = 0
	}
	q.alarm = at
	if at != 0 && (l.alarm == 0 || at < l.alarm) {
		l.alarm = at
	}
}

// comeBack releases w's claim after its proposed receive has completed. If the receive was empty and the wait is not
// over, comeBack parks w again in its original position and returns true.
func (l *Line) comeBack(w *waiter, empty bool) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	q := w.queue
	w.turn = false
	q.claimed -= w.claim
	again := empty && !l.ends(w)
	switch {
	case again:
		if l.queues[q.key] == nil {
			l.queues[q.key] = q
		}
		w.queue = l.queues[q.key] // differs from q if the queue was deleted and recreated
		l.park(w)
	case empty:
		q.empty++
	}
	l.dispatch(q)
	if w.queue != q {
		l.dispatch(w.queue)
	}
	return again
}

// leave removes a waiter that stops waiting. If w had its turn, the next waiter gets it.
func (l *Line) leave(w *waiter) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !w.turn {
		l.unpark(w)
		return
	}
	w.turn = false
	w.queue.claimed -= w.claim
	l.dispatch(w.queue)
}
