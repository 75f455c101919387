package console

import (
	"cmp"
	"strconv"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/httpapi/console/bodies"
)

const (
	messagesPerPage = 20
	previewLength   = bodies.SummaryInput
)

// messageList holds the messages shown on a queue's page: one page of all messages, or one step of a search.
type messageList struct {
	admin.MessagePage
	Query     viewQuery
	Searching bool
	Seen, Of  int    // search progress: messages scanned in all steps so far, and the total
	Latest    uint64 // cursor for the page of newest messages; 0 if they are on this page
	Withheld  error  // why the user may not see message contents
	Problem   error  // why listing failed; the rest of the page is still shown
}

func (v *request) listMessages(q queueRef, queue *admin.QueueDetails) messageList {
	query := v.viewQuery("state", "text", "attribute", "group", "after")
	list := messageList{Query: query, Searching: cmp.Or(query["text"], query["attribute"], query["group"]) != ""}
	route := "metadata" // polls need no content, and reading only metadata keeps them out of the audit log
	if !v.polled() {
		route, list.Withheld = v.messageRoute(q)
	} else if list.Searching {
		return list
	}
	state := cmp.Or(query["state"], "any")
	// The form field is named text because a field named contains would shadow the form's DOM method of that name.
	parameters := query.With("text", "", "contains", query["text"], "state", state, "limit", messagesPerPage, "preview", previewLength)
	list.Problem = v.get(q.Path(route)+parameters, &list.MessagePage)
	if list.Scanned != nil {
		earlier, _ := strconv.Atoi(v.httpRequest.FormValue("seen")) // 0 in the first step
		counts := map[string]int{"any": backlog(&queue.Queue), "visible": queue.Visible, "inflight": queue.InFlight, "delayed": queue.Delayed}
		list.Seen = earlier + *list.Scanned
		list.Of = max(list.Seen, counts[state])
	} else if list.Next != "" && state == "any" && queue.LastSequence > messagesPerPage {
		list.Latest = queue.LastSequence - messagesPerPage
	}
	return list
}

// rows returns the row keys for live updates. It returns nil for a search, which every poll would have to repeat.
func (l *messageList) rows() []string {
	if l.Searching || l.Problem != nil {
		return nil
	}
	rows := make([]string, len(l.Messages))
	for i, m := range l.Messages {
		rows[i] = strconv.FormatUint(m.Sequence, 10)
	}
	return rows
}
