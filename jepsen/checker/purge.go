package checker

import (
	"slices"
	"time"

	"holdfast.internal/jepsen/history"
)

// wipeable returns the earliest time at which a purge or queue deletion may have removed m, or Never.
func (r *run) wipeable(m *message) time.Duration {
	first := history.Never
	if len(r.wipes[m.queue]) == 0 {
		return first
	}
	there, _ := m.stored(r)
	if last := m.lastDelivery(); last != nil {
		there = max(there, last.Call)
	}
	for _, w := range r.wipes[m.queue] {
		if w.Return >= there {
			first = min(first, w.Call)
		}
	}
	return first
}

// checkPurge reports messages that survived a purge or the deletion of their queue. checkLoss verifies that messages
// sent afterwards are kept.
func checkPurge(r *run, v *verdict) {
	for _, queue := range sortedKeys(r.wipes) {
		done := slices.DeleteFunc(slices.Clone(r.wipes[queue]), func(o *history.Operation) bool { return o.Outcome != history.OK })
		v.counters[Purges] += len(done)
		for _, m := range r.messagesOf(queue) {
			seen, last := m.firstSeen(), m.lastDelivery()
			if last == nil {
				continue
			}
			if i := slices.IndexFunc(done, func(w *history.Operation) bool { return seen.Return < w.Call && w.Return < last.Call }); i >= 0 {
				v.report(m.shownBy(last.Operation, seen, done[i]), "%s existed %s and survived the %s %s: it was received %s",
					m, when(seen), actions[done[i].Kind], when(done[i]), when(last.Operation))
			}
		}
	}
	for _, o := range r.judged {
		if o.Kind == history.Purge && r.options.Queues[o.Queue].PurgeWait > 0 {
			checkPurgeWait(r, v, o)
		}
	}
}

// checkPurgeWait checks that purge o was rejected if it came too soon after an earlier purge, and only then.
func checkPurgeWait(r *run, v *verdict, o *history.Operation) {
	wait := r.options.Queues[o.Queue].PurgeWait
	// Allow for clock error: the broker counts whole milliseconds, and does not pad this window as it does others.
	shortest := wait - (deadline(0, wait) - wait)
	for _, p := range slices.Backward(r.wipes[o.Queue]) {
		switch {
		case p == o || p.Call > o.Return:
		case p.Kind == history.DeleteQueue:
			return
		case o.Error == history.PurgeInProgress && o.Call <= r.overdue(p.Call, deadline(p.Return, wait)):
			return
		case o.Outcome == history.OK && p.Return < o.Call && o.Return < p.Call+shortest:
			v.report(shownBy(o, p), "queue %s was purged %s and again %s, although a second purge within %s must be rejected", o.Queue, when(p), when(o), wait)
			return
		}
	}
	if o.Error == history.PurgeInProgress {
		v.report(shownBy(o), "a purge of queue %s was rejected %s as too soon, but there was no purge in the previous %s", o.Queue, when(o), wait)
	}
}
