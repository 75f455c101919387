package queuecmd

import (
	"cmp"
	"fmt"
	"strings"

	awssns "github.com/aws/aws-sdk-go-v2/service/sns"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/httpapi/awsclient"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/sns"
)

// topicFlags is embedded in the commands that call the SNS API.
type topicFlags struct {
	adminclient.OneNode
	cmdutil.JSONFlag
	Account string `placeholder:"ID" help:"Account to act in (default: the account in the ARN, your user's account, or the cluster's default account)."`
}

// clients returns the SDK clients for a topic name, or for the ARN of a topic or subscription.
func (c *topicFlags) clients(out *cmdutil.Console, topic string) (*awsclient.Clients, error) {
	arn, _ := arns.Parse(topic)
	return adminclient.AWSClients(out, c.Admin, cmp.Or(c.Account, arn.Account))
}

// arnResult is the JSON output of topic create, subscribe and set.
type arnResult struct {
	ARN string `json:"arn"`
}

// topicARN converts a topic name or ARN to an ARN in the cluster's partition, which is the form that policies require.
func topicARN(clients *awsclient.Clients, topic string) string {
	if strings.HasPrefix(topic, "arn:") {
		return clients.Scope.Partition.Normalize(topic)
	}
	return clients.TopicARN(topic)
}

// topicError wraps the error of an SNS request with the name of the topic.
func topicError(name string, err error) error {
	return fmt.Errorf("topic %s: %w", name, awsclient.Cause(err))
}

// subscriptionAttribute returns the name of the first attribute that only subscriptions have, or "".
func subscriptionAttribute(attributes attributeArgs) string {
	for _, a := range attributes {
		name := sns.AttributeName(a.name)
		if name != sns.DeliveryPolicy && sns.ValidateSubscriptionAttributes([]sns.Attribute{{Name: name}}) == nil {
			return a.name
		}
	}
	return ""
}

type topicCreate struct {
	topicFlags
	Name       string        `arg:"" help:"Name of the topic. A name that ends in .fifo creates a FIFO topic."`
	Attributes attributeArgs `arg:"" optional:"" name:"name=value" help:"SNS topic attributes, such as DisplayName=Orders."`
}

func (c *topicCreate) Run(out *cmdutil.Console) error {
	if name := subscriptionAttribute(c.Attributes); name != "" {
		return cmdutil.UsageError("%s is a subscription attribute: pass it to holdfast topic subscribe", name)
	}
	clients, err := adminclient.AWSClients(out, c.Admin, c.Account)
	if err != nil {
		return err
	}
	if sns.IsFIFO(c.Name) {
		c.Attributes.setDefault("FifoTopic", "true")
	}
	created, err := clients.SNS.CreateTopic(out.Ctx, &awssns.CreateTopicInput{Name: &c.Name, Attributes: c.Attributes.asMap()})
	if err != nil {
		return topicError(c.Name, err)
	}
	return c.WriteResult(out, arnResult{*created.TopicArn}, *created.TopicArn)
}

type topicSet struct {
	topicFlags
	Target string `arg:"" complete:"topics" help:"Topic name, topic ARN or subscription ARN."`
	subscriptionChange
}

// Help returns the text that kong shows below the command's summary.
func (*topicSet) Help() string {
	return "SNS sets one attribute per request. The attributes are set in the order given, and the command stops at the first error."
}

func (c *topicSet) Run(out *cmdutil.Console) error {
	isSubscription := admin.IsSubscriptionARN(c.Target)
	switch name := subscriptionAttribute(c.Attributes); {
	case len(c.Attributes) == 0 && c.DeadLetterQueue == "":
		return cmdutil.UsageError("nothing to change: specify NAME=VALUE or --dead-letter-queue")
	case c.DeadLetterQueue != "" && !isSubscription:
		return cmdutil.UsageError("--dead-letter-queue requires a subscription ARN: holdfast topic subscriptions TOPIC lists the ARNs")
	case name != "" && !isSubscription:
		return cmdutil.UsageError("%s is a subscription attribute and requires a subscription ARN: holdfast topic subscriptions TOPIC lists the ARNs", name)
	}
	clients, err := c.clients(out, c.Target)
	if err != nil {
		return err
	}
	arn := topicARN(clients, c.Target)
	if c.DeadLetterQueue != "" {
		if _, err := clients.SNS.GetSubscriptionAttributes(out.Ctx, &awssns.GetSubscriptionAttributesInput{SubscriptionArn: &arn}); isNotFound(err) {
			return fmt.Errorf("subscription %s: %w", arn, awsclient.Cause(err))
		}
		if err := c.addDeadLetterQueue(out, clients, arn[:strings.LastIndex(arn, ":")]); err != nil {
			return err
		}
	}
	for _, a := range c.Attributes {
		if isSubscription {
			_, err = clients.SNS.SetSubscriptionAttributes(out.Ctx,
				&awssns.SetSubscriptionAttributesInput{SubscriptionArn: &arn, AttributeName: &a.name, AttributeValue: &a.value})
		} else {
			_, err = clients.SNS.SetTopicAttributes(out.Ctx, &awssns.SetTopicAttributesInput{TopicArn: &arn, AttributeName: &a.name, AttributeValue: &a.value})
		}
		if err != nil {
			return fmt.Errorf("set %s of %s: %w", a.name, c.Target, awsclient.Cause(err))
		}
	}
	return c.WriteResult(out, arnResult{arn}, "updated "+arn)
}
