package queuecmd

import (
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/sns"
)

type topicJobs struct {
	adminclient.OneNode
	cmdutil.JSONFlag
	adminclient.StaleFlag
	State string `env:"HOLDFAST_JOBS_STATE" placeholder:"waiting|due|running" help:"List only deliveries in this state."`
	Limit int    `default:"100" env:"HOLDFAST_JOBS_LIMIT" placeholder:"N" help:"Maximum number of deliveries (default: ${default})."`
	After string `placeholder:"CURSOR" help:"Continue from the cursor that an earlier run printed."`
	Name  string `arg:"" optional:"" complete:"topics" help:"Topic name, topic ARN or subscription ARN (default: all)."`
}

// Validate checks the flags. Kong calls it after parsing.
func (c *topicJobs) Validate() error {
	switch arn, _ := arns.Parse(c.Name); {
	case strings.Contains(c.Name, ":") && arn.Service != "sns":
		return fmt.Errorf("%q: expected a topic name, topic ARN or subscription ARN", c.Name)
	case !slices.Contains([]string{"", "waiting", "due", "running"}, c.State):
		return fmt.Errorf("--state %q: expected waiting, due or running", c.State)
	case c.Limit < 1:
		return fmt.Errorf("--limit %d: expected 1 or more", c.Limit)
	}
	return nil
}

// arn returns the ARN to filter by. A bare name refers to a topic in the cluster's default account.
func (c *topicJobs) arn(out *cmdutil.Console) (string, error) {
	if c.Name == "" || strings.Contains(c.Name, ":") {
		return c.Name, nil
	}
	settings, err := adminclient.ReadSettings(out, c.Admin, c.StaleFlag)
	scope := arns.Scope{Partition: arns.Partition(settings["partition"]), Region: settings["region"]}
	return scope.Topic(sns.TopicKey{Account: settings["account"], Name: c.Name}), err
}

func (c *topicJobs) Run(out *cmdutil.Console) error {
	arn, err := c.arn(out)
	if err != nil {
		return err
	}
	return Deliveries{c.Admin, c.JSONFlag, arn}.List(out, DeliveryQuery{StaleFlag: c.StaleFlag, State: c.State, Limit: c.Limit, After: c.After})
}

// DeliveryQuery selects the pending deliveries to list.
type DeliveryQuery struct {
	adminclient.StaleFlag
	State, After string
	Limit        int
	Numbered     bool // show only the number of each delivery instead of its whole ID
}

// List prints pending deliveries. The ARN may also be that of a topic, or empty for all deliveries.
func (d Deliveries) List(out *cmdutil.Console, c DeliveryQuery) error {
	all := admin.JobPage{Jobs: []admin.Job{}, Next: c.After}
	for more := true; more; more = all.Next != "" && len(all.Jobs) < c.Limit {
		limit := min(c.Limit-len(all.Jobs), admin.MaxJobs)
		query := url.Values{"arn": {d.ARN}, "state": {c.State}, "after": {all.Next}, "limit": {strconv.Itoa(limit)}}
		var page admin.JobPage
		if err := adminclient.Call(out.Ctx, http.MethodGet, adminclient.URL(d.Admin)+"/jobs"+c.Query(query), nil, adminclient.ReadTimeout, &page); err != nil {
			return err
		}
		all.Jobs, all.Next = append(all.Jobs, page.Jobs...), page.Next
	}
	if d.JSON {
		return cmdutil.WriteJSON(out.Stdout, all)
	}
	return writeJobs(out.Stdout, &all, c.Numbered)
}

func writeProblem(w io.Writer, problem string) {
	if problem != "" {
		_, _ = fmt.Fprintf(w, "  problem: %s\n", cmdutil.OneLine(problem))
	}
}

// writeJobs writes one table of pending deliveries per subscription.
func writeJobs(w io.Writer, page *admin.JobPage, numbered bool) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	for i, j := range page.Jobs {
		if i == 0 || j.Subscription != page.Jobs[i-1].Subscription {
			_, _ = fmt.Fprintf(table, "%s %s\n", j.Protocol, cmdutil.OneLine(j.Endpoint))
			if j.Source != "" {
				_, _ = fmt.Fprintf(table, "  target of %s\n", j.Source)
			}
			writeProblem(table, j.Problem)
			writeFailure(table, j.LastFailure)
			if j.BreakerOpen {
				_, _ = fmt.Fprintln(table, "  the circuit breaker is open, so only one delivery is attempted at a time")
			}
			_, _ = fmt.Fprintln(table, "  kind\tstate\tattempts\tlast status\tnext attempt\tdelivery id")
		}
		status, next := "-", cmdutil.TimeText(j.NextAttemptMS)
		if j.LastStatus != 0 {
			status = strconv.Itoa(int(j.LastStatus))
		}
		if j.Paused {
			next = "paused"
		}
		if numbered {
			j.ID = strings.TrimPrefix(j.ID, j.Subscription+"/")
		}
		_, _ = fmt.Fprintf(table, "  %s\t%s\t%d\t%s\t%s\t%s\n", j.Kind, j.State, j.Attempts, status, next, j.ID)
	}
	switch {
	case page.Next != "":
		_, _ = fmt.Fprintf(table, "more: --after %s\n", page.Next)
	case len(page.Jobs) == 0:
		_, _ = fmt.Fprintln(table, "no pending deliveries")
	}
	return cmdutil.Flush(table)
}

// writeFailure writes the line about a subscription's last failure, if it had one.
func writeFailure(table *tabwriter.Writer, f admin.Failure) {
	if f == (admin.Failure{}) {
		return
	}
	text := f.Detail
	if f.Status != 0 {
		text = fmt.Sprintf("%d %s", f.Status, text)
	}
	_, _ = fmt.Fprintf(table, "  last failure, %s: %s\n", cmdutil.TimeText(f.AtMS), cmdutil.OneLine(strings.TrimSpace(text)))
}
