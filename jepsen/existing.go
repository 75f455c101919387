package jepsen

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"time"

	"github.com/aws/aws-sdk-go-v2/credentials"

	"holdfast.internal/jepsen/workload"
)

const (
	dialTimeout   = 5 * time.Second
	removeTimeout = 30 * time.Second
)

// testExisting runs the load against servers that are already running, and then deletes the resources it created. Its
// SDK clients are configured only here: they read no AWS profile and contact no metadata service.
func (r *run) testExisting(ctx context.Context) error {
	r.Version = "unknown"
	target := r.Config.Target
	transport := &http.Transport{DialContext: (&net.Dialer{Timeout: dialTimeout}).DialContext, MaxIdleConnsPerHost: 256}
	defer transport.CloseIdleConnections()
	var nodes []workload.Node
	for _, endpoint := range target.Endpoints {
		u, err := reach(ctx, transport, endpoint)
		if err != nil {
			return fmt.Errorf("reach %s: %w", endpoint, err)
		}
		nodes = append(nodes, workload.Node{Name: u.Host, Endpoint: endpoint})
	}
	env := r.newEnv(nodes)
	env.Transport, env.Region = transport, target.Region
	if target.AccessKey != "" {
		env.Credentials = credentials.NewStaticCredentialsProvider(target.AccessKey, target.SecretKey, target.SessionToken)
	}
	if err := env.ProbeNodes(ctx); err != nil {
		return err
	}
	r.Checks.Cluster = true // even a single endpoint may be a load balancer for several nodes
	load := workload.Mix(env, r.Config.workloads())
	defer r.remove(context.WithoutCancel(ctx), load)
	return r.exercise(ctx, load)
}

// reach detects a wrong address or certificate before any resource is created. Any HTTP response counts as success.
func reach(ctx context.Context, transport http.RoundTripper, endpoint string) (*url.URL, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*dialTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, endpoint, nil)
	if err != nil {
		return nil, err
	}
	response, err := transport.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	return request.URL, response.Body.Close()
}

func (r *run) remove(ctx context.Context, load workload.Load) {
	r.tell("deleting the queues and topics that the run created")
	ctx, cancel := context.WithTimeout(ctx, removeTimeout)
	defer cancel()
	if err := load.Remove(ctx); err != nil {
		r.fail(fmt.Errorf("queues or topics with the prefix %s may remain: %w", r.Prefix, err))
	}
}
