package eventcmd

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/services/eventbridge/targetadmin"
)

const withheld = "(details require the holdfast:Read permission)"

// reader is embedded in the commands that only read.
type reader struct {
	adminclient.OneNode
	cmdutil.JSONFlag
	adminclient.StaleFlag
}

// readPages fetches and joins the pages of a list, starting at the cursor in query, until it has limit items.
func readPages[T any](out *cmdutil.Console, c *reader, path string, query url.Values, limit int) (targetadmin.Page[T], error) {
	all := targetadmin.Page[T]{Items: []T{}}
	for more := true; more; more = all.Next != "" && len(all.Items) < limit {
		query.Set("limit", strconv.Itoa(min(limit-len(all.Items), targetadmin.MaxPageSize)))
		var page targetadmin.Page[T]
		if err := adminclient.Call(out.Ctx, http.MethodGet, adminclient.URL(c.Admin)+path+c.Query(query), nil, adminclient.ReadTimeout, &page); err != nil {
			return all, err
		}
		all.Items, all.Next = append(all.Items, page.Items...), page.Next
		query.Set("after", page.Next)
	}
	return all, nil
}

// writeTarget writes the details of a target, each on an indented line.
func writeTarget(w io.Writer, indent string, t targetadmin.Target) {
	line := func(format string, args ...any) {
		_, _ = fmt.Fprintln(w, indent+cmdutil.OneLine(fmt.Sprintf(format, args...)))
	}
	if role := roleText(t); role != "" {
		line("role: %s", role)
	}
	if t.DeadLetterARN != "" {
		line("dead-letter queue: %s", t.DeadLetterARN)
	}
	if t.Problem != "" {
		line("problem: %s", t.Problem)
	}
	if t.Paused {
		line("paused")
	}
	if t.CallsFormerFunction() {
		line("pending deliveries: %d, to the function that was the target before", t.Pending)
	} else if t.Pending > 0 {
		line("pending deliveries: %d", t.Pending)
	}
	if f := t.LastFailure; f != nil {
		line("last failure, %s: %s", cmdutil.TimeText(f.AtMS), f)
	}
}

// roleText returns a target's role, marked if it is a placeholder, or "" if it has none.
func roleText(t targetadmin.Target) string {
	if t.RoleIsPlaceholder {
		return strings.TrimSpace(t.RoleARN + " (placeholder)")
	}
	return t.RoleARN
}

func timeOrDash(ms int64) string {
	if ms == 0 {
		return "-"
	}
	return cmdutil.TimeText(ms)
}

// compact removes the whitespace between the tokens of JSON.
func compact(text string) string {
	var compacted bytes.Buffer
	if json.Compact(&compacted, []byte(text)) != nil {
		return text
	}
	return compacted.String()
}
