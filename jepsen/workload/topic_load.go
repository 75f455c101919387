package workload

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sns"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
)

const (
	// Drain checks for undelivered messages every deliveryPause. After deliveryRounds rounds in which the broker
	// responded but nothing arrived, it leaves them for the checker to report. That is longer than a delivery attempt
	// that times out, plus the retry delay.
	deliveryPause  = 500 * time.Millisecond
	deliveryRounds = 50
)

// topicLoad is a Load of one topic and its subscribers.
type topicLoad struct {
	queueLoad
	name, arn   string
	settings    checker.Topic
	subscribers []*subscriber
}

func newTopicLoad(env *Env, name string, settings checker.Topic) topicLoad {
	return topicLoad{queueLoad: queueLoad{env: env}, name: env.Prefix + "-" + name, settings: settings}
}

// addSubscriber adds a subscribed queue, and one client that empties it at the given share of the load's rate.
func (l *topicLoad) addSubscriber(name string, filter history.Filter, share float64) *subscriber {
	q := l.addQueue(name, checker.Queue{FIFO: l.settings.DedupWindow > 0})
	s := &subscriber{name: q.Name, protocol: "sqs", filter: filter, attributes: map[string]string{}, queue: q}
	l.subscribers = append(l.subscribers, s)
	l.addRole(1, share, func(ctx context.Context, a *actor) { a.client.collectAll(ctx, s) })
	return s
}

// raw enables raw message delivery for s, and returns s.
func (s *subscriber) raw() *subscriber {
	s.attributes["RawMessageDelivery"] = "true"
	return s
}

// createQueues creates the subscribers' queues without registering them with the queue checker, because their messages
// do not come from SendMessage calls.
func (l *topicLoad) createQueues(ctx context.Context) ([]checker.Minimum, error) {
	return l.queueLoad.Setup(ctx, &checker.Options{Queues: map[string]checker.Queue{}})
}

func (l *topicLoad) Setup(ctx context.Context, options *checker.Options) ([]checker.Minimum, error) {
	minima, err := l.createQueues(ctx)
	if err != nil {
		return nil, err
	}
	if options.Topics == nil {
		options.Topics = map[string]checker.Topic{}
	}
	options.Topics[l.name] = l.settings
	c := l.env.NewClient()
	if err := untilResponse(ctx, func() error { return l.createTopic(ctx, c) }); err != nil {
		return nil, fmt.Errorf("create topic %s: %w", l.name, err)
	}
	for _, s := range l.subscribers {
		if err := untilResponse(ctx, func() error { return l.connect(ctx, c, s) }); err != nil {
			return nil, fmt.Errorf("subscribe %s: %w", s.name, err)
		}
	}
	return minima, nil
}

func (l *topicLoad) createTopic(ctx context.Context, c *Client) error {
	in := &sns.CreateTopicInput{Name: &l.name}
	if l.settings.DedupWindow > 0 {
		in.Attributes = map[string]string{"FifoTopic": "true"}
	}
	out, a := callSNS(ctx, c, (*sns.Client).CreateTopic, in)
	l.arn = aws.ToString(out.TopicArn)
	return a.err("CreateTopic")
}

// connect sets a policy that allows the topic to send to the subscriber's queue, and creates the subscription.
func (l *topicLoad) connect(ctx context.Context, c *Client, s *subscriber) error {
	policy := fmt.Sprintf(`{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Principal":{"Service":"sns.amazonaws.com"},`+
		`"Action":"sqs:SendMessage","Resource":%q,"Condition":{"ArnEquals":{"aws:SourceArn":%q}}}]}`, s.queue.arn, l.arn)
	if err := c.Call(ctx, "SetQueueAttributes", map[string]any{"QueueUrl": s.queue.URL, "Attributes": map[string]string{"Policy": policy}}, nil); err != nil {
		return err
	}
	s.topic = l.arn
	if l.settings.Endpoints {
		s.attributes["RedrivePolicy"] = fmt.Sprintf(`{"deadLetterTargetArn":%q}`, s.queue.arn)
	} else {
		s.endpoint = s.queue.arn
	}
	return c.subscribe(ctx, s, s.filter).err("Subscribe")
}

// drafts returns new messages to publish: usually one, sometimes a batch of three.
func (a *actor) drafts() []history.Operation {
	count := 1
	if a.random.IntN(4) == 0 {
		count = 3
	}
	drafts := make([]history.Operation, count)
	for i := range drafts {
		a.sends++
		drafts[i].Body = history.Body(history.Name{Run: a.load.Run, Process: a.client.Process, Counter: a.sends}, 100)
	}
	return drafts
}

// collectAll receives from the subscriber's queue until a batch is not full. It reports whether the last receive
// succeeded.
func (c *Client) collectAll(ctx context.Context, s *subscriber) bool {
	for {
		if o := c.collect(ctx, s); len(o.Messages) < maxEntries {
			return o.Outcome == history.OK
		}
	}
}

func (l *topicLoad) Drain(ctx context.Context) error {
	return l.awaitDeliveries(ctx, func(operations []history.Operation) int {
		return checker.Undelivered(operations, map[string]checker.Topic{l.name: l.settings})
	})
}

// awaitDeliveries receives from all subscribers' queues until undelivered returns 0, or nothing more arrives.
func (l *topicLoad) awaitDeliveries(ctx context.Context, undelivered func([]history.Operation) int) error {
	c := l.env.NewClient()
	c.Phase = history.Drain
	for owed, inVain := 0, 0; inVain < deliveryRounds; inVain++ {
		served := true
		for _, s := range l.subscribers {
			served = c.collectAll(ctx, s) && served
		}
		left := undelivered(l.env.Recorder.Operations())
		if served && left == 0 {
			break
		}
		if !served || left != owed {
			owed, inVain = left, 0
		}
		if !ctxtime.Sleep(ctx, deliveryPause) {
			return fmt.Errorf("wait for %d deliveries of %s: %w", left, l.name, context.Cause(ctx))
		}
	}
	return nil
}

// Remove deletes the load's topics and queues. It finds the topics by name, because the response that carried a topic's
// ARN may have been lost.
func (l *topicLoad) Remove(ctx context.Context) error {
	c := l.env.NewClient()
	err := untilResponse(ctx, func() error {
		arns, listed := c.topics(ctx)
		for _, arn := range arns {
			if !strings.HasPrefix(nameIn(arn), l.name) {
				continue
			}
			if _, a := callSNS(ctx, c, (*sns.Client).DeleteTopic, &sns.DeleteTopicInput{TopicArn: &arn}); a.outcome != history.OK {
				return a.err("DeleteTopic")
			}
		}
		return listed.err("ListTopics")
	})
	if err != nil {
		err = fmt.Errorf("delete topics %s*: %w", l.name, err)
	}
	return errors.Join(err, l.queueLoad.Remove(ctx))
}
