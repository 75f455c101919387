package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"holdfast.internal/jepsen/fault"
)

// Mode selects the environment in which the nodes run.
type Mode string

// The modes.
const (
	Netns    Mode = "netns"    // each node has its own network namespace and disk; needs root
	Loopback Mode = "loopback" // nodes use plain directories and talk to each other through a proxy
)

const (
	size       = 3        // number of nodes; they occupy the first hosts of the network
	clientHost = size     // host from which clients send requests
	serverHost = size + 1 // host on which Cluster.Listen listens; its links are never cut
	siteHost   = size + 2 // host of all nodes of the second site
	diskSize   = 512 << 20

	// Nodes take frequent snapshots and retain little log, so that a disconnected node soon needs a snapshot.
	snapshotEntries = 500
	retainedLog     = 4 << 20
)

// Options configures the cluster under test.
type Options struct {
	Mode   Mode
	Binary string // path of the holdfast binary
	// OldBinary is an earlier release for rolling downgrades and upgrades, or "" for none. It bootstraps the cluster,
	// which then stays pinned to that release's state version.
	OldBinary string
	Dir       string      // for data, disk images and certificates; the caller removes it after Close
	LogDir    string      // for n1.log, n2.log and n3.log; default Dir
	Seed      uint64      // random seed for packet loss and jitter
	Flags     []string    // extra flags for `holdfast serve`
	OnFault   func(Event) // called at the start and end of each fault; may be nil
	OnExit    func(Exit)  // called from any goroutine on an unexpected exit; may be nil

	EncryptedNodes int // how many nodes run with --encrypt, starting at n1
}

// Exit describes a node exit that no injected fault accounts for.
type Exit struct {
	Node   string
	Code   int    // exit code, or -1 if a signal killed the process
	Output string // tail of the node's output
}

// Cluster is the cluster under test. Execute, Heal, RestartAll and Close must not be called concurrently.
type Cluster struct {
	*fault.Cluster
	options Options
	network *fault.Network // set only in Netns mode
	disks   []*fault.Disk  // set only in Netns mode
	proxy   *fault.Proxy   // set only in Loopback mode
	sockets string         // directory of the failpoint sockets; "" if the binary has no failpoints
	closers stack

	// Pending tasks for Heal. repairs must run before all nodes can serve; leftovers are cleanups that run afterwards.
	repairs, leftovers []func(context.Context) error

	mu        sync.Mutex
	explained map[*fault.Node][]int // exit codes that are expected during the current fault
}

// stack is a list of cleanup functions that run in reverse order.
type stack []func() error

func (s *stack) push(f func() error) { *s = append(*s, f) }

// unwind calls every function in reverse order, even if some fail, and empties the stack.
func (s *stack) unwind() (err error) {
	for _, f := range slices.Backward(*s) {
		err = errors.Join(err, f())
	}
	*s = nil
	return err
}

// Start runs a cluster and waits until it serves. The caller must Close it, unless Start fails.
func Start(ctx context.Context, o Options) (*Cluster, error) {
	o.LogDir = cmp.Or(o.LogDir, o.Dir)
	c := &Cluster{options: o, explained: map[*fault.Node][]int{}}
	if err := c.start(ctx); err != nil {
		return nil, fmt.Errorf("start cluster: %w", errors.Join(cmp.Or(ctx.Err(), err), c.Close()))
	}
	return c, nil
}

func (c *Cluster) start(ctx context.Context) error {
	o := c.options
	if err := errors.Join(os.MkdirAll(o.Dir, 0o700), os.MkdirAll(o.LogDir, 0o700)); err != nil {
		return err
	}
	data, err := c.makeHosts()
	if err != nil {
		return err
	}
	if fault.CheckFailpoints(o.Binary) == nil { // the sockets cannot be in Dir: socket paths must be short
		if c.sockets, err = os.MkdirTemp("", "holdfast-failpoints-"); err != nil {
			return err
		}
		c.closers.push(func() error { return os.RemoveAll(c.sockets) })
	}
	var logs [size]*os.File
	for i := range logs {
		if logs[i], err = os.Create(filepath.Join(o.LogDir, fmt.Sprintf("n%d.log", i+1))); err != nil {
			return err
		}
		c.closers.push(logs[i].Close)
	}
	if o.EncryptedNodes > 0 {
		if err := os.WriteFile(c.masterKeyFile(), []byte(fault.NewMasterKey()), 0o600); err != nil {
			return err
		}
	}
	flags := []string{"--test-mode", "--test-snapshot-entries", fmt.Sprint(snapshotEntries), "--disk-reserve", "16MiB"}
	c.Cluster, err = fault.NewCluster(ctx, fault.ClusterOptions{
		Binary: cmp.Or(o.OldBinary, o.Binary), Dir: o.Dir, Data: data, Network: c.network, Proxy: c.proxy,
		Flags: slices.Concat(flags, c.MasterKeyFlags(), o.Flags),
		Adjust: func(i int, n *fault.Options) {
			n.Output, n.Detached = logs[i], true
			n.OnExit = func(code int) { c.exited(c.Nodes()[i], c.Name(c.Nodes()[i]), code) }
			n.Env = []string{fmt.Sprint("HOLDFAST_TEST_RETAIN_LOG=", retainedLog)} // not a flag, which an earlier release would reject
			if c.sockets != "" {
				n.Env = append(n.Env, fault.FailpointVariable+"="+c.socket(i))
			}
		},
	})
	if err != nil {
		return err
	}
	for _, n := range c.Nodes()[:o.EncryptedNodes] {
		n.SetEncrypted()
	}
	c.closers.push(c.Kill)
	if err := c.Start(ctx); err != nil {
		return err
	}
	if err := c.mustRecover(ctx, c.awaitStateVersion); err != nil || o.OldBinary == "" {
		return err
	}
	return c.leaveOldBinary(ctx)
}

// awaitStateVersion waits until a new cluster has the newest state version of its binary. If a node was slow to start,
// the cluster bootstraps with an older version, and is ready before its leader has raised it.
func (c *Cluster) awaitStateVersion(ctx context.Context) error {
	return await(ctx, func() bool {
		s, err := c.Nodes()[0].Status(ctx)
		return err == nil && s.Format.Current == s.Format.Max
	})
}

// MasterKeyFlags returns the flags that a command needs to read the nodes' data directories.
func (c *Cluster) MasterKeyFlags() []string {
	if c.options.EncryptedNodes == 0 {
		return nil
	}
	return []string{"--master-key-file", c.masterKeyFile()}
}

func (c *Cluster) masterKeyFile() string { return filepath.Join(c.options.Dir, "master.key") }

// makeHosts creates the proxy, or the network and disks, depending on the mode. It returns the data directories, or nil
// to use the defaults.
func (c *Cluster) makeHosts() (data []string, err error) {
	switch c.options.Mode {
	case Loopback:
		c.proxy = fault.NewProxy(c.options.Seed)
		c.closers.push(func() error { c.proxy.Close(); return nil })
		return nil, nil
	case Netns:
	default:
		return nil, fmt.Errorf("unknown mode %q: must be %s or %s", c.options.Mode, Netns, Loopback)
	}
	if c.network, err = fault.NewNetwork(siteHost+1, c.options.Seed); err != nil {
		return nil, err
	}
	c.closers.push(func() error { c.network.Close(); return nil })
	for i := range size {
		dir := filepath.Join(c.options.Dir, fmt.Sprint("n", i+1))
		if err := os.Mkdir(dir, 0o700); err != nil {
			return nil, err
		}
		disk, err := fault.NewDisk(dir, diskSize)
		if err != nil {
			return nil, err
		}
		c.closers.push(disk.Close)
		c.disks, data = append(c.disks, disk), append(data, filepath.Join(disk.Path(), "data"))
	}
	return data, nil
}

// Close kills the nodes and removes their network and disks. It is idempotent.
func (c *Cluster) Close() error { return c.closers.unwind() }

// Listen opens a listener that nodes and clients can reach during any fault.
func (c *Cluster) Listen() (net.Listener, error) {
	if c.network == nil {
		return net.Listen("tcp", "127.0.0.1:0")
	}
	h := c.network.Host(serverHost)
	return h.Listen("tcp", h.Address()+":0")
}

// Dial connects to address from the clients' host.
func (c *Cluster) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	if c.network == nil {
		return (&net.Dialer{}).DialContext(ctx, network, address)
	}
	return c.network.Host(clientHost).Dial(ctx, network, address)
}

func (c *Cluster) index(n *fault.Node) int { return slices.Index(c.Nodes(), n) }

func (c *Cluster) socket(i int) string { return filepath.Join(c.sockets, fmt.Sprint(i)) }

// explain declares the exit codes that are expected of n until the cluster has healed.
func (c *Cluster) explain(n *fault.Node, codes ...int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.explained[n] = codes
}

func (c *Cluster) exited(n *fault.Node, name string, code int) {
	const lastWords = 4 << 10
	c.mu.Lock()
	explained := slices.Contains(c.explained[n], code)
	c.mu.Unlock()
	if !explained && c.options.OnExit != nil {
		output := n.Output()
		c.options.OnExit(Exit{Node: name, Code: code, Output: output[max(0, len(output)-lastWords):]})
	}
}
