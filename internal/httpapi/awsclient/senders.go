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

// PrepareQueue checks that a queue exists, which SNS does not, and makes sure that it accepts the
// messages of a topic. It is AllowTopics, except that a queue which needs no policy gets none.
func (c *Clients) PrepareQueue(ctx context.Context, queue, topicARN string) (allowed []string, err error) {
	current, err := c.QueueAttribute(ctx, queue, types.QueueAttributeNamePolicy)
	if topic, _ := arn.Parse(topicARN); err != nil || c.acceptsOwnTopics(current) && topic.AccountID == c.Account {
		return nil, err
	}
	return c.AllowTopics(ctx, queue, topicARN)
}

// AllowTopics extends a queue's policy so that the topics may send to the queue. If it had to, it
// returns TopicsToAllow.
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

// TopicsToAllow returns the topics that a queue's next policy must allow in order to add topicARNs.
// A first policy locks out the topics that have needed none, so it must name them too. For the same
// reason, the result then has the ARNs of EventBridge rules.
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

// addSender lists by topic, because ListSubscriptions omits the subscriptions of other accounts.
func (c *Clients) addSender(ctx context.Context, senders map[string][]string, topicARN string) error {
	for pages := sns.NewListSubscriptionsByTopicPaginator(c.SNS, &sns.ListSubscriptionsByTopicInput{TopicArn: &topicARN}); pages.HasMorePages(); {
		page, err := pages.NextPage(ctx)
		if err != nil {
			return err
		}
		for _, s := range page.Subscriptions {
			if !arn.IsARN(aws.ToString(s.SubscriptionArn)) { // it is not confirmed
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
