package queuecmd

import (
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"text/tabwriter"
	"time"

	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/services/lambda/lambdaadmin"
)

// FunctionCommand is the command holdfast function.
type FunctionCommand struct {
	List   functionList   `cmd:"" help:"List functions, and event source mappings with their running calls and last failure."`
	Show   functionShow   `cmd:"" help:"Show a function's URL, limits, role and policy, and the options that have no effect."`
	Bind   functionBind   `cmd:"" help:"Set the URL of a function, or of all created functions that match a pattern."`
	Unbind functionUnbind `cmd:"" help:"Remove one entry from the lambda setting."`
}

type functionList struct {
	adminclient.OneNode
	cmdutil.JSONFlag
	adminclient.StaleFlag
	Account string `placeholder:"ID" help:"List only functions and event source mappings in this account."`
}

func (c *functionList) Run(out *cmdutil.Console) error {
	var list lambdaadmin.FunctionList
	target := adminclient.URL(c.Admin) + "/functions" + c.Query(url.Values{"account": {c.Account}})
	if err := adminclient.Call(out.Ctx, http.MethodGet, target, nil, adminclient.ReadTimeout, &list); err != nil {
		return err
	}
	if c.JSON {
		return cmdutil.WriteJSON(out.Stdout, list)
	}
	if list.StatisticsError != "" {
		cmdutil.Remark(out, "warning: no statistics: "+list.StatisticsError)
	}
	table := tabwriter.NewWriter(out.Stdout, 0, 0, 2, ' ', 0)
	writeFunctions(table, list.Functions)
	if len(list.Patterns) > 0 {
		_, _ = fmt.Fprintln(table, "\npattern\turl")
	}
	for _, p := range list.Patterns {
		_, _ = fmt.Fprintf(table, "%s\t%s\n", p.Entry, cmdutil.OneLine(cmdutil.OrDash(p.URL)))
	}
	if len(list.Mappings) > 0 {
		writeMappings(table, list.Mappings)
	} else if len(list.Functions) > 0 {
		_, _ = fmt.Fprintln(table, "\nNo event source mappings. Create one with aws lambda create-event-source-mapping, or in a resources file.")
	}
	return cmdutil.Flush(table)
}

func writeFunctions(table io.Writer, functions []lambdaadmin.Function) {
	if len(functions) == 0 {
		_, _ = fmt.Fprintln(table, "No functions. To add one, run: holdfast function bind NAME URL")
		return
	}
	_, _ = fmt.Fprintln(table, "function\ttimeout\tconcurrency\turl\tstatus")
	for _, f := range functions {
		timeout := time.Duration(f.TimeoutMS) * time.Millisecond
		name := strings.TrimPrefix(f.Account+"/"+f.Name, "/")
		_, _ = fmt.Fprintf(table, "%s\t%s\t%d\t%s\t%s\n", name, timeout, f.Concurrency, cmdutil.OneLine(cmdutil.OrDash(f.URL)), f.Status())
	}
}

func writeMappings(table io.Writer, mappings []lambdaadmin.Mapping) {
	_, _ = fmt.Fprintln(table, "\naccount\tqueue\tfunction\tstate\trunning\tinvoked\tfailed\tfiltered\tmapping")
	for _, m := range mappings {
		counts := "-\t-\t-\t-"
		if s := m.Statistics; s != nil {
			counts = fmt.Sprintf("%d\t%d\t%d\t%d", s.RunningCalls, s.Invoked, s.Failed, s.Filtered)
		}
		_, _ = fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\t%s\n", m.Account, m.Queue, m.Function, m.Condition(), counts, m.UUID)
	}
	for _, m := range mappings {
		if m.Statistics != nil && m.Statistics.LastFailure != nil {
			f := m.Statistics.LastFailure
			_, _ = fmt.Fprintf(table, "\n%s/%s -> %s\n  last failure, %s: %s\n", m.Account, m.Queue, m.Function, cmdutil.TimeText(f.AtMS), cmdutil.OneLine(f.String()))
		}
	}
}
