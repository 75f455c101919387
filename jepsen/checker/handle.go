package checker

import (
	"net/http"
	"slices"
	"time"

	"holdfast.internal/jepsen/history"
)

// checkHandle reports receipt handles that were rejected although their message certainly existed. A standard queue
// accepts any handle of a message, and deleting an already deleted message also succeeds.
func checkHandle(r *run, v *verdict) {
	for _, m := range r.messages {
		v.counters[HandlesAcrossNodes] += m.usesElsewhere()
		if r.options.Queues[m.queue].FIFO {
			m.checkLiveHandles(r, v)
			continue
		}
		for _, d := range m.deletes {
			if refused(d) && m.wiped > d.Return {
				v.report(m.shownBy(d, m.issuer(d)), "a delete of %s was rejected %s (%s), although its receipt handle, issued %s, was valid",
					m, when(d), d.Error, when(m.issuer(d)))
			}
		}
		gone := m.gone()
		for _, c := range m.changes {
			if refused(c) && gone > c.Return {
				v.report(m.shownBy(c, m.issuer(c)), "a visibility change of %s was rejected %s (%s), although its receipt handle, issued %s, was valid",
					m, when(c), c.Error, when(m.issuer(c)))
			}
		}
	}
}

// refused reports whether the broker rejected the request as invalid. Unavailability, throttling, authorization errors
// and a missing queue do not count.
func refused(o *history.Operation) bool {
	return o.Outcome == history.Fail && o.Status >= 400 && o.Status < 500 && o.Error != "RequestThrottled" &&
		o.Error != history.NoSuchQueue && o.Status != http.StatusForbidden && o.Status != http.StatusTooManyRequests
}

// checkLiveHandles reports FIFO receipt handles that were rejected while their visibility timeout was certainly
// running, or accepted after it had expired.
func (m *message) checkLiveHandles(r *run, v *verdict) {
	byHandle := map[string]*delivered{}
	for _, h := range m.deliveries {
		byHandle[h.delivery.Handle] = h
	}
	gone := m.gone()
	for _, o := range slices.Concat(m.deletes, m.changes) {
		h := byHandle[o.Handle]
		if refused(o) && o.Return < h.end && (o.Kind == history.Delete && m.wiped > o.Return || gone > o.Return) {
			v.report(m.shownBy(o, h.Operation), "a %s of %s was rejected %s (%s), although its receipt handle, issued %s, was valid until %s s",
				o.Kind, m, when(o), o.Error, when(h.Operation), seconds(h.end))
		}
		newer := m.superseding(h, o.Call)
		if newer != nil && refused(o) {
			v.counters[OutdatedHandles]++
		}
		if o.Outcome != history.OK || m.deletedBefore(o) || min(m.wiped, m.movable) <= o.Return {
			continue
		}
		if newer == nil && o.Call > r.overdue(h.Call, h.latest) {
			v.report(m.shownBy(o, h.Operation), "a %s of %s succeeded %s with a receipt handle that had expired at %s s",
				o.Kind, m, when(o), seconds(h.latest))
		}
		if newer != nil {
			v.report(m.shownBy(o, h.Operation, newer.Operation),
				"a %s of %s succeeded %s with a stale receipt handle: the message had been received again %s",
				o.Kind, m, when(o), when(newer.Operation))
		}
	}
}

// superseding returns a delivery later than h whose response arrived by time t, or nil.
func (m *message) superseding(h *delivered, t time.Duration) *delivered {
	for _, later := range m.deliveries {
		if later.delivery.Count > h.delivery.Count && later.Return <= t {
			return later
		}
	}
	return nil
}

// issuer returns the receive that issued the receipt handle used by o, a delete or visibility change of m.
func (m *message) issuer(o *history.Operation) *history.Operation {
	i := slices.IndexFunc(m.deliveries, func(h *delivered) bool { return h.delivery.Handle == o.Handle })
	return m.deliveries[i].Operation
}

// usesElsewhere counts the successful uses of a receipt handle on a node other than the one that issued it.
func (m *message) usesElsewhere() (n int) {
	for _, o := range slices.Concat(m.deletes, m.changes) {
		if from := m.issuer(o).Node; o.Outcome == history.OK && from != "" && o.Node != "" && from != o.Node {
			n++
		}
	}
	return n
}

// deletedBefore reports whether a delete other than o may have taken effect before o returned. If so, o may have found
// no message, and its response proves nothing.
func (m *message) deletedBefore(o *history.Operation) bool {
	return slices.ContainsFunc(m.deletes, func(d *history.Operation) bool {
		return d != o && d.Outcome != history.Fail && d.Call < o.Return
	})
}
