package nemesis

import (
	"context"
	"time"

	"holdfast.internal/jepsen/fault"
)

var severed = fault.Link{Cut: true}

// setLink changes the link from one host to another until the fault is undone.
func (in *injection) setLink(from, to int, l fault.Link) {
	set := func(l fault.Link) {
		if in.network != nil {
			in.network.Set(in.network.Host(from), in.network.Host(to), l)
		} else {
			in.proxy.Set(in.Name(in.Nodes()[from]), in.Name(in.Nodes()[to]), l)
		}
	}
	set(l)
	in.undo.push(func() error { set(fault.Link{}); return nil })
}

// setBothWays changes the links between the target and a host.
func (in *injection) setBothWays(host int, out, back fault.Link) {
	in.setLink(in.index(in.target), host, out)
	in.setLink(host, in.index(in.target), back)
}

// setPeerLinks changes the links between the target and the other nodes.
func (in *injection) setPeerLinks(out, back fault.Link) {
	for _, n := range in.Others(in.target) {
		in.setBothWays(in.index(n), out, back)
	}
}

func (in *injection) cut(ctx context.Context) error {
	in.setPeerLinks(severed, severed)
	return in.hold(ctx)
}

func (in *injection) split(ctx context.Context) error {
	in.setBothWays(clientHost, severed, severed)
	return in.cut(ctx)
}

func (in *injection) cutOneWay(ctx context.Context) error {
	if pick(in.random, true, false) {
		in.note("outbound traffic dropped")
		in.setPeerLinks(severed, fault.Link{})
	} else {
		in.note("inbound traffic dropped")
		in.setPeerLinks(fault.Link{}, severed)
	}
	return in.hold(ctx)
}

func (in *injection) bridge(ctx context.Context) error {
	in.setBothWays(in.index(in.targets[1]), severed, severed)
	return in.hold(ctx)
}

func (in *injection) flap(ctx context.Context) error {
	return in.alternate(ctx, 50*time.Millisecond, 2*time.Second, func(cut bool) error {
		in.setPeerLinks(fault.Link{Cut: cut}, fault.Link{Cut: cut})
		return nil
	})
}

func (in *injection) delay(ctx context.Context) error {
	delay := between(in.random, 20*time.Millisecond, 300*time.Millisecond)
	in.note("%v each way", delay)
	l := fault.Link{Delay: delay, Jitter: delay / 4}
	in.setPeerLinks(l, l)
	return in.hold(ctx)
}

func (in *injection) loss(ctx context.Context) error {
	percent := 2 + in.random.IntN(29)
	in.note("%d %%", percent)
	l := fault.Link{Loss: float64(percent) / 100, Duplicate: 0.01, Jitter: 5 * time.Millisecond}
	in.setPeerLinks(l, l)
	return in.hold(ctx)
}

func (in *injection) bandwidth(ctx context.Context) error {
	if err := in.snapshotInstall(ctx); err != nil {
		return err
	}
	l := fault.Link{Rate: 1_000_000 / 8}
	in.setPeerLinks(l, l)
	return in.hold(ctx)
}

// cutResponses drops the target's packets to clients. Requests on open connections still arrive, but new connections
// cannot be established.
func (in *injection) cutResponses(ctx context.Context) error {
	in.setLink(in.index(in.target), clientHost, severed)
	return in.hold(ctx)
}
