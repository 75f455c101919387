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

// SendEntry is one message to send. Its content travels beside the command
// (raftfsm.AppendCommand) and gets its number when the entry is stored.
type SendEntry struct {
	MessageID MessageID
	Size      int           // bytes that count against MaximumMessageSize
	Delay     time.Duration // QueueDefault, or 0–15 min
	GroupID   string        // required on FIFO queues, optional on standard ones

	// DeduplicationID is empty on a standard queue. On a FIFO queue it is
	// the explicit id; empty means the hash of the body, BodySHA256.
	DeduplicationID string
	BodySHA256      [32]byte // FIFO without DeduplicationID only
}

// SendMessageBatchResult has one outcome for each entry, in their order.
type SendMessageBatchResult struct{ Entries []SendResult }

// SendResult is the outcome of one SendEntry.
type SendResult struct {
	Err *Error // this entry alone was refused; all else is zero then
	// Body is the number under which the content is to be stored; 0 when
	// there is nothing to store, because it is a duplicate.
	Body           uint64
	MessageID      MessageID // of a duplicate, the original's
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
	// forgottenBySend is the most ids that one send forgets: more than one, so
	// that a backlog shrinks while sends go on.
	forgottenBySend = 4
	// forgottenPerTick is the most ids that a pulse forgets in one queue.
	forgottenPerTick = 2000
)

// expectSent notes when what was just sent is to be dropped.
func (s *State) expectSent(at Moment, q *queue) {
	s.expect(q, at.Now)
	s.schedule.Note(q, q.upkeepAfterSend(at))
}

// send adds a message. A delay is counted from now, and is not changed by what
// DelaySeconds becomes later.
func (q *standardQueue) send(at Moment, e SendEntry, body uint64, from origin) SendResult {
	q.lastSequence++
	q.counters.Sent++
	q.counters.SentBytes += uint64(e.Size)
	if from.isNoted() {
		// Like a queue's dead letter, it is a record at once, and is not delayed. A list for each of
		// a million schedules would make finding a message by its sequence number too slow.
		q.unpack(at.Now, movedMessage{record: record{sequence: q.lastSequence, body: body, sentAt: at.Now}, group: e.GroupID, origin: from})
	} else {
		window := Time(0).WindowEnd(timeout(e.Delay, q.settings.delay))
		q.messages.send(run{sequence: q.lastSequence, body: body, sentAt: at.Now, count: 1}, window, e.GroupID, from)
	}
	return SendResult{Body: body, MessageID: e.MessageID}
}

func (q *standardQueue) checkSend([]SendEntry) *Error { return nil }

// checkSend checks what fails a send to a FIFO queue as a whole (AWS recordings
// test_posting_to_fifo_requires_deduplicationid_group_id,
// test_send_batch_missing_deduplication_id_for_fifo_queue).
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

// send adds a message, unless one was sent with the same deduplication id
// within the window: then that one is the result. The window is counted from the
// send that was accepted, and goes on after the message is deleted (AWS recordings
// test_deduplication_interval, test_fifo_deduplication_arrives_once_after_delete).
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

// original looks for the send that e repeats. key identifies e itself.
func (q *fifoQueue) original(at Moment, e *SendEntry) (key dedup.Key, known dedup.Original, ok bool) {
	key, window := dedup.NewKey(e.DeduplicationID, &e.BodySHA256, e.GroupID, q.settings.scopedByGroup), at.Rules.DedupWindow
	known, ok = q.fifo.dedup.Find(key, at.Now, window)
	if !ok && at.Version >= 2 { // the id may have come before a change of the scope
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
