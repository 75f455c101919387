package fault

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
)

// The methods in this file change cluster membership as an operator would, by running `holdfast member` against the
// node via, and return when the change is complete. They must not run concurrently with each other or with other calls
// that start or stop n. A node stays in Nodes and keeps its API and admin ports. Only n gets a new command line; the
// command lines of the other nodes become outdated.

// Remove removes n from the cluster and stops it if it is running.
func (c *Cluster) Remove(ctx context.Context, n, via *Node) error {
	if _, err := via.Ask(ctx, "member", "remove", c.Name(n)); err != nil || !n.Running() {
		return err
	}
	code, err := n.Stop(ctx)
	if err == nil && code != 0 {
		return fmt.Errorf("stop %s after its removal: exit code %d", c.Name(n), code)
	}
	return err
}

// Add starts the non-member n with an empty data directory and adds it to the cluster.
func (c *Cluster) Add(ctx context.Context, n, via *Node) error {
	if err := n.Wipe(); err != nil {
		return err
	}
	return c.enter(ctx, "add", n, via)
}

// AddStandby is like Add, but n does not become a voter.
func (c *Cluster) AddStandby(ctx context.Context, n, via *Node) error {
	if err := n.Wipe(); err != nil {
		return err
	}
	return c.enter(ctx, "add", n, via, "--standby")
}

// Promote makes the standby n a voter.
func (c *Cluster) Promote(ctx context.Context, n, via *Node) error {
	_, err := via.Ask(ctx, "member", "promote", c.Name(n))
	return err
}

// Replace kills the member n, deletes its data and has it rejoin as an empty node.
func (c *Cluster) Replace(ctx context.Context, n, via *Node) error {
	if err := n.Wipe(); err != nil {
		return err
	}
	return c.enter(ctx, "replace", n, via)
}

// Move restarts the stopped member n with its existing data at a new peer address.
func (c *Cluster) Move(ctx context.Context, n, via *Node) error {
	c.moves++
	addresses, err := peerAddresses(ctx, c.options.Network, peerPort+c.moves)
	if err != nil {
		return err
	}
	i := slices.Index(c.nodes, n)
	if err := c.setPeer(i, addresses[i]); err != nil {
		return err
	}
	return c.enter(ctx, "move", n, via)
}

// enter starts n, runs the `holdfast member` subcommand named by action for it, and waits until n is ready.
func (c *Cluster) enter(ctx context.Context, action string, n, via *Node, flags ...string) error {
	c.SetMember(n)
	if err := n.Launch(ctx); err != nil {
		return err
	}
	arguments := append([]string{"member", action, c.target(slices.Index(c.nodes, n))}, flags...)
	if action != "move" && !n.encrypt && slices.ContainsFunc(c.nodes, func(other *Node) bool { return other.encrypt }) {
		arguments = append(arguments, "--allow-plain")
	}
	if _, err := via.Ask(ctx, arguments...); err != nil {
		return err
	}
	return n.AwaitReady(ctx)
}

// SetAlone configures n to run as a single node, without a peer port, from its next start.
func (c *Cluster) SetAlone(n *Node) {
	n.options.Flags = append([]string{"--node", c.Name(n)}, c.options.Flags...)
	if c.options.Network != nil {
		n.options.Flags = append(n.options.Flags, "--insecure")
	}
}

// SetMember configures n to list the current addresses of all nodes in --cluster from its next start.
func (c *Cluster) SetMember(n *Node) {
	var targets []string
	for i := range c.peers {
		targets = append(targets, c.target(i))
	}
	n.options.Flags = slices.Concat([]string{"--node", c.Name(n), "--cluster", strings.Join(targets, ",")},
		c.identities[slices.Index(c.nodes, n)], c.options.Flags)
	if c.options.Proxy != nil {
		n.options.Flags = append(n.options.Flags, "--peer", c.listens[slices.Index(c.nodes, n)])
	}
}

// Name returns the name of n in the cluster, such as "n1".
func (c *Cluster) Name(n *Node) string { return nodeName(slices.Index(c.nodes, n)) }

func (c *Cluster) target(i int) string { return nodeName(i) + "=" + c.peers[i] }

// Wipe kills the process if it is running and removes the data directory.
func (n *Node) Wipe() error {
	if err := n.Kill(); err != nil {
		return err
	}
	return os.RemoveAll(n.DataDir())
}

// Ask runs a holdfast subcommand against the node's admin port from the clients' host, and returns its output.
func (n *Node) Ask(ctx context.Context, arguments ...string) (printed string, err error) {
	run := func() (err error) {
		printed, err = commandOutput(ctx, n.options.Binary, append(arguments, "--admin", n.Admin())...)
		return err
	}
	if n.options.Client == nil {
		err = run()
	} else {
		err = n.options.Client.inside(run)
	}
	return printed, err
}
