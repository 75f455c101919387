package eventcmd

import (
	"fmt"
	"io"
	"net/url"
	"strings"
	"text/tabwriter"

	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/services/eventbridge/scheduleradmin"
)

// ScheduleCommand is the command holdfast schedule.
type ScheduleCommand struct {
	List scheduleList `cmd:"" help:"List schedules with their next time and last outcome."`

	deliveryCommands[scheduleTarget]
}

type scheduleList struct {
	reader
	Account string `placeholder:"ID" help:"List only schedules in this account."`
	Group   string `env:"-" placeholder:"NAME" help:"List only schedules in this group."`
	Prefix  string `env:"-" placeholder:"TEXT" help:"List only schedules whose names start with this prefix."`
	Limit   int    `default:"100" env:"-" placeholder:"N" help:"Maximum number of schedules (default: ${default})."`
	After   string `env:"-" placeholder:"CURSOR" help:"Continue from the cursor that an earlier run printed."`
}

// Validate checks the flags. Kong calls it after parsing.
func (c *scheduleList) Validate() error {
	if c.Limit < 1 {
		return fmt.Errorf("--limit %d: expected 1 or more", c.Limit)
	}
	return nil
}

func (c *scheduleList) Run(out *cmdutil.Console) error {
	query := url.Values{"account": {c.Account}, "group": {c.Group}, "prefix": {c.Prefix}, "after": {c.After}}
	list, err := readPages[scheduleradmin.Schedule](out, &c.reader, "/schedules", query, c.Limit)
	if err != nil {
		return err
	}
	if c.JSON {
		return cmdutil.WriteJSON(out.Stdout, list)
	}
	table := tabwriter.NewWriter(out.Stdout, 0, 0, 2, ' ', 0)
	writeSchedules(table, list.Items)
	if list.Next != "" {
		_, _ = fmt.Fprintf(table, "more: --after %s\n", list.Next)
	}
	return cmdutil.Flush(table)
}

// writeSchedules writes a table, and below it the details of the targets that need attention.
func writeSchedules(table io.Writer, schedules []scheduleradmin.Schedule) {
	if len(schedules) == 0 {
		_, _ = fmt.Fprintln(table, "no schedules")
		return
	}
	_, _ = fmt.Fprintln(table, "account\tgroup\tname\tstate\tschedule\tnext\tlast outcome\ttarget\trole")
	for _, s := range schedules {
		last, when := "-", s.Expression
		if s.Last != nil {
			last = cmdutil.TimeText(s.Last.AtMS) + " " + s.Last.String()
		}
		if s.TimeZone != "" && s.TimeZone != "UTC" {
			when += " " + s.TimeZone
		}
		role := roleText(s.Target)
		role = role[strings.LastIndexByte(role, '/')+1:] // the name suffices, and keeps the table narrow
		destination := cmdutil.OneLine(s.Target.ARN)
		if s.Withheld {
			destination = withheld
		}
		_, _ = fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\n", s.Account, s.Group, s.Name, cmdutil.OrDash(s.State),
			cmdutil.OneLine(cmdutil.OrDash(when)), timeOrDash(s.NextMS), last, destination, cmdutil.OneLine(cmdutil.OrDash(role)))
	}
	for _, s := range schedules {
		if s.Target.Subscription != "" || s.Target.Problem != "" && s.NextMS != 0 {
			_, _ = fmt.Fprintf(table, "\n%s/%s/%s\n", s.Account, s.Group, s.Name)
			writeTarget(table, "  ", s.Target)
		}
	}
}
