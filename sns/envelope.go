package sns

import (
	"encoding/base64"
	"strconv"
	"time"
	"unicode/utf8"
)

// FirstSequenceNumber is the offset that is added to a topic's sequence numbers when they are shown to clients.
const FirstSequenceNumber = 10_000_000_000_000_000_000

// SequenceText formats a sequence number as AWS does, with 20 digits.
func SequenceText(n uint64) string { return strconv.FormatUint(FirstSequenceNumber+n, 10) }

// Envelope holds the fields of a subscription's JSON envelope that do not come from the stored publish.
type Envelope struct {
	Protocol       Protocol // selects the protocol-specific message text
	SubscriptionID SubscriptionID
	URL            string // base URL of links, without a trailing slash
	SigningCertURL string
	Signature      []byte // empty for FIFO topics, whose messages are not signed
	Replayed       bool
}

// appendTimestamp appends a time in the envelope format: UTC, with milliseconds.
func appendTimestamp(dst []byte, t Time) []byte {
	return time.UnixMilli(int64(t)).UTC().AppendFormat(dst, "2006-01-02T15:04:05.000Z")
}

// AppendEnvelope appends the JSON document that a subscriber receives, formatted exactly as in AWS: indented by two
// spaces, with a space on both sides of the colon, and with the keys in this order (SNS developer guide, "Parsing
// Amazon SNS message formats"; AWS recording test_publish_sqs_from_sns).
func AppendEnvelope(dst []byte, s *Stored, e *Envelope) []byte {
	m := &s.Message
	dst = append(dst, "{\n  \"Type\" : \"Notification\",\n  \"MessageId\" : \""...)
	dst = append(appendUUID(dst, m.ID), '"')
	if s.SequenceNumber != 0 {
		dst = appendMember(dst, "SequenceNumber", SequenceText(s.SequenceNumber))
	}
	dst = appendMember(dst, "TopicArn", m.TopicARN)
	if m.Subject != "" {
		dst = appendMember(dst, "Subject", m.Subject)
	}
	dst = appendMember(dst, "Message", m.TextFor(e.Protocol))
	var scratch [256]byte
	dst = appendMember(dst, "Timestamp", appendTimestamp(scratch[:0], s.At))
	if s.SignatureVersion != 0 && len(e.Signature) > 0 {
		dst = appendMember(dst, "SignatureVersion", strconv.Itoa(int(s.SignatureVersion)))
		dst = append(dst, ",\n  \"Signature\" : \""...)
		dst = append(base64.StdEncoding.AppendEncode(dst, e.Signature), '"')
		dst = appendMember(dst, "SigningCertURL", e.SigningCertURL)
	}
	dst = appendMember(dst, "UnsubscribeURL", appendUnsubscribeURL(scratch[:0], m.TopicARN, e))
	if e.Replayed {
		dst = appendMember(dst, "Replayed", "true")
	}
	if len(m.Attributes) > 0 {
		dst = appendMessageAttributes(dst, m.Attributes)
	}
	return append(dst, "\n}"...)
}

func appendUnsubscribeURL(dst []byte, topicARN string, e *Envelope) []byte {
	path := "/?Action=Unsubscribe&SubscriptionArn="
	if e.Protocol.mailed() {
		path = UnsubscribePage + "?SubscriptionArn="
	}
	dst = append(append(dst, e.URL...), path...)
	return AppendSubscriptionARN(dst, topicARN, e.SubscriptionID)
}

func appendMessageAttributes(dst []byte, list []MessageAttribute) []byte {
	dst = append(dst, ",\n  \"MessageAttributes\" : {"...)
	for i := range list {
		a := &list[i]
		if i > 0 {
			dst = append(dst, ',')
		}
		dst = append(dst, "\n    "...)
		dst = appendJSON(dst, a.Name)
		dst = append(dst, " : {\"Type\":"...)
		dst = appendJSON(dst, a.DataType)
		dst = append(dst, ",\"Value\":"...)
		if a.Binary {
			dst = append(dst, '"')
			dst = append(base64.StdEncoding.AppendEncode(dst, a.Value), '"')
		} else {
			dst = appendJSON(dst, a.Value)
		}
		dst = append(dst, '}')
	}
	return append(dst, "\n  }"...)
}

func appendMember[T string | []byte](dst []byte, name string, value T) []byte {
	dst = append(append(append(dst, ",\n  \""...), name...), "\" : "...)
	return appendJSON(dst, value)
}

// appendJSON appends a JSON string. It escapes only the characters that JSON requires to be escaped and those that SQS
// forbids in a message. Invalid UTF-8, which no valid request contains, is replaced with U+FFFD.
func appendJSON[T string | []byte](dst []byte, text T) []byte {
	dst = append(dst, '"')
	from := 0
	for i := 0; i < len(text); {
		c, size := text[i], 1
		if c >= ' ' && c != '"' && c != '\\' && c < utf8.RuneSelf {
			i++
			continue
		}
		var r rune
		if c >= utf8.RuneSelf {
			r, size = utf8.DecodeRuneInString(string(text[i:min(i+utf8.UTFMax, len(text))]))
			if size > 1 && r != 0xFFFE && r != 0xFFFF {
				i += size
				continue
			}
		}
		dst = append(dst, text[from:i]...)
		if size > 1 {
			dst = append(dst, '\\', 'u', 'f', 'f', 'f', hexDigits[r&15])
		} else {
			dst = appendEscape(dst, c)
		}
		i += size
		from = i
	}
	return append(append(dst, text[from:]...), '"')
}

func appendEscape(dst []byte, c byte) []byte {
	switch c {
	case '"', '\\':
		return append(dst, '\\', c)
	case '\b':
		return append(dst, '\\', 'b')
	case '\f':
		return append(dst, '\\', 'f')
	case '\n':
		return append(dst, '\\', 'n')
	case '\r':
		return append(dst, '\\', 'r')
	case '\t':
		return append(dst, '\\', 't')
	}
	if c >= utf8.RuneSelf {
		return append(dst, "\uFFFD"...)
	}
	return append(dst, '\\', 'u', '0', '0', hexDigits[c>>4], hexDigits[c&15])
}

// AppendStringToSign appends the text that a notification's signature covers: names and values, each followed by a
// newline, in byte order of the names (SNS developer guide, "Verifying the signatures of Amazon SNS messages").
func AppendStringToSign(dst []byte, s *Stored, p Protocol) []byte {
	m := &s.Message
	dst = append(append(append(dst, "Message\n"...), m.TextFor(p)...), "\nMessageId\n"...)
	dst = append(appendUUID(dst, m.ID), '\n')
	if m.Subject != "" {
		dst = append(append(append(dst, "Subject\n"...), m.Subject...), '\n')
	}
	dst = appendTimestamp(append(dst, "Timestamp\n"...), s.At)
	dst = append(append(dst, "\nTopicArn\n"...), m.TopicARN...)
	return append(dst, "\nType\nNotification\n"...)
}
