package workload

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"strconv"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/service/sns"
	"github.com/aws/aws-sdk-go-v2/service/sns/types"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	sqstypes "github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"holdfast.internal/jepsen/history"
)

// levelAttribute is the message attribute that filter policies look at.
const levelAttribute = "level"

// callSNS makes one SNS request by calling method, a method of the SDK client. The returned output is never nil.
func callSNS[In, Out any](ctx context.Context, c *Client, method func(*sns.Client, context.Context, *In, ...func(*sns.Options)) (*Out, error), in *In) (*Out, response) {
	out := new(Out)
	a := c.do(ctx, 0, func(ctx context.Context, config aws.Config) error {
		if config.Credentials == nil { // SNS requires a signature even when any key is accepted
			config.Credentials = credentials.NewStaticCredentialsProvider("test", "test", "")
		}
		got, err := method(sns.NewFromConfig(config), ctx, in)
		if err == nil {
			out = got
		}
		return err
	})
	return out, a
}

// nameIn returns the topic or queue name from an ARN.
func nameIn(arn string) string { return arn[strings.LastIndexByte(arn, ':')+1:] }

// onTopic records o as an operation on topic. call makes the request.
func (c *Client) onTopic(topic string, o history.Operation, call func(*history.Operation) response) (a response) {
	o.Topic = nameIn(topic)
	c.record([]history.Operation{o}, func(o []history.Operation) {
		a = call(&o[0])
		a.put(&o[0])
	})
	return a
}

// publish publishes and records one message per operation, using PublishBatch (up to ten) if there are several.
func (c *Client) publish(ctx context.Context, topic string, operations []history.Operation) {
	entries := make([]types.PublishBatchRequestEntry, len(operations))
	for i := range operations {
		o := &operations[i]
		o.Kind, o.Topic = history.Publish, nameIn(topic)
		entries[i] = types.PublishBatchRequestEntry{
			Id: entryID(i), Message: &o.Body, MessageGroupId: optional(o.Group), MessageDeduplicationId: optional(o.DedupID),
			MessageAttributes: map[string]types.MessageAttributeValue{levelAttribute: {DataType: new("Number"), StringValue: new(strconv.Itoa(o.Level))}},
		}
		if len(operations) > 1 {
			o.Batch = len(operations)
		}
	}
	c.record(operations, func(o []history.Operation) {
		if len(o) > 1 {
			c.publishBatch(ctx, topic, entries, o)
			return
		}
		e := entries[0]
		out, a := callSNS(ctx, c, (*sns.Client).Publish, &sns.PublishInput{
			TopicArn: &topic, Message: e.Message, MessageAttributes: e.MessageAttributes,
			MessageGroupId: e.MessageGroupId, MessageDeduplicationId: e.MessageDeduplicationId,
		})
		a.put(&o[0])
		o[0].MessageID, o[0].Sequence = aws.ToString(out.MessageId), history.Sequence(aws.ToString(out.SequenceNumber))
	})
}

func (c *Client) publishBatch(ctx context.Context, topic string, entries []types.PublishBatchRequestEntry, operations []history.Operation) {
	out, a := callSNS(ctx, c, (*sns.Client).PublishBatch, &sns.PublishBatchInput{TopicArn: &topic, PublishBatchRequestEntries: entries})
	results := &batchResults{entries: operations}
	for _, s := range out.Successful {
		o := results.succeeded(s.Id)
		o.MessageID, o.Sequence = aws.ToString(s.MessageId), history.Sequence(aws.ToString(s.SequenceNumber))
	}
	for _, f := range out.Failed {
		results.failed = append(results.failed, sqstypes.BatchResultErrorEntry{Id: f.Id, Code: f.Code, SenderFault: f.SenderFault})
	}
	for i := range operations {
		results.of(*entryID(i), a).put(&operations[i])
	}
}

// subscriber is a queue or an endpoint that a topic delivers to.
type subscriber struct {
	name               string // name of the subscription in the history
	topic              string // ARN of the topic
	protocol, endpoint string
	filter             history.Filter    // initial filter policy
	attributes         map[string]string // subscription attributes other than the filter policy
	queue              *ownQueue         // queue that receives the subscription's messages or dead letters
	arn                string            // ARN of the subscription; "" while not subscribed
}

func filterPolicy(f history.Filter) string {
	return fmt.Sprintf(`{%q:[{"numeric":[">=",%d,"<",%d]}]}`, levelAttribute, f.From, f.To)
}

func (c *Client) subscribe(ctx context.Context, s *subscriber, f history.Filter) response {
	attributes := map[string]string{"FilterPolicy": filterPolicy(f)}
	maps.Copy(attributes, s.attributes)
	return c.onTopic(s.topic, history.Operation{Kind: history.Subscribe, Subscription: s.name, Filter: f}, func(o *history.Operation) response {
		out, a := callSNS(ctx, c, (*sns.Client).Subscribe, &sns.SubscribeInput{
			TopicArn: &s.topic, Protocol: &s.protocol, Endpoint: &s.endpoint, Attributes: attributes, ReturnSubscriptionArn: true,
		})
		s.arn = aws.ToString(out.SubscriptionArn)
		o.Value = s.arn
		return a
	})
}

func (c *Client) setFilter(ctx context.Context, s *subscriber, f history.Filter) {
	c.onTopic(s.topic, history.Operation{Kind: history.SetFilter, Subscription: s.name, Handle: s.arn, Filter: f}, func(*history.Operation) response {
		_, a := callSNS(ctx, c, (*sns.Client).SetSubscriptionAttributes, &sns.SetSubscriptionAttributesInput{
			SubscriptionArn: &s.arn, AttributeName: new("FilterPolicy"), AttributeValue: new(filterPolicy(f)),
		})
		return a
	})
}

func (c *Client) unsubscribe(ctx context.Context, s *subscriber) {
	c.onTopic(s.topic, history.Operation{Kind: history.Unsubscribe, Subscription: s.name, Handle: s.arn}, func(*history.Operation) response {
		_, a := callSNS(ctx, c, (*sns.Client).Unsubscribe, &sns.UnsubscribeInput{SubscriptionArn: &s.arn})
		if a.outcome == history.OK || a.status == http.StatusNotFound {
			s.arn = ""
		}
		return a
	})
}

// collect receives from a subscriber's queue, records the messages and deletes them. The delete is not recorded, since
// a redelivered message can be recognized by its ID.
func (c *Client) collect(ctx context.Context, s *subscriber) history.Operation {
	seen := &sqs.DeleteMessageBatchInput{QueueUrl: &s.queue.URL}
	o := history.Operation{Kind: history.Collect, Topic: nameIn(s.topic), Subscription: s.name, Queue: s.queue.Name, Max: maxEntries}
	o = c.recordSQS(ctx, o, func(ctx context.Context, api *sqs.Client, o *history.Operation) error {
		out, err := api.ReceiveMessage(ctx, &sqs.ReceiveMessageInput{
			QueueUrl: &s.queue.URL, MaxNumberOfMessages: maxEntries,
			MessageSystemAttributeNames: []sqstypes.MessageSystemAttributeName{sqstypes.MessageSystemAttributeNameSentTimestamp},
		})
		if err != nil {
			return err
		}
		for i, m := range out.Messages {
			e := openEnvelope(aws.ToString(m.Body))
			sentAt, _ := strconv.ParseInt(m.Attributes["SentTimestamp"], 10, 64) // 0 if it is missing
			o.Messages = append(o.Messages, history.Delivery{
				MessageID: aws.ToString(m.MessageId), PublishID: e.MessageID, Body: e.Message, Sequence: e.SequenceNumber, SentAt: sentAt,
			})
			seen.Entries = append(seen.Entries, sqstypes.DeleteMessageBatchRequestEntry{Id: entryID(i), ReceiptHandle: m.ReceiptHandle})
		}
		return nil
	})
	if len(seen.Entries) > 0 {
		c.doSQS(ctx, 0, func(ctx context.Context, api *sqs.Client) error {
			_, err := api.DeleteMessageBatch(ctx, seen)
			return err
		})
	}
	return o
}

// topics returns the ARNs from all pages of ListTopics. The requests are not recorded.
func (c *Client) topics(ctx context.Context) (arns []string, _ response) {
	for in := (&sns.ListTopicsInput{}); ; {
		out, a := callSNS(ctx, c, (*sns.Client).ListTopics, in)
		for _, t := range out.Topics {
			arns = append(arns, aws.ToString(t.TopicArn))
		}
		if in.NextToken = out.NextToken; aws.ToString(in.NextToken) == "" {
			return arns, a
		}
	}
}

// envelope is the JSON document in which SNS delivers a message or a subscription confirmation request.
type envelope struct {
	MessageID      string `json:"MessageId"`
	Message        string
	SequenceNumber history.Sequence
	Token          string

	// Set only for events delivered by an event bus.
	ID     string
	Detail *struct{ Body string }
}

// openEnvelope parses a delivered body. A raw delivery, which has no envelope, is returned as the Message field.
func openEnvelope(text string) (e envelope) {
	if json.Unmarshal([]byte(text), &e) != nil {
		return envelope{Message: text}
	}
	if e.Detail != nil {
		e.MessageID, e.Message = e.ID, e.Detail.Body
	}
	return e
}
