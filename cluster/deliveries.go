package cluster

import (
	"context"
	"math"
	"slices"
	"sync"

	"holdfast.internal/cluster/courier"
	"holdfast.internal/delivery"
	"holdfast.internal/raftfsm"
)

// newCourier makes the node's courier. A node that drains begins no attempt, so that few are
// left for the next leader to repeat.
func (n *Node) newCourier() *courier.Courier {
	g, send := n.group, n.config.callEndpoint
	if send == nil {
		send = n.callEndpoint
	}
	return courier.New(courier.Config{
		Machine: n.machine, Now: n.clock.Now, Send: send, LogStatus: n.statusLog.write, Logger: n.config.Logger,
		MayCall: func() bool { return g.leading.Load() && g.lease.holds() && !n.draining.Load() },
		Propose: func(ctx context.Context, c raftfsm.Command) (raftfsm.Outcome, error) { return g.propose(ctx, c, nil) },
	})
}

// runCourier has the courier serve in each term that this node leads, until ctx is done.
func (n *Node) runCourier(ctx context.Context) {
	g := n.group
	for g.awaitLeadership(ctx, g.leading.Load) {
		term := g.term.Load()
		leadership, end := context.WithCancel(ctx)
		var serving sync.WaitGroup
		serving.Go(func() { n.courier.Serve(leadership) })
		g.awaitLeadership(ctx, func() bool { return !g.leading.Load() || g.term.Load() != term })
		end()
		serving.Wait()
		n.endpoints.CloseIdleConnections()
	}
}

// awaitLeadership waits until something holds of the leadership; false if ctx is done first.
func (g *group) awaitLeadership(ctx context.Context, holds func() bool) bool {
	for ctx.Err() == nil {
		changed := g.changed()
		if holds() {
			return true
		}
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
	return false
}

// callEndpoint makes one attempt, under the rules that hold now.
func (n *Node) callEndpoint(ctx context.Context, r delivery.Request) delivery.Result {
	_ = n.endpoints.Configure(delivery.Rules(n.machine.Settings().Delivery), n.site()) // the result of Send tells of it
	return n.endpoints.Send(ctx, r)
}

// site adds the ports of the other members to those of this node, however long ago they told them.
func (n *Node) site() delivery.Site {
	site := n.config.Site
	site.Ports = slices.Clone(site.Ports)
	for _, m := range slices.Concat(n.config.Members, n.members.others()) {
		if !slices.Contains(site.Ports, m.Address) {
			site.Ports = append(site.Ports, m.Address)
		}
	}
	for _, p := range n.members.within(math.MaxInt64) {
		site.Ports = append(site.Ports, p.Ports...)
	}
	return site
}
