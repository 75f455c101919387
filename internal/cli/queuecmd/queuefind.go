package queuecmd

import (
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/cmdutil"
)

type queueFind struct {
	queueLook
	Contains  string   `placeholder:"TEXT" help:"Match bodies that contain this text (case-sensitive)."`
	Attribute []string `sep:"none" placeholder:"NAME[=VALUE]" help:"Match messages with this attribute. Repeatable."`
	Group     string   `placeholder:"ID" help:"Match messages with this MessageGroupId."`
	MessageID string   `placeholder:"ID" help:"Match the message with this MessageId."`
	State     string   `enum:"any,visible,inflight,delayed" default:"any" placeholder:"any|visible|inflight|delayed" help:"Search only messages in this state (default: ${default})."`
	Limit     int      `env:"HOLDFAST_FIND_LIMIT" default:"10" placeholder:"N" help:"Maximum number of matches, 1 to 1000 (default: ${default})."`
	After     string   `placeholder:"CURSOR" help:"Continue from the cursor that an earlier run printed."`
}

// Validate checks the flags. Kong calls it after parsing.
func (c *queueFind) Validate() error {
	_, isID := admin.ParseMessageID(c.MessageID)
	switch {
	case c.Limit < 1 || c.Limit > 1000:
		return fmt.Errorf("--limit %d: expected 1 to 1000", c.Limit)
	case c.MessageID != "" && !isID:
		return fmt.Errorf("--message-id %q: expected a MessageId such as 5fea7756-0ea4-451a-a703-a558b933e274", c.MessageID)
	case slices.Contains(c.Attribute, ""):
		return errors.New("--attribute: expected NAME or NAME=VALUE")
	case c.Contains == "" && len(c.Attribute) == 0 && c.Group == "" && c.MessageID == "":
		return errors.New("specify at least one of --contains, --attribute, --group or --message-id")
	}
	return nil
}

// Run succeeds only if a message matches. An interrupted search prints its matches so far and a cursor to resume from.
func (c *queueFind) Run(out *cmdutil.Console) error {
	found, err := c.search(out)
	switch {
	case err != nil && *found.Scanned == 0:
		return err
	case c.JSON:
		err = errors.Join(err, cmdutil.WriteJSON(out.Stdout, found))
	case err != nil || len(found.Messages) > 0:
		err = errors.Join(err, writePage(out.Stdout, &found))
	}
	if err == nil && len(found.Messages) == 0 {
		return &cmdutil.ExitError{Code: cmdutil.ExitNo, Err: fmt.Errorf("no matching message (%d searched)", *found.Scanned)}
	}
	return err
}

func (c *queueFind) search(out *cmdutil.Console) (admin.MessagePage, error) {
	found := admin.MessagePage{Messages: []admin.Message{}, Next: c.After, Scanned: new(0)}
	query := url.Values{"contains": {c.Contains}, "attribute": c.Attribute, "group": {c.Group}, "id": {c.MessageID}, "state": {c.State}}
	progress := cmdutil.CountProgress(out)
	for {
		query.Set("after", found.Next)
		query.Set("limit", strconv.Itoa(c.Limit-len(found.Messages)))
		var page admin.MessagePage
		if err := c.look(out, "/messages", query, &page); err != nil {
			return found, err
		}
		if page.Scanned == nil { // an older node ignores the search parameters
			return found, errors.New("this node runs an older version that cannot search; upgrade it or use another node")
		}
		found.Messages, found.Next = append(found.Messages, page.Messages...), page.Next
		*found.Scanned += *page.Scanned
		if c.MessageID != "" && len(found.Messages) > 0 {
			found.Next = "" // MessageIds are unique, so stop searching
		}
		if found.Next == "" || len(found.Messages) >= c.Limit {
			return found, nil
		}
		progress("messages searched", *found.Scanned, 0)
	}
}
