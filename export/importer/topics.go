package importer

import (
	"context"
	"fmt"
	"maps"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sns"
	"github.com/aws/aws-sdk-go-v2/service/sns/types"

	"holdfast.internal/export"
	"holdfast.internal/internal/pure/arns"
)

// topic is a topic to be imported.
type topic struct {
	*export.Topic
	name string // display name, also the key in the journal
	line int
	arn  string // ARN on the target broker
}

type subscription struct {
	*export.Subscription
	line int
}

func (im *importer) createTopics(ctx context.Context) (err error) {
	existing := map[string]map[string]string{} // topic ARNs by account and topic name
	for i, t := range im.plan.topics {
		im.Progress("topics created", i, len(im.plan.topics))
		if existing[t.Account] == nil {
			if existing[t.Account], err = listTopics(ctx, im.target.as(t.Account).sns); err != nil {
				return failure(t.line, t.name, err)
			}
		}
		if t.arn = existing[t.Account][t.Topic.Topic]; t.arn != "" {
			im.tellIfForeign(t.name)
		} else if err := im.createTopic(ctx, t); err != nil {
			return failure(t.line, t.name, err)
		}
		if err := im.target.learn(t.Account, t.name, t.arn); err != nil {
			return failure(t.line, t.name, err)
		}
		im.result.Topics++
	}
	return nil
}

// listTopics returns the ARNs of an account's topics, by name.
func listTopics(ctx context.Context, client *sns.Client) (map[string]string, error) {
	arns := map[string]string{}
	for pages := sns.NewListTopicsPaginator(client, nil); pages.HasMorePages(); {
		page, err := pages.NextPage(ctx)
		if err != nil {
			return nil, err
		}
		for _, t := range page.Topics {
			arn := aws.ToString(t.TopicArn)
			arns[arn[strings.LastIndexByte(arn, ':')+1:]] = arn
		}
	}
	return arns, nil
}

func (im *importer) createTopic(ctx context.Context, t *topic) error {
	if err := im.journal.setUnfinished(t.name, true); err != nil {
		return err
	}
	in := &sns.CreateTopicInput{Name: &t.Topic.Topic, Attributes: maps.Clone(t.Attributes), DataProtectionPolicy: optional(t.DataProtectionPolicy)}
	delete(in.Attributes, "Policy")
	for key, value := range t.Tags {
		in.Tags = append(in.Tags, types.Tag{Key: &key, Value: &value})
	}
	made, err := im.target.as(t.Account).sns.CreateTopic(ctx, in)
	if err != nil {
		return err
	}
	t.arn = aws.ToString(made.TopicArn)
	return nil
}

// finishTopics sets the policies of the topics that the import created, now that all account mappings are known.
func (im *importer) finishTopics(ctx context.Context) error {
	for i, t := range im.plan.topics {
		im.Progress("topics processed for Policy", i, len(im.plan.topics))
		var err error
		if policy := t.Attributes["Policy"]; policy != "" && im.journal.get(t.name).Unfinished {
			_, err = im.target.as(t.Account).sns.SetTopicAttributes(ctx, &sns.SetTopicAttributesInput{
				TopicArn: &t.arn, AttributeName: new("Policy"), AttributeValue: new(im.target.rename(policy)),
			})
		}
		if err == nil {
			err = im.journal.setUnfinished(t.name, false)
		}
		if err := im.tolerate(t.line, "Policy of "+t.name, err); err != nil {
			return err
		}
	}
	return nil
}

func (im *importer) subscribe(ctx context.Context) error {
	pending := 0
	for i, s := range im.plan.subscriptions {
		im.Progress("subscriptions created", i, len(im.plan.subscriptions))
		in := &sns.SubscribeInput{
			TopicArn: new(im.target.rename(im.target.from.Topic(arns.Key{Account: s.Account, Name: s.Topic}))),
			Protocol: &s.Protocol, Endpoint: &s.Endpoint, Attributes: maps.Clone(s.Attributes),
		}
		if s.Protocol == "sqs" {
			in.Endpoint = new(im.target.rename(s.Endpoint))
		}
		if policy, ok := s.Attributes["RedrivePolicy"]; ok {
			in.Attributes["RedrivePolicy"] = im.target.rename(policy)
		}
		made, err := im.target.as(s.Owner).sns.Subscribe(ctx, in)
		if err == nil {
			im.result.Subscriptions++
			if aws.ToString(made.SubscriptionArn) == "pending confirmation" {
				pending++
			}
		}
		if err := im.tolerate(s.line, "subscription to "+s.Topic, err); err != nil {
			return err
		}
	}
	if pending > 0 {
		im.Tell(fmt.Sprintf("subscriptions that receive no messages until their endpoints confirm them again: %d", pending))
	}
	return nil
}
