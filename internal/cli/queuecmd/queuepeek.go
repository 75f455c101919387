package queuecmd

import (
	"fmt"
	"io"
	"net/url"
	"strconv"
	"text/tabwriter"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/cmdutil"
)

// maxShownBody is the maximum number of characters of a message body shown in a table.
const maxShownBody = 200

type queuePeek struct {
	queueLook
	State string `enum:"visible,inflight,delayed" default:"visible" placeholder:"visible|inflight|delayed" help:"List messages in this state (default: ${default})."`
	Limit int    `default:"10" env:"HOLDFAST_PEEK_LIMIT" placeholder:"N" help:"Maximum number of messages, 1 to 1000 (default: ${default})."`
	After string `placeholder:"CURSOR" help:"Continue from the cursor that an earlier run printed."`
}

// Validate checks the flags. Kong calls it after parsing.
func (c *queuePeek) Validate() error {
	if c.Limit < 1 || c.Limit > 1000 {
		return fmt.Errorf("--limit %d: expected 1 to 1000", c.Limit)
	}
	return nil
}

func (c *queuePeek) Run(out *cmdutil.Console) error {
	query := url.Values{"state": {c.State}, "limit": {strconv.Itoa(c.Limit)}, "after": {c.After}}
	var page admin.MessagePage
	if err := c.look(out, "/messages", query, &page); err != nil {
		return err
	}
	if c.JSON {
		return cmdutil.WriteJSON(out.Stdout, page)
	}
	return writePage(out.Stdout, &page)
}

func writePage(w io.Writer, page *admin.MessagePage) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	_, _ = fmt.Fprintln(table, "seq\tmessage id\tsent\treceives\tvisible from\tgroup\tbody")
	for _, m := range page.Messages {
		from := "-"
		if m.AvailableMS != 0 {
			from = cmdutil.TimeText(m.AvailableMS)
		}
		if m.Parked {
			from = "parked"
		}
		_, _ = fmt.Fprintf(table, "%d\t%s\t%s\t%d\t%s\t%s\t%s\n",
			m.Sequence, cmdutil.OrDash(m.MessageID), cmdutil.TimeText(m.SentMS), m.ReceiveCount, from, cmdutil.OrDash(cmdutil.OneLine(m.GroupID)), bodyText(&m))
	}
	if err := cmdutil.Flush(table); err != nil || page.Next == "" {
		return err
	}
	_, err := fmt.Fprintf(w, "more: --after %s\n", page.Next)
	return err
}

func bodyText(m *admin.Message) string {
	if m.Error != "" {
		return "(" + m.Error + ")"
	}
	body := []rune(m.Body)
	if len(body) <= maxShownBody {
		return cmdutil.OneLine(m.Body)
	}
	return cmdutil.OneLine(string(body[:maxShownBody])) + "…"
}
