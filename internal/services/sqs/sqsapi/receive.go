package sqsapi

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/services/sqs/msgattr"
	"holdfast.internal/internal/services/sqs/sqsdraft"
	"holdfast.internal/sqs"
)

var (
	systemAttributeNames  = wire.List{JSON: "MessageSystemAttributeNames", Query: "MessageSystemAttributeName"}
	messageAttributeNames = wire.List{JSON: "MessageAttributeNames", Query: "MessageAttributeName"}
	receivedMessages      = wire.List{JSON: "Messages", Query: "Message"}
)

const maxWait = int64(sqs.MaxWaitTime / time.Second)

// receive holds the unvalidated parameters of a ReceiveMessage request.
type receive struct {
	most, timeout, wait         int64
	hasMost, hasTimeout, waited bool
	attempt                     string
	tried                       bool // the request has a ReceiveRequestAttemptId
	systemNames, otherNames     []string
	filter                      []string
}

func readReceive(r *request) (c receive) {
	c.most, c.hasMost = r.In.Int("MaxNumberOfMessages")
	c.timeout, c.hasTimeout = r.In.Int("VisibilityTimeout")
	c.wait, c.waited = r.In.Int("WaitTimeSeconds")
	c.attempt, c.tried = r.In.Text("ReceiveRequestAttemptId")
	c.otherNames, _ = r.In.Texts(attributeNames)
	c.systemNames, _ = r.In.Texts(systemAttributeNames)
	if r.IsQuery() && len(c.otherNames) > 0 {
		// MessageSystemAttributeNames is not part of the Query protocol, and is honored only if the older
		// AttributeNames is absent (AWS recording test_message_system_attribute_names_with_attribute_names).
		c.systemNames = nil
	}
	c.filter, _ = r.In.Texts(messageAttributeNames)
	return c
}

// validate checks the parameters and returns the requested system attributes.
func (c *receive) validate(fifo bool) (msgattr.Set, *sqs.Error) {
	if c.hasMost && (c.most < 1 || c.most > sqs.MaxReceivedMessages) {
		return 0, sqs.Invalid(sqs.ReasonReceiveCountRange, c.most)
	}
	if c.hasTimeout && (c.timeout < 0 || c.timeout > maxVisibility) {
		return 0, sqs.Invalid(sqs.ReasonReceiveVisibilityRange, c.timeout)
	}
	if c.waited && (c.wait < 0 || c.wait > maxWait) {
		return 0, sqs.Invalid(sqs.ReasonReceiveWaitRange, c.wait)
	}
	if c.tried && fifo {
		if err := sqs.ValidateID("ReceiveRequestAttemptId", c.attempt); err != nil {
			return 0, err
		}
	}
	var asked msgattr.Set
	for _, names := range [...][]string{c.otherNames, c.systemNames} {
		for _, name := range names {
			bit, ok := msgattr.Parse(name)
			if !ok && !sqs.KnownAttribute(name) { // queue attribute names are accepted and ignored
				return 0, sqs.UnknownAttribute(name)
			}
			asked |= bit
		}
	}
	return asked, nil
}

// command returns the state machine command and the long-poll wait time, which is -1 if the request has none.
func (c *receive) command(queue sqs.QueueKey) (sqs.ReceiveMessage, time.Duration) {
	command := sqs.ReceiveMessage{Queue: queue, MaxMessages: 1, VisibilityTimeout: sqs.QueueDefault}
	if c.hasMost {
		command.MaxMessages = int(c.most)
	}
	if c.hasTimeout {
		command.VisibilityTimeout = time.Duration(c.timeout) * time.Second
	}
	if sqs.IsFIFO(queue.Name) {
		command.AttemptID = c.attempt
	}
	if !c.waited {
		return command, -1
	}
	command.Short = c.wait == 0
	return command, time.Duration(c.wait) * time.Second
}

func receiveMessage(r *request) error {
	queue := requestQueue(r)
	c := readReceive(r)
	if err := checkRead(r, queue); err != nil {
		return err
	}
	asked, invalid := c.validate(sqs.IsFIFO(queue.Name))
	if invalid != nil {
		return invalidFor(r, queue, invalid)
	}
	delivery, err := r.Receive(c.command(queue))
	if err != nil || len(delivery.Messages) == 0 {
		return err
	}
	r.Out.OpenList(receivedMessages)
	for i := range delivery.Messages {
		if err := writeMessage(r, &delivery.Messages[i], queue, asked, c.filter); err != nil {
			return err
		}
	}
	r.Out.CloseList(receivedMessages)
	return nil
}

// writeMessage writes one received message to the response.
func writeMessage(r *request, m *cluster.Message, queue sqs.QueueKey, asked msgattr.Set, filter []string) error {
	c, err := sqs.ParseContent(m.Content)
	if err != nil {
		return fmt.Errorf("read content of body %d: %w", m.Body, err)
	}
	r.Out.OpenStruct(receivedMessages)
	r.Out.UUID("MessageId", c.IDNow(m.Redriven))
	r.Out.Text("ReceiptHandle", m.Handle)
	r.Out.Hex("MD5OfBody", c.BodyMD5)
	r.Out.Bytes("Body", c.Body)
	if asked &= msgattr.Of(queue, &m.Received, &c); asked != 0 {
		r.Out.OpenMap(attributesMap)
		asked.Write(r.Settings.ARNs(), &m.Received, &c,
			func(name, value string) { r.Out.Pair(attributesMap, name, value) },
			func(name string, value int64) { r.Out.PairInt(attributesMap, name, value) })
		r.Out.CloseMap(attributesMap)
	}
	if len(filter) > 0 && len(c.Attributes) > 0 {
		writeMessageAttributes(r, &c, filter)
	}
	r.Out.CloseStruct(receivedMessages)
	return nil
}

// writeMessageAttributes writes the message attributes that match the filter, and the MD5 digest of only those.
func writeMessageAttributes(r *request, c *sqs.Content, filter []string) {
	attributes, digest := c.Attributes, c.AttributesMD5
	matched := slices.DeleteFunc(slices.Clone(attributes), func(a sqs.MessageAttribute) bool { return !matchesAny(filter, a.Name) })
	if len(matched) == 0 {
		return
	}
	if len(matched) < len(attributes) {
		attributes, digest = matched, sqs.AttributesDigest(matched)
	}
	r.Out.Hex("MD5OfMessageAttributes", digest)
	r.Out.OpenMap(sqsdraft.Attributes)
	for i := range attributes {
		a := &attributes[i]
		r.Out.OpenEntry(sqsdraft.Attributes, a.Name)
		if a.Binary {
			r.Out.Blob("BinaryValue", a.Value)
		} else {
			r.Out.Bytes("StringValue", a.Value)
		}
		r.Out.Text("DataType", a.DataType)
		r.Out.CloseEntry(sqsdraft.Attributes)
	}
	r.Out.CloseMap(sqsdraft.Attributes)
}

// matchesAny reports whether an attribute name matches a ReceiveMessage filter. The text before ".*" is a plain prefix,
// so Hel.* matches Hello (AWS recording test_receive_message_message_attribute_names_filters).
func matchesAny(filter []string, name string) bool {
	for _, f := range filter {
		if prefix, ok := strings.CutSuffix(f, ".*"); ok && strings.HasPrefix(name, prefix) || f == "All" || f == "*" || f == name {
			return true
		}
	}
	return false
}
