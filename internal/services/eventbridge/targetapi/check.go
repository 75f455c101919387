package targetapi

import (
	"errors"
	"slices"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// Check rejects a parsed target if the cluster's current configuration would make every delivery to it fail. As in AWS,
// a queue, topic, function or bus need not exist yet.
func Check(r *awsapi.Request, t target.Spec) error {
	switch d := target.ParseDestination(t.ARN); {
	case t.Universal.HasDeduplicationID:
	case d.Kind == target.Queue && sqs.IsFIFO(d.Name):
		return checkDeduplication(r, queueKey(d))
	case d.Kind == target.Topic && sns.IsFIFO(d.Name):
		return checkTopicDeduplication(r, sns.TopicKey{Account: d.Account, Name: d.Name})
	}
	return nil
}

func queueKey(d target.Destination) sqs.QueueKey {
	return sqs.QueueKey{Account: d.Account, Name: d.Name}
}

func checkDeduplication(r *awsapi.Request, queue sqs.QueueKey) error {
	found, err := r.Inspect(sqs.GetQueueAttributes{Queue: queue})
	if _, unavailable := errors.AsType[*sqs.Error](err); unavailable {
		return nil
	}
	if err != nil {
		return err
	}
	if !slices.Contains(found.Result.(sqs.GetQueueAttributesResult).Attributes, sqs.Attribute{Name: "ContentBasedDeduplication", Value: "true"}) {
		return invalid("A FIFO queue as a target requires content-based deduplication. Set ContentBasedDeduplication on %s.", queue.Name)
	}
	return nil
}

func checkTopicDeduplication(r *awsapi.Request, topic sns.TopicKey) error {
	found, err := r.Inspect(sns.GetTopicAttributes{Topic: topic})
	if _, unavailable := errors.AsType[*sns.Error](err); unavailable {
		return nil
	}
	if err != nil {
		return err
	}
	if !slices.Contains(found.Result.(sns.GetTopicAttributesResult).Attributes, sns.Attribute{Name: sns.ContentBasedDeduplication, Value: "true"}) {
		return invalid("A FIFO topic requires MessageDeduplicationId in Target.Input, or ContentBasedDeduplication on %s.", topic.Name)
	}
	return nil
}
