package checker

import (
	"slices"
	"time"

	"holdfast.internal/jepsen/history"
)

// hold is a period in which a queue was paused or a group was parked. The hold was certainly in force, unless an
// earlier release (a resume or an unpark) with an unknown outcome took effect late.
type hold struct {
	*history.Operation               // the pause or park; the hold starts at its Return
	until              time.Duration // end of the hold; Never if nothing has ended it
}

// holds lists the consecutive pauses of one queue, or the parks of one group.
type holds struct {
	periods []hold
	unknown []*history.Operation // resumes or unparks with an unknown outcome, sorted by call time
}

// findHolds returns the periods in which a queue was paused or one of its groups was parked. A hold ends when a release
// or the next hold is requested, so holds do not overlap.
func (r *run) findHolds(queue, group string, begin, release history.Kind) (h holds) {
	var operations []*history.Operation
	for _, o := range r.judged {
		if o.Queue == queue && o.Group == group && (o.Kind == begin && o.Outcome == history.OK || o.Kind == release && o.Outcome != history.Fail) {
			operations = append(operations, o)
		}
	}
	var released time.Duration // latest return time of the successful releases so far
	for i, o := range operations {
		switch {
		case o.Outcome == history.Info:
			h.unknown = append(h.unknown, o)
		case o.Kind == release:
			released = max(released, o.Return)
		case released < o.Call:
			until := history.Never
			if i+1 < len(operations) {
				until = operations[i+1].Call
			}
			h.periods = append(h.periods, hold{o, until})
		}
	}
	return h
}

// received returns the interval in which a message was taken from its queue for a delivery.
func (r *run) received(h *delivered) (from, until time.Duration) {
	if send := r.sends[h.delivery.Body]; send != nil {
		from = send.Call
	}
	if h.Kind == history.Invocation {
		return from, h.Call
	}
	return max(from, h.Call), h.Return
}

// breaches calls report for the first delivery within each hold for which applies returns true. Each resume or unpark
// with an unknown outcome excuses one breached hold.
func (r *run) breaches(h holds, messages []*message, applies func(hold, *message, *delivered) bool, report func(hold, *message, *delivered)) {
	type breach struct {
		*message
		*delivered
	}
	first := make([]breach, len(h.periods))
	for _, m := range messages {
		for _, d := range m.deliveries {
			i := h.containing(r.received(d))
			if i >= 0 && (first[i].delivered == nil || d.Return < first[i].Return) && applies(h.periods[i], m, d) {
				first[i] = breach{m, d}
			}
		}
	}
	excused := 0
	for i, b := range first {
		switch {
		case b.delivered == nil:
		case excused < calledBefore(h.unknown, b.Return):
			excused++
		default:
			report(h.periods[i], b.message, b.delivered)
		}
	}
}

// containing returns the index of the hold that contains an interval, or -1.
func (h holds) containing(from, until time.Duration) int {
	i, _ := slices.BinarySearchFunc(h.periods, from, func(p hold, t time.Duration) int {
		if p.Call < t {
			return -1
		}
		return 1
	})
	if i > 0 && h.periods[i-1].Return < from && until < h.periods[i-1].until {
		return i - 1
	}
	return -1
}

// coverHolds returns how many of the messages were sent within a hold, and in how many holds a fault began.
func (r *run) coverHolds(h holds, messages []*message) (sent, acrossFaults int) {
	for _, m := range messages {
		if m.send != nil && h.containing(m.send.Call, m.send.Return) >= 0 {
			sent++
		}
	}
	for _, p := range h.periods {
		if r.faultBegan(p.Return, p.until) {
			acrossFaults++
		}
	}
	return sent, acrossFaults
}

func (r *run) faultBegan(from, until time.Duration) bool {
	return slices.ContainsFunc(r.cluster.faults, func(f *history.Operation) bool { return from < f.Call && f.Call < until })
}

func checkPause(r *run, v *verdict) {
	for _, queue := range sortedKeys(r.options.Queues) {
		pauses, messages := r.findHolds(queue, "", history.Pause, history.Resume), r.messagesOf(queue)
		always := func(hold, *message, *delivered) bool { return true }
		r.breaches(pauses, messages, always, func(p hold, m *message, h *delivered) {
			v.report(m.shownBy(h.Operation, p.Operation, m.send),
				"%s was received %s, although the queue was paused %s and had not been resumed", m, when(h.Operation), when(p.Operation))
		})
		sent, across := r.coverHolds(pauses, messages)
		v.counters[sentWhilePaused] += sent
		v.counters[pausesAcrossFaults] += across
	}
}

func checkPark(r *run, v *verdict) {
	groups, _, _ := r.groups()
	for _, g := range groups {
		queue, name := g[0].queue, g[0].deliveries[0].delivery.Group
		parks := r.findHolds(queue, name, history.Park, history.Unpark)
		var messages []*message
		for _, m := range g {
			messages = append(messages, m.message)
			m.checkParkAfter(r, v)
		}
		neverEmpty := func(p hold, m *message, _ *delivered) bool { return g.occupied(r, p.Call, m) }
		r.breaches(parks, messages, neverEmpty, func(p hold, m *message, h *delivered) {
			v.report(m.shownBy(h.Operation, p.Operation, m.send),
				"%s was received %s, although its group %q was parked %s and had not been unparked", m, when(h.Operation), name, when(p.Operation))
		})
		sent, across := r.coverHolds(parks, messages)
		v.counters[sentWhileParked] += sent
		v.counters[parksAcrossFaults] += across
	}
}

// occupied reports whether the group was certainly non-empty from the given time until m was stored.
func (g group) occupied(r *run, from time.Duration, m *message) bool {
	_, arrived := m.stored(r)
	return slices.ContainsFunc(g, func(e groupMember) bool {
		_, stored := e.stored(r)
		return stored < from && (e.message == m || e.gone > arrived)
	})
}

// checkParkAfter reports deliveries beyond ParkAfterReceives, except in the final drain, which removes that attribute.
func (m *message) checkParkAfter(r *run, v *verdict) {
	limit := r.options.Queues[m.queue].ParkAfterReceives
	for _, h := range m.deliveries {
		if limit > 0 && h.delivery.Count > limit && h.Phase != history.Drain {
			v.report(m.shownBy(h.Operation), "%s was received %s with receive count %d, but its group must be parked after %d receives",
				m, when(h.Operation), h.delivery.Count, limit)
		}
	}
}
