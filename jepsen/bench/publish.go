package bench

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"strings"
	"sync/atomic"
	"time"
)

// snsVersion ends every SNS request. SNS supports only AWS Query, whichever protocol is used for the queues.
const snsVersion = "&Version=2010-03-31"

// ask sends one SNS request, and returns the text between open and end in the response.
func (t *target) ask(ctx context.Context, c *connection, parameters, open, end string) (string, error) {
	r := newRequest(t.endpoints[0].Host, Query, callPublish)
	status, response, err := c.roundTrip(ctx, r.text(parameters+snsVersion).finish())
	if err != nil {
		return "", err
	}
	_, rest, ok := bytes.Cut(response, []byte(open))
	found, _, _ := bytes.Cut(rest, []byte(end))
	if status != http.StatusOK || !ok {
		return "", fmt.Errorf("status %d: %s", status, response)
	}
	return string(found), nil
}

// createTopic creates a topic and subscribes all queues to it. cleanup deletes the topic. attributes holds extra query
// parameters for each Subscribe call.
func (t *target) createTopic(ctx context.Context, attributes string) (cleanup func(), err error) {
	c := newConnection(t.endpoints[0])
	c.until(time.Now().Add(time.Minute))
	defer c.close()
	first, err := url.Parse(t.queues[0])
	if err != nil {
		return nil, fmt.Errorf("parse queue URL: %w", err)
	}
	name := strings.ReplaceAll(path.Base(first.Path), ".fifo", "")
	if t.topic, err = t.ask(ctx, c, "Action=CreateTopic&Name="+name, "<TopicArn>", "</TopicArn>"); err != nil {
		return nil, fmt.Errorf("create topic: %w", err)
	}
	for _, queue := range t.queues {
		u, err := url.Parse(queue)
		if err != nil {
			return nil, fmt.Errorf("parse queue URL: %w", err)
		}
		arn := strings.Replace(t.topic[:strings.LastIndexByte(t.topic, ':')+1], ":sns:", ":sqs:", 1) + path.Base(u.Path)
		if c.endpoint.signer != nil { // a broker that verifies signatures also enforces queue policies
			if err := t.admitTopic(ctx, c, queue, arn); err != nil {
				return nil, fmt.Errorf("set policy of queue: %w", err)
			}
		}
		if _, err := t.ask(ctx, c, "Action=Subscribe&TopicArn="+t.topic+"&Protocol=sqs&Endpoint="+arn+attributes, "<SubscriptionArn>", "<"); err != nil {
			return nil, fmt.Errorf("subscribe: %w", err)
		}
	}
	return func() { t.deleteTopic(ctx) }, nil
}

// admitTopic gives a queue the policy that lets the topic send to it.
func (t *target) admitTopic(ctx context.Context, c *connection, queueURL, queueARN string) error {
	policy := fmt.Appendf(nil, `{"Statement":[{"Effect":"Allow","Principal":{"Service":"sns.amazonaws.com"},"Action":"sqs:SendMessage",`+
		`"Resource":%q,"Condition":{"ArnEquals":{"aws:SourceArn":%q}}}]}`, queueARN, t.topic)
	r := newRequest(c.endpoint.Host, Query, callExpire)
	r.text("Action=SetQueueAttributes&Version=2012-11-05&QueueUrl="+queueURL+"&Attribute.1.Name=Policy&Attribute.1.Value=").value(Query, policy)
	status, response, err := c.roundTrip(ctx, r.finish())
	if err == nil && status != http.StatusOK {
		return fmt.Errorf("status %d: %s", status, response)
	}
	return err
}

// deleteTopic deletes the topic. It ignores errors, because a leftover topic is harmless.
func (t *target) deleteTopic(ctx context.Context) {
	c := newConnection(t.endpoints[0])
	c.until(time.Now().Add(time.Minute))
	defer c.close()
	_, _ = t.ask(ctx, c, "Action=DeleteTopic&TopicArn="+t.topic, "<RequestId>", "<")
}

// fillTopic publishes enough messages to last for the duration of phase deliver.
func fillTopic(ctx context.Context, t *target, o Options) error {
	publishes := int64(preloadRate * o.Duration.Seconds() / float64(len(t.queues)))
	return feed(ctx, newWorkers(t, phasePublish, o), callPublish, publishes, 1)
}

// publishing publishes until stop is set. Each publish counts as copies messages, one per subscribed queue.
func (w *worker) publishing(ctx context.Context, stop *atomic.Bool, copies int) {
	for w.goesOn(ctx, stop, w.messages) {
		start := time.Now()
		if w.send(ctx, callPublish) > 0 {
			w.latency.record(time.Since(start))
			w.messages += uint64(copies)
		}
	}
}
