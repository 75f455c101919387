// Command mutants tests the fault harness. It plants the bugs in jepsen/mutants/NN.patch into the broker, one at a
// time, and fails unless the harness or the simulation detects every bug:
//
//	go run ./jepsen/mutants [-parallel 3] [-every-seed] [NN ...]
//
// Run it from the root of the repository. README.md explains how to write a patch.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

func main() {
	h := &hunt{out: os.Stdout}
	parallel := flag.Int("parallel", 3, "number of mutants to run in parallel")
	flag.BoolVar(&h.everySeed, "every-seed", false, "also run the remaining seeds after a mutant is detected")
	flag.DurationVar(&h.simLimit, "sim-limit", 10*time.Minute, "how long the simulation may search for each of its mutants")
	flag.StringVar(&h.dir, "out", "bin/mutants", "the `directory` for binaries and runs")
	flag.Parse()
	if err := run(h, flag.Args(), max(*parallel, 1)); err != nil {
		fmt.Fprintln(os.Stderr, "mutants:", err)
		os.Exit(1)
	}
}

func run(h *hunt, names []string, parallel int) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	mutants, err := load("jepsen/mutants", names)
	if err != nil {
		return err
	}
	h.say("Building the harness. Reports go to %s.", filepath.Join(h.dir, "NN", "seed-N"))
	if h.harness, err = build(ctx, filepath.Join(h.dir, "harness"), nil); err != nil {
		return err
	}
	survivors := h.all(ctx, mutants, parallel)
	h.say("%d of %d mutants found", len(mutants)-len(survivors), len(mutants))
	switch {
	case ctx.Err() != nil:
		return errors.New("interrupted")
	case len(survivors) > 0:
		return fmt.Errorf("not found: %s", strings.Join(survivors, " "))
	}
	return nil
}
