package resources

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/aws/aws-sdk-go-v2/aws"
	awssns "github.com/aws/aws-sdk-go-v2/service/sns"
	"github.com/aws/aws-sdk-go-v2/service/sns/types"

	"holdfast.internal/sns"
)

func (a *applier) applyTopic(ctx context.Context, t *topic, o *outcome) error {
	input := &awssns.GetTopicAttributesInput{TopicArn: aws.String(a.TopicARN(t.name))}
	have, err := a.SNS.GetTopicAttributes(ctx, input)
	if is[*types.NotFoundException](err) {
		createErr := a.createTopic(ctx, t)
		if !isRejection(createErr) {
			o.created, o.done = createErr == nil, createErr == nil
			return createErr
		}
		if have, err = a.SNS.GetTopicAttributes(ctx, input); is[*types.NotFoundException](err) { // if the topic exists now, another client has just created it
			return createErr
		}
	}
	if err != nil {
		return err
	}
	for _, d := range differences(have.Attributes, t.attributes) {
		err := a.write(o, []Difference{d}, func() error {
			_, err := a.SNS.SetTopicAttributes(ctx, &awssns.SetTopicAttributesInput{
				TopicArn: input.TopicArn, AttributeName: &d.Name, AttributeValue: aws.String(wireValue(d)),
			})
			return err
		})
		if err != nil {
			return err
		}
	}
	err = a.tagTopic(ctx, t, o)
	o.done = err == nil
	return err
}

// wireValue returns the value to send for an SNS attribute. Removing ArchivePolicy or RedrivePolicy takes "{}".
func wireValue(d Difference) string {
	if name := sns.AttributeName(d.Name); name == sns.ArchivePolicy || name == sns.RedrivePolicy {
		return cmp.Or(d.To, "{}")
	}
	return d.To
}

func (a *applier) createTopic(ctx context.Context, t *topic) error {
	if a.DryRun {
		return nil
	}
	attributes := withoutEmpty(t.attributes)
	if sns.IsFIFO(t.name) {
		attributes[string(sns.FifoTopic)] = "true"
	}
	_, err := a.SNS.CreateTopic(ctx, &awssns.CreateTopicInput{Name: &t.name, Attributes: attributes, Tags: t.tagList()})
	return err
}

// withoutEmpty copies attributes without the empty values, which mean removal and do not apply to a new resource.
func withoutEmpty(attributes map[string]string) map[string]string {
	set := maps.Clone(attributes)
	maps.DeleteFunc(set, func(_, value string) bool { return value == "" })
	return set
}

func (t *topic) tagList() (tags []types.Tag) {
	for _, key := range slices.Sorted(maps.Keys(t.tags)) {
		tags = append(tags, types.Tag{Key: &key, Value: aws.String(t.tags[key])})
	}
	return tags
}

func (a *applier) tagTopic(ctx context.Context, t *topic, o *outcome) error {
	if len(t.tags) == 0 {
		return nil
	}
	arn := a.TopicARN(t.name)
	listed, err := a.SNS.ListTagsForResource(ctx, &awssns.ListTagsForResourceInput{ResourceArn: &arn})
	if err != nil {
		return err
	}
	have := map[string]string{}
	for _, tag := range listed.Tags {
		have[aws.ToString(tag.Key)] = aws.ToString(tag.Value)
	}
	return a.write(o, tagDifferences(have, t.tags), func() error {
		_, err := a.SNS.TagResource(ctx, &awssns.TagResourceInput{ResourceArn: &arn, Tags: t.tagList()})
		return err
	})
}
