package sns

import "holdfast.internal/pure/dedup"

// PublishBatch publishes up to ten messages.
type PublishBatch struct {
	Topic   TopicKey
	Entries []PublishEntry
	// Single marks a Publish request, which returns a different error than PublishBatch for an oversized message.
	Single bool
	// Urgent exempts the batch from storage quotas and from MaxJobs, so that a backlog cannot block the alert about it.
	// The hard limits on pending deliveries still apply. The field is not encoded, so only a service can set it, while
	// applying its own log entry.
	Urgent bool
}

// PublishEntry is one message to publish. Its Content is not part of the command's encoding; the caller of Apply fills
// it in.
type PublishEntry struct {
	MessageID MessageID
	Size      int    // bytes that count against MaximumMessageSize (see func Size)
	GroupID   string // MessageGroupId; empty: none

	// DeduplicationID is the explicit deduplication ID. If it is empty, a FIFO topic uses the SHA256 field instead.
	DeduplicationID string
	SHA256          [32]byte // hash of the message; set only for a FIFO topic without DeduplicationID

	Content []byte // output of AppendMessage; carried in the log entry separately from the command
}

// PublishBatchResult holds one result for each entry, in request order.
type PublishBatchResult struct{ Entries []PublishResult }

// PublishResult is the outcome of one PublishEntry.
type PublishResult struct {
	MessageID      MessageID // for a duplicate, the ID of the original message
	SequenceNumber uint64    // FIFO topics only; consecutive in each topic
	// Body is the body number of the stored record. It is 0 for a duplicate, or if no subscription matched and no
	// archive keeps the message. Copies counts the copies made in this log entry; later ticks may add more.
	Body   uint64
	Copies int
}

// Target implements Command.
func (c PublishBatch) Target() TopicKey { return c.Topic }

func (PublishBatchResult) snsResult() {}

func (c PublishBatch) apply(s *State, at Moment) (Result, *Error) {
	t, err := s.sound(c.Topic)
	if err != nil {
		return nil, err
	}
	if err := s.checkPublish(&at, t, &c); err != nil {
		return nil, err
	}
	t.fullQueues = t.stillFull(&at)
	if !c.Urgent {
		if err := t.checkQuotas(&at, t.fullQueues, c.Entries, &s.left); err != nil {
			return nil, err
		}
	}
	r := PublishBatchResult{Entries: make([]PublishResult, len(c.Entries))}
	left, kept := s.publishSteps(t)
	for i := range c.Entries {
		r.Entries[i] = s.publish(&at, t, &c.Entries[i], c.Urgent, &left)
	}
	s.left = left + kept
	if t.dedup.Len() > 0 {
		s.schedule.Note(t, at.Now.WindowEnd(at.Rules.DedupWindow))
	}
	return r, nil
}

// publishSteps splits the entry's remaining steps into those that publishes to a topic may take, and the rest.
func (s *State) publishSteps(t *topic) (left, kept int) {
	left = s.left
	if len(s.unfinished) > 0 {
		left = max(0, left-s.steps/2) // reserve half of the budget for a tick, which may be in the same entry
	}
	if t.receivers.Len() > s.steps {
		left = min(left, TickSteps)
	}
	return left, s.left - left
}

const (
	// forgottenByPublish is the maximum number of expired deduplication IDs that each publish removes. It is above one
	// so that a backlog of expired IDs shrinks under steady publishing.
	forgottenByPublish = 4
	// forgottenPerTick is the maximum number of expired deduplication IDs that a tick removes from one topic.
	forgottenPerTick = 1000
)

// checkPublish checks for errors that fail the whole batch, in the same order as AWS (AWS recordings
// test_publish_too_long_message, test_validations_for_fifo).
func (s *State) checkPublish(at *Moment, t *topic, c *PublishBatch) *Error {
	size := 0
	for i := range c.Entries {
		size += c.Entries[i].Size
	}
	switch {
	case size > int(t.settings.maxSize) && c.Single:
		return Invalid(ReasonMessageTooLong)
	case size > int(t.settings.maxSize):
		return Refuse(BatchRequestTooLong, ReasonBatchTooLong)
	}
	for i := range c.Entries {
		if err := CheckIDs(t.key, t.settings.contentBased, c.Entries[i].GroupID, c.Entries[i].DeduplicationID); err != nil {
			return err
		}
	}
	if s.isBacklogged(at, t, len(c.Entries), size) || !c.Urgent && s.hasTooManyJobs(at, t) {
		return throttled()
	}
	return nil
}

// CheckIDs checks a message's group and deduplication IDs (empty if absent) against the topic's type and its
// ContentBasedDeduplication (AWS recordings test_validations_for_fifo, test_publish_batch_exceptions).
func CheckIDs(topic TopicKey, contentBased bool, groupID, deduplicationID string) *Error {
	fifo := IsFIFO(topic.Name)
	switch {
	case fifo && groupID == "":
		return Invalid(ReasonNeedsGroupID)
	case fifo && deduplicationID == "" && !contentBased:
		return Invalid(ReasonNeedsDeduplicationID)
	case !fifo && deduplicationID != "":
		return Invalid(ReasonDeduplicationNeedsFIFO)
	}
	return nil
}

// publish accepts one message. For a duplicate within the deduplication window, it returns the original's ID and
// sequence number instead (AWS recording test_publish_to_fifo_topic_deduplication_on_topic_level).
func (s *State) publish(at *Moment, t *topic, e *PublishEntry, urgent bool, left *int) PublishResult {
	stored := Stored{At: at.Now, SignatureVersion: t.settings.version}
	if IsFIFO(t.key.Name) {
		if known, duplicate := t.sequence(at, e); duplicate {
			return PublishResult{MessageID: known.ID, SequenceNumber: known.Sequence}
		}
		stored.SequenceNumber, stored.SignatureVersion = t.lastSequence, 0
	}
	f := &fanOut{record: appendStored(nil, &stored, e.Content), size: e.Size}
	f.urgent = urgent && at.Version >= boundsVersion && !IsFIFO(t.key.Name) // overtaking would break a FIFO topic's order
	s.accept(at, t, f, left)
	return PublishResult{MessageID: e.MessageID, SequenceNumber: stored.SequenceNumber, Body: f.body, Copies: f.copies}
}

// sequence advances a FIFO topic's lastSequence for a publish, unless the publish duplicates an earlier one.
func (t *topic) sequence(at *Moment, e *PublishEntry) (known dedup.Original, duplicate bool) {
	window := at.Rules.DedupWindow
	t.dedup.Forget(at.Now, window, forgottenByPublish)
	key, known, duplicate := t.original(at, e)
	if duplicate {
		t.counters.Deduplicated++
		return known, true
	}
	t.lastSequence++
	if window > 0 {
		t.dedup.Add(key, dedup.Original{At: at.Now, ID: e.MessageID, Sequence: t.lastSequence})
	}
	return known, false
}

// accept counts a publish and starts its fan-out.
func (s *State) accept(at *Moment, t *topic, f *fanOut, left *int) {
	t.counters.Published++
	t.counters.PublishBytes += uint64(f.size)
	f.last = t.lastNumber
	s.archivePublish(at, t, f)
	if len(t.fanOuts) > 0 || !s.fan(at, t, f, left) {
		s.postpone(at, t, f)
	}
}

// original looks up the earlier FIFO publish that e duplicates. It also returns e's own deduplication key.
func (t *topic) original(at *Moment, e *PublishEntry) (key dedup.Key, known dedup.Original, ok bool) {
	key, window := dedup.NewKey(e.DeduplicationID, &e.SHA256, e.GroupID, t.settings.byGroup), at.Rules.DedupWindow
	known, ok = t.dedup.Find(key, at.Now, window)
	if !ok && at.Version >= 2 { // the ID may have been recorded before FifoThroughputScope changed
		known, ok = t.dedup.Find(dedup.NewKey(e.DeduplicationID, &e.SHA256, e.GroupID, !t.settings.byGroup), at.Now, window)
	}
	return key, known, ok
}
