package console

import (
	"cmp"
	"strconv"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/httpapi/console/bodies"
)

const (
	messagesPerPage = 20
	previewLength   = bodies.PreviewLength + 1 // one more than is shown, which tells that a body goes on
)

// messageList is the messages on a queue's page: a page of all, or one step of a search.
type messageList struct {
	admin.MessagePage
	Query     viewQuery
	Searching bool
	Seen, Of  int    // how far the search is, with its earlier steps
	Latest    uint64 // the cursor before the last arrivals; 0 if those are on this page
	Withheld  error  // why there are no contents
	Problem   error  // why there is no list; the rest of the page stands
}

func (v *request) listMessages(q queueRef, queue *admin.QueueDetails) messageList {
	query := v.viewQuery("state", "text", "attribute", "group", "after")
	list := messageList{Query: query, Searching: cmp.Or(query["text"], query["attribute"], query["group"]) != ""}
	route := "metadata" // a poll shows no content, so it is nothing for the audit log
	if !v.polled() {
		route, list.Withheld = v.messageRoute(q)
	} else if list.Searching {
		return list
	}
	state := cmp.Or(query["state"], "any")
	// A field named contains would hide that method of its form from scripts.
	parameters := query.With("text", "", "contains", query["text"], "state", state, "limit", messagesPerPage, "preview", previewLength)
	list.Problem = v.get(q.Path(route)+parameters, &list.MessagePage)
	if list.Scanned != nil {
		earlier, _ := strconv.Atoi(v.request.FormValue("seen")) // 0 in the first step
		counts := map[string]int{"any": backlog(&queue.Queue), "visible": queue.Visible, "inflight": queue.InFlight, "delayed": queue.Delayed}
		list.Seen = earlier + *list.Scanned
		list.Of = max(list.Seen, counts[state])
	} else if list.Next != "" && state == "any" && queue.LastSequence > messagesPerPage {
		list.Latest = queue.LastSequence - messagesPerPage
	}
	return list
}

// rows are not watched in a search, which every poll would have to repeat.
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
