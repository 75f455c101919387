package workload

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/sns"

	"holdfast.internal/jepsen/checker"
)

const (
	// The retries of one delivery last long enough to span a snapshot, a filter change and a failover.
	endpointRetries    = 7
	endpointRetryDelay = 2 * time.Second

	// maxEndpointRate keeps the number of hanging delivery attempts below the broker's per-endpoint limit.
	maxEndpointRate = 10

	confirmationTime = time.Minute
)

// endpointLoad subscribes each path of the harness's HTTP endpoint to a topic, each with a dead-letter queue.
type endpointLoad struct {
	filteredLoad
	endpoint *endpoint
}

func newEndpointLoad(env *Env) Load {
	l := &endpointLoad{}
	l.topicLoad = newTopicLoad(env, "posts", checker.Topic{Endpoints: true, Retries: endpointRetries, RetryDelay: endpointRetryDelay})
	l.addPath("healthy")
	l.addPath("hostile").raw()
	l.addPath("flapping").raw()
	failing := l.addPath("failing").raw()
	l.addRole(3, 0.25, l.publish)
	l.addRole(1, 0.05, func(ctx context.Context, a *actor) { a.client.setFilter(ctx, failing, levelsFrom(int(l.mark.Add(1)))) })
	l.require(30, checker.PostsRetried)
	l.require(2, checker.RetriesUsedUp)
	l.require(3, checker.FilterChanges)
	l.requireWithFaults(5, checker.RetriesAcrossFaults)
	return l
}

func (l *endpointLoad) addPath(path string) *subscriber {
	s := l.addSubscriber("posts-"+path, levelsFrom(0), 0.1)
	s.name, s.protocol = path, "http"
	s.attributes["DeliveryPolicy"] = fmt.Sprintf(`{"healthyRetryPolicy":{"numRetries":%d,"minDelayTarget":%d,"maxDelayTarget":%[2]d}}`,
		endpointRetries, wholeSeconds(endpointRetryDelay))
	return s
}

func (l *endpointLoad) Setup(ctx context.Context, options *checker.Options) (minima []checker.Minimum, err error) {
	if l.env.Listen == nil {
		return nil, errors.New("the harness has no address that this cluster can post to")
	}
	if l.endpoint, err = startEndpoint(l.env); err != nil {
		return nil, err
	}
	for _, s := range l.subscribers {
		s.endpoint = l.endpoint.url + "/" + s.name
	}
	if minima, err = l.topicLoad.Setup(ctx, options); err != nil {
		return nil, err
	}
	for _, s := range l.subscribers {
		if err := l.confirm(ctx, s); err != nil {
			return nil, fmt.Errorf("confirm subscription of %s: %w", s.endpoint, err)
		}
	}
	return minima, nil
}

func (l *endpointLoad) confirm(ctx context.Context, s *subscriber) error {
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-time.After(confirmationTime):
		return fmt.Errorf("no confirmation token arrived within %s: the nodes cannot reach the address, or their settings deny it", confirmationTime)
	case token := <-l.endpoint.tokens[s.name]:
		c := l.env.NewClient()
		return untilResponse(ctx, func() error {
			_, a := callSNS(ctx, c, (*sns.Client).ConfirmSubscription, &sns.ConfirmSubscriptionInput{TopicArn: &l.arn, Token: &token})
			return a.err("ConfirmSubscription")
		})
	}
}

func (l *endpointLoad) Run(ctx context.Context, rate float64) {
	l.topicLoad.Run(ctx, min(rate, maxEndpointRate))
}

func (l *endpointLoad) Drain(ctx context.Context) error {
	l.endpoint.relent()
	return l.topicLoad.Drain(ctx)
}

func (l *endpointLoad) Remove(ctx context.Context) error {
	if l.endpoint == nil {
		return nil
	}
	return errors.Join(l.topicLoad.Remove(ctx), l.endpoint.close())
}
