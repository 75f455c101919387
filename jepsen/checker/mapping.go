package checker

import (
	"net/http"
	"slices"
	"time"

	"holdfast.internal/jepsen/history"
)

// succeeded reports whether the function reported success for the message of an invocation.
func (h *delivered) succeeded() bool { return slices.Contains(h.Names, h.delivery.MessageID) }

func (m *message) invocations() (operations []*history.Operation) {
	for _, h := range m.deliveries {
		operations = append(operations, h.Operation)
	}
	return operations
}

// checkProcessed reports messages that left their queue although no invocation succeeded for them. If the drain left
// messages in a queue, checkResidue reports that instead.
func checkProcessed(r *run, v *verdict) {
	emptied := map[string]*history.Operation{}
	for _, o := range r.judged {
		if o.Kind == history.Count && o.Phase == history.Drain && o.Outcome == history.OK && o.Visible+o.InFlight+o.Delayed == 0 {
			emptied[o.Queue] = o
		}
	}
	for _, m := range r.messages {
		m.coverRetries(v)
		count := emptied[m.queue]
		if r.options.Drained && count != nil && !slices.ContainsFunc(m.deliveries, (*delivered).succeeded) {
			last := m.send
			if h := m.lastDelivery(); h != nil {
				last = h.Operation
			}
			v.report(r.atLeader(m.shownBy(last, append(m.invocations(), m.send, count)...)),
				"%s is no longer in the queue, but the function reported success in none of its %d invocations", m, len(m.deliveries))
		}
	}
}

// coverRetries counts the unsuccessful invocations after which the message was redelivered.
func (m *message) coverRetries(v *verdict) {
	for i := 1; i < len(m.deliveries); i++ {
		switch p := m.deliveries[i-1]; {
		case p.succeeded():
		case p.Status == http.StatusTooManyRequests:
			if m.deliveries[i].delivery.Count == p.delivery.Count {
				v.counters[throttlesUncounted]++
			}
		case p.Status == 0:
			v.counters[hangsRetried]++
		case len(p.Names) > 0:
			v.counters[itemFailuresRetried]++
		default:
			v.counters[failuresRetried]++
		}
	}
}

// settled returns when the function first reported success for the message's last receive, or Never.
// Only the receipt handle of that receive can have deleted a message of a FIFO queue.
func (m *message) settled() time.Duration {
	first := history.Never
	for _, h := range m.deliveries {
		if h.succeeded() && h.delivery.Count == m.lastDelivery().delivery.Count {
			first = min(first, h.Return)
		}
	}
	return first
}

func checkInvocationOrder(r *run, v *verdict) {
	groups, _, _ := r.groups()
	for _, g := range groups {
		settled := make([]time.Duration, len(g))
		var all time.Duration // time by which every message before g[i] had been processed successfully
		for i, m := range g {
			for _, h := range m.deliveries {
				if all >= h.Call {
					g[:i].checkPrecede(r, v, settled, m.message, h)
				}
			}
			settled[i] = m.settled()
			all = max(all, settled[i])
			if i > 0 {
				v.counters[invokedInOrder]++
				if r.faultBegan(g[i-1].deliveries[0].Call, m.lastDelivery().Call) {
					v.counters[invokedAcrossFaults]++
				}
			}
		}
	}
}

// checkPrecede checks that each message in g either succeeded before invocation h of m, or precedes m in h's batch.
func (g group) checkPrecede(r *run, v *verdict, settled []time.Duration, m *message, h *delivered) {
	position := func(m *message) int {
		return slices.IndexFunc(h.Messages, func(d history.Delivery) bool { return d.MessageID == m.id })
	}
	for i, e := range slices.Backward(g) {
		if at := position(e.message); settled[i] >= h.Call && (at < 0 || at > position(m)) {
			v.report(r.atLeader(m.shownBy(h.Operation, e.invocations()...)),
				"%s reached the function at %s s, although message %s precedes it in group %q and its last receive had not succeeded",
				m, seconds(h.Call), e.id, h.delivery.Group)
			return
		}
	}
}
