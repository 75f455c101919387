// Package draft parses and validates a message to publish. Both the API port and the admin port use it.
package draft

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"strings"
	"unicode/utf8"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// maxSubject is the longest subject of a message, in characters.
const maxSubject = 100

// Draft is a parsed message that has not been published yet.
type Draft struct {
	Message sns.Message
	Whole   []byte // the unparsed Message parameter

	// Refusal is an error that fails the whole request. Failure fails only this entry of a batch.
	Refusal, Failure *sns.Error
}

// Read parses a message to publish to a topic and runs the checks that need no state. Errors that AWS reports per batch
// entry go in Draft.Failure (AWS recording test_publish_batch_messages_from_sns_to_sqs).
//
// stamp supplies the fields that are not request parameters: ID, topic and trace header. missing is called with the
// path of each required member that is absent.
func Read(in wire.Input, stamp sns.Message, path string, missing func(string)) *Draft {
	d := &Draft{Message: stamp}
	var given bool
	if d.Whole, given = in.Bytes("Message"); !given {
		missing(path + "message")
	}
	structure, _ := in.Text("MessageStructure")
	subject, hasSubject := in.Text("Subject")
	d.Message.Subject = subject
	d.Message.Attributes, d.Refusal = readAttributes(in, path, missing)
	d.readIDs(in)
	switch {
	case len(d.Whole) == 0:
		d.fail(sns.Invalid(sns.ReasonEmptyMessage))
	case hasSubject && !isSubject(subject):
		d.fail(sns.Invalid(sns.ReasonBadParameter, "Subject"))
	case structure == "json" && len(d.Whole) <= sns.MaxLargeMessageSize: // a longer message is rejected for its size without being parsed
		d.readStructure()
	default:
		d.Message.Text = d.Whole
	}
	return d
}

// refuse records the first error that fails the whole request.
func (d *Draft) refuse(err *sns.Error) {
	if d.Refusal == nil {
		d.Refusal = err
	}
}

// fail records the first error that fails only this batch entry.
func (d *Draft) fail(err *sns.Error) {
	if d.Failure == nil {
		d.Failure = err
	}
}

func isSubject(text string) bool {
	control := strings.ContainsFunc(text, func(c rune) bool { return c < ' ' || c == 0x7f })
	return text != "" && utf8.RuneCountInString(text) <= maxSubject && !control
}

// readIDs reads the message group ID and the deduplication ID. The state machine checks whether the topic requires or
// allows them.
func (d *Draft) readIDs(in wire.Input) {
	for _, id := range []struct {
		name string
		into *string
	}{
		{"MessageGroupId", &d.Message.GroupID},
		{"MessageDeduplicationId", &d.Message.DeduplicationID},
	} {
		text, ok := in.Text(id.name)
		if !ok {
			continue
		}
		if refusal := sns.ValidateID(id.name, text); refusal != nil {
			d.refuse(refusal)
		}
		*id.into = text
	}
}

// readStructure parses a message with MessageStructure=json, which has a separate text for each protocol. If a key is
// repeated, the last value wins. Values that are not strings are ignored (AWS recordings
// test_message_structure_json_exc, test_message_structure_json_to_sqs).
func (d *Draft) readStructure() {
	var texts map[string]json.RawMessage
	if json.Unmarshal(d.Whole, &texts) != nil || texts == nil {
		d.fail(sns.Invalid(sns.ReasonStructureMalformed))
		return
	}
	text, ok := asText(texts["default"])
	if !ok {
		d.refuse(sns.Invalid(sns.ReasonStructureNoDefault))
		return
	}
	d.Message.Text = text
	for p := sns.Application; p <= sns.SQS; p++ {
		if text, ok := asText(texts[p.String()]); ok {
			d.Message.Texts = append(d.Message.Texts, sns.ProtocolText{Protocol: p, Text: text})
		}
	}
}

func asText(raw json.RawMessage) ([]byte, bool) {
	var text *string
	if json.Unmarshal(raw, &text) != nil || text == nil {
		return nil, false
	}
	return []byte(*text), true
}

// contentOverhead estimates the bytes that an encoded message needs beyond its text and attributes. An underestimate
// only costs an extra copy.
const contentOverhead = 512

// Finish returns the entry for the publish command and the encoded content that is sent alongside the command. take
// returns an empty buffer with the requested capacity.
func (d *Draft) Finish(topic sns.TopicKey, take func(int) []byte) (sns.PublishEntry, []byte) {
	d.Message.Unfit = !sqs.ValidText(d.Message.TextFor(sns.SQS))
	e := sns.PublishEntry{
		MessageID: d.Message.ID, Size: sns.Size(d.Whole, d.Message.Attributes),
		GroupID: d.Message.GroupID, DeduplicationID: d.Message.DeduplicationID,
	}
	if sns.IsFIFO(topic.Name) && e.DeduplicationID == "" {
		e.SHA256 = sha256.Sum256(d.Whole)
		d.Message.DeduplicationID = hex.EncodeToString(e.SHA256[:])
	}
	return e, sns.AppendMessage(take(e.Size+contentOverhead), &d.Message)
}
