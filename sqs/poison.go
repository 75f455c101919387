package sqs

// PoisonCensus holds statistics on the messages in a queue, in flight or not, that were received at least three times.
type PoisonCensus struct {
	Count        int
	OldestSentAt Time // enqueue time of the oldest, from which retention counts; 0 if there are none
}

// poison indexes by age the records that were received at least tiredAfter times. The order is allocated lazily,
// because most queues have no such records.
type poison struct{ order *order }

// add indexes a record if it was received at least tiredAfter times.
func (p *poison) add(all *records, slot uint32) {
	if !all.at(slot).tired() {
		return
	}
	if p.order == nil {
		p.order = &order{}
	}
	p.order.add(slot, all.byAge)
}

// remove undoes add.
func (p *poison) remove(all *records, slot uint32) {
	if all.at(slot).tired() {
		p.order.remove(slot, all.byAge)
	}
}

// census returns the poison message statistics, excluding expired messages.
func (p *poison) census(all *records, cutoff Time) PoisonCensus {
	if p.order == nil {
		return PoisonCensus{}
	}
	expired := p.order.below(upTo(cutoff), all.byAge)
	oldest, ok := p.order.nth(expired)
	if !ok {
		return PoisonCensus{}
	}
	return PoisonCensus{Count: p.order.count - expired, OldestSentAt: all.at(oldest).sentAt}
}
