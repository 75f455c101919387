package sqs

// inFlightLimit is how many messages the queue may have in flight: its own limit or the
// cluster's, whichever is lower; 0 is no limit.
func (q *header) inFlightLimit(rules Rules) int {
	own := int(q.settings.inFlight)
	if own == 0 || rules.InFlightLimit == 0 {
		return max(own, rules.InFlightLimit)
	}
	return min(own, rules.InFlightLimit)
}

// full reports whether the queue has the maximum of messages in flight.
func (q *queue) full(at Moment) bool { return q.atLimit(at.Now, q.inFlightLimit(at.Rules)) }

func (q *standardQueue) atLimit(now Time, limit int) bool {
	return limit > 0 && q.messages.deadlines.count >= limit && q.counts(now).inFlight >= limit
}

func (q *fifoQueue) atLimit(now Time, limit int) bool {
	return limit > 0 && q.fifo.deadlines.count >= limit && q.fifo.counts(now, q.cutoff(now), q.delayWindow()).inFlight >= limit
}
