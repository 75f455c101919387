// Package sqsdraft parses and validates SendMessage requests, for the SQS API and for schedules with a universal target.
package sqsdraft

import (
	"crypto/md5"
	"crypto/sha256"
	"encoding/hex"
	"time"

	"holdfast.internal/httpapi/draft"
	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awsscalar"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

const traceHeader = "AWSTraceHeader"

// The wire names of message attributes and their list values.
var (
	Attributes       = wire.Map{JSON: "MessageAttributes", Query: "MessageAttribute", Key: "Name", Value: "Value"}
	systemAttributes = wire.Map{JSON: "MessageSystemAttributes", Query: "MessageSystemAttribute", Key: "Name", Value: "Value"}
	stringListValues = wire.List{JSON: "StringListValues", Query: "StringListValue"}
	binaryListValues = wire.List{JSON: "BinaryListValues", Query: "BinaryListValue"}
)

// Message is a message to send, as read from the request. Its body still aliases the request's buffer.
type Message struct {
	Content   sqs.Content
	Delay     int64  // DelaySeconds
	Delayed   bool   // the request has DelaySeconds
	Grouped   bool   // the request has a MessageGroupId
	Named     bool   // the request has a MessageDeduplicationId
	lists     bool   // an attribute has a list value, which is unsupported
	ambiguous string // name of an attribute with both a StringValue and a BinaryValue
	Imported  bool   // the request is an import; see awsapi.Request.Importing
	System    []sqs.MessageAttribute
	SystemMD5 [16]byte
}

// Read reads the members that SendMessage and an entry of
// SendMessageBatch have in common.
func Read(in wire.Input) (m Message) {
	m.Content.Body, _ = in.Bytes("MessageBody")
	m.Delay, m.Delayed = in.Int("DelaySeconds")
	m.Content.GroupID, m.Grouped = in.Text("MessageGroupId")
	m.Content.DeduplicationID, m.Named = in.Text("MessageDeduplicationId")
	m.Content.Attributes = m.readAttributes(in, Attributes)
	m.System = m.readAttributes(in, systemAttributes)
	return m
}

// readAttributes reads a map of attributes, sorted by name.
func (m *Message) readAttributes(in wire.Input, of wire.Map) []sqs.MessageAttribute {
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

// Size returns the bytes that count against MaximumMessageSize. System
// attributes do not.
func (m *Message) Size() int {
	n := len(m.Content.Body)
	for i := range m.Content.Attributes {
		n += m.Content.Attributes[i].Size()
	}
	return n
}

// validateContent makes the checks that are the same for standard and FIFO queues.
func (m *Message) validateContent() *sqs.Error {
	if err := sqs.ValidateBody(m.Content.Body); err != nil {
		return err
	}
	if m.lists {
		return sqs.Refuse(sqs.UnsupportedOperation, sqs.ReasonAttributeListValue)
	}
	if m.ambiguous != "" {
		return sqs.Invalid(sqs.ReasonAttributeTwoValues, m.ambiguous)
	}
	validate := sqs.ValidateMessageAttributes
	if m.Imported {
		validate = validateImportedAttributes
	}
	if err := validate(m.Content.Attributes); err != nil {
		return err
	}
	return m.validateSystem()
}

func (m *Message) validateSystem() *sqs.Error {
	for i := range m.System {
		a := &m.System[i]
		switch {
		case a.Name != traceHeader:
			return sqs.Invalid(sqs.ReasonSystemAttributeUnknown, a.Name)
		case i > 0:
			return sqs.Invalid(sqs.ReasonSystemAttributeRepeated, a.Name)
		case a.DataType != "String" || a.Binary:
			return sqs.Invalid(sqs.ReasonSystemAttributeType, a.Name)
		case len(a.Value) == 0 || !sqs.ValidText(a.Value):
			return sqs.Invalid(sqs.ReasonSystemAttributeEmpty, a.Name)
		case len(a.Value) > awsscalar.MaxTrace: // the header is stored, but does not count toward the message size
			return sqs.Invalid(sqs.ReasonSystemAttributeTooLong, a.Name, awsscalar.MaxTrace)
		}
	}
	return nil
}

// Validate checks a SendMessage's message: required parameters first, then the rest in the API's parameter order.
func (m *Message) Validate(fifo bool) *sqs.Error {
	switch {
	case len(m.Content.Body) == 0:
		return sqs.MissingParameterError("MessageBody")
	case fifo && !m.Grouped:
		return sqs.MissingParameterError("MessageGroupId")
	}
	if m.Delayed {
		if err := sqs.ValidateDelay(m.Delay, fifo); err != nil {
			return err
		}
	}
	if err := m.validateContent(); err != nil {
		return err
	}
	if m.Grouped {
		if err := sqs.ValidateID("MessageGroupId", m.Content.GroupID); err != nil {
			return err
		}
	}
	if !m.Named {
		return nil
	}
	if !fifo {
		return sqs.Invalid(sqs.ReasonDeduplicationNeedsFIFO, m.Content.DeduplicationID)
	}
	return sqs.ValidateID("MessageDeduplicationId", m.Content.DeduplicationID)
}

// ValidateEntry is like Validate for a batch entry, for which AWS uses different error messages.
func (m *Message) ValidateEntry(fifo bool) *sqs.Error {
	if len(m.Content.Body) == 0 {
		return sqs.MissingParameterError("MessageBody")
	}
	if m.Delayed {
		if err := sqs.ValidateDelay(m.Delay, false); err != nil {
			return err
		}
	}
	if err := m.validateContent(); err != nil {
		return err
	}
	if fifo && m.Delay > 0 || !fifo && m.Named {
		return sqs.Invalid(sqs.ReasonEntryForOtherType)
	}
	if m.Grouped && !sqs.ValidID(m.Content.GroupID) {
		return sqs.Invalid(sqs.ReasonBadIDInEntry, "MessageGroupId")
	}
	if m.Named && !sqs.ValidID(m.Content.DeduplicationID) {
		return sqs.Invalid(sqs.ReasonBadIDInEntry, "MessageDeduplicationId")
	}
	return nil
}

// Complete computes the digests of a valid message, and returns its entry.
func (m *Message) Complete(fifo bool) (entry sqs.SendEntry) {
	c := &m.Content
	c.BodyMD5 = md5.Sum(c.Body)
	if len(c.Attributes) > 0 {
		c.AttributesMD5 = sqs.AttributesDigest(c.Attributes)
	}
	if len(m.System) > 0 {
		m.SystemMD5 = sqs.AttributesDigest(m.System)
		c.TraceHeader = string(m.System[0].Value)
	}
	entry = sqs.SendEntry{
		MessageID: c.MessageID, Size: m.Size(), Delay: sqs.QueueDefault, GroupID: c.GroupID, DeduplicationID: c.DeduplicationID,
	}
	if m.Delayed && !fifo { // in a FIFO queue, the queue's own delay always applies
		entry.Delay = time.Duration(m.Delay) * time.Second
	}
	if fifo && !m.Named {
		entry.BodySHA256 = sha256.Sum256(c.Body)
		c.DeduplicationID = hex.EncodeToString(entry.BodySHA256[:])
	}
	return entry
}

// validateImportedAttributes validates message attributes, but also accepts those that an SNS raw delivery can carry.
func validateImportedAttributes(attributes []sqs.MessageAttribute) *sqs.Error {
	if len(attributes) > sqs.MaxMessageAttributes {
		return sqs.ValidateMessageAttributes(attributes)
	}
	for i, a := range attributes {
		if i > 0 && attributes[i-1].Name == a.Name {
			return sqs.Invalid(sqs.ReasonAttributeRepeated, a.Name)
		}
		if err := sqs.ValidateMessageAttributes(attributes[i : i+1]); err != nil && !draft.ValidAttribute(sns.MessageAttribute(a)) {
			return err
		}
	}
	return nil
}
