package console

import (
	"net/http"
	"slices"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/sns"
	"holdfast.internal/trouble"
)

// firstDeliveries is how many pending deliveries the page of a topic shows.
const firstDeliveries = 5

// shownTopic is what all pages of a topic know of it.
type shownTopic struct {
	admin.TopicDetails
	Path          string
	Query         viewQuery
	PublishDenied error
}

// topicView is the dot of topic.html.
type topicView struct {
	shownTopic
	Subscriptions   admin.TopicSubscriptions
	Deliveries      admin.JobPage
	Alarms          alarmCard
	Trouble, Advice []findingRow
	Unexamined      error
	History         *charts
	Outcome         *admin.Published
	Edit, Subscribe action
	cells           map[string]string
	admin           string // the argument of --admin

	editSubscriptionDenied error
}

// topic reads the topic that the URL names.
func (v *request) topic() (t shownTopic, err error) {
	t.Path, t.Query = pathOf("topics", v.request.PathValue("account"), v.request.PathValue("name")), v.viewQuery("after")
	t.PublishDenied = v.may(http.MethodPost, t.Path+"/messages")
	err = v.get(t.Path, &t.TopicDetails)
	return t, err
}

func (t shownTopic) subview(template, title string, data any) view {
	return view{Template: template, Title: title + " · " + t.Name, Section: "topics", Crumbs: []crumb{{"Topics", "/topics"}, {t.Name, t.Path}}, Data: data}
}

func topicPage(v *request) error {
	topic, err := v.topic()
	if err != nil {
		return err
	}
	t := &topicView{shownTopic: topic, cells: topicCells(&topic.Topic), Outcome: v.published(), admin: v.adminArgument()}
	if err := v.get(t.Path+"/subscriptions"+t.Query.With("limit", topicRows), &t.Subscriptions); err != nil {
		return err
	}
	rows := []string{}
	for _, s := range t.Subscriptions.Subscriptions {
		rows, t.cells[s.ARN] = append(rows, s.ARN), number(s.Jobs)
	}
	if t.Alarms, err = v.alarmsOn("topic", t.Account, t.Name, t.cells); err != nil {
		return err
	}
	if !v.polled() {
		if err := v.readTopicBackground(t); err != nil {
			return err
		}
	}
	return v.render(view{
		Template: "topic.html", Title: t.Name, Section: "topics", Crumbs: []crumb{{"Topics", "/topics"}}, Data: t,
		Every: 2 * time.Second, Live: func() live { return live{t.cells, rows} },
	})
}

// readTopicBackground adds what does not change while the page is open.
func (v *request) readTopicBackground(t *topicView) (err error) {
	var found trouble.Selection
	t.Unexamined = v.get("/trouble"+viewQuery{"account": t.Account, "prefix": t.Name}.With("limit", admin.MaxFindings), &found)
	subject := trouble.Subject{Type: trouble.TopicSubject, Account: t.Account, Name: t.Name}
	t.Trouble, t.Advice = splitAdvice(v.findingRows(slices.DeleteFunc(found.Findings, func(f trouble.Finding) bool { return f.Subject != subject })))
	t.Edit, t.Subscribe = v.editTopicButton(t.Account, t.Name), v.subscribeButton(t.shownTopic)
	t.editSubscriptionDenied = v.mayCall("sns:SetSubscriptionAttributes", t.Account, t.Name)
	if t.History, err = v.history(t.Path); err != nil {
		return err
	}
	return v.get("/jobs"+viewQuery{"arn": t.ARN}.With("limit", firstDeliveries), &t.Deliveries)
}

// Cell is a live value of the page.
func (t *topicView) Cell(key string) liveCell { return cellOf(t.cells, key) }

// FilterLines lays a filter policy out as the trial does.
func (*topicView) FilterLines(policy string) []sns.FilterLine { return sns.FilterLines(policy) }

// Remedy is the command that gets the deliveries of a subscription going; empty if they are.
func (t *topicView) Remedy(s admin.Subscription) string {
	switch {
	case s.Paused:
		return trouble.CommandLine("holdfast", "topic", "resume", s.ARN) + " --admin " + t.admin
	case s.Jobs > 0 && s.Failures > 0:
		return trouble.CommandLine("holdfast", "topic", "retry", "--subscription", s.ARN) + " --admin " + t.admin
	}
	return ""
}

// endpointLink is the dot of the template "endpoint".
type endpointLink struct{ Text, Path string }

// Endpoint has a path for a queue of this region. Nothing else is ever a link.
func (t shownTopic) Endpoint(text string) endpointLink {
	own, _ := arns.Parse(t.ARN)
	arn, ok := arns.Parse(text)
	if !ok || arn.Service != "sqs" || arn.Region != own.Region {
		return endpointLink{Text: text}
	}
	if arn.Account == t.Account {
		text = arn.Resource
	}
	return endpointLink{text, pathOf("queues", arn.Account, arn.Resource)}
}

// deliveriesPage lists the pending deliveries of a topic.
func deliveriesPage(v *request) error {
	topic, err := v.topic()
	if err != nil {
		return err
	}
	t := &topicView{shownTopic: topic}
	if err := v.get("/jobs"+t.Query.With("arn", t.ARN, "limit", topicRows), &t.Deliveries); err != nil {
		return err
	}
	return v.render(t.subview("deliveries.html", "Pending deliveries", t))
}
