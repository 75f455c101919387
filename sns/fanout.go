package sns

// fanOut is one publish that is being delivered to the subscriptions of its topic.
//
// State.fan visits the confirmed subscriptions in order of their numbers, evaluates each filter policy, and delivers a
// copy. A queue receives its copy in the same log entry, through Outlet. A copy that the queue rejects goes to the
// dead-letter queue at once or is counted as failed, so nothing is left to retry. An HTTP, Lambda or email endpoint
// gets a pending delivery (a Job). All copies refer to one record, which is stored when it is first needed.
//
// Work is measured in steps, so that a large fan-out cannot block apply. Each subscription costs one step, and
// expensive filter or queue policies cost more. The publishes and ticks of one log entry share MaxSteps. That budget is
// per entry because group commit puts many publishes into one entry. When it runs out, State.postpone queues the fanOut
// on its topic, and ticks continue it, rotating among topics. The record stays in memory until then, because filter
// policies inspect it and apply never reads from disk.
//
// The invariants are:
//
//   - The recipients are the subscriptions numbered up to last. Numbers only increase and are never reused within a
//     topic, so no list has to be copied. A subscription that is confirmed later, or removed before its turn, gets
//     nothing. One that is modified is served with its new attributes.
//   - Each subscription gets the publish at most once, because cursor only advances and is saved in snapshots.
//   - A topic's fan-outs proceed in publish order, and a new publish queues behind unfinished ones. Only an event or an
//     urgent publish can overtake a fan-out that waits for capacity (see State.takeTurn).
//   - Step counts depend only on the log, never on what a process has cached, so all replicas stop at the same
//     subscription.
//
// State.fanEvent applies the same scheme to the events of an internal topic, whose subscriptions are targets.
type fanOut struct {
	charged parseCharges

	record []byte // encoded Stored
	body   uint64 // body number of the record; 0 until it is stored
	size   int    // accounted size of the publish, in bytes
	cursor uint64 // number of the last subscription served so far
	last   uint64 // highest subscription number at the time of the publish
	copies int    // copies made so far, for PublishResult.Copies
	extra  int    // steps that Outlet reported beyond one per subscription, not yet charged

	fromTarget bool // published by a rule or schedule, or as a failure message, so a full outbox must not drop it
	urgent     bool // does not wait for quotas; see PublishBatch.Urgent and target.Urgent

	// These fields are set for a replayed message; see Copy.
	generation uint32
	replayed   bool

	// These fields are used for an event of an internal topic.
	forwarded bool   // the event came from another bus
	matched   bool   // at least one target has matched so far
	waitsFor  uint64 // number of the matching target whose destination had no capacity
	olderAt   uint64 // first target that an older event has yet to reach, or 0; set for each turn

	parsed   bool // parse has set stored, dedupID and canBeRaw
	stored   Stored
	dedupID  string
	canBeRaw bool
	payloads [SQS + 1]*Payload // input of filter policies, indexed by Message.Variant; kept only during a turn
}

// fan delivers f to subscriptions until the step budget in left runs out, and reports whether the fan-out is complete.
func (s *State) fan(at *Moment, t *topic, f *fanOut, left *int) (done bool) {
	if t.isInternal() {
		return s.fanEvent(at, t, f, left)
	}
	if t.receivers.Len() == 0 {
		return true
	}
	f.parse()
	f.charged = parseCharges{}
	for sub := range t.receivers.From(&subscription{number: f.cursor + 1}) {
		if sub.number > f.last {
			return true
		}
		if *left <= 0 {
			clear(f.payloads[:]) // parsed payloads can be several times the size of the record
			return false
		}
		*left--
		f.cursor = sub.number
		if !s.divert(at, t, sub, f, left) && t.admits(at, sub, f, left) {
			s.deliver(at, t, sub, f)
			*left, f.extra = max(0, *left-f.extra), 0
		}
	}
	return true
}

// parse decodes the record, once. Errors are not expected, because the record was encoded when the command was built. A
// record that is malformed anyway is delivered as an empty message.
func (f *fanOut) parse() {
	if f.parsed {
		return
	}
	f.parsed = true
	f.stored, _ = ParseStored(f.record)
	f.dedupID, f.canBeRaw = f.stored.Message.DeduplicationID, canBeRaw(&f.stored.Message)
}

// store stores the record and sets f.body, unless the record is already stored.
func (f *fanOut) store(at *Moment) {
	if f.body == 0 {
		f.body = at.Outlet.Store(f.record)
	}
}

// admits reports whether the subscription's filter policy accepts the publish. If not, it counts the reason.
func (t *topic) admits(at *Moment, sub *subscription, f *fanOut, left *int) bool {
	outcome := f.evaluate(at.Version, sub, left)
	if outcome != Matched {
		t.counters.countFiltered(outcome)
	}
	return outcome == Matched
}

func (c *Counters) countFiltered(outcome FilterOutcome) {
	c.Filtered++
	switch outcome {
	case FilteredOutMessageAttributes:
		c.FilteredByAttributes++
	case FilteredOutMessageBody:
		c.FilteredByBody++
	case FilteredOutNoMessageAttributes:
		c.FilteredNoAttributes++
	case FilteredOutInvalidAttributes:
		c.FilteredInvalidAttributes++
	case FilteredOutInvalidMessageBody:
		c.FilteredInvalidBody++
	}
}

// payloadOf returns the message as it is seen by the filter policies of subscriptions with protocol p.
func payloadOf(m *Message, p Protocol) *Payload {
	list := make([]PayloadAttribute, len(m.Attributes))
	for i := range m.Attributes {
		a := &m.Attributes[i]
		list[i] = PayloadAttribute{Name: a.Name, DataType: a.DataType, Value: string(a.Value)}
	}
	return NewPayload(list, string(m.TextFor(p)))
}

// deliver delivers a publish to one subscription.
func (s *State) deliver(at *Moment, t *topic, sub *subscription, f *fanOut) {
	if sub.protocol == SQS {
		s.deliverToQueue(at, t, sub, f)
	} else {
		s.deliverElsewhere(at, t, sub, f)
	}
}

// deliverToQueue delivers a publish to a subscribed queue, and reports whether the queue accepted it. A rejected copy
// goes to the dead-letter queue in the same log entry, so nothing is left to retry. A message that cannot be delivered
// raw is dead-lettered in its envelope, which preserves all of it.
func (s *State) deliverToQueue(at *Moment, t *topic, sub *subscription, f *fanOut) bool {
	queue, _ := parseQueueARN(sub.endpoint)
	c := Copy{Queue: queue, Topic: t.key, Subscription: sub.id, Shape: Enveloped, Size: f.size, Generation: f.generation, Replayed: f.replayed}
	outcome := Unsuitable
	if !sub.raw || f.canBeRaw {
		if sub.raw {
			c.Shape = Raw
		}
		outcome = s.send(at, t, f, c, f.generation == 0)
	}
	s.logCopy(t, sub, &f.stored, outcome)
	if outcome == Delivered {
		t.counters.Delivered++
		t.noteIfFull(at, sub, queue)
		return true
	}
	if outcome == Deduplicated { // as in AWS, a duplicate is not a failure, and is not dead-lettered
		s.addEvent(Event{Kind: CopyDeduplicated, Topic: t.key, Subscription: sub.id, Outcome: outcome})
		return false
	}
	t.counters.Failed++
	event := Event{Kind: DeliveryFailed, Topic: t.key, Subscription: sub.id, Outcome: outcome}
	if sub.more != nil && sub.more.redrive.Name != "" {
		c.Queue = sub.more.redrive
		if outcome = s.send(at, t, f, c, false); outcome == Delivered {
			t.counters.Redriven++
			event.Kind = DeliveryRedriven
		} else {
			t.counters.RedriveFailed++
			event.DeadLettering = outcome
		}
	}
	s.addEvent(event)
	return false
}

// canBeRaw reports whether m is valid as an SQS message: its text is not empty, it has no characters that SQS forbids,
// and it has at most MaxQueueAttributes attributes.
func canBeRaw(m *Message) bool {
	return len(m.TextFor(SQS)) > 0 && !m.Unfit && len(m.Attributes) <= MaxQueueAttributes
}

// deduplicationVersion is the state version from which dead letters and replayed copies bypass
// the deduplication of a FIFO queue.
const deduplicationVersion = 5

// send puts one copy into a queue. A standard queue of a FIFO topic gets neither the group ID nor the deduplication ID
// (AWS recording test_fifo_topic_to_regular_sqs). Callers set deduplicate only for a live copy to the subscribed queue,
// because all dead letters of one publish would share the same deduplication ID.
func (s *State) send(at *Moment, t *topic, f *fanOut, c Copy, deduplicate bool) Outcome {
	m := &f.stored.Message
	if IsFIFO(c.Queue.Name) == IsFIFO(t.key.Name) {
		c.GroupID = m.GroupID
	}
	if IsFIFO(c.Queue.Name) && (deduplicate || at.Version < deduplicationVersion) {
		c.DeduplicationID = f.dedupID
	}
	f.store(at)
	c.Body = f.body
	outcome, steps := s.deliverCopy(at, c)
	f.extra += steps
	if outcome == Delivered {
		f.copies++
	}
	return outcome
}

// deliverCopy calls Outlet.Deliver. It passes the copy in s.outgoing to avoid an allocation per copy.
func (s *State) deliverCopy(at *Moment, c Copy) (outcome Outcome, steps int) {
	s.outgoing = c
	return at.Outlet.Deliver(&s.outgoing)
}

// deliverElsewhere delivers a publish to a subscription that is not a queue. SMS messages are only logged.
func (s *State) deliverElsewhere(at *Moment, t *topic, sub *subscription, f *fanOut) {
	if sub.protocol.called() && at.Version >= jobsVersion {
		s.enqueue(at, t, sub, f)
		return
	}
	if sub.protocol == SMS {
		t.counters.Texts++
		s.addEvent(Event{Kind: TextLogged, Topic: t.key, Subscription: sub.id, Outcome: Delivered})
		return
	}
	t.counters.Failed++
	s.addEvent(Event{Kind: DeliveryFailed, Topic: t.key, Subscription: sub.id, Outcome: Unsuitable})
}

func (s *State) addEvent(e Event) { s.events = append(s.events, e) }
