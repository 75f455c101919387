package cluster

import (
	"context"
	"errors"
	"math"
	"slices"
	"sync"

	"holdfast.internal/cluster/courier"
	"holdfast.internal/delivery"
	"holdfast.internal/internal/cluster/worker"
	"holdfast.internal/internal/lib/semaphore"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
	"holdfast.internal/wal"
)

// newWorkers creates the workers of Config.Workers.
func (n *Node) newWorkers() (workers []worker.Worker) {
	g := n.group
	node := worker.Node{
		Machine: n.machine, CallEndpoint: n.callEndpoint, IsBodyLost: n.damage.isLost,
		InvokeFunction: n.invokeFunction, FunctionSlots: &semaphore.Keyed{},
		Now: n.clock.Now, Elapsed: n.config.Elapsed, Logger: n.config.Logger, ProposeWithBodies: g.propose,
		Propose:   func(ctx context.Context, c raftfsm.Command) (raftfsm.Outcome, error) { return g.propose(ctx, c, nil) },
		Do:        func(ctx context.Context, c raftfsm.Command) (raftfsm.Outcome, error) { return n.Do(ctx, c) },
		LongPolls: n.line, Tasks: &n.tasks, Memory: n.config.Memory,
		ReportUnreadable: n.reportUnreadable, Metrics: n.metricStore, AwaitMinute: n.AwaitMinute,
		// A draining node starts no new work, so that the next leader has little to repeat.
		MayAct: func() bool { return g.leading.Load() && g.lease.holds() && !n.draining.Load() && !g.isRemoved() },
	}
	if n.config.callEndpoint != nil {
		node.CallEndpoint = n.config.callEndpoint
	}
	n.courier = courier.New(courier.Config{Now: node.Now}) // reports no activity if the list has no delivery worker
	for _, create := range n.config.Workers {
		w := create(node)
		if c, ok := w.(*courier.Courier); ok {
			n.courier = c
		}
		workers = append(workers, w)
	}
	return workers
}

// Workers returns the workers created from Config.Workers, so that a service can read its own worker's statistics.
func (n *Node) Workers() []worker.Worker { return slices.Clone(n.workers) }

// runWorkers runs the workers in each term that this node leads, until ctx is done. All of them
// have returned before any is started for the next term.
func (n *Node) runWorkers(ctx context.Context) {
	g := n.group
	for g.awaitLeadership(ctx, g.leading.Load) {
		term := g.term.Load()
		leadership, end := context.WithCancel(ctx)
		var serving sync.WaitGroup
		for _, w := range n.workers {
			serving.Go(func() { w.Serve(leadership) })
		}
		g.awaitLeadership(ctx, func() bool { return !g.leading.Load() || g.term.Load() != term })
		end()
		serving.Wait()
		n.endpoints.CloseIdleConnections()
	}
}

// awaitLeadership waits until holds returns true, rechecking on each leadership change. It returns false if ctx is done
// first.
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

// callEndpoint makes one delivery attempt under the current delivery settings.
func (n *Node) callEndpoint(ctx context.Context, r delivery.Request) delivery.Result {
	_ = n.endpoints.Configure(delivery.Rules(n.machine.Settings().Delivery), n.site()) // Send reports the error
	return n.endpoints.Send(ctx, r)
}

func (n *Node) reportUnreadable(ctx context.Context, queue sqs.QueueKey, m sqs.Received, err error) {
	if errors.Is(err, wal.ErrDamagedBody) {
		n.damage.withheld(context.WithoutCancel(ctx), queue, m, err)
	}
}

// invokeFunction invokes a function synchronously under the current delivery settings.
func (n *Node) invokeFunction(ctx context.Context, in delivery.Invocation) delivery.InvokeResult {
	_ = n.endpoints.Configure(delivery.Rules(n.machine.Settings().Delivery), n.site()) // Invoke reports the error
	return n.endpoints.Invoke(ctx, in)
}

// site returns Config.Site with the other members' ports added, however long ago the members reported them.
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
