package sns

import (
	"cmp"
	"encoding/binary"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/target"
)

// bytesPerStep is the number of body bytes that can be validated and copied into a record at the cost of one step.
const bytesPerStep = 1024

// spend deducts steps from a budget, stopping at zero.
func spend(left *int, steps int) { *left = max(0, *left-steps) }

// targetBody is the message to deliver to one target.
type targetBody struct {
	id    MessageID
	text  []byte
	trace string // the event's trace header
	// shared is a fan-out whose record already contains text and can be reused, or nil.
	shared *fanOut
	// redriven marks a redriven dead letter. It bypasses FIFO deduplication, because dead letters with equal text that
	// failed hours apart now arrive together.
	redriven bool
	urgent   bool // the copy stays exempt from storage quotas in a destination topic or bus
	messageOptions
}

// recordOf encodes a message and returns a fanOut with that record, which is not stored yet.
func recordOf(at *Moment, m *Message, signatureVersion byte) *fanOut {
	return sequencedRecordOf(at, m, signatureVersion, 0)
}

func sequencedRecordOf(at *Moment, m *Message, signatureVersion byte, sequence uint64) *fanOut {
	const overhead = 64
	m.Unfit = !at.Owner.ValidText(m.TextFor(SQS))
	record := make([]byte, 0, overhead+len(m.TopicARN)+len(m.GroupID)+len(m.DeduplicationID)+len(m.TraceHeader)+len(m.Text))
	record = AppendMessage(appendStored(record, &Stored{At: at.Now, SequenceNumber: sequence, SignatureVersion: signatureVersion}, nil), m)
	return &fanOut{record: record, size: len(m.Text)}
}

// record returns the record to which a copy or pending delivery refers. The group and deduplication
// ID are rendered from the record, so a body with either cannot share one. In place of a topic's
// ARN, the record has the name of the internal topic.
func (b *targetBody) record(at *Moment, t *topic, groupID, deduplicationID string, left *int) *fanOut {
	if b.shared != nil && groupID == "" {
		return b.shared
	}
	spend(left, b.size()/bytesPerStep)
	m := b.message(t.key.Name)
	m.GroupID, m.DeduplicationID = cmp.Or(groupID, m.GroupID), cmp.Or(deduplicationID, m.DeduplicationID)
	f := recordOf(at, &m, 0)
	f.parse()
	return f
}

// deriveMessageID returns a deterministic ID for a target's message. n distinguishes messages within one log entry.
func deriveMessageID(at *Moment, id SubscriptionID, n uint64) MessageID {
	seed := append(make([]byte, 0, 40), id[:]...)
	for _, part := range [...]uint64{at.Index, uint64(at.Now), n} {
		seed = binary.BigEndian.AppendUint64(seed, part)
	}
	return MessageID(target.NewID(string(seed)))
}

// deliverToTarget delivers a body, creates a pending delivery for it, or fails it. The caller must check capacity.
// forwarded means that the body has already passed from one bus to another. A pending delivery counts as Delivered.
func (s *State) deliverToTarget(at *Moment, t *topic, sub *subscription, b *targetBody, forwarded bool, left *int) (outcome Outcome) {
	switch kind := sub.target().destination.Kind; {
	case kind == target.Function:
		s.keepTarget(t, sub)
		s.enqueue(at, t, sub, b.record(at, t, "", "", left))
		return Delivered
	case deniesRole(at, sub.target(), b, left):
		outcome = roleDenied
	case kind == target.Queue:
		outcome = s.sendToQueue(at, t, sub, b, left)
	case kind == target.Topic:
		outcome = s.publishToTopic(at, sub, b, left)
	case kind == target.Bus:
		outcome = s.forwardToBus(at, t, sub, b, forwarded, left)
	}
	if outcome != Delivered && outcome != Deduplicated {
		s.failBody(at, t, sub, b, outcome, left)
		return outcome
	}
	if outcome == Deduplicated {
		s.addEvent(Event{Kind: CopyDeduplicated, Topic: t.key, Subscription: sub.id, Outcome: outcome, SourceARN: sub.target().SourceARN})
	}
	t.counters.Delivered++
	at.Owner.Finished(t.ref(sub), target.Result{Status: target.Delivered})
	return outcome
}

func deniesRole(at *Moment, state *targetState, b *targetBody, left *int) bool {
	if state.RoleARN == "" {
		return false
	}
	denied, steps := at.Owner.DeniesRole(&state.Target, b.text)
	spend(left, steps)
	return denied
}

// failBody fails a delivery that never became a pending delivery, dead-lettering the body if possible.
func (s *State) failBody(at *Moment, t *topic, sub *subscription, b *targetBody, why Outcome, left *int) {
	j := Job{Kind: Notification, Shape: Raw, size: uint32(len(b.text))}
	if sub.more.redrive.Name != "" {
		f := b.record(at, t, "", "", left)
		f.store(at)
		j.Body = f.body
	}
	spend(left, s.failDelivery(at, t, sub, j, why, b.redriven))
}

func (t *targetState) queue() QueueARN {
	return QueueARN{Region: t.destination.Region, Account: t.destination.Account, Name: t.destination.Name}
}

// topicKey returns the key of the topic or bus to which a target publishes.
func (t *targetState) topicKey() TopicKey {
	if t.destination.Kind == target.Bus {
		return TopicKey{Account: t.destination.Account, Name: target.TopicName(target.Events, t.destination.Name)}
	}
	return TopicKey{Account: t.destination.Account, Name: t.destination.Name}
}

func (s *State) sendToQueue(at *Moment, t *topic, sub *subscription, b *targetBody, left *int) Outcome {
	state := sub.target()
	c := Copy{Queue: state.queue(), Topic: t.key, Subscription: sub.id, Shape: Raw, Size: b.size(), GroupID: cmp.Or(state.GroupID, b.groupID), Target: &state.Target}
	if IsFIFO(c.Queue.Name) {
		if c.GroupID == "" {
			return Unsuitable
		}
		c.DeduplicationID, _ = b.fifoID()
	}
	f := b.record(at, t, c.GroupID, c.DeduplicationID, left)
	if !f.canBeRaw {
		return Unsuitable
	}
	f.store(at)
	c.Body = f.body
	if b.redriven {
		c.DeduplicationID = ""
	}
	outcome, steps := s.deliverCopy(at, c)
	spend(left, steps)
	return outcome
}

func (s *State) publishToTopic(at *Moment, sub *subscription, b *targetBody, left *int) Outcome {
	state := sub.target()
	dest := s.topics[state.topicKey()]
	switch {
	case dest == nil:
		return destinationGone
	case dest.damaged:
		return destinationDamaged
	case len(b.text) == 0, IsFIFO(dest.key.Name) && CheckIDs(dest.key, dest.settings.contentBased, b.groupID, b.deduplicationID) != nil:
		return Unsuitable
	case b.size() > int(dest.settings.maxSize):
		return tooLargeForTopic
	}
	if state.RoleARN == "" { // otherwise the sender is the role, which deliverToTarget has authorized
		denied, steps := at.Owner.DeniesPublish(state.Sender(), dest.key.Account, dest.key.Name)
		if spend(left, steps); denied {
			return topicDenied
		}
	}
	scope := arns.Scope{Partition: at.Partition, Region: state.destination.Region}
	m := b.message(scope.Topic(dest.key))
	m.ID, m.DeduplicationID = deriveMessageID(at, sub.id, dest.counters.Published), ""
	signatureVersion, sequence := dest.settings.version, uint64(0)
	if IsFIFO(dest.key.Name) {
		signatureVersion = 0 // FIFO topics do not sign messages
		if sequence = s.sequenceFor(at, dest, b, &m); sequence == 0 {
			return Deduplicated
		}
	}
	f := sequencedRecordOf(at, &m, signatureVersion, sequence)
	f.size, f.fromTarget = b.size(), at.Version >= boundsVersion
	f.urgent = b.urgent && !IsFIFO(dest.key.Name) // overtaking would break a FIFO topic's order
	s.publishNested(at, dest, f, left)
	return Delivered
}

func (s *State) forwardToBus(at *Moment, t *topic, sub *subscription, b *targetBody, forwarded bool, left *int) Outcome {
	if forwarded {
		return secondHop
	}
	dest := s.openInternal(at, sub.target().topicKey())
	if dest == nil {
		return destinationGone
	}
	f := recordOf(at, &Message{ID: b.id, TopicARN: dest.key.Name, Text: b.text, TraceHeader: b.trace}, 0)
	f.forwarded, f.urgent = t.isBus(), b.urgent
	s.publishNested(at, dest, f, left)
	return Delivered
}

func (t *topic) isBus() bool { return t.group.Service == target.Events }

// publishNested publishes to dest on the step budget of the delivery that caused it. A panic is attributed to dest.
func (s *State) publishNested(at *Moment, dest *topic, f *fanOut, left *int) {
	outer := s.working
	s.working = dest.key
	spend(left, f.size/bytesPerStep)
	s.accept(at, dest, f, left)
	s.working = outer
}

// DeliverToTargets delivers one body each to targets of an internal topic, without a fan-out. If
// a destination lacks capacity, it fails with Throttling or OverLimit and delivers nothing.
type DeliverToTargets struct {
	Topic   TopicKey
	Entries []TargetEntry
}

// TargetEntry is one delivery of DeliverToTargets.
type TargetEntry struct {
	Target  target.Target // gets a transient subscription unless PutTarget has added it
	Invalid bool          // building the body failed, so the delivery fails and Body is dead-lettered
	Body    []byte        // carried in the log entry separately from the command
}

// Target implements Command.
func (c DeliverToTargets) Target() TopicKey { return c.Topic }

func (c DeliverToTargets) apply(s *State, at Moment) (Result, *Error) {
	t := s.openInternal(&at, c.Topic)
	if t == nil {
		return nil, NoSuchTopic()
	}
	for i := range c.Entries {
		e := &c.Entries[i]
		if !isValidTarget(&e.Target) {
			return nil, Invalid(ReasonBadParameter, "Target")
		}
		state := targetState{Target: e.Target, destination: target.ParseDestination(e.Target.ARN)}
		b, valid := e.body()
		if err := s.checkDestination(&at, t, &state, &b, false); err != nil && valid {
			return nil, err
		}
	}
	left, kept := s.publishSteps(t)
	for i := range c.Entries {
		e := &c.Entries[i]
		sub := s.openTarget(t, &e.Target)
		b, valid := e.body()
		b.id = deriveMessageID(&at, sub.id, t.jobTable().lastJob)
		spend(&left, 1)
		switch {
		case !valid:
			s.failBody(&at, t, sub, &b, invalidInput, &left)
		case len(b.text) > target.MaxBodySize:
			b.text = b.text[:target.MaxBodySize] // truncate, because the size limit also applies to the dead letter
			s.failBody(&at, t, sub, &b, bodyTooLarge, &left)
		default:
			s.deliverToTarget(&at, t, sub, &b, false, &left)
		}
	}
	s.left = left + kept
	return Done{}, nil
}
