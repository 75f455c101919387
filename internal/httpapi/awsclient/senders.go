package awsclient

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/aws/arn"
	"github.com/aws/aws-sdk-go-v2/service/sns"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"
)

// PrepareQueue checks that a queue exists, which SNS does not check, and ensures that it accepts a topic's messages.
// Unlike AllowTopics, it adds no policy to a queue that needs none.
func (c *Clients) PrepareQueue(ctx context.Context, queue, topicARN string) (allowed []string, err error) {
	current, err := c.QueueAttribute(ctx, queue, types.QueueAttributeNamePolicy)
	if topic, _ := arn.Parse(topicARN); err != nil || c.acceptsOwnTopics(current) && topic.AccountID == c.Account {
		return nil, err
	}
	return c.AllowTopics(ctx, queue, topicARN)
}

// AllowTopics extends a queue's policy so that the topics may send to the queue. It returns the result of TopicsToAllow
// if it changed the policy, and nil otherwise.
func (c *Clients) AllowTopics(ctx context.Context, queue string, topicARNs ...string) (allowed []string, err error) {
	changed, err := c.ChangePolicy(ctx, queue, func(current string) (_ string, err error) {
		if allowed, err = c.TopicsToAllow(ctx, queue, current, topicARNs); err != nil {
			return "", err
		}
		return PolicyAllowingTopics(current, c.QueueARN(queue), allowed)
	})
	if !changed {
		return nil, Cause(err)
	}
	return allowed, nil
}

// TopicsToAllow returns the senders that a queue's policy must allow once topicARNs are added. Giving a queue its first
// policy would lock out the topics and EventBridge rules that could send without one, so in that case the result
// includes their ARNs too.
func (c *Clients) TopicsToAllow(ctx context.Context, queue, currentPolicy string, topicARNs []string) ([]string, error) {
	if !c.acceptsOwnTopics(currentPolicy) {
		return topicARNs, nil
	}
	senders, err := c.Senders(ctx, queue)
	if err != nil {
		return nil, err
	}
	rules, err := c.rulesSendingTo(ctx, queue)
	all := slices.Clone(topicARNs)
	for _, topic := range senders {
		if !slices.Contains(all, topic) {
			all = append(all, topic)
		}
	}
	return append(all, rules...), err
}

func (c *Clients) acceptsOwnTopics(queuePolicy string) bool { return queuePolicy == "" && c.OpenQueues }

// ListSenders maps the ARN of each queue to the account's topics that deliver to it or use it for
// dead letters. It takes a request for each topic and subscription.
func (c *Clients) ListSenders(ctx context.Context) (map[string][]string, error) {
	senders := map[string][]string{}
	for pages := sns.NewListTopicsPaginator(c.SNS, &sns.ListTopicsInput{}); pages.HasMorePages(); {
		page, err := pages.NextPage(ctx)
		if err != nil {
			return nil, err
		}
		for _, topic := range page.Topics {
			if err := c.addSender(ctx, senders, aws.ToString(topic.TopicArn)); err != nil {
				return nil, err
			}
		}
	}
	return senders, nil
}

// addSender records the queues that a topic sends to. It lists subscriptions by topic, because ListSubscriptions omits
// the subscriptions of other accounts.
func (c *Clients) addSender(ctx context.Context, senders map[string][]string, topicARN string) error {
	for pages := sns.NewListSubscriptionsByTopicPaginator(c.SNS, &sns.ListSubscriptionsByTopicInput{TopicArn: &topicARN}); pages.HasMorePages(); {
		page, err := pages.NextPage(ctx)
		if err != nil {
			return err
		}
		for _, s := range page.Subscriptions {
			if !arn.IsARN(aws.ToString(s.SubscriptionArn)) { // the subscription is not confirmed
				continue
			}
			got, err := c.SNS.GetSubscriptionAttributes(ctx, &sns.GetSubscriptionAttributesInput{SubscriptionArn: s.SubscriptionArn})
			if err != nil {
				return err
			}
			for _, target := range []string{aws.ToString(s.Endpoint), DeadLetterTarget(got.Attributes["RedrivePolicy"])} {
				target = c.Scope.Partition.Normalize(target)
				senders[target] = append(senders[target], topicARN)
			}
		}
	}
	return nil
}

// DeadLetterTarget returns the ARN in a RedrivePolicy, or "" if the policy is empty or malformed.
func DeadLetterTarget(redrivePolicy string) string {
	var redrive struct{ DeadLetterTargetArn string }
	_ = json.Unmarshal([]byte(redrivePolicy), &redrive)
	return redrive.DeadLetterTargetArn
}
