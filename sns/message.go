package sns

import (
	"encoding/binary"
	"errors"
	"math"

	"holdfast.internal/pure/fields"
)

// MessageAttribute is one attribute of a published message.
type MessageAttribute struct {
	Name     string
	DataType string // String, Number or Binary, with an optional ".label" suffix, or String.Array
	Value    []byte // text, or raw bytes for a Binary attribute
	Binary   bool   // whether DataType is Binary
}

// Message is the content of a published message, as the publisher supplied it.
type Message struct {
	ID         MessageID
	TopicARN   string
	Subject    string // empty: none
	Text       []byte // message body; with MessageStructure json, the "default" text
	Texts      []ProtocolText
	Attributes []MessageAttribute // sorted by name; AWS defines no order
	GroupID    string             // MessageGroupId; empty: none

	// DeduplicationID is set only for FIFO topics. It is the explicit ID, or else the message's SHA-256 in hex.
	DeduplicationID string
	TraceHeader     string // X-Amzn-Trace-Id of the request; empty: none

	// Unfit means that the text for SQS contains characters that SQS forbids (SQS API reference, SendMessage), so it
	// cannot be delivered raw.
	Unfit bool
	// Failure means that the message reports to a failure topic that a function did not process an event.
	Failure bool
}

// ProtocolText is the protocol-specific text of a message that was published with MessageStructure json.
type ProtocolText struct {
	Protocol Protocol
	Text     []byte
}

// TextFor returns the message's text for a protocol, or the default text if there is no specific one.
func (m *Message) TextFor(p Protocol) []byte {
	for i := range m.Texts {
		if m.Texts[i].Protocol == p {
			return m.Texts[i].Text
		}
	}
	return m.Text
}

// Variant returns p if the message has a specific text for that protocol, and 0 if p gets the default text.
func (m *Message) Variant(p Protocol) Protocol {
	for i := range m.Texts {
		if m.Texts[i].Protocol == p {
			return p
		}
	}
	return 0
}

// The first byte of each encoding: contentVersion plus flags for message content, and storedVersion for a stored
// record. storedVersion differs from the first byte of package sqs's records.
const (
	contentVersion = 1
	unfitFlag      = 1
	failureFlag    = 2
	storedVersion  = 0x53
)

var errContent = errors.New("sns: malformed record of a publish")

// AppendMessage appends the encoding of a message, for use as PublishEntry.Content.
func AppendMessage(dst []byte, m *Message) []byte {
	version := byte(contentVersion)
	if m.Unfit {
		version += unfitFlag
	}
	if m.Failure {
		version += failureFlag
	}
	dst = append(dst, version)
	dst = append(dst, m.ID[:]...)
	for _, text := range [...]string{m.TopicARN, m.Subject, m.GroupID, m.DeduplicationID, m.TraceHeader} {
		dst = appendSized(dst, text)
	}
	dst = binary.AppendUvarint(dst, uint64(len(m.Attributes)))
	for i := range m.Attributes {
		a := &m.Attributes[i]
		dst = appendBool(dst, a.Binary)
		dst = appendSized(dst, a.Name)
		dst = appendSized(dst, a.DataType)
		dst = appendSized(dst, a.Value)
	}
	dst = binary.AppendUvarint(dst, uint64(len(m.Texts)))
	for i := range m.Texts {
		dst = append(dst, byte(m.Texts[i].Protocol))
		dst = appendSized(dst, m.Texts[i].Text)
	}
	return append(dst, m.Text...)
}

// ParseMessage decodes the output of AppendMessage. The texts and attribute values in the result alias b.
func ParseMessage(b []byte) (m Message, err error) {
	f := fields.Walk{Data: b, Reading: true}
	flags := f.Byte(0) - contentVersion
	if flags > unfitFlag|failureFlag {
		return m, errContent
	}
	m.Unfit, m.Failure = flags&unfitFlag != 0, flags&failureFlag != 0
	f.Fixed(m.ID[:])
	for _, text := range []*string{&m.TopicARN, &m.Subject, &m.GroupID, &m.DeduplicationID, &m.TraceHeader} {
		*text = f.Text("")
	}
	if n := f.Count(0, math.MaxInt); n > 0 {
		m.Attributes = make([]MessageAttribute, 0, n)
		for ; n > 0 && f.Err == nil; n-- {
			m.Attributes = append(m.Attributes, MessageAttribute{Binary: f.Bool(false), Name: f.Text(""), DataType: f.Text(""), Value: f.Bytes(nil)})
		}
	}
	for n := f.Count(0, math.MaxInt); n > 0 && f.Err == nil; n-- {
		m.Texts = append(m.Texts, ProtocolText{Protocol: Protocol(f.Byte(0)), Text: f.Bytes(nil)})
	}
	m.Text = f.Data
	if f.Err != nil {
		return Message{}, errContent
	}
	return m, nil
}

// Stored is the record of a published message. It is stored once, under a body number that all copies refer to.
type Stored struct {
	At             Time   // publish time
	SequenceNumber uint64 // 0 unless the topic is FIFO
	// SignatureVersion is the topic's setting at publish time. It is 0 for FIFO topics, whose messages are not signed.
	SignatureVersion byte
	Message          Message
}

// appendStored appends the record of a published message, given its content as encoded by AppendMessage.
func appendStored(dst []byte, s *Stored, content []byte) []byte {
	dst = append(dst, storedVersion, s.SignatureVersion)
	dst = binary.AppendUvarint(dst, uint64(s.At))
	dst = binary.AppendUvarint(dst, s.SequenceNumber)
	return append(dst, content...)
}

// ParseStored decodes a record that was passed to Outlet.Store. The texts and attribute values in the result alias b.
func ParseStored(b []byte) (s Stored, err error) {
	f := fields.Walk{Data: b, Reading: true}
	if f.Byte(0) != storedVersion {
		return s, errContent
	}
	s.SignatureVersion = f.Byte(0)
	s.At = s.At.Walk(&f)
	s.SequenceNumber = fields.UpTo(&f, s.SequenceNumber, 1<<63)
	if f.Err != nil {
		return Stored{}, errContent
	}
	s.Message, err = ParseMessage(f.Data)
	return s, err
}

func appendSized[T string | []byte](dst []byte, s T) []byte {
	return append(binary.AppendUvarint(dst, uint64(len(s))), s...)
}

func appendBool(dst []byte, b bool) []byte {
	if b {
		return append(dst, 1)
	}
	return append(dst, 0)
}

// Size returns the bytes that count against the topic's MaximumMessageSize: the text, and the names, types and values
// of the attributes. The subject does not count (AWS recording test_publish_too_long_message). whole is the request's
// Message parameter, which with MessageStructure json is the entire document.
func Size(whole []byte, attributes []MessageAttribute) int {
	n := len(whole)
	for i := range attributes {
		a := &attributes[i]
		n += len(a.Name) + len(a.DataType) + len(a.Value)
	}
	return n
}
