package sns

// fanOut is a publish on its way to the subscriptions that its topic had when it
// was published. One that has more than an entry of the log may serve goes on with
// Pulses, in the order of the subscriptions' numbers. A subscription that is
// removed before its turn gets nothing; one that is changed gets what it then
// asks for.
type fanOut struct {
	charged parseCharges

	record []byte // Stored
	body   uint64 // number of the record; 0: not stored yet
	size   int    // bytes that the publish counts
	cursor uint64 // the last subscription that is served
	last   uint64 // the last one to serve
	copies int    // copies of the entry at hand
	extra  int    // steps that outlets took beside one for each subscription, not yet counted

	fromTarget bool // a rule or schedule published it, so a full outbox must not drop it
	urgent     bool // it does not wait for quotas; see PublishBatch.Urgent

	// Of a message that a replay brings, as in Copy:
	generation uint32
	replayed   bool

	// Of an event of an internal topic:
	forwarded bool   // it came from another bus
	matched   bool   // by a target so far
	waitsFor  uint64 // the target that it matched, but whose destination had no capacity
	olderAt   uint64 // the first target that an older event has yet to reach, or 0; set for each turn

	parsed   bool // the fields below are set
	stored   Stored
	dedupID  string
	canBeRaw bool
	payloads [SQS + 1]*Payload // what filter policies look at, by Message.Variant; kept only during a turn
}

// fan serves subscriptions, as long as there are steps left, and reports whether
// all are served.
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
			clear(f.payloads[:]) // they can be several times the size of the record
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

// parse reads the record. It cannot fail: whoever made the command encoded it; a
// record that is broken all the same is delivered as an empty message.
func (f *fanOut) parse() {
	if f.parsed {
		return
	}
	f.parsed = true
	f.stored, _ = ParseStored(f.record)
	f.dedupID, f.canBeRaw = f.stored.Message.DeduplicationID, canBeRaw(&f.stored.Message)
}

// store gives the record its number, once.
func (f *fanOut) store(at *Moment) {
	if f.body == 0 {
		f.body = at.Outlet.Store(f.record)
	}
}

// admits asks the filter policy of a subscription, and counts why it refuses.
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

// payloadOf is a message as filter policies of subscriptions of a protocol see it.
func payloadOf(m *Message, p Protocol) *Payload {
	list := make([]PayloadAttribute, len(m.Attributes))
	for i := range m.Attributes {
		a := &m.Attributes[i]
		list[i] = PayloadAttribute{Name: a.Name, DataType: a.DataType, Value: string(a.Value)}
	}
	return NewPayload(list, string(m.TextFor(p)))
}

// deliver brings a publish to one subscription.
func (s *State) deliver(at *Moment, t *topic, sub *subscription, f *fanOut) {
	if sub.protocol == SQS {
		s.deliverToQueue(at, t, sub, f)
	} else {
		s.deliverElsewhere(at, t, sub, f)
	}
}

// deliverToQueue reports whether the queue of a subscription took a publish; else it goes
// to the dead-letter queue. Both happen in the log entry at hand, so that nothing is left
// to be tried again. What cannot be delivered raw goes to the dead-letter queue in
// its envelope, which keeps all of it.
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
	if outcome == Deduplicated { // as in AWS, no failure and so no dead letter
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

// canBeRaw reports whether a queue's message can be what this one is: with a text,
// of characters that it may have, and with no more attributes than it may have.
func canBeRaw(m *Message) bool {
	return len(m.TextFor(SQS)) > 0 && !m.Unfit && len(m.Attributes) <= MaxQueueAttributes
}

// deduplicationVersion is the state version from which dead letters and replayed copies bypass
// the deduplication of a FIFO queue.
const deduplicationVersion = 5

// send puts one copy into a queue. To a standard queue of a FIFO topic neither id
// is sent (AWS recording test_fifo_topic_to_regular_sqs). Only a live copy for the subscribed
// queue is subject to deduplication: the dead letters of one publish all share its ID.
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

// deliverCopy is Outlet.Deliver without an allocation for each copy.
func (s *State) deliverCopy(at *Moment, c Copy) (outcome Outcome, steps int) {
	s.outgoing = c
	return at.Outlet.Deliver(&s.outgoing)
}

// deliverElsewhere is deliver for what is no queue. Text messages have no sink but
// the log.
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
