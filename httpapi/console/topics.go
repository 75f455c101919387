package console

import (
	"crypto/sha256"
	"fmt"
	"time"

	"holdfast.internal/httpapi/admin"
)

// topicRows is the size of a page of topics, of subscriptions and of deliveries.
const topicRows = 100

// topicList is the template data for topics.html.
type topicList struct {
	Query      viewQuery
	Topics     []topicRow
	Total      int
	Next       string
	OwnAccount string
	Create     action
}

type topicRow struct {
	admin.Topic
	Key   string
	Cells []liveCell
}

func topicsPage(v *request) error {
	l := &topicList{Query: v.viewQuery("match", "after"), OwnAccount: v.session.Caller.Account, Create: topicCreation.button(v)}
	var topics []admin.Topic
	var err error
	if l.Total, l.Next, err = v.getPage("/topics"+l.Query.With("limit", topicRows), &topics); err != nil {
		return err
	}
	values := live{Cells: map[string]string{}, Rows: []string{}}
	for _, t := range topics {
		row := newTopicRow(t)
		l.Topics = append(l.Topics, row)
		values.addKeyed(row.Key, row.Cells)
	}
	return v.render(view{Template: "topics.html", Title: "Topics", Section: "topics", Data: l, Every: 5 * time.Second, Live: func() live { return values }})
}

// newTopicRow derives the cell keys from a short hash, because a page holds 700 keys and topic names are long.
func newTopicRow(t admin.Topic) topicRow {
	key := fmt.Sprintf("%.6x", sha256.Sum256([]byte(t.Account+"/"+t.Name)))
	return topicRow{t, key, []liveCell{
		{key + "S", number(t.Confirmed)},
		{key + "P", number(t.Published)},
		{key + "D", number(t.Delivered)},
		{key + "F", number(t.Filtered)},
		{key + "J", number(t.Jobs)},
		{key + "X", number(t.Failed)},
	}}
}

func topicCells(t *admin.Topic) map[string]string {
	return map[string]string{
		"confirmed": number(t.Confirmed), "published": number(t.Published), "delivered": number(t.Delivered),
		"filtered": number(t.Filtered), "failed": number(t.Failed), "redriven": number(t.Redriven), "jobs": number(t.Jobs),
	}
}
