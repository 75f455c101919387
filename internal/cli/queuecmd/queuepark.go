package queuecmd

import (
	"errors"
	"fmt"
	"net/url"
	"strconv"
	"text/tabwriter"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
)

type queuePark struct {
	oneQueue
	Group string `env:"-" required:"" placeholder:"ID" help:"MessageGroupId of a group that has messages."`
}

// Help returns the text that kong shows below the command's summary.
func (*queuePark) Help() string {
	return "The group's messages stay in the queue, in order, and new ones are added behind them. " +
		"None is delivered until you run queue unpark, and they still expire at the end of the retention period."
}

func (c *queuePark) Run(out *cmdutil.Console) error {
	var parked admin.Park
	if err := c.post(out, "/park", admin.Park{Group: c.Group}, &parked); err != nil {
		return err
	}
	return c.WriteResult(out, parked, "parked group "+parked.Group)
}

type queueUnpark struct {
	oneQueue
	Group string `env:"-" placeholder:"ID" help:"Unpark the group with this MessageGroupId."`
	All   bool   `env:"-" help:"Unpark all groups that are parked when the command starts."`
	Head  string `env:"-" enum:"retry,dead-letter,delete" default:"retry" placeholder:"retry|dead-letter|delete" help:"What to do with the first message of each group (default: ${default})."`
}

// Help returns the text that kong shows below the command's summary.
func (*queueUnpark) Help() string {
	return "Delivery continues in order, and the receive counts of the group's messages are reset. " +
		"With --head dead-letter or delete, a group whose first message is in flight stays parked, and the command exits with 1. " +
		"Both remove only the message at which the group was parked. If that has left the queue, the group is unparked and nothing is removed."
}

// Validate checks the flags. Kong calls it after parsing.
func (c *queueUnpark) Validate() error {
	if c.All == (c.Group != "") {
		return errors.New("specify either --group or --all")
	}
	return nil
}

func (c *queueUnpark) Run(out *cmdutil.Console) error {
	total, err := c.unpark(out)
	if err != nil && total.Unparked == 0 {
		return err
	}
	if err == nil && total.Skipped > 0 {
		err = fmt.Errorf("skipped %s whose first message is in flight; try again after the visibility timeout", countText(total.Skipped, "group"))
	}
	text := "unparked group " + c.Group
	if c.All {
		text = "unparked " + countText(total.Unparked, "group")
	}
	if verb, removes := map[string]string{"dead-letter": "dead-lettered", "delete": "deleted"}[c.Head]; removes {
		text += ", " + verb + " " + countText(total.HeadsRemoved, "message")
		if gone := total.Unparked - total.HeadsRemoved; gone > 0 {
			text += " (" + countText(gone, "message") + " had already left the queue)"
		}
	}
	return errors.Join(c.WriteResult(out, total, text), err)
}

// unpark repeats the request until no group is left. After an error, the result covers the requests that succeeded.
func (c *queueUnpark) unpark(out *cmdutil.Console) (total admin.Unparked, err error) {
	queue, err := c.url(out, adminclient.StaleFlag{})
	if err != nil {
		return total, err
	}
	request, progress := admin.Unpark{Group: c.Group, All: c.All, Head: c.Head}, cmdutil.CountProgress(out)
	for {
		var step admin.Unparked
		if err := c.postTo(out, queue+"/unpark", request, &step); err != nil {
			return total, err
		}
		total.Unparked, total.Skipped = total.Unparked+step.Unparked, total.Skipped+step.Skipped
		total.HeadsRemoved += step.HeadsRemoved
		if request.After = step.Next; step.Next == "" {
			return total, nil
		}
		progress("groups unparked", total.Unparked, 0)
	}
}

type queueParked struct {
	queueLook
	Limit int    `env:"-" default:"100" placeholder:"N" help:"Maximum number of groups, 1 to 1000 (default: ${default})."`
	After string `env:"-" placeholder:"CURSOR" help:"Continue from the cursor that an earlier run printed."`
}

// Validate checks the flags. Kong calls it after parsing.
func (c *queueParked) Validate() error {
	if c.Limit < 1 || c.Limit > 1000 {
		return fmt.Errorf("--limit %d: expected 1 to 1000", c.Limit)
	}
	return nil
}

func (c *queueParked) Run(out *cmdutil.Console) error {
	var page admin.ParkedPage
	if err := c.look(out, "/parked", url.Values{"limit": {strconv.Itoa(c.Limit)}, "after": {c.After}}, &page); err != nil {
		return err
	}
	if c.JSON {
		return cmdutil.WriteJSON(out.Stdout, page)
	}
	table := tabwriter.NewWriter(out.Stdout, 0, 0, 2, ' ', 0)
	_, _ = fmt.Fprintln(table, "group\tparked since\tmessages\thead seq\thead receives")
	for _, g := range page.Groups {
		_, _ = fmt.Fprintf(table, "%s\t%s\t%d\t%d\t%d\n", cmdutil.OneLine(g.Name), cmdutil.TimeText(g.SinceMS), g.Messages, g.HeadSequence, g.HeadReceives)
	}
	if err := cmdutil.Flush(table); err != nil || page.Next == "" {
		return err
	}
	_, err := fmt.Fprintf(out.Stdout, "more: --after %s\n", page.Next)
	return err
}

// countText formats a count with a singular or plural noun, as in "1 group" or "2 groups".
func countText(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// parkedText formats the number of parked groups and their messages. It returns "" if no group is parked.
func parkedText(q *admin.Queue) string {
	if q.ParkedGroups == 0 {
		return ""
	}
	return countText(q.ParkedGroups, "group") + " with " + countText(q.ParkedMessages, "message")
}
