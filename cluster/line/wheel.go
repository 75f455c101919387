package line

import (
	"context"
	"time"

	"holdfast.internal/sqs"
)

const (
	// lineTick is the ticker's period, and so how late the end of a wait or a newly visible message may be noticed.
	lineTick = 25 * time.Millisecond

	// LookEvery is how often a parked receive is woken to check whether its client is still connected.
	LookEvery = time.Second
)

// wheel is a timer wheel. It signals each parked waiter at the end of its wait, or after LookEvery if that is sooner. A
// waiter must be armed again after it is signaled.
type wheel struct {
	slots [LookEvery/lineTick + 2][]*waiter // indexed by tick modulo the number of slots
	tick  int64                             // last tick that was processed
}

// arm schedules a signal for w at the end of its wait, but no later than LookEvery from now.
func (h *wheel) arm(w *waiter, now time.Duration) {
	at := min(w.end, now+LookEvery)
	w.due = max(int64((at+lineTick-1)/lineTick), h.tick+1)
	slot := &h.slots[w.due%int64(len(h.slots))]
	*slot = append(*slot, w)
}

// disarm cancels w's signal. The entry in the slot is removed lazily, when the wheel reaches it.
func (h *wheel) disarm(w *waiter) { w.due = 0 }

// turn advances the wheel to now, and signals all waiters that are due.
func (h *wheel) turn(now time.Duration) {
	to, slots := int64(now/lineTick), int64(len(h.slots))
	for tick := max(h.tick+1, to-slots+1); tick <= to; tick++ {
		slot := &h.slots[tick%slots]
		kept := (*slot)[:0]
		for _, w := range *slot {
			switch {
			case w.due == 0: // disarmed: drop the entry
			case w.due <= to:
				w.wake()
			case w.due%slots == tick%slots: // armed while the wheel lagged, so due on the next revolution
				kept = append(kept, w)
			}
		}
		clear((*slot)[len(kept):])
		*slot = kept
	}
	h.tick = max(h.tick, to)
}

// Run drives the timer wheel and the queues' alarms until ctx is done. It sleeps while no receive is parked.
func (l *Line) Run(ctx context.Context) {
	ticker := time.NewTicker(lineTick)
	defer ticker.Stop()
	for {
		if l.parked.Load() == 0 {
			ticker.Stop()
			select {
			case <-l.started:
			case <-ctx.Done():
				return
			}
			ticker.Reset(lineTick)
		}
		select {
		case <-ticker.C:
			l.onTick()
		case <-ctx.Done():
			return
		}
	}
}

func (l *Line) onTick() {
	now := l.now()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.wheel.turn(l.elapsed())
	if l.alarm == 0 || l.alarm > now {
		return
	}
	l.alarm = 0
	for _, q := range l.queues {
		l.ring(q, now)
	}
}

// ring dispatches q if its alarm is due, and otherwise folds q's alarm into l.alarm. The caller holds mu.
func (l *Line) ring(q *queueLine, now sqs.Time) {
	switch {
	case q.alarm == 0:
	case q.alarm <= now:
		l.dispatch(q)
	case l.alarm == 0 || q.alarm < l.alarm:
		l.alarm = q.alarm
	}
}

// waiterList is a doubly linked list of waiters, sorted by ticket (arrival order).
type waiterList struct {
	first, last *waiter
	len         int
}

// insert adds w in ticket order. A new waiter goes at the end in constant time. A waiter that is parked again belongs
// near the front, so the search starts there.
func (l *waiterList) insert(w *waiter) {
	l.len++
	after := l.last
	if after != nil && after.ticket > w.ticket {
		after = nil
		for next := l.first; next.ticket < w.ticket; next = next.next {
			after = next
		}
	}
	w.prev = after
	if after == nil {
		w.next, l.first = l.first, w
	} else {
		w.next, after.next = after.next, w
	}
	if w.next == nil {
		l.last = w
	} else {
		w.next.prev = w
	}
}

func (l *waiterList) remove(w *waiter) {
	l.len--
	if w.prev == nil {
		l.first = w.next
	} else {
		w.prev.next = w.next
	}
	if w.next == nil {
		l.last = w.prev
	} else {
		w.next.prev = w.prev
	}
	w.prev, w.next = nil, nil
}
