package sqsapi

import (
	"crypto/md5"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strconv"
	"time"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/services/sqs/msgattr"
	"holdfast.internal/sqs"
)

const (
	sendEntryName = "SendMessageBatchRequestEntry"
	traceHeader   = "AWSTraceHeader"
)

var (
	messageAttributes = wire.Map{JSON: "MessageAttributes", Query: "MessageAttribute", Key: "Name", Value: "Value"}
	systemAttributes  = wire.Map{JSON: "MessageSystemAttributes", Query: "MessageSystemAttribute", Key: "Name", Value: "Value"}
	stringListValues  = wire.List{JSON: "StringListValues", Query: "StringListValue"}
	binaryListValues  = wire.List{JSON: "BinaryListValues", Query: "BinaryListValue"}
	sendEntries       = wire.List{JSON: "Entries", Query: sendEntryName}
	sentEntries       = wire.List{JSON: "Successful", Query: "SendMessageBatchResultEntry"}
)

// message is a message to send, as read from the request. Its body still aliases the request's buffer.
type message struct {
	content   sqs.Content
	delay     int64  // DelaySeconds
	delayed   bool   // the request has DelaySeconds
	grouped   bool   // the request has a MessageGroupId
	named     bool   // the request has a MessageDeduplicationId
	lists     bool   // an attribute has a list value, which is unsupported
	ambiguous string // name of an attribute with both a StringValue and a BinaryValue
	imported  bool   // the request is an import; see awsapi.Request.Importing
	system    []sqs.MessageAttribute
	systemMD5 [16]byte
}

// readMessage reads the members that SendMessage and an entry of
// SendMessageBatch have in common.
func readMessage(in wire.Input) (m message) {
	m.content.Body, _ = in.Bytes("MessageBody")
	m.delay, m.delayed = in.Int("DelaySeconds")
	m.content.GroupID, m.grouped = in.Text("MessageGroupId")
	m.content.DeduplicationID, m.named = in.Text("MessageDeduplicationId")
	m.content.Attributes = m.readAttributes(in, messageAttributes)
	m.system = m.readAttributes(in, systemAttributes)
	return m
}

// readAttributes reads a map of attributes, sorted by name.
func (m *message) readAttributes(in wire.Input, of wire.Map) []sqs.MessageAttribute {
	entries, _ := in.StructMap(of)
	if len(entries) == 0 {
		return nil
	}
	attributes := make([]sqs.MessageAttribute, len(entries))
	for i, e := range entries {
		a := &attributes[i]
		a.Name = e.Key
		a.DataType, _ = e.Value.Text("DataType")
		text, isText := e.Value.Bytes("StringValue")
		blob, isBlob := e.Value.Blob("BinaryValue")
		texts, _ := e.Value.Texts(stringListValues)
		blobs, _ := e.Value.Texts(binaryListValues)
		if a.Value, a.Binary = text, isBlob; isBlob {
			a.Value = blob
		}
		m.lists = m.lists || len(texts)+len(blobs) > 0
		if isText && isBlob {
			m.ambiguous = a.Name
		}
	}
	sqs.SortMessageAttributes(attributes)
	return attributes
}

// size returns the bytes that count against MaximumMessageSize. System
// attributes do not.
func (m *message) size() int {
	n := len(m.content.Body)
	for i := range m.content.Attributes {
		n += m.content.Attributes[i].Size()
	}
	return n
}

// validateContent makes the checks that are the same for standard and FIFO queues.
func (m *message) validateContent() *sqs.Error {
	if err := sqs.ValidateBody(m.content.Body); err != nil {
		return err
	}
	if m.lists {
		return sqs.Refuse(sqs.UnsupportedOperation, sqs.ReasonAttributeListValue)
	}
	if m.ambiguous != "" {
		return sqs.Invalid(sqs.ReasonAttributeTwoValues, m.ambiguous)
	}
	validate := sqs.ValidateMessageAttributes
	if m.imported {
		validate = validateImportedAttributes
	}
	if err := validate(m.content.Attributes); err != nil {
		return err
	}
	return m.validateSystem()
}

func (m *message) validateSystem() *sqs.Error {
	for i := range m.system {
		a := &m.system[i]
		switch {
		case a.Name != traceHeader:
			return sqs.Invalid(sqs.ReasonSystemAttributeUnknown, a.Name)
		case i > 0:
			return sqs.Invalid(sqs.ReasonSystemAttributeRepeated, a.Name)
		case a.DataType != "String" || a.Binary:
			return sqs.Invalid(sqs.ReasonSystemAttributeType, a.Name)
		case len(a.Value) == 0 || !sqs.ValidText(a.Value):
			return sqs.Invalid(sqs.ReasonSystemAttributeEmpty, a.Name)
		case len(a.Value) > awsapi.MaxTrace: // the header is stored, but does not count toward the message size
			return sqs.Invalid(sqs.ReasonSystemAttributeTooLong, a.Name, awsapi.MaxTrace)
		}
	}
	return nil
}

// validate checks a SendMessage's message: required parameters first, then the rest in the API's parameter order.
func (m *message) validate(fifo bool) *sqs.Error {
	switch {
	case len(m.content.Body) == 0:
		return sqs.MissingParameterError("MessageBody")
	case fifo && !m.grouped:
		return sqs.MissingParameterError("MessageGroupId")
	}
	if m.delayed {
		if err := sqs.ValidateDelay(m.delay, fifo); err != nil {
			return err
		}
	}
	if err := m.validateContent(); err != nil {
		return err
	}
	if m.grouped {
		if err := sqs.ValidateID("MessageGroupId", m.content.GroupID); err != nil {
			return err
		}
	}
	if !m.named {
		return nil
	}
	if !fifo {
		return sqs.Invalid(sqs.ReasonDeduplicationNeedsFIFO, m.content.DeduplicationID)
	}
	return sqs.ValidateID("MessageDeduplicationId", m.content.DeduplicationID)
}

// validateEntry is like validate for a batch entry, for which AWS uses different error messages.
func (m *message) validateEntry(fifo bool) *sqs.Error {
	if len(m.content.Body) == 0 {
		return sqs.MissingParameterError("MessageBody")
	}
	if m.delayed {
		if err := sqs.ValidateDelay(m.delay, false); err != nil {
			return err
		}
	}
	if err := m.validateContent(); err != nil {
		return err
	}
	if fifo && m.delay > 0 || !fifo && m.named {
		return sqs.Invalid(sqs.ReasonEntryForOtherType)
	}
	if m.grouped && !sqs.ValidID(m.content.GroupID) {
		return sqs.Invalid(sqs.ReasonBadIDInEntry, "MessageGroupId")
	}
	if m.named && !sqs.ValidID(m.content.DeduplicationID) {
		return sqs.Invalid(sqs.ReasonBadIDInEntry, "MessageDeduplicationId")
	}
	return nil
}

// Prepare validates a message as SendMessage does, for the admin port, and returns the command entry and the encoded
// content. c must have MessageID and SenderID set; Prepare computes the digests.
func Prepare(queue sqs.QueueKey, c sqs.Content) (sqs.SendEntry, []byte, *sqs.Error) {
	sqs.SortMessageAttributes(c.Attributes)
	m, fifo := message{content: c, grouped: c.GroupID != "", named: c.DeduplicationID != ""}, sqs.IsFIFO(queue.Name)
	if err := m.validate(fifo); err != nil {
		return sqs.SendEntry{}, nil, err
	}
	entry := m.complete(fifo)
	return entry, sqs.AppendContent(nil, &m.content), nil
}

// seal assigns a valid message its ID, sender and digests, and returns its command entry and encoded content.
func seal(r *request, m *message, fifo bool) (entry sqs.SendEntry, record []byte) {
	c := &m.content
	c.MessageID, c.SenderID = r.Config.NewID(), senderOf(r.Caller)
	entry = m.complete(fifo)
	return entry, sqs.AppendContent(r.Buffer(sqs.ContentSize(c)), c)
}

// complete computes the digests of a valid message, and returns its entry.
func (m *message) complete(fifo bool) (entry sqs.SendEntry) {
	c := &m.content
	c.BodyMD5 = md5.Sum(c.Body)
	if len(c.Attributes) > 0 {
		c.AttributesMD5 = sqs.AttributesDigest(c.Attributes)
	}
	if len(m.system) > 0 {
		m.systemMD5 = sqs.AttributesDigest(m.system)
		c.TraceHeader = string(m.system[0].Value)
	}
	entry = sqs.SendEntry{
		MessageID: c.MessageID, Size: m.size(), Delay: sqs.QueueDefault, GroupID: c.GroupID, DeduplicationID: c.DeduplicationID,
	}
	if m.delayed && !fifo { // in a FIFO queue, the queue's own delay always applies
		entry.Delay = time.Duration(m.delay) * time.Second
	}
	if fifo && !m.named {
		entry.BodySHA256 = sha256.Sum256(c.Body)
		c.DeduplicationID = hex.EncodeToString(entry.BodySHA256[:])
	}
	return entry
}

func sendMessage(r *request) error {
	queue := requestQueue(r)
	m := readMessage(r.In)
	if err := checkRead(r, queue); err != nil {
		return err
	}
	fifo := sqs.IsFIFO(queue.Name)
	if err := m.validate(fifo); err != nil {
		return invalidFor(r, queue, err)
	}
	if m.size() > sqs.MaxMessageSize {
		return tooLong(r, queue)
	}
	if len(m.system) == 0 {
		m.content.TraceHeader = r.TraceHeader()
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
func writeSent(r *request, m *message, sent sqs.SendResult) {
	r.Out.UUID("MessageId", sent.MessageID)
	r.Out.Hex("MD5OfMessageBody", m.content.BodyMD5)
	if len(m.content.Attributes) > 0 {
		r.Out.Hex("MD5OfMessageAttributes", m.content.AttributesMD5)
	}
	if len(m.system) > 0 {
		r.Out.Hex("MD5OfMessageSystemAttributes", m.systemMD5)
	}
	if sent.SequenceNumber != 0 {
		r.Out.Text("SequenceNumber", msgattr.SequenceNumber(sent.SequenceNumber))
	}
}

func sendMessageBatch(r *request) error {
	queue := requestQueue(r)
	b, imported := readBatch(r, sendEntries), r.Importing()
	messages := make([]message, len(b.entries))
	for i, in := range b.entries {
		messages[i] = readMessage(in)
		messages[i].imported = imported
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
		if b.errors[i] = messages[i].validateEntry(fifo); b.errors[i] != nil {
			unnamed = unnamed || fifo && !messages[i].named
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
func validateMessages(messages []message, fifo, imported bool) *sqs.Error {
	size := 0
	for i := range messages {
		size += messages[i].size()
	}
	if size > sqs.MaxMessageSize && (!imported || size > maxImportedSize) {
		return sqs.BatchTooLong(size)
	}
	for i := range messages {
		if fifo && !messages[i].grouped {
			// Unlike SendMessage, a batch does not return MissingParameter here (AWS recording
			// test_send_batch_missing_message_group_id_for_fifo_queue).
			return sqs.Invalid(sqs.ReasonNeedsGroupID)
		}
	}
	return nil
}

// senderOf returns a message's SenderId. For an account's root, that is the account ID (SQS developer guide, SenderId).
func senderOf(c awsapi.Caller) string {
	switch {
	case !c.Signed:
		return "anonymous"
	case c.User != nil:
		return c.User.ID
	}
	return c.Account
}
