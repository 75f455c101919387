package queuecmd

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	awssqs "github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"holdfast.internal/httpapi/words"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/httpapi/awsclient"
	"holdfast.internal/sqs"
)

// defaultMaxReceives is the default maxReceiveCount, the lowest value that holdfast doctor does not flag.
const defaultMaxReceives = 5

const redriveAttribute = string(sqs.RedrivePolicyAttribute)

// queueChange holds the arguments that queue create and queue set share.
type queueChange struct {
	oneQueue
	Attributes      attributeArgs `arg:"" optional:"" name:"name=value" help:"SQS queue attributes, such as VisibilityTimeout=60."`
	DeadLetterQueue string        `env:"-" placeholder:"NAME" help:"Move messages that keep failing to this existing queue (sets RedrivePolicy)."`
	MaxReceiveCount *int          `env:"-" placeholder:"N" help:"Number of receives before a message is dead-lettered (default: the current value, or 5)."`
	AllowTopic      []string      `env:"-" placeholder:"TOPIC" help:"Add a queue policy statement that allows this topic (name or ARN) to send. Repeatable."`
}

// queueResult is the JSON output of queue create and queue set.
type queueResult struct {
	Account string `json:"account"`
	Name    string `json:"name"`
	ARN     string `json:"arn"`
	URL     string `json:"url,omitempty"`
}

func (c *queueChange) changesRedrivePolicy() bool {
	return c.DeadLetterQueue != "" || c.MaxReceiveCount != nil
}

// Validate checks the flags. Kong calls it after parsing.
func (c *queueChange) Validate() error {
	if c.changesRedrivePolicy() && c.Attributes.has(redriveAttribute) {
		return errors.New("RedrivePolicy cannot be combined with --dead-letter-queue or --max-receive-count")
	}
	return nil
}

// addRedrivePolicy builds RedrivePolicy from the dead-letter flags. Omitted values are taken from the current policy.
func (c *queueChange) addRedrivePolicy(clients *awsclient.Clients, current string) error {
	policy := struct {
		Target   string      `json:"deadLetterTargetArn"`
		Receives json.Number `json:"maxReceiveCount"`
	}{Receives: json.Number(fmt.Sprint(defaultMaxReceives))}
	if current != "" {
		if err := json.Unmarshal([]byte(current), &policy); err != nil {
			return fmt.Errorf("decode the current RedrivePolicy: %w", err)
		}
	}
	if c.DeadLetterQueue != "" {
		if err := checkQueueName(c.DeadLetterQueue); err != nil {
			return err
		}
		policy.Target = clients.QueueARN(c.DeadLetterQueue)
	}
	if c.MaxReceiveCount != nil {
		policy.Receives = json.Number(fmt.Sprint(*c.MaxReceiveCount))
	}
	if policy.Target == "" {
		return cmdutil.UsageError("--max-receive-count requires --dead-letter-queue, because queue %s has no dead-letter queue", c.Name)
	}
	c.Attributes.setDefault(redriveAttribute, fmt.Sprintf(`{"deadLetterTargetArn":%q,"maxReceiveCount":%s}`, policy.Target, policy.Receives))
	return nil
}

// attributeError appends the range of valid values to AWS's error message for an invalid attribute value.
func (c *queueChange) attributeError(err error) error {
	err = queueError(c.Name, err)
	for _, a := range c.Attributes {
		if name := sqs.AttributeName(a.name); !sqs.IsDocument(name) && strings.HasSuffix(err.Error(), words.SQS(sqs.InvalidValue(name))) {
			return fmt.Errorf("%w Expected %s", err, sqs.ExpectedValue(name))
		}
	}
	return err
}

// finish applies --allow-topic and prints the result.
func (c *queueChange) finish(out *cmdutil.Console, clients *awsclient.Clients, url, text string) error {
	if len(c.AllowTopic) > 0 {
		topics := make([]string, len(c.AllowTopic))
		for i, topic := range c.AllowTopic {
			topics[i] = topicARN(clients, topic)
		}
		allowed, err := clients.AllowTopics(out.Ctx, c.Name, topics...)
		if err != nil {
			return queueError(c.Name, fmt.Errorf("--allow-topic: %w", err))
		}
		reportAllowed(out, c.Name, allowed)
	}
	return c.WriteResult(out, queueResult{clients.Account, c.Name, clients.QueueARN(c.Name), url}, text)
}

type queueCreate struct{ queueChange }

// Help returns the text that kong shows below the command's summary.
func (*queueCreate) Help() string {
	return "A name that ends in .fifo creates a FIFO queue. The command also succeeds if the queue already exists with the same attributes."
}

func (c *queueCreate) Run(out *cmdutil.Console) error {
	clients, err := c.clients(out)
	if err != nil {
		return err
	}
	if sqs.IsFIFO(c.Name) {
		c.Attributes.setDefault(string(sqs.FifoQueue), "true")
	}
	if c.changesRedrivePolicy() {
		if err := c.addRedrivePolicy(clients, ""); err != nil {
			return err
		}
	}
	created, err := clients.SQS.CreateQueue(out.Ctx, &awssqs.CreateQueueInput{QueueName: &c.Name, Attributes: c.Attributes.asMap()})
	if _, exists := errors.AsType[*types.QueueNameExists](err); exists {
		return fmt.Errorf("%w; use holdfast queue set to change it", queueError(c.Name, err))
	}
	if err != nil {
		return c.attributeError(err)
	}
	return c.finish(out, clients, *created.QueueUrl, *created.QueueUrl)
}

type queueSet struct{ queueChange }

// Help returns the text that kong shows below the command's summary.
func (*queueSet) Help() string {
	return "Attributes that you do not name keep their values. An empty value removes a policy, as in RedrivePolicy=."
}

func (c *queueSet) Run(out *cmdutil.Console) error {
	if len(c.Attributes) == 0 && !c.changesRedrivePolicy() && len(c.AllowTopic) == 0 {
		return cmdutil.UsageError("nothing to change: specify NAME=VALUE, --dead-letter-queue, --max-receive-count or --allow-topic")
	}
	clients, err := c.clients(out)
	if err != nil {
		return err
	}
	if c.changesRedrivePolicy() {
		current, err := clients.QueueAttribute(out.Ctx, c.Name, types.QueueAttributeNameRedrivePolicy)
		if err != nil {
			return queueError(c.Name, err)
		}
		if err := c.addRedrivePolicy(clients, current); err != nil {
			return err
		}
	}
	if len(c.Attributes) > 0 {
		input := &awssqs.SetQueueAttributesInput{QueueUrl: &c.Name, Attributes: c.Attributes.asMap()}
		if _, err := clients.SQS.SetQueueAttributes(out.Ctx, input); err != nil {
			return c.attributeError(err)
		}
	}
	return c.finish(out, clients, "", "updated queue "+c.Name)
}
