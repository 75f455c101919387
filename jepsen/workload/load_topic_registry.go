package workload

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sns"

	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
)

// callsPerTopic is the number of calls made on each topic name. It is small because the cost of the linearizability
// check grows steeply with the number of calls that got no response.
const callsPerTopic = 24

// topicCalls lists the calls made on a topic. Repeated entries are chosen more often.
var topicCalls = []history.Kind{
	history.CreateTopic, history.CreateTopic, history.DeleteTopic, history.SetTopic, history.SetTopic, history.Subscribe, history.Subscribe,
	history.GetTopic, history.GetTopic, history.GetTopic, history.ListTopics, history.ListTopics, history.ListSubscriptions, history.ListSubscriptions,
}

// topicRegistryLoad has all its clients work on one short-lived topic at a time. The ARNs of these topics are that of
// the load's permanent topic, plus a number.
type topicRegistryLoad struct {
	topicLoad
	calls atomic.Int64
}

func newTopicRegistryLoad(env *Env) Load {
	l := &topicRegistryLoad{topicLoad: newTopicLoad(env, "topics", checker.Topic{})}
	l.addQueue("topics", checker.Queue{})
	for range 6 {
		s := &subscriber{protocol: "sqs"}
		l.addRole(1, 1.0/6, func(ctx context.Context, a *actor) { l.use(ctx, a, s) })
	}
	l.require(40, checker.TopicCalls)
	l.require(5, checker.TopicLists)
	return l
}

// use makes one call on the current topic. s is this client's view of its own subscription.
func (l *topicRegistryLoad) use(ctx context.Context, a *actor, s *subscriber) {
	call := l.calls.Add(1) - 1
	topic := fmt.Sprintf("%s-%d", l.arn, call/callsPerTopic)
	o := history.Operation{Kind: topicCalls[a.random.IntN(len(topicCalls))]}
	switch {
	case call%callsPerTopic == 0:
		o.Kind = history.CreateTopic
	case call%callsPerTopic == callsPerTopic-1:
		o.Kind = history.DeleteTopic
	case s.topic == topic && s.arn != "":
		a.client.unsubscribe(ctx, s)
		return
	case o.Kind == history.Subscribe:
		s.topic, s.name, s.endpoint = topic, l.queues[0].Name, l.queues[0].arn
		a.client.subscribe(ctx, s, levelsFrom(0))
		return
	case o.Kind == history.SetTopic:
		o.Body = fmt.Sprint("name-", call)
	}
	a.client.onTopic(topic, o, func(o *history.Operation) response { return a.client.manageTopic(ctx, topic, o) })
}

// manageTopic makes the SNS call selected by o.Kind, and stores the result in o.
func (c *Client) manageTopic(ctx context.Context, topic string, o *history.Operation) response {
	const attribute = "DisplayName"
	switch o.Kind {
	case history.CreateTopic:
		_, a := callSNS(ctx, c, (*sns.Client).CreateTopic, &sns.CreateTopicInput{Name: &o.Topic})
		return a
	case history.DeleteTopic:
		_, a := callSNS(ctx, c, (*sns.Client).DeleteTopic, &sns.DeleteTopicInput{TopicArn: &topic})
		return a
	case history.SetTopic:
		_, a := callSNS(ctx, c, (*sns.Client).SetTopicAttributes, &sns.SetTopicAttributesInput{TopicArn: &topic, AttributeName: new(attribute), AttributeValue: &o.Body})
		return a
	case history.GetTopic:
		out, a := callSNS(ctx, c, (*sns.Client).GetTopicAttributes, &sns.GetTopicAttributesInput{TopicArn: &topic})
		o.Value = out.Attributes[attribute]
		return a
	case history.ListSubscriptions:
		out, a := callSNS(ctx, c, (*sns.Client).ListSubscriptionsByTopic, &sns.ListSubscriptionsByTopicInput{TopicArn: &topic})
		for _, s := range out.Subscriptions {
			o.Names = append(o.Names, aws.ToString(s.SubscriptionArn))
		}
		return a
	default: // ListTopics
		arns, a := c.topics(ctx)
		if slices.Contains(arns, topic) {
			o.Names = []string{o.Topic}
		}
		return a
	}
}
