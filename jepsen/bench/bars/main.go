// Command bars measures a build against the bars that the project has set for its speed,
// and an older build by turns with it (make bench-bars). Each group of rows gets new nodes
// in each round. Progress goes to stderr, the table of medians to stdout.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"holdfast.internal/jepsen/bench/turn"
)

// maxOtherWork is the part of the cores' time that others may use on a machine that counts as quiet.
const maxOtherWork = 0.15

type options struct {
	binaries []string // the first is judged, and is the echo server of all
	groups   []group
	rounds   int
	duration time.Duration
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	o, err := parse(os.Args[1:])
	if err == nil {
		err = o.run(ctx, os.Stdout, os.Stderr)
	}
	if err != nil {
		_, _ = fmt.Fprintln(os.Stderr, "bars:", cmp.Or(context.Cause(ctx), err))
		os.Exit(1)
	}
}

func parse(arguments []string) (options, error) {
	var names []string
	for _, g := range groups {
		names = append(names, g.name)
	}
	flags := flag.NewFlagSet("bars", flag.ExitOnError)
	binary := flags.String("binary", "bin/holdfast", "the `binary` to measure")
	older := flags.String("older", "", "a second `binary` to compare, in alternating runs")
	only := flags.String("only", strings.Join(names, ","), "`groups` of rows")
	rounds := flags.Int("rounds", 5, "how often each row is measured")
	seconds := flags.Float64("seconds", 2, "duration of a run; all groups together take 20 runs per round for each binary")
	_ = flags.Parse(arguments) // it exits on an error
	o := options{binaries: []string{*binary}, rounds: *rounds, duration: time.Duration(*seconds * float64(time.Second))}
	if o.rounds < 1 || o.duration <= 0 || flags.NArg() > 0 {
		return o, errors.New("positional arguments are not accepted, and -rounds and -seconds must be greater than 0")
	}
	for name := range strings.SplitSeq(*only, ",") {
		i := slices.Index(names, strings.TrimSpace(name))
		if i < 0 {
			return o, fmt.Errorf("-only %q: must be among %v", name, names)
		}
		o.groups = append(o.groups, groups[i])
	}
	if *older != "" {
		o.binaries = append(o.binaries, *older)
	}
	for _, binary := range o.binaries {
		if _, err := exec.LookPath(binary); err != nil {
			return o, err
		}
	}
	return o, nil
}

// run writes what was measured even if it does not get to the end.
func (o options) run(ctx context.Context, out, progress io.Writer) (err error) {
	before, err := turn.Idle(ctx, nil, time.Second/2)
	if err != nil {
		return err
	}
	if before.Busy > maxOtherWork {
		_, _ = fmt.Fprintf(progress, "warning: other processes keep the cores %.0f %% busy, which inflates the measured costs and utilization\n", 100*before.Busy)
	}
	var columns []*column
	for _, binary := range o.binaries {
		columns = append(columns, &column{binary: binary})
	}
	defer func() {
		_, writeErr := io.WriteString(out, table(columns))
		err = errors.Join(err, writeErr)
	}()
	start := time.Now()
	for round := range o.rounds {
		for _, g := range o.groups {
			for _, c := range turn.Order(columns, round) {
				_, _ = fmt.Fprintf(progress, "%4.0f s  round %d of %d: %s, %s\n", time.Since(start).Seconds(), round+1, o.rounds, g.name, c.binary)
				if err := o.measure(ctx, g, c); err != nil {
					return fmt.Errorf("%s of %s: %w", g.name, c.binary, err)
				}
			}
		}
	}
	return nil
}
