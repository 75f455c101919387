// Package balance is a small round-robin load balancer for the ready nodes of a cluster on one machine.
//
// It stands in for the load balancer that a user puts in front of a cluster. Its only health check is GET
// /health/ready, and it retries a request only if no connection was established.
package balance

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"html"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// lookEvery is the interval between a node's readiness checks, and lookTimeout is the timeout of each check.
	lookEvery   = 100 * time.Millisecond
	lookTimeout = time.Second

	// dialTimeout is how long a node may take to accept a connection.
	dialTimeout = time.Second
)

// errNone reports that no node is ready. It is a dial error because no node has seen any part of the request.
var errNone error = &net.OpError{Op: "dial", Net: "tcp", Err: errors.New("no node is ready")}

// Balancer is an http.Handler that proxies each request to the next ready node.
type Balancer struct {
	nodes []*node
	turns *turns
	proxy *httputil.ReverseProxy
	looks *http.Client // client for readiness checks
	next  atomic.Uint64
}

type node struct {
	url    *url.URL
	health string // URL of the node's readiness check
	ready  *atomic.Bool
}

// New returns a balancer for the nodes at the given API URLs, which it reaches through transport. A node is not
// considered ready until it passes a readiness check.
func New(endpoints []string, transport http.RoundTripper) (*Balancer, error) {
	var nodes []*node
	for _, endpoint := range endpoints {
		u, err := url.Parse(endpoint)
		if err != nil {
			return nil, fmt.Errorf("balance: %w", err)
		}
		nodes = append(nodes, &node{url: u, health: u.JoinPath("/health/ready").String(), ready: new(atomic.Bool)})
	}
	return newBalancer(nodes, transport), nil
}

// Beside returns a balancer for another port of the same nodes, with endpoints in the same order as b's. It shares b's
// readiness state. While no node is ready, it uses any node that accepts a connection, because that is when the admin
// port is most useful.
func (b *Balancer) Beside(endpoints []string) (*Balancer, error) {
	beside, err := New(endpoints, b.turns.transport)
	if err != nil {
		return nil, err
	}
	if len(beside.nodes) != len(b.nodes) {
		return nil, fmt.Errorf("balance: got %d nodes, want %d", len(beside.nodes), len(b.nodes))
	}
	for i, n := range b.nodes {
		beside.nodes[i].health, beside.nodes[i].ready = n.health, n.ready
	}
	beside.turns.takesUnready = true
	return beside, nil
}

func newBalancer(nodes []*node, transport http.RoundTripper) *Balancer {
	b := &Balancer{nodes: nodes, looks: &http.Client{Transport: transport, Timeout: lookTimeout}}
	b.turns = &turns{balancer: b, transport: transport}
	b.proxy = &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			r.Out.Host = r.In.Host // the broker builds queue URLs from the Host header
			r.Out.URL.Scheme = "http"
		},
		Transport:     b.turns,
		ErrorHandler:  refuse,
		ErrorLog:      slog.NewLogLogger(slog.DiscardHandler, slog.LevelError),
		FlushInterval: -1,
	}
	return b
}

// refuse writes an HTML error page, as real load balancers do. botocore uses the first tag to distinguish a gateway
// error, which it retries, from a response that it cannot parse.
func refuse(w http.ResponseWriter, _ *http.Request, err error) {
	status := http.StatusBadGateway
	if errors.Is(err, errNone) {
		status = http.StatusServiceUnavailable
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(status)
	_, _ = fmt.Fprintf(w, "<html><body><h1>%d %s</h1><p>%s</p></body></html>\n", status, http.StatusText(status), html.EscapeString(err.Error()))
}

// NewTransport returns an HTTP transport suited to nodes on this machine.
func NewTransport() *http.Transport {
	return &http.Transport{
		DialContext:         (&net.Dialer{Timeout: dialTimeout}).DialContext,
		MaxIdleConnsPerHost: 1024,
		DisableCompression:  true,
	}
}

// Transport returns a RoundTripper for client-side load balancing. It sends each request to the next ready node, and
// returns connection errors directly instead of as gateway responses.
func (b *Balancer) Transport() http.RoundTripper { return b.turns }

// ServeHTTP implements http.Handler.
func (b *Balancer) ServeHTTP(w http.ResponseWriter, r *http.Request) { b.proxy.ServeHTTP(w, r) }

// Watch polls the readiness of the nodes until ctx is done. If changed is not nil, Watch calls it on every readiness
// change, possibly from several goroutines at once.
func (b *Balancer) Watch(ctx context.Context, changed func(endpoint string, ready bool)) {
	var watchers sync.WaitGroup
	for _, n := range b.nodes {
		watchers.Go(func() { n.watch(ctx, b.looks, changed) })
	}
	watchers.Wait()
}

// Ready returns the number of nodes that passed their latest readiness check.
func (b *Balancer) Ready() (ready int) {
	for _, n := range b.nodes {
		if n.ready.Load() {
			ready++
		}
	}
	return ready
}

func (n *node) watch(ctx context.Context, client *http.Client, changed func(string, bool)) {
	ticker := time.NewTicker(lookEvery)
	defer ticker.Stop()
	for {
		ready := n.ask(ctx, client)
		if n.ready.Swap(ready) != ready && changed != nil && ctx.Err() == nil {
			changed(n.url.String(), ready)
		}
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
	}
}

func (n *node) ask(ctx context.Context, client *http.Client) bool {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, n.health, nil)
	if err != nil {
		return false
	}
	response, err := client.Do(request)
	if err != nil {
		return false
	}
	return response.Body.Close() == nil && response.StatusCode == http.StatusOK
}

// turns is an http.RoundTripper that distributes requests over the nodes in round-robin order.
type turns struct {
	balancer     *Balancer
	transport    http.RoundTripper
	takesUnready bool // fall back to nodes that are not ready as a last resort
}

// RoundTrip implements http.RoundTripper. It skips a node that does not accept the connection, which is safe because
// that node has seen no part of the request.
func (t *turns) RoundTrip(r *http.Request) (*http.Response, error) {
	var body []byte
	if r.Body != nil {
		var err error
		if body, err = io.ReadAll(r.Body); err != nil { // buffered, because a failed attempt consumes the body
			return nil, err
		}
	}
	response, err := t.try(r, body, func(n *node) bool { return n.ready.Load() })
	if errors.Is(err, errNone) { // recheck: a pause of this machine may have timed out the readiness checks
		response, err = t.try(r, body, func(n *node) bool { return n.ask(r.Context(), t.balancer.looks) })
	}
	if t.takesUnready && isDialError(err) {
		return t.try(r, body, func(*node) bool { return true })
	}
	return response, err
}

// try sends the request to the next node that is ready.
func (t *turns) try(r *http.Request, body []byte, ready func(*node) bool) (*http.Response, error) {
	nodes := t.balancer.nodes
	first := t.balancer.next.Add(1)
	err := errNone
	for i := range nodes {
		n := nodes[(first+uint64(i))%uint64(len(nodes))]
		if !ready(n) {
			continue
		}
		try := r.Clone(r.Context())
		try.URL.Host = n.url.Host
		try.Body, try.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
		var response *http.Response
		if response, err = t.transport.RoundTrip(try); !isDialError(err) {
			return response, err
		}
	}
	return nil, err
}

func isDialError(err error) bool {
	operation, ok := errors.AsType[*net.OpError](err)
	return ok && operation.Op == "dial"
}
