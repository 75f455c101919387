package checker

import (
	"fmt"
	"slices"

	"holdfast.internal/jepsen/history"
)

// windowSize is the number of consecutive messages of a FIFO group in one linearizability search.
const windowSize = 6

// windowState is the state of one window of messages in a sequential model of a FIFO queue.
type windowState [windowSize]struct {
	stored, deleted bool
	count           int
}

// checkWindows checks that the sends, receives and deletes in each window of a FIFO group are linearizable. The model
// has no notion of time, and queues that take part in moves, purges or deletion are skipped.
func checkWindows(r *run, v *verdict) {
	groups, _, _ := r.groups()
	for _, g := range groups {
		queue := g[0].queue
		if r.options.Queues[queue].MovesTo != "" || r.sources[queue] != "" || len(r.wipes[queue]) > 0 {
			continue
		}
		what := fmt.Sprintf("group %q of queue %s", g[0].deliveries[0].delivery.Group, queue)
		for window := range slices.Chunk(g, windowSize) {
			v.counters[FIFOWindows]++
			transitions := window.transitions(r)
			if o := firstImpossible(v, what, transitions); o != nil {
				v.report(window[0].shownBy(o, leadingTo(o, transitions)...), "no order of the operations on %s explains the response to the %s %s", what, o.Kind, when(o))
			}
		}
	}
}

func (g group) transitions(r *run) []transition[windowState] {
	var all []transition[windowState]
	taken := map[*history.Operation]*[windowSize]int{} // for each receive, the receive counts in its response
	for i, m := range g {
		if send := m.origin(r); send != nil {
			all = append(all, transition[windowState]{send, func(s windowState) (windowState, bool) { return s.store(i) }})
		}
		counts := map[string]int{} // receive count of each receipt handle
		for _, h := range m.deliveries {
			if taken[h.Operation] == nil {
				response := new([windowSize]int)
				taken[h.Operation] = response
				all = append(all, transition[windowState]{h.Operation, func(s windowState) (windowState, bool) { return s.receive(response) }})
			}
			taken[h.Operation][i], counts[h.delivery.Handle] = h.delivery.Count, h.delivery.Count
		}
		for _, d := range m.deletes {
			if d.Outcome != history.Fail {
				all = append(all, transition[windowState]{d, func(s windowState) (windowState, bool) { return s.delete(i, counts[d.Handle]) }})
			}
		}
	}
	return all
}

func (s windowState) store(i int) (windowState, bool) {
	s[i].stored = i == 0 || s[i-1].stored
	return s, s[i].stored
}

// receive applies a receive. It is valid if it returns the first undeleted messages, with increased receive counts.
func (s windowState) receive(counts *[windowSize]int) (windowState, bool) {
	fits, skipped := true, false
	for i, count := range counts {
		if count == 0 {
			skipped = skipped || !s[i].deleted
			continue
		}
		fits = fits && !skipped && s[i].stored && !s[i].deleted && count > s[i].count
		s[i].count = count
	}
	return s, fits
}

// delete applies a delete. It is valid if it uses the newest receipt handle, or the message is already deleted.
func (s windowState) delete(i, count int) (windowState, bool) {
	s[i].deleted = s[i].deleted || s[i].count == count
	return s, s[i].deleted
}
