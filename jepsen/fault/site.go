package fault

import (
	"context"
	"fmt"
)

// WithSite returns a copy of the cluster that also has count nodes at a second site, and returns those nodes. They are
// not members and have yet to be started; see AddStandby. On a Network, they share host, which is otherwise ignored.
// adjust, if not nil, replaces ClusterOptions.Adjust. c is unchanged, so other goroutines may keep using it.
func (c *Cluster) WithSite(ctx context.Context, count int, host *Host, adjust func(i int, o *Options)) (*Cluster, []*Node, error) {
	if count > clusterSize {
		return nil, nil, fmt.Errorf("a site has at most %d nodes, not %d", clusterSize, count)
	}
	both := c.clone()
	if adjust != nil {
		both.options.Adjust = adjust
	}
	addresses, err := peerAddresses(ctx, nil, peerPort)
	if err != nil {
		return nil, nil, err
	}
	for i, address := range addresses[:count] {
		if c.options.Network != nil {
			address = fmt.Sprint(host.Address(), ":", peerPort+i)
		}
		if err := both.addNode(ctx, address); err != nil {
			return nil, nil, err
		}
	}
	site := both.nodes[len(c.nodes):]
	for _, n := range site {
		if c.options.Network != nil {
			n.options.Host = host
		}
		both.SetMember(n)
	}
	return both, site, nil
}

// SetSiteLink configures both directions of every link between the first three nodes and those of WithSite. The
// cluster must have a Proxy or a Network.
func (c *Cluster) SetSiteLink(l Link) {
	for _, near := range c.nodes[:clusterSize] {
		for _, far := range c.nodes[clusterSize:] {
			c.setLink(near, far, l)
			c.setLink(far, near, l)
		}
	}
}

func (c *Cluster) setLink(from, to *Node, l Link) {
	if c.options.Network != nil {
		c.options.Network.Set(from.options.Host, to.options.Host, l)
	} else {
		c.options.Proxy.Set(c.Name(from), c.Name(to), l)
	}
}
