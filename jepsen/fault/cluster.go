package fault

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
)

// ErrNoLeader means that no node became leader in time.
var ErrNoLeader = errors.New("timed out waiting for a leader")

// ClusterOptions configures a Cluster.
type ClusterOptions struct {
	Binary string   // path of the holdfast binary
	Dir    string   // directory for data and certificates
	Data   []string // data directory of each node; default n1, n2, n3 in Dir
	Flags  []string // extra flags for `holdfast serve`, passed to all nodes
	// Network is where the nodes run: node i on host i, and clients on host 3. The nodes then use mutual TLS. If
	// Network is nil, they run on loopback addresses without TLS.
	Network      *Network
	ReadyTimeout time.Duration // how long a start may take; default 2 min
	// Proxy, if not nil, carries the peer traffic of nodes that run on loopback.
	Proxy *Proxy
	// Adjust, if not nil, may change the options of node i, except its flags.
	Adjust func(i int, o *Options)
}

// clusterSize is the number of nodes of a Cluster.
const clusterSize = 3

// peerPort is the peer port of a node on a Network, until Move assigns another.
const peerPort = 4568

// Cluster is a cluster of three brokers: n1, n2 and n3. Its methods are safe for concurrent use, except that calls that
// start or stop the same node's process must not overlap.
type Cluster struct {
	nodes      []*Node
	options    ClusterOptions
	peers      []string   // advertised peer address of each node
	listens    []string   // address on which each node listens behind the Proxy
	identities [][]string // peer authentication flags of each node
	moves      int        // number of calls to Move so far
}

// StartCluster starts the processes and waits until all nodes are ready. On timeout, it kills them before it returns.
func StartCluster(ctx context.Context, o ClusterOptions) (*Cluster, error) {
	c, err := NewCluster(ctx, o)
	if err != nil {
		return nil, err
	}
	if err := c.Start(ctx); err != nil {
		return nil, errors.Join(err, c.Kill())
	}
	return c, nil
}

// NewCluster returns a cluster whose processes have yet to be started.
func NewCluster(ctx context.Context, o ClusterOptions) (*Cluster, error) {
	peers, err := peerAddresses(ctx, o.Network, peerPort)
	if err != nil {
		return nil, err
	}
	c := &Cluster{options: o}
	for _, address := range peers {
		if err := c.addNode(ctx, address); err != nil {
			return nil, err
		}
	}
	for _, n := range c.nodes {
		c.SetMember(n)
	}
	return c, nil
}

// addNode appends a node with that peer address. It has no flags yet.
func (c *Cluster) addNode(ctx context.Context, address string) error {
	i, o := len(c.nodes), c.options
	c.peers, c.listens = append(c.peers, ""), append(c.listens, "")
	if err := c.setPeer(i, address); err != nil {
		return err
	}
	identity, err := c.identityFlags(ctx, i)
	if err != nil {
		return err
	}
	n := Options{Binary: o.Binary, DataDir: filepath.Join(o.Dir, nodeName(i)), ReadyTimeout: o.ReadyTimeout}
	if i < len(o.Data) {
		n.DataDir = o.Data[i]
	}
	if o.Network != nil {
		n.Host, n.Client = o.Network.Host(min(i, clusterSize)), o.Network.Host(clusterSize)
	}
	if o.Adjust != nil {
		o.Adjust(i, &n)
	}
	c.nodes, c.identities = append(c.nodes, NewNode(n)), append(c.identities, identity)
	return nil
}

// Spare appends a node that is not yet a member and has not been started; see Add. The command lines of the other nodes
// do not list it. The cluster must run on loopback.
func (c *Cluster) Spare(ctx context.Context) (*Node, error) {
	if c.options.Network != nil {
		return nil, errors.New("the network has no host for a spare node")
	}
	addresses, err := peerAddresses(ctx, nil, peerPort)
	if err != nil {
		return nil, err
	}
	if err := c.addNode(ctx, addresses[0]); err != nil {
		return nil, err
	}
	n := c.nodes[len(c.nodes)-1]
	c.SetMember(n)
	return n, nil
}

// setPeer sets the peer address of node i, and puts the Proxy, if any, in front of that address.
func (c *Cluster) setPeer(i int, address string) (err error) {
	c.peers[i], c.listens[i] = address, address
	if c.options.Proxy != nil {
		c.peers[i], err = c.options.Proxy.front(nodeName(i), address)
	}
	return err
}

func nodeName(i int) string { return fmt.Sprint("n", i+1) }

// peerAddresses chooses the peer addresses, which all nodes must know before any of them listens. On loopback, each
// cluster gets its own IP addresses so that no other process takes the ports in the meantime. On a Network, all nodes
// use the given port.
func peerAddresses(ctx context.Context, network *Network, port int) ([]string, error) {
	var addresses []string
	for i, host := range loopbackHosts(clusterSize) {
		if network != nil {
			addresses = append(addresses, fmt.Sprint(network.Host(i).Address(), ":", port))
			continue
		}
		l, err := (&net.ListenConfig{}).Listen(ctx, "tcp", host+":0")
		if err != nil {
			return nil, fmt.Errorf("choose peer address: %w", err)
		}
		defer l.Close() //nolint:errcheck // stays open until all ports are chosen, so that they differ
		addresses = append(addresses, l.Addr().String())
	}
	return addresses, nil
}

// identityFlags returns the peer authentication flags of node i, creating its certificate if needed.
func (c *Cluster) identityFlags(ctx context.Context, i int) ([]string, error) {
	if c.options.Network == nil {
		return []string{"--insecure-peers"}, nil
	}
	dir := filepath.Join(c.options.Dir, "certificates")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("create certificates: %w", err)
	}
	if i == 0 {
		if err := command(ctx, c.options.Binary, "cert", "ca", "--dir", dir); err != nil {
			return nil, err
		}
	}
	file := func(name string) string { return filepath.Join(dir, name) }
	if _, err := os.Stat(file(nodeName(i) + ".pem")); err != nil { // successive spares share a certificate
		if err := command(ctx, c.options.Binary, "cert", "node", nodeName(i), "--dir", dir); err != nil {
			return nil, err
		}
	}
	return []string{
		"--insecure", "--peer-ca", file("ca.pem"),
		"--peer-cert", file(nodeName(i) + ".pem"), "--peer-key", file(nodeName(i) + "-key.pem"),
	}, nil
}

// Start starts the processes that are not running and waits until all nodes are ready.
func (c *Cluster) Start(ctx context.Context) error {
	err := c.each(func(n *Node) error {
		if n.Running() {
			return nil
		}
		return n.Launch(ctx)
	})
	if err != nil {
		return err
	}
	return c.each(func(n *Node) error { return n.AwaitReady(ctx) })
}

// each calls f concurrently for every node and joins the errors.
func (c *Cluster) each(f func(*Node) error) error {
	errs := make([]error, len(c.nodes))
	var calls sync.WaitGroup
	for i, n := range c.nodes {
		calls.Go(func() { errs[i] = f(n) })
	}
	calls.Wait()
	return errors.Join(errs...)
}

// Kill sends SIGKILL to all nodes concurrently and waits until they have exited.
func (c *Cluster) Kill() error {
	return c.each(func(n *Node) error { return n.Kill() })
}

// Nodes returns n1, n2, n3 and any spare nodes.
func (c *Cluster) Nodes() []*Node { return c.nodes }

// Others returns all nodes except the given one.
func (c *Cluster) Others(but *Node) []*Node {
	var others []*Node
	for _, n := range c.nodes {
		if n != but {
			others = append(others, n)
		}
	}
	return others
}

// Endpoints returns the URL of each node's API port.
func (c *Cluster) Endpoints() []string {
	var endpoints []string
	for _, n := range c.nodes {
		endpoints = append(endpoints, n.Endpoint())
	}
	return endpoints
}

// statusPoll is the interval at which node status is polled.
const statusPoll = 20 * time.Millisecond

// Leader waits until one of the given nodes (by default, any node) is the leader, and returns it. A deposed leader that
// has not yet stepped down is ignored as long as its successor responds. Leader returns ErrNoLeader when ctx is done.
func (c *Cluster) Leader(ctx context.Context, among ...*Node) (*Node, error) {
	if len(among) == 0 {
		among = c.nodes
	}
	for {
		if n := c.leader(ctx, among); n != nil {
			return n, nil
		}
		if !ctxtime.Sleep(ctx, statusPoll) {
			return nil, fmt.Errorf("find the leader: %w", ErrNoLeader)
		}
	}
}

// leader returns the ready leader of the highest term that any of the given nodes reports, or nil.
func (c *Cluster) leader(ctx context.Context, among []*Node) *Node {
	var mu sync.Mutex
	var leader *Node
	var latest uint64
	var asked sync.WaitGroup
	for _, n := range among {
		asked.Go(func() {
			s, err := n.Status(ctx)
			if err != nil {
				return
			}
			mu.Lock()
			defer mu.Unlock()
			if s.Term > latest {
				latest, leader = s.Term, nil
			}
			if s.Term == latest && s.Role == "leader" && s.Ready {
				leader = n
			}
		})
	}
	asked.Wait()
	return leader
}

// AwaitCaughtUp waits until all nodes are ready and have reached the leader's current applied index, or ctx is done.
func (c *Cluster) AwaitCaughtUp(ctx context.Context) error {
	leader, err := c.Leader(ctx)
	if err != nil {
		return err
	}
	s, err := leader.Status(ctx)
	if err != nil {
		return err
	}
	goal := s.applied()
	return c.each(func(n *Node) error {
		for {
			if s, err := n.Status(ctx); err == nil && s.Ready && s.applied() >= goal {
				return nil
			}
			if !ctxtime.Sleep(ctx, statusPoll) {
				return fmt.Errorf("wait until %s has caught up: %w", n.DataDir(), ctx.Err())
			}
		}
	})
}

// Transport returns an HTTP transport that dials from the clients' host.
func (c *Cluster) Transport() *http.Transport {
	t := &http.Transport{MaxIdleConnsPerHost: 64, DisableCompression: true}
	if c.options.Network != nil {
		t.DialContext = c.options.Network.Host(clusterSize).Dial
	}
	return t
}

// loopbackHosts returns n random loopback addresses. On 127.0.0.1, another process could take the ports of a node that
// is down. Only Linux has further loopback addresses, so other systems get 127.0.0.1.
func loopbackHosts(n int) []string {
	if runtime.GOOS != "linux" {
		return slices.Repeat([]string{"127.0.0.1"}, n)
	}
	a, b := 1+rand.IntN(250), rand.IntN(250)
	hosts := make([]string, n)
	for i := range hosts {
		hosts[i] = fmt.Sprintf("127.%d.%d.%d", a, b, i+1)
	}
	return hosts
}
