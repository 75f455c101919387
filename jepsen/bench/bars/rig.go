package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"holdfast.internal/jepsen/bench/turn"
)

// maxOtherWork is the share of all cores that other processes may use during a turn. It allows
// for the kernel's threads, which do part of the nodes' disk I/O.
const maxOtherWork = 0.05

// olderColumn is the name of the column of the -older binary.
const olderColumn = "older"

// rig holds the state of one run of the bars command.
type rig struct {
	options
	progress io.Writer
	start    time.Time
	round    int
	columns  []*column // the binaries, in the order in which they run in this round
	syncs    []float64 // p50 of fdatasync before each turn, in microseconds
	others   []float64 // share of the cores that other processes used in each turn

	olderSigns bool // the older binary ran with signatures in a workload that turns them off
}

// sample is the result of one turn (timed run) of one binary.
type sample struct {
	turn.Outcome
	*column
	workload workload
	sync     time.Duration // p50 of fdatasync
}

// cost returns the microseconds of CPU time per message, summed over the nodes.
func (s sample) cost() float64 { return turn.Microseconds(s.TotalCPU()) / float64(s.Messages) }

// summary returns the sample's line of progress. It omits a cost that includes a background load.
func (s sample) summary() string {
	line := fmt.Sprintf("%s: %.0f messages/s", s.workload, s.Rate())
	if s.workload.beside != nil {
		return line
	}
	return fmt.Sprintf("%s, %.1f CPU µs/message", line, s.cost())
}

// compare runs all rounds and writes the table. It continues after a failed turn, and returns the failures at the end.
// If it is interrupted, it writes the results so far.
func (o options) compare(ctx context.Context, out, progress io.Writer) (err error) {
	r := &rig{options: o, progress: progress, start: time.Now()}
	columns := []*column{{name: "build", binary: o.build}}
	if o.older != "" {
		columns = append(columns, &column{name: olderColumn, binary: o.older}, &column{name: "control", binary: o.build})
	}
	defer func() {
		_, writeErr := io.WriteString(out, table(columns)+r.conditions())
		err = errors.Join(err, writeErr)
	}()
	for r.round = range o.rounds {
		r.columns = turn.Order(columns, r.round)
		for _, g := range o.groups {
			failure := g.measure(r, ctx)
			if ctx.Err() != nil {
				return context.Cause(ctx)
			}
			if failure != nil {
				failure = fmt.Errorf("%s failed in round %d: %w", g.name, r.round+1, failure)
				_, _ = fmt.Fprintln(progress, failure)
				err = errors.Join(err, failure)
			}
		}
	}
	return err
}

// run interleaves one turn of each workload for each column, all on new nodes and at the pace of
// the first workload. The samples are ordered by workload, and then by column.
func (r *rig) run(ctx context.Context, workloads ...workload) (_ []sample, err error) {
	turns := len(workloads) * len(r.columns)
	samples, contenders := make([]sample, turns), make([]turn.Contender, turns)
	for i := range turns {
		w, c := workloads[i/len(r.columns)], r.columns[i%len(r.columns)]
		d, deployErr := deploy(ctx, c.binary, w)
		if deployErr != nil {
			return nil, fmt.Errorf("start %s: %w", c.binary, deployErr)
		}
		defer func() { err = errors.Join(err, d.close()) }()
		sync, err := turn.SyncTime(d.dir)
		if err != nil {
			return nil, err
		}
		if w.signaturesOff {
			if err := r.turnSignaturesOff(ctx, c, d); err != nil {
				return nil, fmt.Errorf("configure %s: %w", c.binary, err)
			}
		}
		load, err := d.load(ctx, w, r.options, turns)
		if err != nil {
			return nil, fmt.Errorf("prepare load for %s: %w", c.binary, err)
		}
		defer load.Close()
		samples[i], contenders[i] = sample{column: c, workload: w, sync: sync}, turn.Contender{Nodes: d.Holdfast, Steps: load.Steps}
		if w.beside != nil {
			background, err := d.load(ctx, *w.beside, r.options, turns)
			if err != nil {
				return nil, fmt.Errorf("prepare background load for %s: %w", c.binary, err)
			}
			defer background.Close()
			contenders[i].Background = background.Steps
		}
	}
	outcomes, err := turn.Turn{Duration: r.duration, Pace: workloads[0].pace}.Interleave(ctx, contenders)
	if err != nil {
		return nil, err
	}
	for i := range samples {
		s := &samples[i]
		s.Outcome, r.syncs = outcomes[i], append(r.syncs, turn.Microseconds(s.sync))
		if !s.workload.echo { // the echo server's CPU time is not tracked, so it would count as interference
			r.logTurn(s.column, s.summary(), s.Usage)
		}
	}
	return samples, nil
}

// logTurn reports progress, and records how much other processes interfered.
func (r *rig) logTurn(c *column, result string, u turn.Usage) {
	r.others = append(r.others, u.Others)
	if u.Others > maxOtherWork {
		result += fmt.Sprintf(" (warning: other processes used %.0f %% of the cores)", 100*u.Others)
	}
	_, _ = fmt.Fprintf(r.progress, "%4.0f s  round %d of %d  %-7s  %s\n", time.Since(r.start).Seconds(), r.round+1, r.rounds, c.name, result)
}

// conditions returns notes on the turns: the disk latency, a missing setting, and interference from other processes.
func (r *rig) conditions() string {
	var b strings.Builder
	if len(r.syncs) > 0 {
		fmt.Fprintf(&b, "\nTurns of %v. The p50 of fdatasync was %s µs.\n", r.duration, spread(r.syncs))
	}
	if r.olderSigns {
		fmt.Fprintf(&b, "\nThe older binary has no setting %s, so it ran with signatures where they are listed as off.\n", signaturesSetting)
	}
	disturbed := slices.DeleteFunc(slices.Clone(r.others), func(share float64) bool { return share <= maxOtherWork })
	if len(disturbed) > 0 {
		fmt.Fprintf(&b, "\nWarning: other processes used up to %.0f %% of the cores in %d of %d turns. Repeat the run on an idle machine.\n",
			100*slices.Max(disturbed), len(disturbed), len(r.others))
	}
	return b.String()
}
