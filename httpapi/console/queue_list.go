package console

import (
	"cmp"
	"strconv"
	"time"

	"holdfast.internal/httpapi/admin"
)

const queuesPerPage = 100

// queueList is the template data for queues.html.
type queueList struct {
	Query viewQuery
	Rows  []queueRow
	Total int
	Next  string
	Own   string // the caller's own account, which the list does not label

	Create action
}

type queueRow struct {
	admin.ListedQueue
	Key   string
	Cells []liveCell
}

// sortHead is the header of a sortable column.
type sortHead struct {
	Text, Link string
	Order      string // value of aria-sort; empty unless the list is sorted by this column
}

func queuesPage(v *request) error {
	list, err := v.listQueues(v.viewQuery("match", "only", "account", "sort", "order", "after"))
	if err != nil {
		return err
	}
	list.Create = queueCreation.button(v)
	return v.render(view{Template: "queues.html", Title: "Queues", Section: "queues", Data: list, Every: 5 * time.Second, Live: list.live})
}

func (v *request) listQueues(query viewQuery) (*queueList, error) {
	var queues []admin.ListedQueue
	total, next, err := v.getPage("/queues"+query.With("limit", queuesPerPage, "fresh", v.needsFresh()), &queues)
	if err != nil {
		return nil, err
	}
	list := &queueList{Query: query, Total: total, Next: next, Own: v.session.Caller.Account, Rows: make([]queueRow, len(queues))}
	for i, q := range queues {
		list.Rows[i] = newQueueRow(q)
	}
	return list, nil
}

// newQueueRow derives the cell keys from the queue's unique incarnation number, because a page holds 800 keys and queue
// names are long.
func newQueueRow(q admin.ListedQueue) queueRow {
	key, deadLetters := strconv.FormatUint(q.Incarnation, 36), noFigure
	if q.DeadLetterQueue != "" && !q.Dangling {
		deadLetters = number(q.DeadLetters)
	}
	return queueRow{q, key, []liveCell{
		{key + "V", number(q.Visible)},
		{key + "F", number(q.InFlight)},
		{key + "D", number(q.Delayed)},
		{key + "O", oldestAge(&q.Queue)},
		{key + "S", rate(q.SentPerSecond)},
		{key + "R", rate(q.ReceivedPerSecond)},
		{key + "L", deadLetters},
	}}
}

func (l *queueList) live() live {
	now := live{Cells: map[string]string{"total": plural(l.Total, "queue")}, Rows: []string{}}
	for _, row := range l.Rows {
		now.addKeyed(row.Key, row.Cells)
	}
	return now
}

// Head returns a column header whose link sorts by that column, largest values first, and then toggles the order.
func (l *queueList) Head(sort, text string) sortHead {
	head, next := sortHead{Text: text}, "desc"
	switch current := cmp.Or(l.Query["sort"], "name"); {
	case sort == current && l.Query["order"] == "desc":
		head.Order, next = "descending", "asc"
	case sort == current:
		head.Order = "ascending"
	case sort == "name":
		next = "asc"
	}
	head.Link = "/queues" + l.Query.With("sort", sort, "order", next, "after", "")
	return head
}
