// Command bars measures the per-message cost of a binary, and compares it with an older binary in interleaved runs
// (make bench-bars). Progress goes to stderr, and the table to stdout.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"
)

type options struct {
	build    string // path of the binary to measure, which also provides the echo server
	older    string // path of the binary to compare with; empty for no comparison
	groups   []group
	rounds   int
	duration time.Duration
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	o, err := parse(os.Args[1:])
	if err == nil {
		err = o.compare(ctx, os.Stdout, os.Stderr)
	}
	if err != nil {
		_, _ = fmt.Fprintln(os.Stderr, "bars:", cmp.Or(context.Cause(ctx), err))
		os.Exit(1)
	}
}

func parse(arguments []string) (o options, err error) {
	flags := flag.NewFlagSet("bars", flag.ExitOnError)
	flags.StringVar(&o.build, "binary", "bin/holdfast", "the `binary` to measure")
	flags.StringVar(&o.older, "older", "", "a second `binary` to compare in interleaved turns; the first also runs again, as a control")
	only := flags.String("only", defaultGroups, "`groups` of rows, among "+groupNames()+"; a prefix, such as topic, selects topic-*")
	flags.IntVar(&o.rounds, "rounds", 6, "how often each row is measured")
	seconds := flags.Float64("seconds", 5, "duration of each binary's turn")
	_ = flags.Parse(arguments) // ExitOnError makes Parse exit instead of returning an error
	o.duration = time.Duration(*seconds * float64(time.Second))
	if flags.NArg() > 0 {
		return o, fmt.Errorf("unexpected argument %q; select rows with -only", flags.Arg(0))
	}
	if o.rounds < 1 || o.duration <= 0 {
		return o, errors.New("-rounds and -seconds must be greater than 0")
	}
	if o.groups, err = selectGroups(*only); err != nil {
		return o, err
	}
	if _, err = exec.LookPath(o.build); err == nil && o.older != "" {
		_, err = exec.LookPath(o.older)
	}
	return o, err
}

// selectGroups returns the groups named in a comma-separated list, without duplicates. A name also matches as a prefix
// before a hyphen: "three" selects "three-send".
func selectGroups(list string) ([]group, error) {
	unselected := slices.Clone(groups)
	var selected []group
	for name := range strings.SplitSeq(list, ",") {
		matches := func(g group) bool { return strings.HasPrefix(g.name+"-", strings.TrimSpace(name)+"-") }
		if !slices.ContainsFunc(groups, matches) {
			return nil, fmt.Errorf("-only %q: must be among %s", name, groupNames())
		}
		for _, g := range unselected {
			if matches(g) {
				selected = append(selected, g)
			}
		}
		unselected = slices.DeleteFunc(unselected, matches)
	}
	return selected, nil
}

func groupNames() string {
	var names []string
	for _, g := range groups {
		names = append(names, g.name)
	}
	return strings.Join(names, ", ")
}
