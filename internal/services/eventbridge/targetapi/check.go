package targetapi

import (
	"errors"
	"slices"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// Check rejects a parsed target if the cluster's current configuration would make every delivery to it fail. As in AWS,
// a queue, topic, function or bus need not exist yet.
func Check(r *awsapi.Request, t target.Spec) error {
	switch d := target.ParseDestination(t.ARN); {
	case t.Universal.HasDeduplicationID:
	case d.Kind == target.Function:
		return requireURL(r, t.ARN)
	case d.Kind == target.Queue && sqs.IsFIFO(d.Name):
		return requireDeduplication(r, sqs.GetQueueAttributes{Queue: queueKey(d)},
			invalid("A FIFO queue as a target requires content-based deduplication. Set ContentBasedDeduplication on %s.", d.Name))
	case d.Kind == target.Topic && sns.IsFIFO(d.Name):
		return requireDeduplication(r, sns.GetTopicAttributes{Topic: sns.TopicKey{Account: d.Account, Name: d.Name}},
			invalid("A FIFO topic requires MessageDeduplicationId in Target.Input, or ContentBasedDeduplication on %s.", d.Name))
	}
	return nil
}

// requireURL rejects a created function that no entry of the lambda setting serves.
func requireURL(r *awsapi.Request, arn string) error {
	f, err := awsapi.FindFunction(r, arn)
	if err == nil && f.Created && !f.HasURL() {
		return invalid("The function %s has no URL, and a qualifier other than $LATEST needs its own. "+
			"Remove the qualifier, or ask an operator to run: holdfast function bind %s/%s URL", f.Name, f.Account, f.Name)
	}
	return err
}

func queueKey(d target.Destination) sqs.QueueKey {
	return sqs.QueueKey{Account: d.Account, Name: d.Name}
}

// requireDeduplication returns rejection if a query finds a queue or topic without content-based deduplication.
func requireDeduplication(r *awsapi.Request, query raftfsm.Command, rejection error) error {
	found, err := r.Inspect(query)
	if _, unavailable := errors.AsType[awsapi.ServiceError](err); unavailable {
		return nil
	}
	if err != nil {
		return err
	}
	enabled := false
	switch result := found.Result.(type) {
	case sqs.GetQueueAttributesResult:
		enabled = slices.Contains(result.Attributes, sqs.Attribute{Name: "ContentBasedDeduplication", Value: "true"})
	case sns.GetTopicAttributesResult:
		enabled = slices.Contains(result.Attributes, sns.Attribute{Name: sns.ContentBasedDeduplication, Value: "true"})
	}
	if !enabled {
		return rejection
	}
	return nil
}
