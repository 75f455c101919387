package nemesis

import (
	"context"
	"fmt"
	"os"
	"slices"
	"time"

	"holdfast.internal/jepsen/fault"
)

// distant is each direction of a healthy link between the sites.
var distant = fault.Link{Delay: 40 * time.Millisecond}

// sites is a fault that involves a second site. Workloads and status sampling never see that site's nodes.
type sites struct {
	*injection
	both *fault.Cluster // the nodes of both sites
	far  []*fault.Node
}

// newSite prepares count nodes at the second site. Heal wipes them after all repairs.
func (in *injection) newSite(ctx context.Context, count int) (s *sites, err error) {
	logs := make([]*os.File, count)
	for i := range logs {
		if logs[i], err = in.openLog(fmt.Sprint("n", size+i+1)); err != nil {
			return nil, err
		}
	}
	var host *fault.Host
	if in.network != nil {
		host = in.network.Host(siteHost)
	}
	s = &sites{injection: in}
	s.both, s.far, err = in.WithSite(ctx, count, host, func(i int, o *fault.Options) {
		o.Output, o.Detached = logs[i-size], true
		o.OnExit = func(code int) { in.exited(s.far[i-size], s.both.Name(s.far[i-size]), code) }
	})
	if err != nil {
		return nil, err
	}
	for _, n := range s.far {
		in.adopt(n)
	}
	s.both.SetSiteLink(distant)
	in.leftovers = append(in.leftovers, func(context.Context) error { s.both.SetSiteLink(fault.Link{}); return nil })
	return s, nil
}

// withStandby adds a standby as the target of strike. Afterwards, the standby must catch up without having become a
// voter, and is removed.
func withStandby(strike func(*sites, context.Context) error) injector {
	return func(in *injection, ctx context.Context) error {
		s, err := in.newSite(ctx, 1)
		if err != nil {
			return err
		}
		via := pick(in.random, in.Nodes()...)
		in.targets, in.target = s.far, s.far[0]
		in.repairs = append(in.repairs, func(ctx context.Context) error { return s.retire(ctx, in.target, via) })
		if err := in.mustRecover(ctx, func(ctx context.Context) error { return s.both.AddStandby(ctx, in.target, via) }); err != nil {
			return err
		}
		if err := strike(s, ctx); err != nil {
			return err
		}
		if err := in.undo.unwind(); err != nil {
			return err
		}
		return in.mustRecover(ctx, s.awaitStandby)
	}
}

func (s *sites) awaitStandby(ctx context.Context) error {
	if err := launch(ctx, s.target); err != nil {
		return err
	}
	if err := s.both.AwaitCaughtUp(ctx); err != nil {
		return err
	}
	status, err := s.target.Status(ctx)
	if err == nil && status.Role != "standby" {
		return fmt.Errorf("the standby %s has become a %s", status.Node, status.Role)
	}
	return err
}

func (s *sites) cutLink(ctx context.Context) error { return s.holdLink(ctx, severed) }

func (s *sites) slowLink(ctx context.Context) error {
	delay := between(s.random, 100*time.Millisecond, 500*time.Millisecond)
	s.note("%v each way", delay)
	return s.holdLink(ctx, fault.Link{Delay: delay, Jitter: delay / 4, Rate: 1_000_000 / 8})
}

func (s *sites) holdLink(ctx context.Context, l fault.Link) error {
	s.both.SetSiteLink(l)
	defer s.both.SetSiteLink(distant)
	return s.hold(ctx)
}

// moveSite moves the cluster to the second site and back. It holds the fault when the original nodes have returned as
// standbys, because the workloads reach the second site only through them.
func (in *injection) moveSite(ctx context.Context) error {
	s, err := in.newSite(ctx, size)
	if err != nil {
		return err
	}
	near, far := in.Nodes(), s.far
	away := slices.Concat(
		forEach(far, near[0], s.enlist), forEach(far, near[0], s.both.Promote), forEach(near, far[0], s.retire),
		forEach(near, far[0], s.enlist),
	)
	back := slices.Concat(forEach(near, far[0], s.both.Promote), forEach(far, near[0], s.retire))
	// Every step is idempotent, so Heal completes an interrupted move.
	defer func() { in.repairs = slices.Concat(in.repairs, away, back) }()
	in.leftovers = append(in.leftovers, func(context.Context) error {
		for _, n := range near {
			in.SetMember(n) // its command line lists the second site
		}
		return nil
	})
	if err := in.workOff(ctx, &away); err != nil {
		return err
	}
	if err := in.hold(ctx); err != nil {
		return err
	}
	return in.workOff(ctx, &back)
}

// forEach returns one task per node, which applies change to that node.
func forEach(nodes []*fault.Node, via *fault.Node, change memberChange) (tasks []func(context.Context) error) {
	for _, n := range nodes {
		tasks = append(tasks, func(ctx context.Context) error { return change(ctx, n, via) })
	}
	return tasks
}

// enlist adds n as an empty standby, whether or not it is already a member.
func (s *sites) enlist(ctx context.Context, n, via *fault.Node) error {
	if err := s.retire(ctx, n, via); err != nil {
		return err
	}
	return s.both.AddStandby(ctx, n, via)
}

// retire removes n if it is a member, and ends its process.
func (s *sites) retire(ctx context.Context, n, via *fault.Node) error {
	if err := ensureRemoved(ctx, s.both, n, via); err != nil {
		return err
	}
	return n.Kill()
}
