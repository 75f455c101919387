package main

import (
	"context"
	"errors"
	"time"

	"holdfast.internal/jepsen/bench"
	"holdfast.internal/jepsen/bench/turn"
)

// group is the rows that are measured on the same nodes.
type group struct {
	name    string
	nodes   int
	measure func(rig, context.Context) error
}

var groups = []group{
	{"send", 1, rig.send},
	{"cycle", 1, rig.cycle},
	{"batch", 1, rig.batch},
	{"single", 1, rig.single},
	{"tail", 1, rig.tail},
	{"three", 3, rig.three},
	{"idle", 3, rig.idle},
}

// clients has for each the part of the echo's rate that one node should reach.
var clients = []struct {
	id, name    string
	send, cycle float64
}{
	{bench.Raw, "raw client", 0.35, 0.38},
	{bench.Standard, "net/http", 0.66, 0.68},
}

var raw = bench.Options{Client: bench.Raw}

func (r rig) send(ctx context.Context) error {
	for _, client := range clients {
		node, echo, err := r.besideEcho(ctx, "send", client.id)
		if err != nil {
			return err
		}
		r.note("send, "+client.name+": node CPU µs", bar{most: 27}, node.Cost(0), node.Busy)
		r.noteRate("send, "+client.name, client.send, node, echo)
	}
	return nil
}

func (r rig) cycle(ctx context.Context) error {
	for _, client := range clients {
		node, echo, err := r.besideEcho(ctx, "cycle", client.id)
		if err != nil {
			return err
		}
		r.noteRate("send + receive + delete, "+client.name, client.cycle, node, echo)
	}
	return nil
}

func (r rig) batch(ctx context.Context) error {
	node, err := r.load(ctx, "batch", raw, 0)
	if err != nil {
		return err
	}
	r.note("batch of ten: node CPU µs per message", bar{most: 9}, node.Cost(0), node.Busy)
	r.note("batch of ten: messages/s", bar{}, node.Rate(), node.Busy)
	return nil
}

func (r rig) single(ctx context.Context) error {
	node, err := r.load(ctx, "send", bench.Options{Client: bench.Raw, Connections: 1}, 0)
	if err != nil {
		return err
	}
	r.note("one connection: p50, µs above fdatasync", bar{most: 100}, turn.Microseconds(node.P50)-r.sync, node.Busy)
	return nil
}

func (r rig) tail(ctx context.Context) (err error) {
	open, err := r.halfRate(ctx, "half of peak throughput")
	if err != nil {
		return err
	}
	enforcing, err := r.startEnforcing(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, enforcing.Kill()) }()
	signed, err := enforcing.halfRate(ctx, "half of peak throughput, with access control")
	if err != nil {
		return err
	}
	r.note("access control, root key: extra node CPU µs per send", bar{most: 4}, signed.Cost(0)-open.Cost(0), signed.Busy)
	return nil
}

// halfRate notes the p99 at half of the highest rate, and returns the turn at the highest.
func (r rig) halfRate(ctx context.Context, work string) (turn.Result, error) {
	full, err := r.load(ctx, "send", raw, 0)
	if err != nil {
		return full, err
	}
	half, err := r.load(ctx, "send", raw, full.Rate()/2)
	if err != nil {
		return full, err
	}
	r.note(work+": p99, in fdatasyncs", bar{most: 5}, turn.Microseconds(half.P99)/r.sync, half.Busy)
	return full, nil
}

func (r rig) three(ctx context.Context) error {
	costs := func(work string, t turn.Result) {
		r.note(work+": leader CPU µs", bar{most: 30}, t.Cost(0), t.Busy)
		r.note(work+": follower CPU µs", bar{most: 15}, (t.Cost(1)+t.Cost(2))/2, t.Busy)
	}
	leader, err := r.load(ctx, "send", raw, 0)
	if err != nil {
		return err
	}
	costs("three nodes, raw client", leader)
	r.note("three nodes, raw client: messages/s", bar{}, leader.Rate(), leader.Busy)
	leader, echo, err := r.besideEcho(ctx, "send", bench.Standard)
	if err != nil {
		return err
	}
	costs("three nodes, net/http", leader)
	r.noteRate("three nodes, net/http", 0.5, leader, echo)
	all, err := r.load(ctx, "send", bench.Options{Endpoints: r.Endpoints}, 0)
	if err != nil {
		return err
	}
	r.noteRate("through all three, net/http", 0.4, all, echo)
	return nil
}

func (r rig) idle(ctx context.Context) error {
	// The load makes the queues and never runs. They go with the nodes.
	if _, err := bench.NewLoad(ctx, bench.Options{Endpoints: r.Endpoints[:1], Queues: 1000}, "send"); err != nil {
		return err
	}
	if _, err := turn.Idle(ctx, nil, r.options.duration/2); err != nil {
		return err
	}
	u, err := turn.Idle(ctx, r.PIDs, r.options.duration*3/2)
	if err != nil {
		return err
	}
	percent := func(d time.Duration) float64 { return 100 * d.Seconds() / u.Elapsed.Seconds() }
	r.note("idle, 1,000 queues: % of a core, leader", bar{most: 1}, percent(u.CPU[0]), u.Busy)
	r.note("idle, 1,000 queues: % of a core, busier follower", bar{most: 1}, percent(max(u.CPU[1], u.CPU[2])), u.Busy)
	return nil
}
