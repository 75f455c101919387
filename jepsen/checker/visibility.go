package checker

import (
	"time"

	"holdfast.internal/jepsen/history"
)

// bound computes, for each delivery in receive-count order, the interval in which its visibility timeout expires.
// Deliveries that no client saw (gaps in the counts) can only delay later deliveries, so they are ignored.
func (m *message) bound() {
	for i, h := range m.deliveries {
		h.earliest = h.Call
		if i > 0 {
			h.earliest = max(h.Call, m.deliveries[i-1].end)
		}
		nextCall, nextReturn := history.Never, history.Never
		if i+1 < len(m.deliveries) {
			nextCall, nextReturn = m.deliveries[i+1].Call, m.deliveries[i+1].Return
		}
		base := true
		h.end, h.latest = history.Never, 0
		for _, c := range m.changes {
			if c.Outcome == history.Fail || c.Call > nextReturn || c.Return < h.Call {
				continue
			}
			if c.Outcome == history.OK && c.Call > h.Return && c.Return < nextCall {
				base = false
			}
			if m.followed(c, nextCall) {
				continue
			}
			h.end = min(h.end, max(c.Call, h.earliest)+c.Visibility)
			h.latest = max(h.latest, deadline(c.Return, c.Visibility))
		}
		if base {
			h.end = min(h.end, h.earliest+h.visibility)
			h.latest = max(h.latest, deadline(h.Return, h.visibility))
		}
		if h.renewable {
			h.latest = history.Never
		}
	}
}

// followed reports whether another visibility change certainly took effect after c and before the next delivery.
func (m *message) followed(c *history.Operation, nextCall time.Duration) bool {
	for _, d := range m.changes {
		if d.Outcome == history.OK && d.Call > c.Return && d.Return < nextCall {
			return true
		}
	}
	return false
}

// deadline returns the latest time at which a timeout of length window expires if it started no later than t. The
// broker extends timeouts by 0.1% plus 1 ms to allow for clock drift.
func deadline(t, window time.Duration) time.Duration {
	if t == history.Never {
		return history.Never
	}
	return t + window + window/1000 + time.Millisecond
}

func checkVisibility(r *run, v *verdict) {
	for _, m := range r.messages {
		for i := 1; i < len(m.deliveries); i++ {
			p, h := m.deliveries[i-1], m.deliveries[i]
			disordered := h.delivery.Count == p.delivery.Count || h.Return < p.Call // reported by checkCount
			if !disordered && h.Return < p.end {
				v.report(m.shownBy(h.Operation, append([]*history.Operation{p.Operation}, m.changes...)...),
					"%s was received %s and had to stay invisible until %s s, but was received again %s, at least %s s early",
					m, when(p.Operation), seconds(p.end), when(h.Operation), seconds(p.end-h.Return))
			}
		}
	}
}

// checkStuck looks for a receive that returned no messages after a visibility timeout had expired and before the
// message was redelivered. Only consecutive receive counts are compared: a gap means that an unobserved delivery hid
// the message again. A message that never reappears is left to checkLoss.
func checkStuck(r *run, v *verdict) {
	for _, m := range r.messages {
		for i := 1; i < len(m.deliveries); i++ {
			p, h := m.deliveries[i-1], m.deliveries[i]
			if p.latest == history.Never || h.delivery.Count != p.delivery.Count+1 {
				continue
			}
			if e := r.nothingThere(m.queue, r.overdue(p.Call, p.latest), h.Call); e != nil {
				v.report(m.shownBy(e, p.Operation, h.Operation),
					"%s was received %s and had to be visible again by %s s, but a receive %s returned nothing; it was not redelivered until a receive %s",
					m, when(p.Operation), seconds(p.latest), when(e), when(h.Operation))
			}
		}
	}
}

// maxWait is the longest wait time of a long poll.
const maxWait = 20 * time.Second

// nothingThere returns a receive that came back empty although the queue had a message available throughout the
// interval between from and until, or nil if there is none. A long poll must return messages that appear while it
// waits, so it may start before from. Its response can be delayed indefinitely, so it only counts as observing the
// queue until its wait time ends. The result is nil for FIFO queues, where earlier messages can block a message.
func (r *run) nothingThere(queue string, from, until time.Duration) *history.Operation {
	settings := r.options.Queues[queue]
	if settings.FIFO || from >= until {
		return nil
	}
	empty := r.queue(queue).empty
	for _, e := range empty[calledBefore(empty, from-maxWait):] {
		if e.Call >= until {
			return nil
		}
		looked := min(e.Call+e.Wait, e.Return)
		busy := settings.MaxReceiveCount > 0 && e.Wait == 0 // the receive may have been busy moving messages to the dead-letter queue
		if looked > from && e.Return < until && !busy && !r.mayBeFull(e) {
			return e
		}
	}
	return nil
}
