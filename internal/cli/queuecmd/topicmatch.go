package queuecmd

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"unicode/utf8"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
)

type topicMatch struct {
	oneTopic
	Message         string   `arg:"" help:"Message body, or - to read standard input."`
	Attribute       []string `sep:"none" placeholder:"NAME[:TYPE]=VALUE" help:"Message attribute. TYPE is String (the default), Number, String.Array or Binary. Repeatable."`
	PerProtocol     bool     `help:"Treat the body as a JSON object with one message per protocol (MessageStructure=json)."`
	Group           string   `placeholder:"ID" help:"MessageGroupId."`
	DeduplicationID string   `placeholder:"ID" help:"MessageDeduplicationId."`
}

func (c *topicMatch) Run(out *cmdutil.Console) error {
	body, err := c.publication(out)
	if err != nil {
		return err
	}
	topic, err := c.url(out)
	if err != nil {
		return err
	}
	all := admin.Matches{Subscriptions: []admin.Match{}}
	for more := true; more; more = all.Next != "" {
		var page admin.Matches
		target := topic + "/match" + c.Query(url.Values{"after": {all.Next}})
		if err := adminclient.Call(out.Ctx, http.MethodPost, target, bytes.NewReader(body), adminclient.QueueTimeout, &page); err != nil {
			return fmt.Errorf("topic %s: %w", c.Name, err)
		}
		all.Subscriptions, all.Next = append(all.Subscriptions, page.Subscriptions...), page.Next
	}
	if c.JSON {
		return cmdutil.WriteJSON(out.Stdout, all.Subscriptions)
	}
	return writeMatches(out.Stdout, &all)
}

// publication returns the JSON request body that describes the message to test.
func (c *topicMatch) publication(out *cmdutil.Console) ([]byte, error) {
	attributes, err := admin.ParseAttributes(c.Attribute)
	if err != nil {
		return nil, cmdutil.UsageError("%v", err)
	}
	p := admin.Publication{Message: c.Message, Attributes: attributes, GroupID: c.Group, DeduplicationID: c.DeduplicationID}
	if c.PerProtocol {
		p.Structure = "json"
	}
	if c.Message == "-" {
		text, err := cmdutil.ReadFileOrStdin(out, c.Message)
		if err != nil {
			return nil, err
		}
		p.Message = string(text)
	}
	if !utf8.ValidString(p.Message) {
		return nil, cmdutil.UsageError("the message is not valid UTF-8")
	}
	if strings.HasPrefix(p.Message, "\ufeff") {
		cmdutil.Remark(out, "the message starts with a byte order mark, so filter policies cannot parse it as JSON")
	}
	return json.Marshal(p)
}

func writeMatches(w io.Writer, all *admin.Matches) error {
	var text strings.Builder
	for _, m := range all.Subscriptions {
		fmt.Fprintf(&text, "%-9s  %s %s\n", m.Outcome, m.Protocol, cmdutil.OneLine(m.Endpoint))
		if m.Reason != "" {
			fmt.Fprintf(&text, "  %s\n", m.Reason)
		}
		if m.Outcome != "filtered" {
			continue
		}
		for _, line := range m.Filter {
			if line.Objection != "" {
				line.Text += "  <- no match: " + line.Objection
			}
			fmt.Fprintf(&text, "    %s\n", cmdutil.OneLine(line.Text))
		}
	}
	_, err := fmt.Fprintf(w, "%s%d of %d subscriptions would receive the message; nothing was published\n", &text, all.Receivers(), len(all.Subscriptions))
	return err
}
