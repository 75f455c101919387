package queuecmd

import (
	awssns "github.com/aws/aws-sdk-go-v2/service/sns"
	"github.com/aws/aws-sdk-go-v2/service/sns/types"

	"holdfast.internal/internal/cli/cmdutil"
)

type topicPublish struct {
	topicFlags
	Topic string `arg:"" complete:"topics" help:"Name or ARN of the topic."`
	messageArgs
	Subject     string `env:"-" placeholder:"TEXT" help:"Subject of the message."`
	PerProtocol bool   `env:"-" help:"Treat the body as a JSON object with one message per protocol (MessageStructure=json)."`
}

func (c *topicPublish) Run(out *cmdutil.Console) error {
	body, attributes, err := c.read(out, c.Topic)
	if err != nil {
		return err
	}
	clients, err := c.clients(out, c.Topic)
	if err != nil {
		return err
	}
	input := &awssns.PublishInput{
		TopicArn: new(topicARN(clients, c.Topic)), Message: &body, Subject: optional(c.Subject),
		MessageGroupId: optional(c.Group), MessageDeduplicationId: optional(c.DeduplicationID),
		MessageAttributes: map[string]types.MessageAttributeValue{},
	}
	for name, a := range attributes {
		input.MessageAttributes[name] = types.MessageAttributeValue{DataType: a.dataType, StringValue: a.text, BinaryValue: a.binary}
	}
	if c.PerProtocol {
		input.MessageStructure = new("json")
	}
	published, err := clients.SNS.Publish(out.Ctx, input)
	if err != nil {
		return topicError(c.Topic, err)
	}
	return c.WriteResult(out, sendResult{*published.MessageId, published.SequenceNumber}, *published.MessageId)
}
