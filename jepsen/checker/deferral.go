package checker

import (
	"slices"
	"time"

	"holdfast.internal/jepsen/history"
)

// Deferring and unparking lower receive counts, so the checks in this file cannot order a message's deliveries by
// receive count. They compare the deliveries pairwise instead.

// controlsOf returns the defer and park operations that used h's receipt handle and may have taken effect.
func (m *message) controlsOf(h *delivered) (controls []*history.Operation) {
	for _, c := range m.changes {
		if c.Handle == h.delivery.Handle && c.Outcome != history.Fail {
			controls = append(controls, c)
		}
	}
	return controls
}

func isDeferral(o *history.Operation) bool { return o.Kind == history.Defer }

func isAcknowledgedDeferral(o *history.Operation) bool {
	return isDeferral(o) && o.Outcome == history.OK
}

// checkControlledVisibility is checkVisibility for the queues of Options.Controlled.
func checkControlledVisibility(r *run, v *verdict) {
	for _, m := range r.messages {
		m.checkInvisible(v)
	}
}

func (m *message) checkInvisible(v *verdict) {
	for _, p := range m.deliveries {
		controls, end := m.controlsOf(p), p.Call+p.visibility
		if slices.ContainsFunc(controls, isAcknowledgedDeferral) {
			end = history.Never
		}
		for _, c := range controls {
			end = min(end, c.Call+c.Visibility)
		}
		for _, h := range m.deliveries {
			if p.Return < h.Call && h.Return < end {
				v.report(m.shownBy(h.Operation, append(controls, p.Operation)...),
					"%s was received %s and had to stay invisible until %s s, but was received again %s", m, when(p.Operation), seconds(end), when(h.Operation))
			}
		}
	}
}

// countBounds returns the lowest and highest receive count that delivery h can have, given the message's other
// deliveries, and the operations from which these bounds follow.
func (m *message) countBounds(h *delivered) (least, most int, proof []*history.Operation) {
	least, most = 1, 1
	for _, p := range m.deliveries {
		if p == h || p.Call > h.Return {
			continue
		}
		controls := m.controlsOf(p)
		proof = append(append(proof, p.Operation), controls...)
		if !slices.ContainsFunc(controls, isAcknowledgedDeferral) {
			most++
		}
		if p.Return < h.Call && !slices.ContainsFunc(controls, isDeferral) {
			least++
		}
	}
	return least, most, proof
}

// checkDeferredCounts checks receive counts on queues with deferrals. Like checkCount, it allows for deliveries that no
// client saw, within a limit per message and a limit per queue.
func checkDeferredCounts(r *run, v *verdict) {
	for _, queue := range sortedKeys(r.receives) {
		fifo, hiding := r.options.Queues[queue].FIFO, map[*history.Operation]int{}
		var unseen int
		var last Violation
		for _, m := range r.messagesOf(queue) {
			excess := 0
			for _, h := range m.deliveries {
				count := h.delivery.Count
				least, most, proof := m.countBounds(h)
				switch {
				case count < least && !fifo: // FIFO queues are exempt, because unparking resets the count
					v.report(m.shownBy(h.Operation, proof...), "%s was received %s with receive count %d, although %d earlier receives were not deferred",
						m, when(h.Operation), count, least-1)
				case count <= most:
				case count-most > r.queue(queue).unknownBefore(h.Return)+r.executedUnseen(m, nil, h, hiding):
					v.report(m.shownBy(h.Operation, proof...), "%s was received %s with receive count %d, but the receives that were not deferred explain only %d",
						m, when(h.Operation), count, most)
				default:
					excess, last = max(excess, count-most), m.shownBy(h.Operation, proof...)
				}
				m.coverDeferral(v, h, fifo)
			}
			unseen += excess
		}
		if limit := r.queue(queue).unseenLimit(hiding); unseen > limit {
			v.report(last, "the receive counts of queue %s include %d receives that were deferred or that no client saw, "+
				"but receives with an unknown outcome explain only %d", queue, unseen, limit)
		}
	}
}

func (m *message) coverDeferral(v *verdict, h *delivered, fifo bool) {
	returned := slices.ContainsFunc(m.deliveries, func(later *delivered) bool { return later.Call > h.Return })
	if returned && slices.ContainsFunc(m.controlsOf(h), isAcknowledgedDeferral) {
		v.counters[deferredReceives]++
		if fifo {
			v.counters[deferredInOrder]++
		}
	}
}

// checkInvocationCounts checks that one visibility timeout elapsed for each earlier counted receive. It has to use
// time, because the receives of an event source mapping are not in the history.
func checkInvocationCounts(r *run, v *verdict) {
	for _, m := range r.messages {
		timeout := r.options.Queues[m.queue].VisibilityTimeout
		for _, h := range m.deliveries {
			sent, arrived := r.received(h)
			if counted := h.delivery.Count - 1; arrived < sent+time.Duration(counted)*timeout {
				v.report(r.atLeader(m.shownBy(h.Operation, m.invocations()...)),
					"%s was sent at %s s and reached the function at %s s with receive count %d, too early for %d visibility timeouts of %s",
					m, seconds(sent), seconds(arrived), h.delivery.Count, counted, timeout)
			}
		}
	}
}
