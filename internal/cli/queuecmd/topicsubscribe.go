package queuecmd

import (
	"errors"
	"fmt"
	"strings"

	awssns "github.com/aws/aws-sdk-go-v2/service/sns"
	snstypes "github.com/aws/aws-sdk-go-v2/service/sns/types"

	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/httpapi/awsclient"
	"holdfast.internal/internal/pure/arns"
)

// subscriptionChange holds the arguments that topic subscribe and topic set share.
type subscriptionChange struct {
	Attributes      attributeArgs `arg:"" optional:"" name:"name=value" help:"SNS attributes, such as RawMessageDelivery=true for a subscription." hint:"; to subscribe, use --queue NAME or --endpoint URL"`
	DeadLetterQueue string        `env:"-" placeholder:"NAME" help:"Keep the subscription's failed deliveries in this existing queue (sets RedrivePolicy)."`
}

// Validate checks the flags. Kong calls it after parsing.
func (c *subscriptionChange) Validate() error {
	if c.DeadLetterQueue != "" && c.Attributes.has(redriveAttribute) {
		return errors.New("RedrivePolicy cannot be combined with --dead-letter-queue")
	}
	return nil
}

func (c *subscriptionChange) addDeadLetterQueue(out *cmdutil.Console, clients *awsclient.Clients, topic string) error {
	c.Attributes.setDefault(redriveAttribute, fmt.Sprintf(`{"deadLetterTargetArn":%q}`, clients.QueueARN(c.DeadLetterQueue)))
	return prepareQueue(out, clients, c.DeadLetterQueue, topic)
}

type topicSubscribe struct {
	topicFlags
	Topic string `arg:"" complete:"topics" help:"Name or ARN of the topic."`
	subscriptionChange
	Queue    string `env:"-" placeholder:"NAME" help:"Deliver to this existing queue. Its policy is extended to allow the topic if necessary."`
	Endpoint string `env:"-" placeholder:"URL" help:"Deliver to this HTTP(S) URL, email address, function ARN or queue ARN. No policy is changed."`
	Protocol string `env:"-" placeholder:"NAME" help:"SNS protocol, such as email-json (default: inferred from the endpoint)."`
}

func (c *topicSubscribe) Run(out *cmdutil.Console) error {
	protocol, err := c.protocol()
	if err != nil {
		return err
	}
	clients, err := c.clients(out, c.Topic)
	if err != nil {
		return err
	}
	topic, endpoint := topicARN(clients, c.Topic), c.Endpoint
	// Check that the topic exists, to keep a misspelled name out of the queue policy. Subscribe reports other errors.
	if _, err := clients.SNS.GetTopicAttributes(out.Ctx, &awssns.GetTopicAttributesInput{TopicArn: &topic}); isNotFound(err) {
		return topicError(c.Topic, err)
	}
	// Update the queue policies before subscribing, so that no delivery is denied in between.
	if c.Queue != "" {
		endpoint = clients.QueueARN(c.Queue)
		if err := prepareQueue(out, clients, c.Queue, topic); err != nil {
			return err
		}
	}
	if c.DeadLetterQueue != "" {
		if err := c.addDeadLetterQueue(out, clients, topic); err != nil {
			return err
		}
	}
	subscribed, err := clients.SNS.Subscribe(out.Ctx, &awssns.SubscribeInput{
		TopicArn: &topic, Protocol: &protocol, Endpoint: &endpoint, Attributes: c.Attributes.asMap(), ReturnSubscriptionArn: true,
	})
	if err != nil {
		return topicError(c.Topic, err)
	}
	if strings.HasPrefix(protocol, "http") || strings.HasPrefix(protocol, "email") {
		cmdutil.Remark(out, "The endpoint must confirm the subscription before it receives messages. holdfast topic subscriptions shows the status.")
	}
	return c.WriteResult(out, arnResult{*subscribed.SubscriptionArn}, *subscribed.SubscriptionArn)
}

func (c *topicSubscribe) protocol() (string, error) {
	scheme, _, isURL := strings.Cut(c.Endpoint, "://")
	switch arn, isARN := arns.Parse(c.Endpoint); {
	case (c.Queue == "") == (c.Endpoint == ""):
		return "", cmdutil.UsageError("specify either --queue NAME or --endpoint URL")
	case c.Protocol != "":
		return c.Protocol, nil
	case c.Queue != "":
		return "sqs", nil
	case isURL:
		return strings.ToLower(scheme), nil
	case isARN:
		return arn.Service, nil
	case strings.Contains(c.Endpoint, "@"):
		return "email", nil
	}
	return "", cmdutil.UsageError("invalid endpoint %q: expected an http:// or https:// URL, an email address or an ARN; use --queue for a queue name", c.Endpoint)
}

func isNotFound(err error) bool {
	_, ok := errors.AsType[*snstypes.NotFoundException](err)
	return ok
}

// prepareQueue makes sure that a queue exists and accepts the topic's messages.
func prepareQueue(out *cmdutil.Console, clients *awsclient.Clients, queue, topic string) error {
	if err := checkQueueName(queue); err != nil {
		return err
	}
	allowed, err := clients.PrepareQueue(out.Ctx, queue, topic)
	if err != nil {
		return queueError(queue, err)
	}
	reportAllowed(out, queue, allowed)
	return nil
}

func reportAllowed(out *cmdutil.Console, queue string, topics []string) {
	if len(topics) > 0 {
		cmdutil.Remark(out, fmt.Sprintf("Updated the policy of queue %s to allow messages from %s.", queue, strings.Join(topics, ", ")))
	}
}
