package workload

import (
	"context"
	"hash/crc32"
	"math/rand/v2"
	"net"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"

	"holdfast.internal/jepsen/history"
)

// Node is a server to which clients can send requests.
type Node struct {
	Name, Endpoint string
	Admin          string // URL of the admin port; "" if unknown
}

// Env holds the configuration and state shared by the workloads of one run.
type Env struct {
	Recorder *history.Recorder
	Seed     uint64
	// Prefix starts the name of every queue and topic, and is embedded in message bodies. It must be unique to the run
	// and consist of at most 40 letters, digits and hyphens.
	Prefix string

	// Nodes returns the current nodes, of which there must be at least one. It is called for every request.
	Nodes     func() []Node
	Transport http.RoundTripper // transport to the nodes; nil means http.DefaultTransport
	// Balancer sends each request to a node of its choice, like balance.Balancer.Transport. If it is nil, clients use
	// only the Direct and Sticky routes.
	Balancer    http.RoundTripper
	Credentials aws.CredentialsProvider // if nil, requests are not signed
	Region      string                  // "" means us-east-1
	Timeout     time.Duration           // request timeout; 0 means DefaultTimeout

	// Listen opens a listener that the nodes can reach. It is nil if that is not possible.
	Listen func() (net.Listener, error)

	// SetSetting changes a cluster setting. It is nil if the harness is not allowed to change settings.
	SetSetting func(ctx context.Context, name, value string) error

	// The broker's configuration, as far as the workloads need to know it.
	DedupWindow   time.Duration // FIFO deduplication window; 0 means five minutes
	PurgeWait     time.Duration // minimum time between purges of a queue; 0 means unknown and not checked
	InFlightLimit int           // in-flight message limit per queue; 0 means too high to reach

	processes atomic.Int64
}

// NewClient returns a client with a unique process number. Routes are assigned to clients round-robin.
func (e *Env) NewClient() *Client {
	routes := []history.Route{history.Sticky, history.Direct}
	if e.Balancer != nil {
		routes = append(routes, history.Balanced)
	}
	process := int(e.processes.Add(1))
	return e.client(process, routes[process%len(routes)])
}

func (e *Env) client(process int, route history.Route) *Client {
	transport := e.Transport
	if route == history.Balanced {
		transport = e.Balancer
	}
	return &Client{
		Recorder: e.Recorder, Process: process, Timeout: e.Timeout, HTTP: &http.Client{Transport: transport},
		Credentials: e.Credentials, Region: e.Region,
		router: &router{route: route, nodes: e.Nodes, random: e.Random("route", process)},
	}
}

// Random returns a random number generator that is determined by e.Seed, name and i.
func (e *Env) Random(name string, i int) *rand.Rand {
	return rand.New(rand.NewPCG(e.Seed, uint64(crc32.ChecksumIEEE([]byte(name)))<<32+uint64(i)))
}
