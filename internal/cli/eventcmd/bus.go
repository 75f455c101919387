package eventcmd

import (
	"fmt"
	"io"
	"math"
	"net/url"
	"strings"
	"text/tabwriter"

	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/services/eventbridge/eventsadmin"
)

// BusCommand is the command holdfast bus.
type BusCommand struct {
	List  busList  `cmd:"" help:"List event buses with their delivery statistics."`
	Rules busRules `cmd:"" help:"List the rules of a bus and their targets."`
	Match busMatch `cmd:"" help:"Test an event against the rules of a bus without sending it."`

	deliveryCommands[ruleTarget]
}

type busList struct {
	reader
	Account string `placeholder:"ID" help:"List only buses in this account."`
	Prefix  string `env:"-" placeholder:"TEXT" help:"List only buses whose names start with this prefix."`
}

func (c *busList) Run(out *cmdutil.Console) error {
	buses, err := readPages[eventsadmin.Bus](out, &c.reader, "/buses", url.Values{"account": {c.Account}, "prefix": {c.Prefix}}, math.MaxInt)
	if err != nil {
		return err
	}
	if c.JSON {
		return cmdutil.WriteJSON(out.Stdout, buses.Items)
	}
	table := tabwriter.NewWriter(out.Stdout, 0, 0, 2, ' ', 0)
	_, _ = fmt.Fprintln(table, "account\tname\trules\ttargets\tevents\tunfinished\tunmatched\tdelivered\tpending\tfailed\tdead-lettered")
	for _, b := range buses.Items {
		counts := fmt.Sprintf("%d\t%d\t%d\t%d\t%d\t%d\t%d\t%d\t%d", b.Rules, b.Targets, b.Put, b.Unfinished, b.Unmatched, b.Delivered, b.Pending, b.Failed, b.DeadLettered)
		if b.Withheld {
			counts = strings.Repeat("-\t", 8) + withheld
		}
		_, _ = fmt.Fprintf(table, "%s\t%s\t%s\n", b.Account, b.Name, counts)
	}
	return cmdutil.Flush(table)
}

// oneBus is embedded in the commands that operate on the rules of one event bus.
type oneBus struct {
	reader
	Account string `placeholder:"ID" help:"Account that owns the bus (default: your user's account, or the cluster's default account)."`
	Prefix  string `env:"-" placeholder:"TEXT" help:"Include only rules whose names start with this prefix."`
	Name    string `arg:"" complete:"buses" help:"Name or ARN of the bus. Every account has the bus default."`
}

// route returns the path and query of the bus's rules on the admin port.
func (c *oneBus) route(out *cmdutil.Console) (string, url.Values, error) {
	account, name := c.Account, c.Name
	if bus := target.ParseDestination(c.Name); bus.Kind == target.Bus {
		account, name = bus.Account, bus.Name
	}
	if name == "" {
		return "", nil, cmdutil.UsageError("expected the name or ARN of an event bus")
	}
	account, err := adminclient.AccountOr(out, c.Admin, account, c.StaleFlag)
	return "/rules/" + url.PathEscape(account), url.Values{"bus": {name}, "prefix": {c.Prefix}}, err
}

type busRules struct{ oneBus }

func (c *busRules) Run(out *cmdutil.Console) error {
	path, query, err := c.route(out)
	if err != nil {
		return err
	}
	rules, err := readPages[eventsadmin.Rule](out, &c.reader, path, query, math.MaxInt)
	if err != nil {
		return err
	}
	if c.JSON {
		return cmdutil.WriteJSON(out.Stdout, rules.Items)
	}
	var text strings.Builder
	for _, r := range rules.Items {
		writeRule(&text, r)
	}
	if len(rules.Items) == 0 {
		text.WriteString("no rules\n")
	}
	_, err = io.WriteString(out.Stdout, text.String())
	return err
}

func writeRule(w *strings.Builder, r eventsadmin.Rule) {
	if r.Withheld {
		fmt.Fprintf(w, "%s %s\n", r.Name, withheld)
		return
	}
	state := "enabled"
	if !r.Enabled {
		state = "disabled"
	}
	fmt.Fprintf(w, "%s (%s; invocations: %d, failed: %d)\n", r.Name, state, r.Invocations, r.FailedInvocations)
	if r.Pattern != "" {
		fmt.Fprintf(w, "  pattern: %s\n", cmdutil.OneLine(compact(r.Pattern)))
	}
	if r.Schedule != "" {
		fmt.Fprintf(w, "  schedule: %s, next: %s\n", cmdutil.OneLine(r.Schedule), timeOrDash(r.NextMS))
	}
	for _, t := range r.Targets {
		fmt.Fprintf(w, "  %s -> %s\n", t.ID, cmdutil.OneLine(t.ARN))
		writeTarget(w, "    ", t.Target)
	}
	if len(r.Targets) == 0 {
		w.WriteString("  no targets\n")
	}
}
