package awsclient

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws/arn"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"holdfast.internal/policy"
)

const policyAttribute = string(types.QueueAttributeNamePolicy)

// QueueAttribute returns one attribute of a queue, or "" if it is not set.
func (c *Clients) QueueAttribute(ctx context.Context, queue string, name types.QueueAttributeName) (string, error) {
	got, err := c.SQS.GetQueueAttributes(ctx, &sqs.GetQueueAttributesInput{QueueUrl: &queue, AttributeNames: []types.QueueAttributeName{name}})
	if err != nil {
		return "", Cause(err)
	}
	return got.Attributes[string(name)], nil
}

// AllowTopics extends a queue's policy so that the topics may send to the queue, and reports whether
// it had to. SQS has no conditional write, so a concurrent change of the same policy can be lost.
func (c *Clients) AllowTopics(ctx context.Context, queue string, topicARNs ...string) (changed bool, err error) {
	current, err := c.QueueAttribute(ctx, queue, types.QueueAttributeNamePolicy)
	if err != nil {
		return false, err
	}
	wanted, err := PolicyAllowingTopics(current, c.QueueARN(queue), topicARNs)
	if err != nil || wanted == current {
		return false, err
	}
	_, err = c.SQS.SetQueueAttributes(ctx, &sqs.SetQueueAttributesInput{QueueUrl: &queue, Attributes: map[string]string{policyAttribute: wanted}})
	return err == nil, Cause(err)
}

// PolicyAllowingTopics returns a queue policy, which may be empty, with one more statement for the
// topics that it does not allow yet. If it allows all of them, it is returned unchanged.
func PolicyAllowingTopics(current, queueARN string, topicARNs []string) (string, error) {
	missing := deniedTopics(current, queueARN, topicARNs)
	if len(missing) == 0 {
		return current, nil
	}
	extended := policy.AdmitTopics(current, queueARN, missing)
	if _, err := policy.Parse(extended); err != nil {
		return "", fmt.Errorf("cannot add a statement to the queue policy: %w", err)
	}
	if denied := deniedTopics(extended, queueARN, missing); len(denied) > 0 {
		return "", fmt.Errorf("a Deny statement in the queue policy blocks topic %s; edit the policy", denied[0])
	}
	return extended, nil
}

// deniedTopics lists the topics that a policy does not allow, by the rules of the latest state version.
func deniedTopics(text, queueARN string, topicARNs []string) (denied []string) {
	document, _ := policy.Parse(text) // nil allows nothing
	for _, topic := range topicARNs {
		parsed, _ := arn.Parse(topic) // an invalid ARN has no account for a condition to match
		allowed, _ := document.AllowsSend(queueARN, topic, parsed.AccountID, time.Now().UnixMilli(), math.MaxUint32)
		if !allowed && !slices.Contains(denied, topic) {
			denied = append(denied, topic)
		}
	}
	return denied
}
