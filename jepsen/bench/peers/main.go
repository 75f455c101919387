// Command peers benchmarks Holdfast in alternation with other brokers and SQS emulators, which install.sh installs
// (make bench-peers). ../README.md describes the method and settings. The command is a separate module, so that
// Holdfast does not depend on the RabbitMQ and NATS clients.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"holdfast.internal/jepsen/bench"
)

type options struct {
	binary, tools, out string
	client             string
	brokers            []broker // brokers to measure, with Holdfast first
	sizes              []int    // cluster sizes, in nodes
	works              []work   // throughput workloads
	latency            bool
	rounds             int
	duration           time.Duration
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	o, err := parse(os.Args[1:])
	if err == nil {
		err = o.run(ctx, os.Stdout, os.Stderr)
	}
	if err != nil {
		_, _ = fmt.Fprintln(os.Stderr, "peers:", cmp.Or(context.Cause(ctx), err))
		os.Exit(1)
	}
}

func parse(arguments []string) (o options, err error) {
	flags := flag.NewFlagSet("peers [flags] PEER...", flag.ExitOnError)
	flags.StringVar(&o.binary, "binary", "bin/holdfast", "the `binary` to measure")
	flags.StringVar(&o.tools, "tools", ".tools/peers", "the `directory` that install.sh installed into")
	flags.StringVar(&o.out, "out", "holdfast-runs/peers", "output `directory` for the table, chart and logs")
	flags.StringVar(&o.client, "client", bench.Standard, "SQS client: standard (net/http) or raw")
	flags.IntVar(&o.rounds, "rounds", 4, "how often each workload is measured")
	seconds := flags.Float64("seconds", 5, "duration of a run; a round of all peers and workloads has 51 runs")
	only := flags.String("only", "send,batch,cycle,consumers,fanout,latency", "comma-separated `workloads`; latency includes consumers")
	nodes := flags.Int("nodes", 0, "1 or 3 (default both)")
	_ = flags.Parse(arguments) // ExitOnError makes Parse exit instead of returning an error
	o.duration, o.sizes = time.Duration(*seconds*float64(time.Second)), map[int][]int{0: {1, 3}, 1: {1}, 3: {3}}[*nodes]
	if o.rounds < 1 || o.duration <= 0 || o.sizes == nil {
		return o, errors.New("-rounds and -seconds must be greater than 0, and -nodes must be 1 or 3")
	}
	if o.works, o.latency, err = selectWorks(strings.Split(*only, ",")); err != nil {
		return o, err
	}
	for _, path := range []*string{&o.binary, &o.tools} { // must be absolute: brokers run in their data directories
		if *path, err = filepath.Abs(*path); err != nil {
			return o, err
		}
	}
	if o.brokers, err = installed(o.tools, flags.Args()); err != nil {
		return o, err
	}
	return o, bench.Options{Client: o.client}.Validate()
}

// selectWorks returns the named throughput workloads, and whether latency is measured after them.
func selectWorks(names []string) (selected []work, latency bool, err error) {
	for _, name := range names {
		if name != latencyWork.name && !slices.ContainsFunc(works, func(w work) bool { return w.name == name }) {
			return nil, false, fmt.Errorf("workload %q: must be send, batch, cycle, consumers, fanout or latency", name)
		}
	}
	latency = slices.Contains(names, latencyWork.name)
	for _, w := range works {
		if slices.Contains(names, w.name) || latency && w == pipelineWork {
			selected = append(selected, w)
		}
	}
	return selected, latency, nil
}

// run runs the comparison and writes the table and chart. After a failure or interrupt, it writes the results so far.
func (o options) run(ctx context.Context, out, progress io.Writer) error {
	if err := os.MkdirAll(o.out, 0o755); err != nil {
		return err
	}
	c := &comparison{options: o, progress: progress, began: time.Now()}
	var err error
	for _, nodes := range o.sizes {
		if err = c.compare(ctx, nodes); err != nil {
			break
		}
	}
	err = errors.Join(append(c.failures, err)...)
	if len(c.panels) == 0 {
		return err
	}
	c.say("writing peers.md and peers.svg into %s", o.out)
	table := c.table()
	_, writeErr := io.WriteString(out, table)
	return errors.Join(err, writeErr,
		os.WriteFile(filepath.Join(o.out, "peers.md"), []byte(table), 0o644),
		os.WriteFile(filepath.Join(o.out, "peers.svg"), []byte(c.picture()), 0o644))
}
