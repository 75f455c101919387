package sns

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"slices"
	"strconv"
	"strings"

	"holdfast.internal/internal/pure/arns"
)

// The paths of the pages that emails link to. The pages ask for confirmation before they act, because email scanners
// open every link.
const (
	ConfirmPage     = "/confirm"
	UnsubscribePage = "/unsubscribe"
)

// Call is a pending delivery with everything from the state that is needed to attempt it. It remains valid when the
// state changes.
type Call struct {
	Job
	Subscription SubscriptionKey
	Protocol     Protocol
	Endpoint     string
	DisplayName  string // the topic's DisplayName
	Feedback     Feedback
	SourceARN    string // ARN of the rule or schedule, if the subscription is a target

	token            Token // used only for confirmations
	signatureVersion byte  // used only for confirmations
}

// Call returns the Call for the pending delivery with this number.
func (o *Outbox) Call(number uint64) Call {
	j, _ := o.job(number)
	sub := o.subscription()
	c := Call{
		Job: j, Subscription: o.key(), Protocol: sub.protocol, Endpoint: sub.endpoint,
		DisplayName: o.topic.attributes.value(DisplayName), Feedback: o.topic.settings.feedback[sub.protocol],
		token: sub.newestToken().token, signatureVersion: o.confirmation.signatureVersion,
	}
	if t := sub.target(); t != nil {
		c.SourceARN = t.SourceARN
	}
	return c
}

// ConfirmationIn builds the message of a confirmation, which has no stored record (AWS recording
// test_subscribe_external_http_endpoint).
func (c *Call) ConfirmationIn(scope arns.Scope) Stored {
	sum := sha256.Sum256(binary.BigEndian.AppendUint64(c.Subscription.ID[:], c.Number))
	m := Message{ID: MessageID(sum[:]), TopicARN: scope.Topic(c.Subscription.Topic)}
	m.ID[6], m.ID[8] = m.ID[6]&0x0f|0x80, m.ID[8]&0x3f|0x80 // format as a version 8 UUID
	if c.Kind == SubscriptionConfirmation {
		m.Subject = "AWS Notification - Subscription Confirmation"
		m.Text = []byte("You have chosen to subscribe to the topic " + m.TopicARN + ".\nTo confirm the subscription")
	} else {
		m.Subject = "AWS Notification - Unsubscribe Confirmation"
		m.Text = AppendSubscriptionARN([]byte("You have chosen to deactivate subscription "), m.TopicARN, c.Subscription.ID)
		m.Text = append(m.Text, ".\nTo cancel this operation and restore the subscription"...)
	}
	m.Text = append(m.Text, ", visit the SubscribeURL included in this message."...)
	return Stored{At: c.CreatedAt, SignatureVersion: c.signatureVersion, Message: m}
}

// Signed reports whether the body sent to the endpoint carries an SNS signature.
func (c *Call) Signed() bool { return c.Shape != Raw && c.Protocol != Email }

// AppendStringToSign appends the text that the signature covers (SNS developer guide, "Verifying the signatures of
// Amazon SNS messages").
func (c *Call) AppendStringToSign(dst []byte, s *Stored, e *Envelope) []byte {
	if c.Kind == Notification {
		return AppendStringToSign(dst, s, c.Protocol)
	}
	m := &s.Message
	for _, line := range [...]string{
		"Message", string(m.Text), "MessageId", m.ID.String(), "SubscribeURL", c.subscribeURL(m, e),
		"Timestamp", string(appendTimestamp(nil, s.At)), "Token", c.token.String(), "TopicArn", m.TopicARN, "Type", c.Kind.String(),
	} {
		dst = append(append(dst, line...), '\n')
	}
	return dst
}

// Content returns the body to send to the endpoint. The result may alias s.
func (c *Call) Content(s *Stored, e *Envelope) []byte {
	m := &s.Message
	text := m.TextFor(c.Protocol)
	if c.Shape == Raw {
		return text
	}
	dst := make([]byte, 0, len(text)+len(text)/8+1024)
	switch {
	case c.Protocol == Email && c.Kind == Notification:
		dst = append(append(dst, text...), "\n\n--\nTo stop receiving notifications from this topic, open this page:\n"...)
		return append(append(dst, appendUnsubscribeURL(nil, m.TopicARN, e)...), '\n')
	case c.Protocol == Email:
		return append(append(dst, text...), "\n\nSubscribeURL:\n"+c.subscribeURL(m, e)+"\n"...)
	case c.Kind != Notification:
		return c.appendConfirmation(dst, s, e)
	case c.Protocol == Lambda:
		return appendFunctionEvent(dst, s, e)
	}
	return AppendEnvelope(dst, s, e)
}

func (c *Call) subscribeURL(m *Message, e *Envelope) string {
	path := "/?Action=ConfirmSubscription&"
	if c.Protocol.mailed() {
		path = ConfirmPage + "?"
	}
	return e.URL + path + "TopicArn=" + m.TopicARN + "&Token=" + c.token.String()
}

func (c *Call) appendConfirmation(dst []byte, s *Stored, e *Envelope) []byte {
	m := &s.Message
	dst = appendJSON(append(dst, "{\n  \"Type\" : "...), c.Kind.String())
	dst = appendMember(dst, "MessageId", m.ID.String())
	dst = appendMember(dst, "Token", c.token.String())
	dst = appendMember(dst, "TopicArn", m.TopicARN)
	dst = appendMember(dst, "Message", m.Text)
	dst = appendMember(dst, "SubscribeURL", c.subscribeURL(m, e))
	dst = appendMember(dst, "Timestamp", appendTimestamp(nil, s.At))
	dst = appendMember(dst, "SignatureVersion", strconv.Itoa(int(s.SignatureVersion)))
	dst = appendMember(dst, "Signature", base64.StdEncoding.EncodeToString(e.Signature))
	dst = appendMember(dst, "SigningCertURL", e.SigningCertURL)
	return append(dst, "\n}"...)
}

// appendFunctionEvent appends the event that a Lambda function is invoked with. As in AWS, no field is omitted, URL is
// spelled Url, and SignatureVersion is always 1, regardless of the actual version.
func appendFunctionEvent(dst []byte, s *Stored, e *Envelope) []byte {
	m := &s.Message
	dst = append(dst, `{"Records":[{"EventSource":"aws:sns","EventVersion":"1.0","EventSubscriptionArn":`...)
	dst = appendJSON(dst, AppendSubscriptionARN(nil, m.TopicARN, e.SubscriptionID))
	dst = append(dst, ",\"Sns\":{\n  \"Type\" : \"Notification\""...)
	dst = appendMember(dst, "MessageId", m.ID.String())
	dst = appendMember(dst, "TopicArn", m.TopicARN)
	if m.Subject == "" {
		dst = append(dst, ",\n  \"Subject\" : null"...)
	} else {
		dst = appendMember(dst, "Subject", m.Subject)
	}
	dst = appendMember(dst, "Message", m.TextFor(Lambda))
	dst = appendMember(dst, "Timestamp", appendTimestamp(nil, s.At))
	dst = appendMember(dst, "SignatureVersion", "1")
	dst = appendMember(dst, "Signature", base64.StdEncoding.EncodeToString(e.Signature))
	dst = appendMember(dst, "SigningCertUrl", e.SigningCertURL)
	dst = appendMember(dst, "UnsubscribeUrl", appendUnsubscribeURL(nil, m.TopicARN, e))
	return append(appendMessageAttributes(dst, functionAttributes(m.Attributes)), "\n}}]}"...)
}

// functionAttributes returns the attributes as a function gets them: Number and String.Array become
// String (SNS developer guide, "Message attribute data types and validation").
func functionAttributes(published []MessageAttribute) []MessageAttribute {
	attributes := slices.Clone(published)
	for i, a := range attributes {
		if base, _, _ := strings.Cut(a.DataType, "."); base == "Number" || a.DataType == "String.Array" {
			attributes[i].DataType = "String"
		}
	}
	return attributes
}
