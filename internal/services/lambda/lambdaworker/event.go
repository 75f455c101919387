package lambdaworker

import (
	"encoding/base64"
	"encoding/hex"
	"strconv"

	"holdfast.internal/httpapi/awsjson"
	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/services/sqs/msgattr"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

const (
	maxEventBytes = 6 << 20 // Lambda's limit for a synchronous invocation

	eventPrefix = `{"Records":[`
	eventSuffix = `]}`
)

// event is the payload of a call.
type event struct {
	records     []record
	bytes       int    // total size of the records, counting one comma for each
	traceHeader string // trace header of the first message
}

// record is one message of an event.
type record struct {
	id      sqs.MessageID
	receipt sqs.Receipt
	json    []byte // nil after event.encode
}

// fits reports whether the event can take r. The first record always fits.
func (e *event) fits(r record) bool {
	return len(e.records) == 0 || len(eventPrefix)+e.bytes+len(r.json)+len(eventSuffix) <= maxEventBytes
}

func (e *event) add(r record, traceHeader string) {
	if len(e.records) == 0 {
		e.traceHeader = traceHeader
	}
	e.records = append(e.records, r)
	e.bytes += len(r.json) + 1
}

// encode returns the event's JSON, and releases the JSON of the individual records.
func (e *event) encode() []byte {
	b := append(make([]byte, 0, len(eventPrefix)+e.bytes+len(eventSuffix)), eventPrefix...)
	for i := range e.records {
		if i > 0 {
			b = append(b, ',')
		}
		b = append(b, e.records[i].json...)
		e.records[i].json = nil
	}
	return append(b, eventSuffix...)
}

// receipts returns the receipts of all records whose IDs are not in except.
func (e *event) receipts(except map[sqs.MessageID]bool) []sqs.Receipt {
	receipts := make([]sqs.Receipt, 0, len(e.records))
	for _, r := range e.records {
		if !except[r.id] {
			receipts = append(receipts, r.receipt)
		}
	}
	return receipts
}

// newRecord encodes a message with the keys, and in the order, that AWS uses.
func (c *config) newRecord(settings *raftfsm.Settings, m *sqs.Received, content *sqs.Content) record {
	const usualOverhead = 768
	id := content.IDNow(m.Redriven)
	b := make([]byte, 0, len(content.Body)+usualOverhead)
	b = wire.AppendUUID(append(b, `{"messageId":"`...), id)
	b = awsjson.AppendString(append(b, `","receiptHandle":`...), settings.MintHandle(m.Receipt))
	b = awsjson.AppendString(append(b, `,"body":`...), string(content.Body))

	b = append(b, `,"attributes":{`...)
	text := func(name, value string) { b = awsjson.AppendString(appendKey(b, name), value) }
	number := func(name string, value int64) { text(name, strconv.FormatInt(value, 10)) }
	msgattr.Of(c.Queue(), m, content).Write(settings.ARNs(), m, content, text, number)

	b = append(b, `},"messageAttributes":{`...)
	for i := range content.Attributes {
		b = appendMessageAttribute(b, &content.Attributes[i])
	}
	b = append(b, '}')

	switch {
	case len(content.Attributes) > 0:
		text("md5OfMessageAttributes", hex.EncodeToString(content.AttributesMD5[:]))
	case c.BatchingWindow > 0: // with a batching window AWS sends null; without one it omits the key
		b = append(b, `,"md5OfMessageAttributes":null`...)
	}
	text("md5OfBody", hex.EncodeToString(content.BodyMD5[:]))
	text("eventSource", "aws:sqs")
	text("eventSourceARN", settings.ARNs().Queue(c.Queue()))
	text("awsRegion", settings.Region)
	return record{id: id, receipt: m.Receipt, json: append(b, '}')}
}

func appendMessageAttribute(b []byte, a *sqs.MessageAttribute) []byte {
	b = appendKey(b, a.Name)
	if a.Binary {
		b = base64.StdEncoding.AppendEncode(append(b, `{"binaryValue":"`...), a.Value)
		b = append(b, '"')
	} else {
		b = awsjson.AppendString(append(b, `{"stringValue":`...), string(a.Value))
	}
	b = awsjson.AppendString(append(b, `,"stringListValues":[],"binaryListValues":[],"dataType":`...), a.DataType)
	return append(b, '}')
}

// appendKey appends a member name to the open JSON object at the end of b, after a comma if needed.
func appendKey(b []byte, name string) []byte {
	if b[len(b)-1] != '{' {
		b = append(b, ',')
	}
	return append(awsjson.AppendString(b, name), ':')
}
