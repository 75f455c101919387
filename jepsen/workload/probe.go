package workload

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"holdfast.internal/jepsen/history"
)

// probeTime is the timeout of each probe call, including retries.
const probeTime = 30 * time.Second

// ProbeNodes returns an error unless all nodes serve SQS and belong to the same cluster. Otherwise workloads would
// scatter their queues over several clusters, and fail to find them during cleanup.
func (e *Env) ProbeNodes(ctx context.Context) (err error) {
	name, nodes := e.Prefix+"-probe", e.Nodes()
	for _, n := range nodes {
		if _, err := e.clientOf(n).hasQueue(ctx, name); err != nil {
			return fmt.Errorf("%s does not serve SQS to this client (check that it is the API port and that the credentials are valid): %w", n.Endpoint, err)
		}
	}
	if len(nodes) == 1 {
		return nil
	}
	first := e.clientOf(nodes[0])
	defer func() {
		if failed := toTheEnd(ctx, func(ctx context.Context) error { return first.removeQueue(ctx, name) }); failed != nil {
			err = errors.Join(err, fmt.Errorf("queue %s may remain: %w", name, failed))
		}
	}()
	err = toTheEnd(ctx, func(ctx context.Context) error {
		_, err := first.CreateQueue(ctx, name, map[string]string{})
		return err
	})
	if err != nil {
		return fmt.Errorf("create queue %s: %w", name, err)
	}
	for _, n := range nodes[1:] {
		switch found, err := e.clientOf(n).hasQueue(ctx, name); {
		case err != nil:
			return fmt.Errorf("query %s: %w", n.Endpoint, err)
		case !found:
			return fmt.Errorf("%s cannot find a queue created through %s: check that both are nodes of the same cluster", n.Endpoint, first.Endpoint)
		}
	}
	return nil
}

// toTheEnd is like untilResponse, but ignores the cancellation of ctx so that the call's outcome is known.
func toTheEnd(ctx context.Context, call func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), probeTime)
	defer cancel()
	return untilResponse(ctx, func() error { return call(ctx) })
}

// clientOf returns a client for node n, whose calls are not recorded in the history.
func (e *Env) clientOf(n Node) *Client {
	return &Client{Endpoint: n.Endpoint, Timeout: e.Timeout, HTTP: &http.Client{Transport: e.Transport}, Credentials: e.Credentials, Region: e.Region}
}

func (c *Client) hasQueue(ctx context.Context, name string) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, probeTime)
	defer cancel()
	err := untilResponse(ctx, func() error { return c.Call(ctx, "GetQueueUrl", map[string]any{"QueueName": name}, nil) })
	if refusal, ok := errors.AsType[*RefusedError](err); ok && refusal.Code == history.NoSuchQueue {
		return false, nil
	}
	return err == nil, err
}
