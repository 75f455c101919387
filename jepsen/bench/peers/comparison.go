package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"holdfast.internal/jepsen/bench/turn"
)

const (
	startTimeout = 3 * time.Minute
	timeout      = 30 * time.Second // how long a turn may overrun
)

// comparison holds the state and results of one run of the command.
type comparison struct {
	options
	progress io.Writer
	began    time.Time
	panels   []*panel
	checks   []check
	failures []error // errors of individual turns, which do not stop the run
}

// entrant is a running broker that takes part in the comparison.
type entrant struct {
	broker
	server server
	site   *site
}

func (c *comparison) say(format string, values ...any) {
	_, _ = fmt.Fprintf(c.progress, "%4.0f s  %s\n", time.Since(c.began).Seconds(), fmt.Sprintf(format, values...))
}

// fail records a broker's error, unless the run was interrupted.
func (c *comparison) fail(ctx context.Context, e entrant, what string, err error) {
	if errors.Is(ctx.Err(), context.Canceled) {
		return
	}
	err = fmt.Errorf("%s, %s, %s: %w", e.name, sizeName(e.site.nodes), what, err)
	c.failures = append(c.failures, err)
	c.say("failed: %v", err)
}

// compare measures the brokers that support the given number of nodes and a selected workload. All keep running
// throughout, to stay warm.
func (c *comparison) compare(ctx context.Context, nodes int) (err error) {
	var entrants []entrant
	for _, b := range c.brokers {
		if b.emulator && nodes > 1 || !slices.ContainsFunc(c.works, b.takesPart) {
			continue
		}
		e := entrant{broker: b}
		if e.site, err = newSite(c.options, b.id, nodes); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, e.site.close()) }()
		c.say("starting %s, %s", b.name, sizeName(nodes))
		starting, cancel := context.WithTimeout(ctx, startTimeout)
		e.server, err = b.start(starting, e.site)
		cancel()
		if err != nil {
			return fmt.Errorf("start %s: %w", b.name, err)
		}
		entrants = append(entrants, e)
	}
	for _, e := range entrants {
		c.warmUp(ctx, e)
	}
	c.alternate(ctx, entrants, c.works...)
	if p := c.panel(nodes, pipelineWork); c.latency && p != nil {
		c.alternate(ctx, entrants, p.latencyWork())
	}
	for _, e := range entrants {
		c.crossCheck(ctx, e)
	}
	return ctx.Err()
}

// alternate runs all rounds of the given workloads.
func (c *comparison) alternate(ctx context.Context, entrants []entrant, workloads ...work) {
	for round := range c.rounds {
		for _, w := range workloads {
			for _, e := range turn.Order(participants(w, entrants...), round) {
				c.measure(ctx, e, w, round, idlePIDs(entrants, e))
			}
		}
	}
}

// participants returns the entrants of a workload, one for each row of its results.
func participants(w work, entrants ...entrant) (rows []entrant) {
	for _, e := range entrants {
		if e.takesPart(w) {
			rows = append(rows, e)
		}
		if h, ok := e.server.(holdfastServer); ok && w.fanout {
			h.raw = true
			rows = append(rows, entrant{holdfastRaw, h, e.site})
		}
	}
	return rows
}

// idlePIDs returns the processes of all brokers but the active one.
func idlePIDs(entrants []entrant, active entrant) (pids []int) {
	for _, e := range entrants {
		if e.site != active.site {
			pids = append(pids, e.site.pids...)
		}
	}
	return pids
}

// warmUp alternates between the workloads in runs of at most one turn, so that no queue grows longer than in the
// rounds.
func (c *comparison) warmUp(ctx context.Context, e entrant) {
	for left := e.warmUp; left > 0 && ctx.Err() == nil; left-- {
		c.say("warming up %s: %.1f s to go", e.name, left*float64(len(c.works))*c.duration.Seconds())
		for _, w := range c.works {
			for _, e := range participants(w, e) {
				if _, err := e.run(ctx, w, time.Duration(min(left, 1)*float64(c.duration)), nil); err != nil {
					c.fail(ctx, e, "warming up", err)
					return
				}
			}
		}
	}
}

func (c *comparison) measure(ctx context.Context, e entrant, w work, round int, idle []int) {
	settle(ctx, c.duration)
	if ctx.Err() != nil {
		return
	}
	s, err := e.run(ctx, w, c.duration, idle)
	if err != nil {
		c.fail(ctx, e, w.title, err)
		return
	}
	s.round = round
	p := c.add(e.site.nodes, w, e.broker, s)
	result := fmt.Sprintf("%.0f/s, %.0f %% busy", s.Rate(), 100*s.Busy)
	if w.offered > 0 {
		result += fmt.Sprintf(", p50 %.1f ms, p99 %.1f ms", s.p50(), s.p99())
	}
	c.say("round %d of %d, %s, %s: %s", round+1, c.rounds, p.title(), e.name, result)
}

func (e entrant) run(ctx context.Context, w work, d time.Duration, idle []int) (s sample, err error) {
	ctx, cancel := context.WithTimeout(ctx, 3*d+timeout)
	defer cancel()
	if s.sync, err = turn.SyncTime(e.site.dir); err != nil {
		return s, err
	}
	if s.Result, err = e.drive(ctx, w, d, slices.Concat(e.site.pids, idle)); err != nil {
		return s, err
	}
	s.brokerCPU = turn.Usage{CPU: s.CPU[:len(e.site.pids)]}.TotalCPU()
	s.idleCPU = s.TotalCPU() - s.brokerCPU
	return s, nil
}

// drive runs a workload on a new queue.
func (e entrant) drive(ctx context.Context, w work, d time.Duration, pids []int) (turn.Result, error) {
	if w.pipeline {
		connect, copies := e.server.pipeline, 1
		if w.fanout {
			connect, copies = e.server.(fanoutServer).fanout, fanoutQueues
		}
		p, err := connect(ctx, d)
		if err != nil {
			return turn.Result{}, err
		}
		defer p.Close()
		t := &pipelineTurn{duration: d, offered: w.offered, copies: copies}
		return t.run(ctx, p, func(ctx context.Context) (turn.Usage, error) { return turn.Idle(ctx, pids, d) })
	}
	load, err := e.server.load(ctx, w, d)
	if err != nil {
		return turn.Result{}, err
	}
	defer load.Close()
	return turn.Turn{Duration: d, PIDs: pids}.Run(ctx, load.Steps)
}

// settle waits up to d for the machine to go idle, so that the previous broker can finish its background work.
func settle(ctx context.Context, d time.Duration) {
	const glance, quiet = 50 * time.Millisecond, 0.25
	for range d / glance {
		if u, err := turn.Idle(ctx, nil, glance); err != nil || u.Busy < quiet {
			return
		}
	}
}

func (c *comparison) crossCheck(ctx context.Context, e entrant) {
	checker, hasTool := e.server.(crossChecker)
	p := c.panel(e.site.nodes, sendWork)
	if !hasTool || p == nil || p.row(e.id) == nil || ctx.Err() != nil {
		return
	}
	c.say("cross-checking %s with its own load tool", e.name)
	settle(ctx, c.duration)
	ctx, cancel := context.WithTimeout(ctx, 10*c.duration+timeout)
	defer cancel()
	ours := p.row(e.id).rate()
	tool, rate, err := checker.crossCheck(ctx, 2*c.duration, ours)
	if err != nil {
		c.fail(ctx, e, "cross-check", err)
		return
	}
	c.checks = append(c.checks, check{broker: e.name + ", " + sizeName(e.site.nodes), tool: tool, rate: rate, ours: ours})
}
