package queuecmd

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"time"

	awssqs "github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/sqs"
)

type queueSend struct {
	oneQueue
	messageArgs
	Delay *time.Duration `env:"-" placeholder:"DURATION" help:"Delay delivery by up to 15m (default: the queue's DelaySeconds)."`
}

// Validate checks the flags. Kong calls it after parsing.
func (c *queueSend) Validate() error { return checkSeconds("--delay", c.Delay, sqs.MaxDelay) }

func (c *queueSend) Run(out *cmdutil.Console) error {
	body, attributes, err := c.read(out, c.Name)
	if err != nil {
		return err
	}
	clients, err := c.clients(out)
	if err != nil {
		return err
	}
	input := &awssqs.SendMessageInput{
		QueueUrl: &c.Name, MessageBody: &body, MessageGroupId: optional(c.Group), MessageDeduplicationId: optional(c.DeduplicationID),
		MessageAttributes: map[string]types.MessageAttributeValue{},
	}
	for name, a := range attributes {
		input.MessageAttributes[name] = types.MessageAttributeValue{DataType: a.dataType, StringValue: a.text, BinaryValue: a.binary}
	}
	sent, err := clients.SQS.SendMessage(out.Ctx, input, withSeconds("DelaySeconds", c.Delay))
	if err != nil {
		return queueError(c.Name, err)
	}
	return c.WriteResult(out, sendResult{*sent.MessageId, sent.SequenceNumber}, *sent.MessageId)
}

func checkSeconds(flag string, d *time.Duration, limit time.Duration) error {
	if d != nil && (*d < 0 || *d > limit || *d%time.Second != 0) {
		return fmt.Errorf("%s %v: expected whole seconds from 0s to %v", flag, *d, limit)
	}
	return nil
}

// withSeconds adds a parameter to an SQS request unless d is nil. The SDK's own fields cannot
// carry a zero: it omits them, and the queue's default would apply.
func withSeconds(parameter string, d *time.Duration) func(*awssqs.Options) {
	return func(o *awssqs.Options) {
		if d != nil {
			o.HTTPClient = extraParameter{o.HTTPClient, fmt.Sprintf("%q:%d", parameter, *d/time.Second)}
		}
	}
}

// extraParameter is an HTTP client that inserts an extra field into the JSON body of a request that is not yet signed.
type extraParameter struct {
	next   awssqs.HTTPClient
	member string
}

// Do implements awssqs.HTTPClient.
func (p extraParameter) Do(request *http.Request) (*http.Response, error) {
	body, err := io.ReadAll(request.Body)
	if err != nil {
		return nil, fmt.Errorf("read request body: %w", err)
	}
	body = bytes.Replace(body, []byte("{"), []byte("{"+p.member+","), 1)
	request = request.Clone(request.Context())
	request.Body, request.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
	return p.next.Do(request)
}
