package checker

import (
	"cmp"
	"slices"
	"time"

	"holdfast.internal/jepsen/history"
)

// bodyKey identifies a message in a queue by its body, because a move can change its ID.
type bodyKey struct{ queue, body string }

// onward returns the chain of queues that messages can move through after queue, in order.
func (r *run) onward(queue string) []string {
	var way []string
	for next := r.options.Queues[queue].MovesTo; next != "" && next != queue && !slices.Contains(way, next); next = r.options.Queues[next].MovesTo {
		way = append(way, next)
	}
	return way
}

// leadsTo reports whether a message sent to the first queue may be received from the second.
func (r *run) leadsTo(from, to string) bool { return from == to || slices.Contains(r.onward(from), to) }

func (r *run) filledByTasks(queue string) bool {
	return r.sources[queue] != "" && r.receivesBefore(queue) == 0
}

// receivesBefore returns the maxReceiveCount of a dead-letter queue's source queue, or 0 for any other queue.
func (r *run) receivesBefore(queue string) int {
	return r.options.Queues[r.sources[queue]].MaxReceiveCount
}

// followMoves links each message to its record in the next queue in which it was seen, and sets movable.
func (r *run) followMoves() {
	arrived := map[bodyKey]*message{}
	for name, q := range r.options.Queues {
		if q.MovesTo != "" {
			r.sources[q.MovesTo] = name
		}
	}
	for _, m := range r.messages {
		m.movable = history.Never
		if r.sources[m.queue] != "" {
			arrived[bodyKey{m.queue, m.body()}] = m
		}
	}
	for _, queue := range r.sources {
		task, way := r.firstTask(queue), r.onward(queue)
		for _, m := range r.messagesOf(queue) {
			m.movable = r.movable(m, task)
			for _, next := range way {
				if m.next = cmp.Or(arrived[bodyKey{next, m.body()}], r.byKey[key{next, m.id}]); m.next != nil {
					m.next.previous = m
					break
				}
			}
		}
	}
}

func (m *message) body() string {
	if len(m.deliveries) > 0 {
		return m.deliveries[0].delivery.Body
	}
	return m.accepts[0].Body
}

// final returns the message's record in the last queue in which it was seen.
func (m *message) final() *message {
	last := m
	for last.next != nil && last.next != m {
		last = last.next
	}
	return last
}

// firstTask returns the earliest time at which a move task out of queue may have run, or Never.
func (r *run) firstTask(queue string) time.Duration {
	first := history.Never
	for _, o := range r.judged {
		if o.Kind == history.StartMove && o.Queue == queue && o.Outcome != history.Fail {
			first = min(first, o.Call)
		}
	}
	return first
}

// movable returns the earliest time at which m may have been moved, or Never. A message cannot move while in flight.
func (r *run) movable(m *message, firstTask time.Duration) time.Duration {
	count, free := 0, time.Duration(0)
	if last := m.lastDelivery(); last != nil {
		count, free = last.delivery.Count, last.end
	}
	most, receives := r.options.Queues[m.queue].MaxReceiveCount, r.queue(m.queue)
	switch {
	case most == 0:
		return max(free, firstTask)
	case count+len(receives.unknown) < most && len(receives.anew) == 0:
		return history.Never
	}
	return free
}

// carried returns the receive count with which m entered its queue. checkMaxReceives reports a count that is too low.
func (m *message) carried(r *run) int {
	count := r.receivesBefore(m.queue)
	if count == 0 || len(m.deliveries) == 0 {
		return 0
	}
	if m.previous != nil && len(m.previous.deliveries) > 0 {
		count = max(count, m.previous.lastDelivery().delivery.Count)
	}
	return min(count, m.deliveries[0].delivery.Count-1)
}

// checkMaxReceives reports messages that moved to the dead-letter queue too early or too late.
func checkMaxReceives(r *run, v *verdict) {
	for _, m := range r.messages {
		most := r.options.Queues[m.queue].MaxReceiveCount
		if most == 0 {
			continue
		}
		count, last := 0, m.lastDelivery()
		if last != nil {
			count = last.delivery.Count
		}
		if count > most {
			v.report(m.shownBy(last.Operation),
				"%s was received %s with receive count %d, but maxReceiveCount is %d: it should have moved to the dead-letter queue",
				m, when(last.Operation), count, most)
		}
		if m.next != nil && len(m.next.deliveries) > 0 {
			m.checkDeadLetter(r, v, count, most)
		}
	}
}

// checkDeadLetter checks m's arrival in the dead-letter queue. count is its last observed receive count in the source
// queue, and most is maxReceiveCount.
func (m *message) checkDeadLetter(r *run, v *verdict, count, most int) {
	v.counters[DeadLetters]++
	last, arrival := m.lastDelivery(), m.next.deliveries[0]
	if count < most {
		count += r.queue(m.queue).unknownBefore(arrival.Return) + r.executedUnseen(m, last, arrival, map[*history.Operation]int{})
	}
	switch {
	case count < most:
		v.report(m.shownBy(arrival.Operation, last.receive()), "%s appeared in queue %s %s after at most %d receives, but maxReceiveCount is %d",
			m, m.next.queue, when(arrival.Operation), count, most)
	case !r.filledByTasks(m.next.queue) && arrival.delivery.Count <= most:
		v.report(m.shownBy(arrival.Operation, last.receive()),
			"%s appeared in the dead-letter queue %s with receive count %d, but the count must continue from maxReceiveCount, %d",
			m, when(arrival.Operation), arrival.delivery.Count, most)
	}
}

// checkMove reports messages that were in two queues at once, or that moved before any move task had started.
func checkMove(r *run, v *verdict) {
	for _, m := range r.messages {
		last := m.lastDelivery()
		if m.next == nil || last == nil {
			continue
		}
		switch arrival := m.next.firstSeen(); {
		case arrival.Return < last.Call:
			v.report(m.shownBy(last.Operation, arrival), "%s is in two queues: it was received from queue %s %s, and also from its source queue %s",
				m, m.next.queue, when(arrival), when(last.Operation))
		case arrival.Return < last.end:
			v.report(m.shownBy(arrival, last.Operation), "%s was received %s and had to stay invisible until %s s, but was received from queue %s %s",
				m, when(last.Operation), seconds(last.end), m.next.queue, when(arrival))
		}
	}
	for _, queue := range sortedKeys(r.sources) {
		if !r.filledByTasks(queue) {
			continue
		}
		task := r.firstTask(r.sources[queue])
		for _, m := range r.messagesOf(queue) {
			v.counters[MovedByTasks]++
			if arrival := m.firstSeen(); arrival.Return < task {
				v.report(m.shownBy(arrival), "%s was received %s, before any move task could have moved it to that queue", m, when(arrival))
			}
		}
	}
}
