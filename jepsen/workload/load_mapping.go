package workload

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
)

const (
	functionName = "jepsen"
	// functionTimeout is below the visibility timeout of the queues.
	functionTimeout = time.Second
	// maxMappingRate is the highest rate that the mappings can process while the function misbehaves.
	maxMappingRate = 10
	// mappingTimeout is how long Drain waits for a mapping that makes no progress. It exceeds a mapping's maximum
	// backoff of 30 s.
	mappingTimeout = time.Minute
)

// mappingLoad sends to queues that only event source mappings consume.
type mappingLoad struct {
	queueLoad
	mappings []*mapping
	function *function
}

type mapping struct {
	queue   *ownQueue
	partial bool // whether ReportBatchItemFailures is enabled
	window  int  // MaximumBatchingWindowInSeconds
	uuid    string
}

func newMappingLoad(env *Env) Load {
	l := &mappingLoad{queueLoad: queueLoad{env: env, minima: checker.MappingMinima()}}
	plain, partial := l.addQueue("mapped", checker.Queue{}), l.addQueue("mapped-partial", checker.Queue{})
	fifo := l.addQueue("mapped", checker.Queue{FIFO: true})
	l.mappings = []*mapping{{queue: plain, window: 1}, {queue: partial, partial: true}, {queue: fifo, partial: true}}
	l.addRole(2, 0.5, produceOnce, plain, partial)
	l.addRole(2, 0.35, func(ctx context.Context, a *actor) { a.client.SendFIFO(ctx, a.queue(), a.neighbours()...) }, fifo)
	l.addRole(1, 0.05, l.update)
	l.addPauses(0.1, partial)
	return l
}

// callLambda calls the Lambda API for event source mappings. The call is not recorded in the history.
func (c *Client) callLambda(ctx context.Context, method, uuid string, in, out any) error {
	return c.do(ctx, 0, func(ctx context.Context, config aws.Config) error {
		return callREST(ctx, config.HTTPClient, method, *config.BaseEndpoint+"/2015-03-31/event-source-mappings/"+uuid, in, out)
	}).err(method + " event source mapping")
}

// update changes a mapping while its batches are in progress. No check depends on the outcome.
func (l *mappingLoad) update(ctx context.Context, a *actor) {
	m := l.mappings[a.random.IntN(len(l.mappings))]
	_ = a.client.callLambda(ctx, http.MethodPut, m.uuid, map[string]int{"BatchSize": 3 + a.random.IntN(8)}, nil)
}

func (l *mappingLoad) Setup(ctx context.Context, options *checker.Options) ([]checker.Minimum, error) {
	if l.env.Listen == nil || l.env.SetSetting == nil {
		return nil, errors.New("the harness cannot serve a function to this cluster")
	}
	options.Mapped = map[string]checker.Queue{}
	minima, err := l.queueLoad.Setup(ctx, &checker.Options{Queues: options.Mapped})
	if err != nil {
		return nil, err
	}
	if err := l.registerFunction(ctx); err != nil {
		return nil, err
	}
	c := l.env.NewClient()
	for _, m := range l.mappings {
		if err := untilResponse(ctx, func() error { return m.create(ctx, c) }); err != nil {
			return nil, fmt.Errorf("map queue %s: %w", m.queue.Name, err)
		}
	}
	return minima, nil
}

func (l *mappingLoad) registerFunction(ctx context.Context) (err error) {
	partial := map[string]bool{}
	for _, m := range l.mappings {
		partial[m.queue.Name] = m.partial
	}
	if l.function, err = startFunction(l.env, partial); err != nil {
		return err
	}
	if err := l.env.SetSetting(ctx, "lambda", functionName+"="+l.function.url); err != nil {
		return err
	}
	return l.env.SetSetting(ctx, "lambda-timeout", functionTimeout.String())
}

func (m *mapping) create(ctx context.Context, c *Client) error {
	in := map[string]any{"EventSourceArn": m.queue.arn, "FunctionName": functionName, "MaximumBatchingWindowInSeconds": m.window}
	if m.partial {
		in["FunctionResponseTypes"] = []string{"ReportBatchItemFailures"}
	}
	var out struct{ UUID string }
	err := c.callLambda(ctx, http.MethodPost, "", in, &out)
	m.uuid = out.UUID
	return err
}

func (l *mappingLoad) Run(ctx context.Context, rate float64) {
	l.queueLoad.Run(ctx, min(rate, maxMappingRate))
}

// Drain lets the function succeed, and waits for the mappings to empty their queues.
func (l *mappingLoad) Drain(ctx context.Context) error {
	l.function.relent()
	if err := l.resumeAll(ctx); err != nil {
		return err
	}
	c := l.env.NewClient()
	c.Phase = history.Drain
	for _, q := range l.queues {
		if err := c.awaitEmpty(ctx, q.Queue); err != nil {
			return fmt.Errorf("wait for the mapping of queue %s: %w", q.Name, err)
		}
	}
	return nil
}

// awaitEmpty waits until q is empty, or until its message count has not changed for mappingTimeout. The checker reports
// any messages that remain.
func (c *Client) awaitEmpty(ctx context.Context, q Queue) error {
	const interval = drainWait / 4
	for left, waited := -1, time.Duration(0); left != 0 && waited < mappingTimeout; waited += interval {
		if !ctxtime.Sleep(ctx, interval) {
			return context.Cause(ctx)
		}
		switch o := c.Count(ctx, q); {
		case o.Outcome != history.OK:
			waited = 0
		case o.Visible+o.InFlight+o.Delayed != left:
			left, waited = o.Visible+o.InFlight+o.Delayed, 0
		}
	}
	return nil
}

// Remove deletes the queues and stops the function. It leaves the mappings and settings behind, because this workload
// runs only on nodes that the harness started.
func (l *mappingLoad) Remove(ctx context.Context) error {
	err := l.queueLoad.Remove(ctx)
	if l.function != nil {
		err = errors.Join(err, l.function.close())
	}
	return err
}
