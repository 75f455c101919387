// Package universal reads the Input of a schedule's universal target, which is a SendMessage or Publish request in JSON.
// It runs outside the state machine: the API resolves the destination once, and the leader builds each message.
package universal

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"holdfast.internal/httpapi/awsjson"
	"holdfast.internal/httpapi/draft"
	"holdfast.internal/httpapi/wire"
	"holdfast.internal/httpapi/words"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/services/sqs/sqsdraft"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// ErrInput is wrapped by every error of this package. The errors are sentences meant for the client.
var ErrInput = errors.New("Target.Input is not a valid request for the universal target")

func invalid(format string, args ...any) error {
	return fmt.Errorf("%w. Reason: %s.", ErrInput, strings.TrimSuffix(fmt.Sprintf(format, args...), ".")) //nolint:revive,staticcheck // an API message
}

// members lists the top-level members of each operation's request. Others are rejected, so that a typo is noticed.
var members = map[string][]string{
	target.SendMessage: {"QueueUrl", "MessageBody", "DelaySeconds", "MessageAttributes", "MessageSystemAttributes", "MessageGroupId", "MessageDeduplicationId"},
	target.Publish:     {"TopicArn", "TargetArn", "Message", "Subject", "MessageStructure", "MessageAttributes", "MessageGroupId", "MessageDeduplicationId"},
}

// Supports reports whether an ARN names a supported universal target.
func Supports(arn string) bool {
	a, ok := arns.Parse(arn)
	return ok && a.Service == target.Scheduler && a.Region == "" && a.Account == "" && members[a.Resource] != nil
}

func parse(operation, input string) (wire.Input, error) {
	var given map[string]json.RawMessage
	if err := json.Unmarshal([]byte(input), &given); err != nil || given == nil {
		return nil, invalid("expected a JSON object with the members of the request")
	}
	for _, name := range slices.Sorted(maps.Keys(given)) {
		if !slices.Contains(members[operation], name) {
			return nil, invalid("the member %.64q is not one of %s", name, strings.Join(members[operation], ", "))
		}
		if (name == "Message" || name == "MessageBody") && given[name][0] != '"' {
			return nil, invalid("%s must be a string. To send JSON, encode it as a string", name)
		}
	}
	in, err := new(awsjson.Document).Parse([]byte(input))
	if err != nil {
		return nil, invalid("%v", err)
	}
	return in, nil
}

// Resolve returns the ARN of the queue or topic that the input of a supported target names, and the options that are
// the same for all occurrences. The region and account are the schedule's. The ARN has the partition of the target's.
func Resolve(arn, input, region, account string) (destination string, u target.Universal, _ error) {
	a, _ := arns.Parse(arn)
	// This is the only variable that can be valid JSON outside a string. The others remain, so no destination can vary.
	in, err := parse(a.Resource, strings.ReplaceAll(input, "<aws.scheduler.attempt-number>", "1"))
	if err != nil {
		return "", u, err
	}
	var d arns.ARN
	if a.Resource == target.SendMessage {
		d, err = queueOf(in, region, account)
	} else {
		d, err = topicOf(in)
	}
	delay, delayed := in.Int("DelaySeconds") // Message checks the range
	_, named := in.Text("MessageDeduplicationId")
	u = target.Universal{Set: true, HasDeduplicationID: named, HasDelay: delayed, DelaySeconds: uint16(delay)}
	return strings.Join([]string{"arn", a.Partition, d.Service, d.Region, d.Account, d.Resource}, ":"), u, err
}

func queueOf(in wire.Input, region, account string) (arns.ARN, error) {
	url, _ := in.Text("QueueUrl")
	queue, ok := sqsdraft.ParseQueueURL(url)
	if !ok {
		return arns.ARN{}, invalid("QueueUrl must be the URL of a queue")
	}
	if queue.Account != "" {
		account = queue.Account
	}
	return arns.ARN{Service: "sqs", Region: region, Account: account, Resource: queue.Name}, nil
}

func topicOf(in wire.Input) (arns.ARN, error) {
	topicARN, _ := in.Text("TopicArn")
	targetARN, _ := in.Text("TargetArn")
	arn := topicARN + targetARN
	if topicARN != "" && targetARN != "" || target.ParseDestination(arn).Kind != target.Topic {
		return arns.ARN{}, invalid("either TopicArn or TargetArn must be the ARN of a topic")
	}
	a, _ := arns.Parse(arn)
	return a, nil
}

// Message validates an input whose variables have been replaced, as SendMessage or Publish would, and returns the
// payload for the destination that Resolve returned.
func Message(destination, input string) ([]byte, error) {
	d := target.ParseDestination(destination)
	operation, read := target.SendMessage, readSend
	if d.Kind == target.Topic {
		operation, read = target.Publish, readPublish
	}
	in, err := parse(operation, input)
	if err != nil {
		return nil, err
	}
	m, err := read(in, d.Name)
	if in.Err() != nil {
		err = invalid("%v", in.Err())
	}
	if err != nil {
		return nil, err
	}
	return sns.AppendMessage(nil, &m), nil
}

func readSend(in wire.Input, queue string) (sns.Message, error) {
	d := sqsdraft.Read(in)
	if err := d.Validate(sqs.IsFIFO(queue)); err != nil {
		return sns.Message{}, invalid("%s", words.SQS(err))
	}
	c := &d.Content
	m := sns.Message{Text: c.Body, GroupID: c.GroupID, DeduplicationID: c.DeduplicationID}
	if len(d.System) > 0 {
		m.TraceHeader = string(d.System[0].Value)
	}
	for _, a := range c.Attributes {
		m.Attributes = append(m.Attributes, sns.MessageAttribute(a))
	}
	return m, nil
}

func readPublish(in wire.Input, topic string) (sns.Message, error) {
	var missing []string
	d := draft.Read(in, sns.Message{}, "", func(member string) { missing = append(missing, member) })
	if len(missing) > 0 {
		return sns.Message{}, invalid("%s is required", missing[0])
	}
	const contentBased = true // the topic's setting is checked at each delivery
	for _, err := range []*sns.Error{d.Failure, d.Refusal, sns.CheckIDs(sns.TopicKey{Name: topic}, contentBased, d.Message.GroupID, d.Message.DeduplicationID)} {
		if err != nil {
			return sns.Message{}, invalid("%s", words.SNS(err))
		}
	}
	return d.Message, nil
}
