package checker

import (
	"cmp"
	"slices"
	"time"

	"holdfast.internal/jepsen/history"
)

// latePolls is how many consecutive late long polls make a violation. A slow machine could explain fewer.
const latePolls = 10

// checkLimits checks receives against their MaxNumberOfMessages, their wait time and the queue's in-flight limit.
func checkLimits(r *run, v *verdict) {
	for _, o := range r.judged {
		limit := r.options.Queues[o.Queue].InFlightLimit
		switch {
		case o.Kind != history.Receive:
		case len(o.Messages) > o.Max:
			v.report(shownBy(o), "a receive from queue %s requested at most %d messages and returned %d %s", o.Queue, o.Max, len(o.Messages), when(o))
		case o.Error != history.OverLimit:
		case o.Wait > 0:
			v.report(shownBy(o), "a long poll of queue %s was rejected with OverLimit %s; it must wait and return an empty response", o.Queue, when(o))
		case limit > 0 && !r.mayBeFull(o):
			v.report(shownBy(o), "a receive from queue %s was rejected with OverLimit %s, but fewer than %d messages were in flight", o.Queue, when(o), limit)
		default:
			v.counters[LimitRefusals]++
		}
	}
	for _, queue := range sortedKeys(r.receives) {
		checkWaits(r, v, r.receives[queue].empty)
		if limit := r.options.Queues[queue].InFlightLimit; limit > 0 {
			checkInFlight(v, r.messagesOf(queue), limit)
		}
	}
}

func checkWaits(r *run, v *verdict, empty []*history.Operation) {
	var late []*history.Operation
	for _, o := range empty {
		if o.Wait == 0 {
			continue
		}
		v.counters[EmptyPolls]++
		if o.Return <= o.Call+o.Wait+r.options.Slack || r.nearFault(o) {
			late = nil
			continue
		}
		if len(late) > 0 && o.Call < late[len(late)-1].Return {
			continue // count overlapping polls once, because a single stall delays them all
		}
		if late = append(late, o); len(late) == latePolls {
			v.report(shownBy(o, late...), "%d consecutive long polls of queue %s returned late without a fault: the last, %s, took %s s for a wait time of %s",
				latePolls, o.Queue, when(o), seconds(o.Return-o.Call), o.Wait)
		}
	}
}

// checkInFlight reports an instant at which more than limit messages were certainly in flight.
func checkInFlight(v *verdict, messages []*message, limit int) {
	var begins []*delivered
	var ends []time.Duration
	for _, m := range messages {
		for _, h := range m.deliveries {
			end := min(h.Call+h.visibility, m.gone())
			for _, c := range m.changes {
				if c.Outcome != history.Fail && c.Return >= h.Call {
					end = min(end, c.Call)
				}
			}
			if end > h.Return {
				begins, ends = append(begins, h), append(ends, end)
			}
		}
	}
	slices.SortFunc(begins, func(a, b *delivered) int { return cmp.Compare(a.Return, b.Return) })
	slices.Sort(ends)
	for i, h := range begins {
		if ended, _ := slices.BinarySearch(ends, h.Return+1); i+1-ended > limit {
			v.report(shownBy(h.Operation), "a receive %s brought queue %s above its limit of %d messages in flight", when(h.Operation), h.Queue, limit)
			return
		}
	}
}

// mayBeFull reports whether the queue may have been at its in-flight limit during receive o.
func (r *run) mayBeFull(o *history.Operation) bool {
	room := r.options.Queues[o.Queue].InFlightLimit
	if full, known := r.full[o]; known || room == 0 {
		return full
	}
	q := r.queue(o.Queue)
	unseen := 0 // upper bound on the deliveries that no client saw
	for _, u := range slices.Concat(q.unknown, q.anew) {
		if u != o && u.Call <= o.Return && u.Return >= o.Call {
			unseen += u.Max
		}
	}
	waiting := r.unknownSends[o.Queue] // messages that the unseen deliveries may have taken
	for _, m := range r.messagesOf(o.Queue) {
		sent, _ := m.stored(r)
		deleted := slices.ContainsFunc(m.deletes, func(d *history.Operation) bool { return d.Outcome == history.OK && d.Return < o.Call })
		switch {
		case sent > o.Return || deleted:
		case r.mayBeInFlight(m, o):
			room--
		default:
			waiting++
		}
	}
	if r.sources[o.Queue] == "" { // no such bound for a destination of moves, whose arrivals are not recorded
		unseen = min(unseen, waiting)
	}
	r.full[o] = room <= unseen
	return r.full[o]
}

// mayBeInFlight reports whether an observed delivery or visibility change may have kept m in flight during o.
func (r *run) mayBeInFlight(m *message, o *history.Operation) bool {
	lasts := func(by *history.Operation) bool {
		return by.Outcome != history.Fail && by.Call <= o.Return && o.Call <= r.overdue(by.Call, deadline(by.Return, r.visibility(by)))
	}
	for _, h := range slices.Backward(m.deliveries) {
		if lasts(h.Operation) {
			return true
		}
	}
	return slices.ContainsFunc(m.changes, lasts)
}
