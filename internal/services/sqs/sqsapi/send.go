package sqsapi

import (
	"fmt"
	"slices"
	"strconv"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/services/sqs/msgattr"
	"holdfast.internal/internal/services/sqs/sqsdraft"
	"holdfast.internal/sqs"
)

const sendEntryName = "SendMessageBatchRequestEntry"

var (
	sendEntries = wire.List{JSON: "Entries", Query: sendEntryName}
	sentEntries = wire.List{JSON: "Successful", Query: "SendMessageBatchResultEntry"}
)

// Prepare validates a message as SendMessage does, for the admin port, and returns the command entry and the encoded
// content. c must have MessageID and SenderID set; Prepare computes the digests.
func Prepare(queue sqs.QueueKey, c sqs.Content) (sqs.SendEntry, []byte, *sqs.Error) {
	sqs.SortMessageAttributes(c.Attributes)
	m, fifo := sqsdraft.Message{Content: c, Grouped: c.GroupID != "", Named: c.DeduplicationID != ""}, sqs.IsFIFO(queue.Name)
	if err := m.Validate(fifo); err != nil {
		return sqs.SendEntry{}, nil, err
	}
	entry := m.Complete(fifo)
	return entry, sqs.AppendContent(nil, &m.Content), nil
}

// seal assigns a valid message its ID, sender and digests, and returns its command entry and encoded content.
func seal(r *request, m *sqsdraft.Message, fifo bool) (entry sqs.SendEntry, record []byte) {
	c := &m.Content
	c.MessageID, c.SenderID = r.Config.NewID(), senderOf(r.Caller)
	entry = m.Complete(fifo)
	return entry, sqs.AppendContent(r.Buffer(sqs.ContentSize(c)), c)
}

func sendMessage(r *request) error {
	queue := requestQueue(r)
	m := sqsdraft.Read(r.In)
	if err := checkRead(r, queue); err != nil {
		return err
	}
	fifo := sqs.IsFIFO(queue.Name)
	if err := m.Validate(fifo); err != nil {
		return invalidFor(r, queue, err)
	}
	if m.Size() > sqs.MaxMessageSize {
		return tooLong(r, queue)
	}
	if len(m.System) == 0 {
		m.Content.TraceHeader = r.TraceHeader()
	}
	entry, record := seal(r, &m, fifo)
	c := sqs.SendMessageBatch{Queue: queue, Entries: []sqs.SendEntry{entry}}
	sent, err := awsapi.Do[sqs.SendMessageBatchResult](r, sendCommand(r, c, m), record)
	if err != nil {
		return err
	}
	if refused := sent.Entries[0].Err; refused != nil {
		return refused
	}
	writeSent(r, &m, sent.Entries[0])
	return nil
}

// tooLong returns the error for a message that exceeds sqs.MaxMessageSize. The error quotes this queue's own limit.
func tooLong(r *request, queue sqs.QueueKey) error {
	limit, err := sizeLimit(r, queue)
	if err != nil {
		return err
	}
	return sqs.MessageTooLong(limit)
}

// sizeLimit returns a queue's MaximumMessageSize.
func sizeLimit(r *request, queue sqs.QueueKey) (int, error) {
	found, err := awsapi.Do[sqs.GetQueueAttributesResult](r, sqs.GetQueueAttributes{Queue: queue})
	if err != nil {
		return 0, err
	}
	limit := sqs.MaxMessageSize
	for _, a := range found.Attributes {
		if a.Name != sqs.MaximumMessageSize {
			continue
		}
		if limit, err = strconv.Atoi(a.Value); err != nil {
			return 0, fmt.Errorf("read %s of queue %s: %w", a.Name, queue.Name, err)
		}
	}
	return limit, nil
}

// writeSent writes the result for one sent message. The digests cover the submitted content even if the message was
// deduplicated, because clients verify them.
func writeSent(r *request, m *sqsdraft.Message, sent sqs.SendResult) {
	r.Out.UUID("MessageId", sent.MessageID)
	r.Out.Hex("MD5OfMessageBody", m.Content.BodyMD5)
	if len(m.Content.Attributes) > 0 {
		r.Out.Hex("MD5OfMessageAttributes", m.Content.AttributesMD5)
	}
	if len(m.System) > 0 {
		r.Out.Hex("MD5OfMessageSystemAttributes", m.SystemMD5)
	}
	if sent.SequenceNumber != 0 {
		r.Out.Text("SequenceNumber", msgattr.SequenceNumber(sent.SequenceNumber))
	}
}

func sendMessageBatch(r *request) error {
	queue := requestQueue(r)
	b, imported := readBatch(r, sendEntries), r.Importing()
	messages := make([]sqsdraft.Message, len(b.entries))
	for i, in := range b.entries {
		messages[i] = sqsdraft.Read(in)
		messages[i].Imported = imported
	}
	if err := checkRead(r, queue); err != nil {
		return err
	}
	if err := validateBatch(r, queue, &b); err != nil {
		return err
	}
	fifo := sqs.IsFIFO(queue.Name)
	if err := validateMessages(messages, fifo, imported); err != nil {
		return invalidFor(r, queue, err)
	}
	c := sqs.SendMessageBatch{Queue: queue, Entries: make([]sqs.SendEntry, 0, len(messages))}
	records := make([][]byte, 0, len(messages))
	unnamed := false // a failed FIFO entry lacks a deduplication ID, which the state machine will not see
	for i := range messages {
		if b.errors[i] = messages[i].ValidateEntry(fifo); b.errors[i] != nil {
			unnamed = unnamed || fifo && !messages[i].Named
			continue
		}
		entry, record := seal(r, &messages[i], fifo)
		c.Entries, records = append(c.Entries, entry), append(records, record)
	}
	if unnamed {
		if err := checkContentBased(r, queue); err != nil {
			return err
		}
	}
	if len(c.Entries) == 0 {
		return respondWithFailures(r, queue, &b)
	}
	if imported {
		if err := exemptFromSizeLimit(r, c); err != nil {
			return err
		}
	}
	sent, err := awsapi.Do[sqs.SendMessageBatchResult](r, sendCommand(r, c, messages...), records...)
	if err != nil {
		return err
	}
	results := b.spread(len(sent.Entries), func(i, n int) { b.errors[i] = sent.Entries[n].Err })
	writeBatch(r, &b, sentEntries, func(i int) { writeSent(r, &messages[i], sent.Entries[results[i]]) })
	return nil
}

// checkContentBased rejects a batch unless the FIFO queue has content-based deduplication. It covers entries without a
// deduplication ID that already failed validation; the state machine checks the other entries.
func checkContentBased(r *request, queue sqs.QueueKey) error {
	found, err := awsapi.Do[sqs.GetQueueAttributesResult](r, sqs.GetQueueAttributes{Queue: queue})
	if err != nil {
		return err
	}
	if !slices.Contains(found.Attributes, sqs.Attribute{Name: sqs.ContentBasedDeduplication, Value: "true"}) {
		return sqs.NeedsDeduplicationID()
	}
	return nil
}

// validateMessages makes the checks on messages that fail the whole batch rather than one entry.
func validateMessages(messages []sqsdraft.Message, fifo, imported bool) *sqs.Error {
	size := 0
	for i := range messages {
		size += messages[i].Size()
	}
	if size > sqs.MaxMessageSize && (!imported || size > maxImportedSize) {
		return sqs.BatchTooLong(size)
	}
	for i := range messages {
		if fifo && !messages[i].Grouped {
			// Unlike SendMessage, a batch does not return MissingParameter here (AWS recording
			// test_send_batch_missing_message_group_id_for_fifo_queue).
			return sqs.Invalid(sqs.ReasonNeedsGroupID)
		}
	}
	return nil
}

// senderOf returns a message's SenderId. For an account's root, that is the account ID (SQS developer guide, SenderId).
func senderOf(c awsapi.Caller) string {
	if !c.Signed {
		return "anonymous"
	}
	return c.ID()
}
