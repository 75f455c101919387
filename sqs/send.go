package sqs

import (
	"time"

	"holdfast.internal/pure/dedup"
)

// SendMessageBatch adds up to ten messages to a queue.
type SendMessageBatch struct {
	Queue   QueueKey
	Entries []SendEntry
}

// SendEntry is one message to send. Its content is carried alongside the command (see raftfsm.AppendCommand), and is
// assigned a body number when the entry is stored.
type SendEntry struct {
	MessageID MessageID
	Size      int           // bytes that count against MaximumMessageSize
	Delay     time.Duration // QueueDefault, or 0–15 min
	GroupID   string        // required on FIFO queues, optional on standard ones

	// DeduplicationID is the explicit ID for a FIFO queue, where empty means BodySHA256. It is empty for standard
	// queues.
	DeduplicationID string
	BodySHA256      [32]byte // set only for a FIFO queue, when DeduplicationID is empty
}

// SendMessageBatchResult has one outcome for each entry, in their order.
type SendMessageBatchResult struct{ Entries []SendResult }

// SendResult is the outcome of one SendEntry.
type SendResult struct {
	Err *Error // set if this entry was rejected, in which case the other fields are zero
	// Body is the number under which the content must be stored, or 0 for a duplicate, which stores nothing.
	Body           uint64
	MessageID      MessageID // for a duplicate, the ID of the original message
	SequenceNumber uint64    // FIFO queues only; counted from 1 in each queue
}

// Target implements Command.
func (c SendMessageBatch) Target() QueueKey { return c.Queue }

func (SendMessageBatchResult) sqsResult() {}

func (c SendMessageBatch) apply(s *State, at Moment) (Result, []Event, *Error) {
	q, err := s.sound(c.Queue)
	if err != nil {
		return nil, nil, err
	}
	if err := q.checkSend(c.Entries); err != nil {
		return nil, nil, err
	}
	if at.OverQuota != nil && q.addsMessages(at, c.Entries) {
		return nil, nil, at.OverQuota
	}
	sent := SendMessageBatchResult{Entries: make([]SendResult, len(c.Entries))}
	body := at.NextBody
	for i := range c.Entries {
		e := &c.Entries[i]
		if e.Size > int(q.settings.maxSize) {
			sent.Entries[i] = SendResult{Err: MessageTooLong(int(q.settings.maxSize))}
			continue
		}
		if sent.Entries[i] = q.send(at, *e, body, origin{}); sent.Entries[i].Body != 0 {
			body++
		}
	}
	if body == at.NextBody {
		return sent, nil, nil
	}
	s.expectSent(at, q)
	return sent, []Event{{Kind: MessagesAvailable, Queue: q.key}}, nil
}

const (
	// forgottenBySend is the maximum number of expired deduplication IDs that one send removes. It is more than one so
	// that a backlog shrinks while sends continue.
	forgottenBySend = 4
	// forgottenPerTick is the maximum number of expired deduplication IDs that a tick removes per queue.
	forgottenPerTick = 2000
)

// expectSent schedules the ticks that a new message needs: for its expiry, and for its delay or deduplication ID.
func (s *State) expectSent(at Moment, q *queue) {
	s.expect(q, at.Now)
	s.schedule.Note(q, q.upkeepAfterSend(at))
}

// send adds a message. Its delay is fixed now, and later changes to DelaySeconds do not affect it.
func (q *standardQueue) send(at Moment, e SendEntry, body uint64, from origin) SendResult {
	q.lastSequence++
	q.counters.Sent++
	q.counters.SentBytes += uint64(e.Size)
	if from.isNoted() {
		// A dead letter from another service becomes a record at once and is not delayed, like a queue's dead letter.
		// One list for each of a million schedules would make lookups by sequence number too slow.
		q.unpack(at.Now, movedMessage{record: record{sequence: q.lastSequence, body: body, sentAt: at.Now}, group: e.GroupID, origin: from})
	} else {
		window := Time(0).WindowEnd(timeout(e.Delay, q.settings.delay))
		q.messages.send(run{sequence: q.lastSequence, body: body, sentAt: at.Now, count: 1}, window, e.GroupID, from)
	}
	return SendResult{Body: body, MessageID: e.MessageID}
}

func (q *standardQueue) checkSend([]SendEntry) *Error { return nil }

// checkSend checks for errors that fail a whole FIFO batch rather than one entry (AWS recordings
// test_posting_to_fifo_requires_deduplicationid_group_id, test_send_batch_missing_deduplication_id_for_fifo_queue).
func (q *fifoQueue) checkSend(entries []SendEntry) *Error {
	for i := range entries {
		e := &entries[i]
		if e.GroupID == "" {
			return Invalid(ReasonNeedsGroupID)
		}
		if e.DeduplicationID == "" && !q.settings.contentBased {
			return NeedsDeduplicationID()
		}
	}
	return nil
}

// send adds a message, or returns the original if the deduplication ID was already used within the window. The window
// starts at the accepted send, and continues after the message is deleted (AWS recordings test_deduplication_interval,
// test_fifo_deduplication_arrives_once_after_delete).
func (q *fifoQueue) send(at Moment, e SendEntry, body uint64, from origin) SendResult {
	if at.Version >= CopyDeduplicationVersion && !from.copy.none() && e.DeduplicationID == "" {
		return q.enqueue(at.Now, e, body, from)
	}
	f, window := q.fifo, at.Rules.DedupWindow
	f.dedup.Forget(at.Now, window, forgottenBySend)
	key, known, ok := q.original(at, &e)
	if ok {
		q.counters.Deduplicated++
		return SendResult{MessageID: known.ID, SequenceNumber: known.Sequence}
	}
	sent := q.enqueue(at.Now, e, body, from)
	if window > 0 {
		f.dedup.Add(key, dedup.Original{At: at.Now, ID: sent.MessageID, Sequence: sent.SequenceNumber})
	}
	return sent
}

// original looks up the earlier send that e duplicates. It also returns the deduplication key of e.
func (q *fifoQueue) original(at Moment, e *SendEntry) (key dedup.Key, known dedup.Original, ok bool) {
	key, window := dedup.NewKey(e.DeduplicationID, &e.BodySHA256, e.GroupID, q.settings.scopedByGroup), at.Rules.DedupWindow
	known, ok = q.fifo.dedup.Find(key, at.Now, window)
	if !ok && at.Version >= 2 { // the ID may have been stored before DeduplicationScope changed
		known, ok = q.fifo.dedup.Find(dedup.NewKey(e.DeduplicationID, &e.BodySHA256, e.GroupID, !q.settings.scopedByGroup), at.Now, window)
	}
	return key, known, ok
}

func (q *standardQueue) isDuplicate(Moment, *SendEntry) bool { return false }

func (q *fifoQueue) isDuplicate(at Moment, e *SendEntry) bool {
	_, _, ok := q.original(at, e)
	return ok
}

// enqueue adds a message without deduplication.
func (q *fifoQueue) enqueue(now Time, e SendEntry, body uint64, from origin) SendResult {
	q.lastSequence++
	q.counters.Sent++
	q.counters.SentBytes += uint64(e.Size)
	if !from.copy.none() {
		e.MessageID = from.copy.MessageID(body)
	}
	q.fifo.add(record{sequence: q.lastSequence, body: body, sentAt: now, origin: q.fifo.origins.use(from)}, e.GroupID)
	return SendResult{Body: body, MessageID: e.MessageID, SequenceNumber: q.lastSequence}
}
