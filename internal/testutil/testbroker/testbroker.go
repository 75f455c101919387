// Package testbroker runs a broker inside a test's process, with the real API handlers and state
// machines. It uses no disk and no network, so it runs in the virtual time of testing/synctest.
package testbroker

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/aws/aws-sdk-go-v2/service/eventbridge"
	"github.com/aws/aws-sdk-go-v2/service/scheduler"

	"holdfast.internal/cluster"
	"holdfast.internal/cluster/store"
	"holdfast.internal/httpapi"
	"holdfast.internal/internal/cluster/metricrecorder"
	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/cluster/worker"
	"holdfast.internal/internal/httpapi/awsclient"
	"holdfast.internal/internal/services"
	"holdfast.internal/internal/testutil/testmachine"
	"holdfast.internal/raftfsm"
)

const apiURL = "http://holdfast.invalid"

// Broker is a running broker. Its SDK clients act as the root of the broker's account, and accept
// a queue's name as its URL. In a synctest bubble, it must be closed before the bubble ends.
type Broker struct {
	*awsclient.Clients
	Events    *eventbridge.Client
	Scheduler *scheduler.Client
	Call      func(*http.Request) (*http.Response, error) // the transport of Clients

	Node    *cluster.Node        // set by StartNode; nil if the broker was created by Start
	Machine *testmachine.Machine // set by Start; nil if the broker was created by StartNode

	// Metrics is the metric history. Its first sample precedes every request, so all of them are counted.
	Metrics     *metricstore.Store
	AwaitMinute func(ctx context.Context, after metricstore.Minute) (metricstore.Minute, bool) // same as worker.Node.AwaitMinute

	api  *httpapi.Server
	stop func() error
}

// Start starts a broker without Raft. It has almost no timers, so it suits tests that span hours or
// days. It records metrics, but runs only the given workers, which cannot call endpoints.
func Start(workers ...worker.Factory) (*Broker, error) {
	all := services.All()
	m, err := testmachine.Start(all.Registry(), 0)
	if err != nil {
		return nil, err
	}
	history := metricstore.New(metricrecorder.Schemas(all.Metrics())...)
	m.Observe(metricrecorder.Observer{Store: history})
	api, err := httpapi.New(&machine{m}, httpapi.Config{Registry: m.Services(), Services: all.APIs(), Metrics: history})
	if err != nil {
		m.Close()
		return nil, err
	}
	recorder, stop := (&machine{m}).run(history, all.Metrics(), workers)
	b := newBroker(api, m.Settings(), func() error {
		stop()
		m.Close()
		return nil
	})
	b.Machine, b.Metrics, b.AwaitMinute = m, history, recorder.AwaitMinute
	b.AwaitMinute(context.Background(), 0)
	return b, nil
}

// StartNode starts a complete single node, whose timers cost about a CPU second per 20 virtual
// minutes. Each option may change the node's configuration.
func StartNode(options ...func(*cluster.Config)) (*Broker, error) {
	return StartNodeOf(services.All(), options...)
}

// StartNodeOf is like StartNode, but runs the given services.
func StartNodeOf(all services.List, options ...func(*cluster.Config)) (*Broker, error) {
	config := cluster.Config{NodeName: "test", InMemory: store.NewInMemory(), Ephemeral: true, Seed: raftfsm.DefaultSettings()}
	for _, option := range options {
		option(&config)
	}
	ctx := context.Background()
	node, err := all.StartNode(ctx, config)
	if err != nil {
		return nil, fmt.Errorf("start node: %w", err)
	}
	api, err := all.NewAPI(node, httpapi.Config{})
	if err == nil {
		err = node.AwaitFormed(ctx)
	}
	if err != nil {
		return nil, errors.Join(err, node.Close())
	}
	b := newBroker(api, node.Settings(), node.Close)
	b.Node, b.Metrics, b.AwaitMinute = node, node.MetricStore(), node.AwaitMinute
	b.AwaitMinute(ctx, 0)
	return b, nil
}

func newBroker(api *httpapi.Server, settings raftfsm.Settings, stop func() error) *Broker {
	root := httpapi.Principal{Account: settings.Account, APIURL: apiURL}
	call := func(r *http.Request) (*http.Response, error) { return api.Call(r, root) }
	b := &Broker{Clients: awsclient.New(settings.ARNs(), settings.Account, true, call), Call: call, api: api, stop: stop}
	b.Events, b.Scheduler = eventbridge.NewFromConfig(b.SDKConfig(root)), scheduler.NewFromConfig(b.SDKConfig(root))
	return b
}

// Close stops the broker.
func (b *Broker) Close() error {
	b.api.Abort()
	return b.stop()
}
