package queuecmd

import (
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	awssqs "github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/httpapi/awsclient"
	"holdfast.internal/sqs"
)

type queueReceive struct {
	oneQueue
	Delete            bool           `env:"-" help:"Delete each message after printing it."`
	Limit             int            `env:"-" default:"1" placeholder:"N" help:"Maximum number of messages, 1 to 10 (default: ${default})."`
	Wait              *time.Duration `env:"-" placeholder:"DURATION" help:"Long poll for up to 20s (default: the queue's ReceiveMessageWaitTimeSeconds)."`
	VisibilityTimeout *time.Duration `env:"-" placeholder:"DURATION" help:"Hide the messages from other consumers for this long (default: the queue's VisibilityTimeout)."`
}

// ReceivedMessage is one line of the JSON output.
type ReceivedMessage struct {
	MessageID        string                   `json:"message_id"`
	Body             string                   `json:"body"`
	Attributes       []admin.MessageAttribute `json:"attributes,omitempty"`
	SystemAttributes map[string]string        `json:"system_attributes"`
	ReceiptHandle    string                   `json:"receipt_handle"`
}

// Help returns the text that kong shows below the command's summary.
func (*queueReceive) Help() string {
	return "Without --delete, a message stays in the queue and becomes visible again after the visibility timeout. " +
		"Each receive counts toward maxReceiveCount; use queue peek to view messages without that effect. " +
		"The command exits with 1 if no message is available. With --json, it prints one object per message."
}

// Validate checks the flags. Kong calls it after parsing.
func (c *queueReceive) Validate() error {
	switch {
	case c.Limit < 1 || c.Limit > sqs.MaxReceivedMessages:
		return fmt.Errorf("--limit %d: expected 1 to %d", c.Limit, sqs.MaxReceivedMessages)
	case c.Delete && c.VisibilityTimeout != nil && *c.VisibilityTimeout == 0:
		return errors.New("--delete requires a --visibility-timeout of at least 1s")
	}
	return errors.Join(
		checkSeconds("--wait", c.Wait, sqs.MaxWaitTime), checkSeconds("--visibility-timeout", c.VisibilityTimeout, sqs.MaxVisibilityTimeout))
}

func (c *queueReceive) Run(out *cmdutil.Console) error {
	clients, err := c.clients(out)
	if err != nil {
		return err
	}
	received, err := clients.SQS.ReceiveMessage(out.Ctx, &awssqs.ReceiveMessageInput{
		QueueUrl: &c.Name, MaxNumberOfMessages: int32(c.Limit), MessageAttributeNames: []string{"All"},
		MessageSystemAttributeNames: []types.MessageSystemAttributeName{types.MessageSystemAttributeNameAll},
	}, withSeconds("WaitTimeSeconds", c.Wait), withSeconds("VisibilityTimeout", c.VisibilityTimeout))
	if err != nil {
		return queueError(c.Name, err)
	}
	if len(received.Messages) == 0 {
		return fmt.Errorf("no message is available in queue %s%s", c.Name, c.emptyCause(out))
	}
	for _, m := range received.Messages {
		if err := c.consume(out, clients, &m); err != nil {
			return err
		}
	}
	cmdutil.Remark(out, c.summary(len(received.Messages)))
	return nil
}

// emptyCause explains an empty receive if the queue is paused or has parked groups. It returns "" otherwise, or if the
// user is not allowed to read the queue's state.
func (c *queueReceive) emptyCause(out *cmdutil.Console) string {
	var q admin.Queue
	switch err := (&queueLook{oneQueue: c.oneQueue}).look(out, "", url.Values{}, &q); {
	case err != nil:
	case q.Paused:
		return ": it is paused " + pauseText(q.PauseState)
	case q.ParkedGroups > 0:
		return ": it has parked " + parkedText(&q) + " (see queue parked)"
	}
	return ""
}

// consume prints a message. With --delete it then deletes the message, but only if printing succeeded.
func (c *queueReceive) consume(out *cmdutil.Console, clients *awsclient.Clients, m *types.Message) error {
	if err := c.WriteResult(out, newReceivedMessage(m), *m.Body); err != nil {
		return fmt.Errorf("message %s was not deleted: %w", *m.MessageId, err)
	}
	if !c.Delete {
		return nil
	}
	if _, err := clients.SQS.DeleteMessage(out.Ctx, &awssqs.DeleteMessageInput{QueueUrl: &c.Name, ReceiptHandle: m.ReceiptHandle}); err != nil {
		return fmt.Errorf("message %s was printed, but deleting it failed, so it may be delivered again: %w", *m.MessageId, awsclient.Cause(err))
	}
	return nil
}

func (c *queueReceive) summary(n int) string {
	messages, they := "1 message", "It becomes"
	if n > 1 {
		messages, they = fmt.Sprint(n, " messages"), "They become"
	}
	if c.Delete {
		return "Received and deleted " + messages + "."
	}
	return "Received " + messages + " without deleting (see --delete). " + they + " visible again after the visibility timeout."
}

func newReceivedMessage(m *types.Message) ReceivedMessage {
	r := ReceivedMessage{MessageID: *m.MessageId, Body: *m.Body, SystemAttributes: m.Attributes, ReceiptHandle: *m.ReceiptHandle}
	for _, name := range slices.Sorted(maps.Keys(m.MessageAttributes)) {
		a := m.MessageAttributes[name]
		value := aws.ToString(a.StringValue)
		if a.BinaryValue != nil {
			value = base64.StdEncoding.EncodeToString(a.BinaryValue)
		}
		r.Attributes = append(r.Attributes, admin.MessageAttribute{Name: name, Type: aws.ToString(a.DataType), Value: value})
	}
	return r
}
