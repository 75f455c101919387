package awsclient

import (
	"context"
	"crypto/sha256"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws/arn"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"
	smithyhttp "github.com/aws/smithy-go/transport/http"

	"holdfast.internal/policy"
)

const (
	policyAttribute = string(types.QueueAttributeNamePolicy)

	// IfPolicyHeader makes a SetQueueAttributes that sets only the Policy conditional. Its value is the
	// PolicyDigest of the policy that the caller has read. The API port ignores it.
	IfPolicyHeader = "X-Holdfast-If-Policy"

	// policyAttempts bounds the retries of ChangePolicy. Each failed attempt means that another writer has succeeded.
	policyAttempts = 20
)

// QueueAttribute returns one attribute of a queue, or "" if it is not set.
func (c *Clients) QueueAttribute(ctx context.Context, queue string, name types.QueueAttributeName) (string, error) {
	got, err := c.SQS.GetQueueAttributes(ctx, &sqs.GetQueueAttributesInput{QueueUrl: &queue, AttributeNames: []types.QueueAttributeName{name}})
	if err != nil {
		return "", Cause(err)
	}
	return got.Attributes[string(name)], nil
}

// ChangePolicy replaces a queue's policy with the result of change, and reports whether the policy changed. The write
// is a compare-and-swap: if another client changes the policy in between, change runs again.
func (c *Clients) ChangePolicy(ctx context.Context, queue string, change func(current string) (string, error)) (changed bool, err error) {
	var (
		replaced string
		failure  error
	)
	for range policyAttempts {
		got, err := c.SQS.GetQueueAttributes(ctx, &sqs.GetQueueAttributesInput{
			QueueUrl: &queue, AttributeNames: []types.QueueAttributeName{types.QueueAttributeNamePolicy},
		})
		if err != nil {
			return false, err
		}
		current := got.Attributes[policyAttribute]
		if failure != nil && current == replaced { // the policy is unchanged, so the write did not fail from a conflict
			break
		}
		wanted, err := change(current)
		if err != nil || wanted == current {
			return false, err
		}
		input := &sqs.SetQueueAttributesInput{QueueUrl: &queue, Attributes: map[string]string{policyAttribute: wanted}}
		condition := sqs.WithAPIOptions(smithyhttp.SetHeaderValue(IfPolicyHeader, PolicyDigest(current)))
		if _, failure = c.SQS.SetQueueAttributes(ctx, input, condition); failure == nil {
			return true, nil
		}
		replaced = current
	}
	return false, failure
}

// PolicyDigest returns the SHA-256 of a queue policy's text. The text is empty for a queue without a policy.
func PolicyDigest(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text))) }

// PolicyAllowingTopics extends a queue policy, which may be empty, to allow the topics in senderARNs. A policy that
// already allows them all is returned unchanged. If the policy is empty, the result also allows the EventBridge rules
// that TopicsToAllow added to senderARNs.
func PolicyAllowingTopics(current, queueARN string, senderARNs []string) (string, error) {
	var topicARNs, ruleARNs []string
	for _, source := range senderARNs {
		if current == "" && isRule(source) {
			ruleARNs = append(ruleARNs, source)
		} else {
			topicARNs = append(topicARNs, source)
		}
	}
	if len(ruleARNs) > 0 {
		current = policyAllowingRules(queueARN, ruleARNs)
	}
	missing := deniedTopics(current, queueARN, topicARNs, false)
	if len(missing) == 0 {
		return current, nil
	}
	extended := admit(current, queueARN, missing)
	if _, err := policy.Parse(extended); err != nil {
		return "", fmt.Errorf("cannot add a statement to the queue policy: %w", err)
	}
	if denied := deniedTopics(extended, queueARN, missing, true); len(denied) > 0 {
		return "", fmt.Errorf("a Deny statement in the queue policy blocks topic %s; edit the policy", denied[0])
	}
	return extended, nil
}

// deniedTopics returns the topics that a policy might deny or, if certain is set, definitely denies. A client cannot
// always be sure, because it knows neither the queue's tags nor whether the policy is a legacy policy.
func deniedTopics(text, queueARN string, topicARNs []string, certain bool) (denied []string) {
	document, _ := policy.Parse(text) // a nil document allows nothing
	if certain && document.DependsOnTags() {
		return nil
	}
	now := time.Now().UnixMilli() //nolint:forbidigo // a client has no cluster time
	for _, topic := range topicARNs {
		parsed, _ := arn.Parse(topic) // an invalid ARN has no account for a condition to match
		current, _ := document.AllowsSend(queueARN, topic, parsed.AccountID, now, math.MaxUint32)
		legacy, _ := document.Legacy().AllowsSend(queueARN, topic, parsed.AccountID, now, math.MaxUint32)
		if (!current && !legacy || !certain && current != legacy) && !slices.Contains(denied, topic) {
			denied = append(denied, topic)
		}
	}
	return denied
}
