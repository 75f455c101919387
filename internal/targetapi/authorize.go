package targetapi

import (
	"holdfast.internal/internal/awsapi"
	"holdfast.internal/internal/fsm"
	"holdfast.internal/internal/target"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

const busType fsm.ResourceType = 4

// Authorize requires of the caller what AWS requires of the target's role: the right to deliver to
// the destination and to the dead-letter queue. The target must have been parsed.
func Authorize(r *awsapi.Request, t target.Spec) error {
	if err := mayDeliver(r, t.ARN); err != nil || t.DeadLetterARN == "" {
		return err
	}
	return mayDeliver(r, t.DeadLetterARN)
}

func mayDeliver(r *awsapi.Request, arn string) error {
	switch d := target.ParseDestination(arn); d.Kind {
	case target.Queue:
		return r.AuthorizeResource("sqs:SendMessage", raftfsm.QueueResource(queueKey(d)), false)
	case target.Topic:
		return r.AuthorizeResource("sns:Publish", raftfsm.TopicResource(sns.TopicKey{Account: d.Account, Name: d.Name}), false)
	case target.Bus:
		return r.AuthorizeResource("events:PutEvents", raftfsm.KeyOf(fsm.ResourceID{Type: busType, Account: d.Account, Name: d.Name}), false)
	}
	if r.Caller.Account != r.Settings.Account { // functions have no policies
		return awsapi.AccessDenied.With("While access is enforced, only the cluster's own account can have a function as a target.")
	}
	// A policy that denies the function must match however the request spells the partition.
	function := policy.Resource{ARN: r.Settings.Partition.Normalize(arn), Account: r.Caller.Account}
	return r.Authorize("lambda:InvokeFunction", &function, nil)
}
