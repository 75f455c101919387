package resources

import (
	"context"
	"maps"
	"slices"
	"strconv"
	"time"

	awssqs "github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"holdfast.internal/sqs"
)

const (
	policyAttribute  = string(sqs.Policy)
	redriveAttribute = string(sqs.RedrivePolicyAttribute)
	pauseAttribute   = string(sqs.PausedUntil)
)

// hasElapsed reports whether a value of PausedUntil is a time in the past.
func hasElapsed(pausedUntil string) bool {
	end, err := strconv.ParseInt(pausedUntil, 10, 64)
	return err == nil && end != 0 && end <= time.Now().Unix() //nolint:forbidigo // a client of the API has no cluster time
}

func (q *queue) hasRedrivePolicy() bool {
	_, given := q.attributes[redriveAttribute]
	return given || q.deadLetter != nil
}

// applyQueue applies everything but the RedrivePolicy.
func (a *applier) applyQueue(ctx context.Context, q *queue, o *outcome) error {
	want := maps.Clone(q.attributes)
	delete(want, redriveAttribute)
	if hasElapsed(want[pauseAttribute]) { // an old end time must not resume a queue that was paused again since
		delete(want, pauseAttribute)
	}
	have, err := a.queueAttributes(ctx, q.name)
	if is[*types.QueueDoesNotExist](err) {
		if err = a.createQueue(ctx, q, want); !is[*types.QueueNameExists](err) {
			o.created, o.done = err == nil, err == nil && !q.hasRedrivePolicy()
			return err
		}
		have, err = a.queueAttributes(ctx, q.name) // another client has just created the queue
	}
	if err != nil {
		return err
	}
	o.redrivePolicy = have[redriveAttribute]
	if err := a.setQueueAttributes(ctx, q, o, have, want); err != nil {
		return err
	}
	if err := a.admitSenders(ctx, q, o, have[policyAttribute]); err != nil {
		return err
	}
	if err := a.tagQueue(ctx, q, o); err != nil {
		return err
	}
	o.done = !q.hasRedrivePolicy()
	return nil
}

func (a *applier) createQueue(ctx context.Context, q *queue, want map[string]string) error {
	attributes := withoutEmpty(want)
	if sqs.IsFIFO(q.name) {
		attributes[string(sqs.FifoQueue)] = "true"
	}
	if len(a.declaredSenders(q)) > 0 {
		var err error
		if attributes[policyAttribute], err = a.policyFor(ctx, q, ""); err != nil {
			return err
		}
	}
	if a.DryRun {
		return nil
	}
	_, err := a.SQS.CreateQueue(ctx, &awssqs.CreateQueueInput{QueueName: &q.name, Attributes: attributes, Tags: q.tags})
	return err
}

func (a *applier) applyRedrivePolicy(ctx context.Context, q *queue, o *outcome) error {
	want := map[string]string{redriveAttribute: q.attributes[redriveAttribute]}
	if d := q.deadLetter; d != nil {
		want[redriveAttribute] = d.policy(a.QueueARN(d.queue))
	}
	err := a.setQueueAttributes(ctx, q, o, map[string]string{redriveAttribute: o.redrivePolicy}, want)
	o.done = err == nil
	return err
}

func (a *applier) queueAttributes(ctx context.Context, name string) (map[string]string, error) {
	out, err := a.SQS.GetQueueAttributes(ctx, &awssqs.GetQueueAttributesInput{
		QueueUrl: &name, AttributeNames: []types.QueueAttributeName{types.QueueAttributeNameAll},
	})
	if err != nil {
		return nil, err
	}
	return out.Attributes, nil
}

func (a *applier) setQueueAttributes(ctx context.Context, q *queue, o *outcome, have, want map[string]string) error {
	found := slices.DeleteFunc(differences(have, want), func(d Difference) bool { // the API hides attributes that are not in effect
		switch sqs.AttributeName(d.Name) {
		case sqs.InFlightLimit, sqs.ParkAfterReceives, sqs.PausedUntil:
			return d.From == "" && d.To == "0"
		case sqs.KmsDataKeyReusePeriodSeconds:
			return d.From == "" && want[string(sqs.KmsMasterKeyID)] == ""
		}
		return false
	})
	return a.write(o, found, func() error {
		changed := map[string]string{}
		for _, d := range found {
			changed[d.Name] = d.To
		}
		_, err := a.SQS.SetQueueAttributes(ctx, &awssqs.SetQueueAttributesInput{QueueUrl: &q.name, Attributes: changed})
		return err
	})
}

func (a *applier) tagQueue(ctx context.Context, q *queue, o *outcome) error {
	if len(q.tags) == 0 {
		return nil
	}
	have, err := a.SQS.ListQueueTags(ctx, &awssqs.ListQueueTagsInput{QueueUrl: &q.name})
	if err != nil {
		return err
	}
	return a.write(o, tagDifferences(have.Tags, q.tags), func() error {
		_, err := a.SQS.TagQueue(ctx, &awssqs.TagQueueInput{QueueUrl: &q.name, Tags: q.tags})
		return err
	})
}
