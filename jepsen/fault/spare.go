package fault

import (
	"context"
	"fmt"
	"slices"
)

// WithSpare returns a copy of the cluster that also has a fourth node, which is not a member and
// has yet to be started. Unlike Spare, it leaves c unchanged, so other goroutines may keep using c.
// On a Network, the node shares the clients' host. adjust replaces ClusterOptions.Adjust.
func (c *Cluster) WithSpare(ctx context.Context, adjust func(*Options)) (*Cluster, *Node, error) {
	four := c.clone()
	four.options.Adjust = func(_ int, o *Options) { adjust(o) }
	addresses, err := peerAddresses(ctx, nil, peerPort)
	if err != nil {
		return nil, nil, err
	}
	if network := c.options.Network; network != nil {
		addresses[0] = fmt.Sprint(network.Host(clusterSize).Address(), ":", peerPort)
	}
	if err := four.addNode(ctx, addresses[0]); err != nil {
		return nil, nil, err
	}
	spare := four.nodes[len(c.nodes)]
	four.SetMember(spare)
	return four, spare, nil
}

// clone returns a cluster with the same nodes, to which others can be appended.
func (c *Cluster) clone() *Cluster {
	return &Cluster{
		options: c.options, nodes: slices.Clone(c.nodes), peers: slices.Clone(c.peers),
		listens: slices.Clone(c.listens), identities: slices.Clone(c.identities),
	}
}

// Restore kills a node, replaces its data directory with the contents of a backup, and starts it as
// a single node. flags are added to those of holdfast snapshot restore.
func (c *Cluster) Restore(ctx context.Context, n *Node, backup string, flags ...string) error {
	if err := n.Wipe(); err != nil {
		return err
	}
	arguments := append([]string{"snapshot", "restore", backup, "--data", n.DataDir(), "--node", c.Name(n)}, flags...)
	if n.encrypt {
		arguments = append(arguments, "--encrypt")
	}
	if err := command(ctx, n.options.Binary, arguments...); err != nil {
		return err
	}
	c.SetAlone(n)
	return n.Restart(ctx)
}
