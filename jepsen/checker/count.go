package checker

import (
	"time"

	"holdfast.internal/jepsen/history"
)

// checkCount reports receive counts that repeat, decrease, or skip more numbers than can be explained by deliveries
// that no client saw.
func checkCount(r *run, v *verdict) {
	missing := map[string]int{}
	lastGap := map[string]*history.Operation{}
	hiding := map[*history.Operation]int{} // per receive, how many unseen executions it may have had
	for _, m := range r.messages {
		count := m.carried(r)
		var before, latest *delivered
		for _, h := range m.deliveries {
			n := h.delivery.Count
			gap := n - count - 1
			if n <= count {
				v.report(m.shownBy(h.Operation, before.receive()),
					"%s was received %s with receive count %d, but the count had already reached %d", m, when(h.Operation), n, count)
			}
			if gap > 0 && gap > r.queue(m.queue).unknownBefore(h.Return)+r.executedUnseen(m, before, h, hiding) {
				v.report(m.shownBy(h.Operation, before.receive()),
					"the receive count of %s jumped from %d to %d %s, and no receive with an unknown outcome explains the gap", m, count, n, when(h.Operation))
			}
			if latest != nil && h.Return < latest.Call {
				v.report(m.shownBy(latest.Operation, h.Operation), "the receive count of %s went back: it was %d %s, and %d %s",
					m, n, when(h.Operation), latest.delivery.Count, when(latest.Operation))
			}
			if gap > 0 {
				missing[m.queue] += gap
				lastGap[m.queue] = h.Operation
			}
			count, before = n, h
			if latest == nil || h.Call > latest.Call {
				latest = h
			}
		}
	}
	for _, queue := range sortedKeys(missing) {
		if slots := r.receives[queue].unseenLimit(hiding); missing[queue] > slots {
			v.report(shownBy(lastGap[queue]),
				"the receive counts of queue %s imply %d deliveries that no client saw, but receives with an unknown outcome explain only %d",
				queue, missing[queue], slots)
		}
	}
}

// unseenLimit returns an upper bound on the number of deliveries that no client saw.
func (r *receives) unseenLimit(hiding map[*history.Operation]int) (limit int) {
	for _, u := range r.unknown {
		limit += u.Max
	}
	for _, o := range r.anew {
		limit += hiding[o] * o.Max
	}
	return limit
}

// executedUnseen returns how many times successful receives may have delivered m unseen between deliveries p and h, and
// then been re-executed (see Options.Cluster). It records each receive's count in hiding. p is nil if h is the first
// observed delivery.
func (r *run) executedUnseen(m *message, p, h *delivered, hiding map[*history.Operation]int) int {
	sum := 0
	for _, o := range r.queue(m.queue).anew {
		if o.Call >= h.Return || p != nil && o.Return <= p.Call {
			continue
		}
		n := r.timesAnew(m, o)
		hiding[o] = max(hiding[o], n)
		sum += n
	}
	return sum
}

// timesAnew returns how many times receive o may have delivered m and then been re-executed. Each time, the visibility
// timeout must first have expired, either on its own or after a change through an older receipt handle.
func (r *run) timesAnew(m *message, o *history.Operation) int {
	visibility := r.visibility(o)
	times := int((o.Return - o.Call) / max(visibility, time.Second))
	if times > 0 || visibility <= o.Return-o.Call {
		return max(1, times)
	}
	for _, c := range m.changes {
		if c.Outcome != history.Fail && c.Return > o.Call && max(c.Call, o.Call)+c.Visibility <= o.Return {
			return 1
		}
	}
	return 0
}
