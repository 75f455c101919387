package console

import (
	"net/http"
	"slices"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/sns"
	"holdfast.internal/trouble"
)

// firstDeliveries is how many pending deliveries the page of a topic shows.
const firstDeliveries = 5

// shownTopic is the data that all pages of a topic share.
type shownTopic struct {
	admin.TopicDetails
	Path          string
	Query         viewQuery
	PublishDenied error
}

// topicView is the template data for topic.html.
type topicView struct {
	shownTopic
	Subscriptions   admin.TopicSubscriptions
	Deliveries      admin.JobPage
	Alarms          alarmCard
	Flow            *flowView
	Trouble, Advice []findingRow
	Unexamined      error
	History         *charts
	Outcome         *admin.Published
	Edit, Subscribe action
	Delete          action
	cells           map[string]string
	admin           string // value of --admin in the CLI commands on the page

	editSubscriptionDenied, unsubscribeDenied error
}

// topic reads the topic that the URL names.
func (v *request) topic() (t shownTopic, err error) {
	t.Path, t.Query = pathOf("topics", v.httpRequest.PathValue("account"), v.httpRequest.PathValue("name")), v.viewQuery("after")
	t.PublishDenied = v.may(http.MethodPost, t.Path+"/messages")
	err = v.get(t.Path, &t.TopicDetails)
	return t, err
}

func (t shownTopic) subview(template, title string, data any) view {
	return view{Template: template, Title: title + " · " + t.Name, Section: "topics", Crumbs: t.crumbs(), Data: data}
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
	if t.Flow, err = v.neighborhood(trouble.Subject{Type: trouble.TopicSubject, Account: t.Account, Name: t.Name}); err != nil {
		return err
	}
	if !v.polled() {
		if err := v.readTopicBackground(t); err != nil {
			return err
		}
	}
	return v.render(view{
		Template: "topic.html", Title: t.Name, Section: "topics", Crumbs: []crumb{{"Topics", "/topics"}}, Data: t, Flow: t.Flow,
		Every: 2 * time.Second, Live: func() live { return live{t.cells, rows} },
	})
}

// readTopicBackground loads the parts of a topic's page that polling does not refresh.
func (v *request) readTopicBackground(t *topicView) (err error) {
	var found trouble.Selection
	t.Unexamined = v.get("/trouble"+viewQuery{"account": t.Account, "prefix": t.Name}.With("limit", admin.MaxFindings), &found)
	subject := trouble.Subject{Type: trouble.TopicSubject, Account: t.Account, Name: t.Name}
	t.Trouble, t.Advice = splitAdvice(v.findingRows(slices.DeleteFunc(found.Findings, func(f trouble.Finding) bool { return f.Subject != subject })))
	t.Edit, t.Subscribe = v.editTopicButton(t.Account, t.Name), v.subscribeButton(t.shownTopic)
	t.editSubscriptionDenied = v.mayCall("sns:SetSubscriptionAttributes", t.subject())
	t.Delete, t.unsubscribeDenied = v.deleteTopicButton(t.shownTopic), v.mayCall("sns:Unsubscribe", t.subject())
	if t.History, err = v.history(t.Path); err != nil {
		return err
	}
	return v.get("/jobs"+viewQuery{"arn": t.ARN}.With("limit", firstDeliveries), &t.Deliveries)
}

// Cell returns the live (polled) value with the given key.
func (t *topicView) Cell(key string) liveCell { return cellOf(t.cells, key) }

// FilterLines formats a filter policy in the same layout as a dry run.
func (*topicView) FilterLines(policy string) []sns.FilterLine { return sns.FilterLines(policy) }

// Remedy returns the CLI command that restarts a subscription's paused or failing deliveries, or "" if none is needed.
func (t *topicView) Remedy(s admin.Subscription) string {
	switch {
	case s.Paused:
		return trouble.CommandLine("holdfast", "topic", "resume", s.ARN) + " --admin " + t.admin
	case s.Jobs > 0 && s.Failures > 0:
		return trouble.CommandLine("holdfast", "topic", "retry", "--subscription", s.ARN) + " --admin " + t.admin
	}
	return ""
}

// endpointLink is the data for the template "endpoint".
type endpointLink struct{ Text, Path string }

// Endpoint formats a subscription's endpoint. Only a queue or function in this region becomes a link.
func (t shownTopic) Endpoint(text string) endpointLink {
	own, _ := arns.Parse(t.ARN)
	arn, ok := arns.Parse(text)
	if to := target.ParseDestination(text); to.Kind == target.Function && to.Region == own.Region {
		return endpointLink{text, functionPath(to.Account, to.Name)}
	}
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
