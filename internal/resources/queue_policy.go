package resources

import (
	"context"
	"fmt"

	"holdfast.internal/internal/httpapi/awsclient"
	"holdfast.internal/policy"
)

// declaredSenders returns the ARNs of the declared topics that send to the queue, unless the file gives it a policy.
func (a *applier) declaredSenders(q *queue) (topicARNs []string) {
	if _, given := q.attributes[policyAttribute]; given {
		return nil
	}
	for _, s := range q.senders {
		if s.arn == "" || a.IsQueue(s.arn, q.name) {
			topicARNs = append(topicARNs, a.TopicARN(s.topic))
		}
	}
	return topicARNs
}

// admitSenders adds the declared topics to the policy of an existing queue.
func (a *applier) admitSenders(ctx context.Context, q *queue, o *outcome, have string) error {
	if len(a.declaredSenders(q)) == 0 {
		return nil
	}
	want, err := a.policyFor(ctx, q, have)
	if err != nil || want == have {
		return err
	}
	return a.write(o, []Difference{{policyAttribute, have, want}}, func() error {
		_, err := a.ChangePolicy(ctx, q.name, func(current string) (string, error) { return a.policyFor(ctx, q, current) })
		return err
	})
}

// policyFor returns the queue's current policy, which may be empty, extended to allow the declared topics.
func (a *applier) policyFor(ctx context.Context, q *queue, current string) (string, error) {
	topicARNs, err := a.TopicsToAllow(ctx, q.name, current, a.declaredSenders(q))
	if err != nil {
		return "", err
	}
	text, err := awsclient.PolicyAllowingTopics(current, a.QueueARN(q.name), topicARNs)
	if err != nil {
		return "", rejectionError(err.Error())
	}
	if _, err := policy.QueueAttribute(text, a.Account); err != nil && text != current {
		return "", rejectionError(fmt.Sprintf("the queue policy cannot list all topics (%v); declare a Policy that matches them with ArnLike", err))
	}
	return text, nil
}
