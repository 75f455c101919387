package queuecmd

import (
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"text/tabwriter"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
)

type topicArchives struct {
	adminclient.OneNode
	cmdutil.JSONFlag
	adminclient.StaleFlag
	Account string `placeholder:"ID" help:"List only topics in this account."`
	Prefix  string `placeholder:"TEXT" help:"List only topics whose names start with this prefix."`
}

func (c *topicArchives) Run(out *cmdutil.Console) error {
	query := url.Values{"account": {c.Account}, "prefix": {c.Prefix}}
	topics := []admin.Topic{}
	if err := adminclient.Call(out.Ctx, http.MethodGet, adminclient.URL(c.Admin)+"/topics"+c.Query(query), nil, adminclient.ReadTimeout, &topics); err != nil {
		return err
	}
	topics = slices.DeleteFunc(topics, func(t admin.Topic) bool { return t.Archive == nil })
	if c.JSON {
		return cmdutil.WriteJSON(out.Stdout, topics)
	}
	table := tabwriter.NewWriter(out.Stdout, 0, 0, 2, ' ', 0)
	_, _ = fmt.Fprintln(table, "account\tname\tretention (days)\tmessages\tbytes\toldest\twithheld\tunreadable")
	for _, t := range topics {
		a := t.Archive
		_, _ = fmt.Fprintf(table, "%s\t%s\t%d\t%d\t%d\t%s\t%d\t%d\n",
			t.Account, t.Name, a.RetentionDays, a.Messages, a.Bytes, ReplayPoint(a.OldestMS), a.Withheld, a.Unreadable)
	}
	if slices.ContainsFunc(topics, func(t admin.Topic) bool { return len(t.Archive.Replays) > 0 }) {
		writeReplays(table, topics)
	}
	return cmdutil.Flush(table)
}

func writeReplays(table io.Writer, topics []admin.Topic) {
	_, _ = fmt.Fprintln(table, "\nreplayed topic\tendpoint\tstatus\treplayed\tremaining\tending point")
	for _, t := range topics {
		for _, r := range t.Archive.Replays {
			_, _ = fmt.Fprintf(table, "%s\t%s\t%s\t%d\t%d\t%s\n", t.Name, r.Endpoint, r.Status, r.Done, r.Left, ReplayPoint(r.EndMS))
		}
	}
}

// ReplayPoint formats Unix milliseconds in the timestamp format of a ReplayPolicy. It returns "-" for 0.
func ReplayPoint(ms int64) string {
	if ms == 0 {
		return "-"
	}
	return time.UnixMilli(ms).UTC().Format("2006-01-02T15:04:05.000Z")
}
