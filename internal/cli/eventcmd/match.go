package eventcmd

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"unicode/utf8"

	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/services/eventbridge/eventsadmin"
)

type busMatch struct {
	oneBus
	Detail     string   `arg:"" help:"Detail of the event as a JSON object, or - to read standard input."`
	Source     string   `required:"" env:"-" placeholder:"TEXT" help:"Source of the event."`
	DetailType string   `required:"" env:"-" placeholder:"TEXT" help:"DetailType of the event."`
	Resource   []string `sep:"none" env:"-" placeholder:"ARN" help:"Resource of the event. Repeatable."`
}

func (c *busMatch) Run(out *cmdutil.Console) error {
	body, err := c.event(out)
	if err != nil {
		return err
	}
	path, query, err := c.route(out)
	if err != nil {
		return err
	}
	var all eventsadmin.Matches
	all.Items = []eventsadmin.RuleMatch{}
	for more := true; more; more = query.Get("after") != "" {
		var page eventsadmin.Matches
		target := adminclient.URL(c.Admin) + path + "/match" + c.Query(query)
		if err := adminclient.Call(out.Ctx, http.MethodPost, target, bytes.NewReader(body), adminclient.QueueTimeout, &page); err != nil {
			return err
		}
		all.Event, all.Items = page.Event, append(all.Items, page.Items...)
		query.Set("after", page.Next)
	}
	if c.JSON {
		return cmdutil.WriteJSON(out.Stdout, all)
	}
	return writeMatches(out.Stdout, &all)
}

// event returns the JSON request body that describes the event to test.
func (c *busMatch) event(out *cmdutil.Console) ([]byte, error) {
	detail := c.Detail
	if detail == "-" {
		text, err := cmdutil.ReadFileOrStdin(out, detail)
		if err != nil {
			return nil, err
		}
		detail = string(text)
	}
	if !utf8.ValidString(detail) {
		return nil, cmdutil.UsageError("the detail is not valid UTF-8")
	}
	return json.Marshal(eventsadmin.Event{Source: c.Source, DetailType: c.DetailType, Detail: detail, Resources: c.Resource})
}

func writeMatches(w io.Writer, all *eventsadmin.Matches) error {
	var text strings.Builder
	line := func(format string, args ...any) { fmt.Fprintln(&text, cmdutil.OneLine(fmt.Sprintf(format, args...))) }
	line("event: %s", all.Event)
	matched := 0
	for _, rule := range all.Items {
		verdict := "skipped"
		if rule.Matched {
			verdict = "matched"
			matched++
		}
		line("%s  %s", verdict, rule.Rule)
		if rule.Reason != "" {
			line("  %s", rule.Reason)
		}
		for _, l := range rule.Pattern {
			if l.Mismatch != "" {
				l.Text += "  <- no match: " + l.Mismatch
			}
			line("    %s", l.Text)
		}
		for _, t := range rule.Targets {
			line("  %-9s  %s -> %s", t.Outcome, t.ID, t.ARN)
			if t.Reason != "" {
				line("    %s", t.Reason)
			}
			if t.Body != nil {
				line("    body: %s", *t.Body)
			} else if t.Reason == "" {
				line("    body: the event")
			}
		}
	}
	line("matching rules: %d of %d; targets that would receive the event: %d; nothing was sent", matched, len(all.Items), all.Receivers())
	_, err := io.WriteString(w, text.String())
	return err
}
