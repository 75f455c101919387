package main

import (
	"context"
	"errors"
	"math"
	"time"

	"holdfast.internal/jepsen/bench"
	"holdfast.internal/jepsen/bench/turn"
)

// defaultGroups selects the rows that measure the cost of a message on one node and on three nodes.
const defaultGroups = "send,batch,cycle,three"

// group is a set of related table rows. measure runs one round, and adds each row to all columns or to none, so that
// the rounds stay paired across binaries.
type group struct {
	name    string
	measure func(*rig, context.Context) error
}

var groups = []group{
	{"send", cost(workload{phase: "send", nodes: 1})},
	{"batch", cost(workload{phase: "batch", nodes: 1})},
	{"cycle", cost(workload{phase: "cycle", nodes: 1})},
	{"three-send", cost(workload{phase: "send", nodes: 3})},
	{"three-batch", cost(workload{phase: "batch", nodes: 3})},
	{"three-cycle", cost(workload{phase: "cycle", nodes: 3})},
	{"topic-raw", cost(workload{phase: "raw-topic-cycle", nodes: 1})},
	{"topic-signed", cost(workload{phase: "topic-cycle", nodes: 1})},
	{"topic-single", cost(workload{phase: "topic-cycle", nodes: 1, connections: 1})},
	{"topic-unsigned", cost(workload{phase: "topic-cycle", nodes: 1, signaturesOff: true})},
	{"topic-beside", (*rig).beside},
	{"json-64k", cost(workload{phase: "json-cycle", nodes: 1, connections: 16, body: 64 << 10})},
	{"json-256k", cost(workload{phase: "json-cycle", nodes: 1, connections: 16, body: 256 << 10})},
	{"production-base", cost(workload{phase: "cycle", nodes: 1, production: true})},
	{"production-audit-data", cost(workload{phase: "cycle", nodes: 1, production: true, auditData: true})},
	{"leader", (*rig).leader},
	{"echo", (*rig).echo},
	{"events", (*rig).events},
	{"matching", (*rig).matching},
	{"single", (*rig).single},
	{"tail", (*rig).tail},
	{"idle", (*rig).idle},
}

// cost returns a function that measures the per-message cost of workload w, summed over the nodes.
func cost(w workload) func(*rig, context.Context) error {
	return func(r *rig, ctx context.Context) error {
		samples, err := r.run(ctx, w)
		for _, s := range samples {
			name, messages := w.String(), float64(s.Messages)
			s.add(name, "CPU µs/message", s.cost())
			s.add(name, "CPU relative to the load generator's", float64(s.TotalCPU())/float64(s.Own))
			if len(samples) > 1 {
				s.add(name, "CPU spent between slices, %", 100*float64(s.Between)/float64(s.TotalCPU()))
			}
			s.add(name, "allocated bytes/message", s.AllocatedBytes/messages)
			if s.SystemCallsPerMessage > 0 {
				s.add(name, "all system calls/message", s.SystemCallsPerMessage)
			}
			s.add(name, "read and write system calls/message", s.ReadsAndWrites/messages)
			s.add(name, "context switches/message", s.ContextSwitches/messages)
			s.add(name, "messages/s", s.Rate())
			s.add(name, "CPU utilization, %", 100*s.Busy)
		}
		return err
	}
}

// beside measures a queue while a topic on the same node signs as many envelopes as it can. It reports no cost per
// message, because the node's CPU time cannot be divided between the two.
func (r *rig) beside(ctx context.Context) error {
	w := workload{phase: "cycle", nodes: 1, connections: 4, beside: &workload{phase: "topic-cycle", connections: 32}}
	samples, err := r.run(ctx, w)
	for _, s := range samples {
		s.add(w.String(), "messages/s", s.Rate())
		s.add(w.String(), "p99 latency of a cycle, ms", 1000*s.P99.Seconds())
		s.add(w.String(), "messages/s of the topic", s.BackgroundRate)
	}
	return err
}

// leader measures the CPU cost of a send separately for the leader and its followers.
func (r *rig) leader(ctx context.Context) error {
	for _, client := range []string{bench.Raw, bench.Standard} {
		w := workload{phase: "send", nodes: 3, leaderOnly: true, client: client}
		samples, err := r.run(ctx, w)
		if err != nil {
			return err
		}
		for _, s := range samples {
			s.add(w.String(), "leader CPU µs/message", s.Cost(0))
			s.add(w.String(), "follower CPU µs/message", (s.Cost(1)+s.Cost(2))/2)
			s.add(w.String(), "messages/s", s.Rate())
		}
	}
	return nil
}

// echo compares throughput with that of a server that does nothing but HTTP.
func (r *rig) echo(ctx context.Context) error {
	for _, w := range []workload{
		{phase: "send", nodes: 1},
		{phase: "send", nodes: 1, client: bench.Standard},
		{phase: "cycle", nodes: 1},
		{phase: "cycle", nodes: 1, client: bench.Standard},
		{phase: "send", nodes: 3, client: bench.Standard, leaderOnly: true},
		{phase: "send", nodes: 3, client: bench.Standard},
	} {
		echo, err := r.run(ctx, workload{phase: w.phase, nodes: 1, client: w.client, echo: true})
		if err != nil {
			return err
		}
		samples, err := r.run(ctx, w)
		if err != nil {
			return err
		}
		for i, s := range samples {
			s.add(w.String(), "fraction of echo server throughput", s.Rate()/echo[i].Rate())
		}
	}
	return nil
}

// events compares PutEvents with Publish. Each sends the same JSON to one queue, through an equivalent filter.
func (r *rig) events(ctx context.Context) error {
	samples, err := r.run(ctx, workload{phase: "put-events", nodes: 1}, workload{phase: "filtered-publish", nodes: 1})
	if err != nil {
		return err
	}
	for _, s := range samples {
		s.add(s.workload.String(), "CPU µs/message", s.cost())
		s.add(s.workload.String(), "allocated bytes/message", s.AllocatedBytes/float64(s.Messages))
		s.add(s.workload.String(), "messages/s", s.Rate())
	}
	puts, publishes := samples[:len(r.columns)], samples[len(r.columns):]
	for i, s := range puts {
		s.add(s.workload.String(), "fraction of Publish throughput", s.Rate()/publishes[i].Rate())
	}
	return nil
}

// matching compares the cost of a message that passes many filter policies or rules with that of a plain send.
func (r *rig) matching(ctx context.Context) error {
	for _, w := range []workload{
		{phase: "filtered-publish", nodes: 1, unmatched: 9},
		{phase: "filtered-publish", nodes: 1, unmatched: 199},
		{phase: "put-events", nodes: 1, unmatched: 9},
		{phase: "put-events", nodes: 1, unmatched: 299},
		{phase: "put-events", nodes: 1, unmatched: 899}, // beyond sns.MaxSteps, events are acknowledged before they are matched
	} {
		samples, err := r.run(ctx, w, workload{phase: "send", nodes: 1})
		if err != nil {
			return err
		}
		matched, plain := samples[:len(r.columns)], samples[len(r.columns):]
		for i, s := range matched {
			s.add(w.String(), "CPU relative to a send", s.cost()/plain[i].cost())
			s.add(w.String(), "messages/s", s.Rate())
		}
	}
	return nil
}

func (r *rig) single(ctx context.Context) error {
	w := workload{phase: "send", nodes: 1, connections: 1}
	samples, err := r.run(ctx, w)
	for _, s := range samples {
		s.add(w.String(), "p50 latency above fdatasync, µs", turn.Microseconds(s.P50-s.sync))
	}
	return err
}

func (r *rig) tail(ctx context.Context) error {
	open, err := r.halfRate(ctx, workload{phase: "send", nodes: 1})
	if err != nil {
		return err
	}
	w := workload{phase: "send", nodes: 1, signed: true}
	signed, err := r.halfRate(ctx, w)
	if err != nil {
		return err
	}
	for i, s := range signed {
		s.add(w.String(), "extra CPU µs/message", s.cost()-open[i].cost())
	}
	return nil
}

// halfRate records the p99 latency at half of the slowest binary's peak throughput. It returns the samples that were
// taken at peak throughput.
func (r *rig) halfRate(ctx context.Context, w workload) ([]sample, error) {
	peak, err := r.run(ctx, w)
	if err != nil {
		return nil, err
	}
	w.pace = math.Inf(1)
	for _, s := range peak {
		w.pace = min(w.pace, s.Rate()/2)
	}
	half, err := r.run(ctx, w)
	for _, s := range half {
		s.add(w.String(), "p99 latency at half of peak throughput, in fdatasyncs", float64(s.P99)/float64(s.sync))
	}
	return peak, err
}

func (r *rig) idle(ctx context.Context) error {
	const name = "idle, three nodes, 1,000 queues"
	var usages []turn.Usage
	for _, c := range r.columns {
		u, err := r.idleUsage(ctx, c.binary)
		if err != nil {
			return err
		}
		usages = append(usages, u)
	}
	for i, c := range r.columns {
		u := usages[i]
		r.logTurn(c, name, u)
		percent := func(cpu time.Duration) float64 { return 100 * cpu.Seconds() / u.Elapsed.Seconds() }
		c.add(name, "leader CPU, % of a core", percent(u.CPU[0]))
		c.add(name, "busier follower CPU, % of a core", percent(max(u.CPU[1], u.CPU[2])))
	}
	return nil
}

func (r *rig) idleUsage(ctx context.Context, binary string) (u turn.Usage, err error) {
	d, err := deploy(ctx, binary, workload{nodes: 3})
	if err != nil {
		return u, err
	}
	defer func() { err = errors.Join(err, d.close()) }()
	// NewLoad is called only to create the queues. The load is never run.
	if _, err := bench.NewLoad(ctx, bench.Options{Endpoints: d.Endpoints[:1], Queues: 1000}, "send"); err != nil {
		return u, err
	}
	if _, err := turn.Idle(ctx, nil, r.duration/2); err != nil {
		return u, err
	}
	return turn.Idle(ctx, d.PIDs, r.duration)
}
