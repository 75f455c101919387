package console_test

import (
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"holdfast.internal/httpapi"
	"holdfast.internal/httpapi/admin"
	"holdfast.internal/httpapi/audit"
	"holdfast.internal/httpapi/console"
	"holdfast.internal/internal/services"
	"holdfast.internal/raftfsm"
)

const shipARN = "arn:aws:lambda:us-east-1:" + ownAccount + ":function:ship"

func (s *site) addShip() {
	s.apply(raftfsm.SetSetting{Name: "lambda", Value: "ship=http://127.0.0.1:1/"})
}

// says checks the page's text, without its markup.
func (p *page) says(texts ...string) *page {
	p.t.Helper()
	plain := *p
	plain.HTML = regexp.MustCompile(`<[^>]*>`).ReplaceAllString(p.content(), "")
	plain.want(p.Status, texts...)
	return p
}

func TestDeleteConfirmationsListWhatUsesTheResource(t *testing.T) {
	s := newSiteWith(t, services.All())
	q := s.queue("q")
	s.addShip()
	s.sns("CreateTopic", "Name", "news")
	s.subscribeToNews("sqs", q.arn)
	s.eventBridge("CreateEventBus", `{"Name":"shop"}`).want(200)
	s.ordersRule(`{"Id":"a","Arn":"`+q.arn+`"}`, `{"Id":"b","Arn":"`+shipARN+`"}`,
		`{"Id":"c","RoleArn":"arn:aws:iam::000000000000:role/r","Arn":"arn:aws:events:us-east-1:000000000000:event-bus/shop"}`)
	s.putSchedule("POST", "later", `"ScheduleExpression":"at(2100-01-01T00:00:00)"`, `"Arn":"`+newsARN+`","DeadLetterConfig":{"Arn":"`+q.arn+`"}`)
	s.submit(s.get("/mappings/create"), "Queue", "q", "FunctionName", "ship").want(200)
	s.submit(s.get("/alarms/create?queue=q"), "AlarmName", "deep", "Threshold", "1", "AlarmActions", "news").want(200)
	s.skip(time.Minute)

	s.get(q.page+"/delete").says("rule default/orders sends to it", "schedule default/later uses it as a dead-letter queue",
		"function ship consumes it", "alarm deep watches it")
	s.get(newsPath+"/delete").says("alarm deep notifies it", "schedule default/later sends to it", "queue q receives from it")
	s.get("/bus/delete?account=" + ownAccount + "&name=shop").says("rule default/orders sends to it")
	s.get("/function/delete?name=ship").says("rule default/orders sends to it", "queue q sends to it")
	s.get(s.queue("idle").page + "/delete").says("Applications").lacks("No other")
}

func TestSendEventShowsItsIDAndRulesAndKeepsTheValues(t *testing.T) {
	s := newSiteWith(t, services.All())
	q := s.queue("q")
	s.ordersRule(`{"Id":"a","Arn":"` + q.arn + `"}`)
	sent := s.submit(s.get("/bus/send"+defaultBusQuery), "source", "other", "type", "order").want(200, "Event sent", "No rule matches", `value="other"`)
	sent = s.submit(sent, "source", "shop").want(200, ">orders</a>").lacks("No rule matches")
	id := regexp.MustCompile(`<code>([\w-]{36})</code>`).FindStringSubmatch(sent.content())
	if id == nil {
		t.Fatalf("want the event ID in:\n%s", sent.content())
	}

	s.apply(raftfsm.SetSetting{Name: "access", Value: "enforce"})
	s.signInAs(ownAccount, "events:PutEvents")
	s.submit(sent).want(200, "Event sent", "matching rules are not shown").lacks(">orders</a>", "No rule matches")
}

func TestSubscriptionRedriveWaitsForItsQueue(t *testing.T) {
	s := newSite(t)
	dead := s.queue("dead")
	s.sns("CreateTopic", "Name", "news")
	xml := s.sns("Subscribe", "TopicArn", newsARN, "Protocol", "sqs", "Endpoint", queuePrefix+"late",
		"Attributes.entry.1.key", "RedrivePolicy", "Attributes.entry.1.value", `{"deadLetterTargetArn":"`+dead.arn+`"}`)
	path := newsPath + "/subscriptions/" + regexp.MustCompile(`:news:([\w-]+)`).FindStringSubmatch(xml)[1] + "/redrive"
	s.get(path).want(200, "does not exist", " disabled>")
	s.post(path, url.Values{"rate": {"1"}}).want(409, "does not exist")
	s.queue("late")
	s.post(path, url.Values{"rate": {"1"}}).want(200)
}

func TestFormsAcceptQueueURLsAndDates(t *testing.T) {
	s := newSiteWith(t, services.All())
	q, address := s.queue("q"), s.api+"/"+ownAccount+"/q"
	s.addShip()
	s.ordersRule()
	s.sns("CreateTopic", "Name", "news")
	s.submit(s.get("/queues/create"), "Name", "source", "DeadLetterQueue", address).want(200)
	s.submit(s.get(newsPath+"/subscribe"), "Endpoint", address, "DeadLetterQueue", address).want(200, "Subscription created")
	s.submit(s.get("/rule/targets/add"+ordersRuleQuery), "Destination", address, "DeadLetterQueue", address).want(200)
	for range 2 {
		s.submit(s.get("/mappings/create"), "Queue", address, "FunctionName", "ship").want(200, "Mapping created", "Send message")
	}
	s.submit(s.get("/alarms/create?queue=q"), "AlarmName", "a", "Threshold", "1", "Dimensions", "QueueName="+address).want(200)
	s.describedAlarms().want(200, `"Value":"q"`)
	s.submit(s.get("/schedules/create"), "Name", "s", "ScheduleExpression", "rate(1 day)", "Destination", address, "StartDate", "2100-01-01").want(200)
	s.scheduler("GET", "/schedules/s", "").want(200, q.arn, "4102444800")
}

func TestCrypticErrorsGetAPlainSentence(t *testing.T) {
	s := newSiteWith(t, services.All())
	s.queue("q")
	s.addShip()
	s.ordersRule()
	for _, tt := range []struct {
		path, want string
		typed      []string // the last field is the one to be marked
	}{
		{"/rules/create" + defaultBusQuery, "line 2, column 3: use straight double quotes", []string{"Name", "r", "EventPattern", "{\r\n  'a': [1]}"}},
		{"/bus/send" + defaultBusQuery, "line 1, column 6: use straight double quotes", []string{"source", "s", "type", "t", "detail", `{"é":“b”}`}},
		{"/queues/create", `line 1, column 8: unexpected "}"`, []string{"Name", "n", "Policy", `{"a":1,}`}},
		{"/rule/targets/add" + ordersRuleQuery, "ends too early", []string{"Destination", "q", "Input", "{"}},
		{"/mappings/create", "line 1, column 2", []string{"Queue", "q", "FunctionName", "ship", "Filters", "{a}"}},
		{"/buses/create", `The field "Name" has a character`, []string{"Name", "a b"}},
		{"/alarms/create", `The field "Namespace" is required`, []string{"AlarmName", "a", "Threshold", "1", "MetricName", "m", "Namespace", ""}},
		{"/mappings/create", `The queue "typo" does not exist`, []string{"FunctionName", "ship", "Queue", "typo"}},
		{"/functions/create", "must start with http:// or https://", []string{"Name", "pay", "URL", "localhost/pay"}},
	} {
		s.submit(s.get(tt.path), tt.typed...).want(400, tt.want).pointsAt(t, tt.typed[len(tt.typed)-2])
	}
	s.post("/bus/match"+defaultBusQuery, url.Values{"source": {"s"}, "type": {"t"}, "detail": {"{'a':1}"}}).want(400, "line 1, column 2")
}

func TestFindingsAboutTargetsAndMappingsLeadToTheirFix(t *testing.T) {
	s := newSiteWith(t, services.All())
	s.ordersRule(`{"Id":"a","Arn":"` + shipARN + `"}`)
	s.skip(time.Minute)
	rule := s.get("/rule" + ordersRuleQuery)
	s.click(s.click(s.click(rule, "Edit targets"), "function ship"), "Bind URL").want(200, `value="ship"`)

	s.addShip()
	mapped := s.queue("mapped")
	s.submit(s.get("/mappings/create"), "Queue", "mapped", "FunctionName", "ship").want(200)
	s.eventBridge("RemoveTargets", `{"Rule":"orders","Ids":["a"]}`).want(200)
	s.apply(raftfsm.SetSetting{Name: "lambda", Value: ""})
	s.awaitText("/console"+mapped.page, "mapping-stalled")
	s.click(s.click(s.click(s.get(mapped.page), "Edit mappings"), "ship"), "Bind URL").want(200, `value="ship"`)
}

func TestFormsRejectNewReferencesToMissingTopicsAndFunctions(t *testing.T) {
	s := newSiteWith(t, services.All())
	s.cloudWatch("PutMetricAlarm", depthAlarm) // its topic does not exist
	s.sns("CreateTopic", "Name", "other")
	alarm := s.click(s.get(depthPage), "Edit")
	s.submit(alarm, "AlarmActions", "other, typo").want(400, `topic "typo" does not exist`).pointsAt(t, "AlarmActions")
	s.submit(alarm, "OKActions", "news, other").want(200, "Alarm updated")
	s.submit(s.get("/alarms/create?queue=q"), "AlarmName", "a", "Threshold", "1", "OKActions", "typo").want(400).pointsAt(t, "OKActions")
	s.submit(s.get("/topics/"+ownAccount+"/other/subscribe"), "Protocol", "lambda", "Endpoint", shipARN).want(400, "no URL for the function").pointsAt(t, "Endpoint")

	s.ordersRule(`{"Id":"a","Arn":"` + shipARN + `"}`)
	s.submit(s.get("/rule/target/edit"+ordersRuleQuery+"&id=a"), "MaximumRetryAttempts", "1").want(200)
	form := s.get("/rule/targets/add" + ordersRuleQuery)
	s.submit(form, "TargetType", "function", "Destination", "typo").want(400, `function "typo" does not exist`).pointsAt(t, "Destination")
	s.apply(raftfsm.SetSetting{Name: "access", Value: "enforce"})
	s.signInAs(ownAccount, "events:*", "iam:PassRole", "lambda:InvokeFunction")
	s.submit(form, "TargetType", "function", "Destination", "typo").want(403, "Target created.", "The result cannot be shown") // the user may not view the rule
}

func TestAlarmFormShowsTheUnit(t *testing.T) {
	s := newSiteWith(t, services.All())
	s.cloudWatch("PutMetricAlarm", depthAlarm)
	form := s.click(s.get(depthPage), "Edit").want(200, `name="original.Unit" value="Count"`)
	s.submit(form, "Unit", "Parcels").want(400).pointsAt(t, "Unit")
	s.submit(form, "MetricName", "Age", "Unit", "").want(200)
	s.describedAlarms().lacks("Unit")
}

func TestDeletionRejectsWhatWasAddedAfterItsPageWasLoaded(t *testing.T) {
	s := newSiteWith(t, services.All())
	q := s.queue("q")
	s.scheduler("POST", "/schedule-groups/jobs", "{}").want(200)
	s.sns("CreateTopic", "Name", "news")
	group, topic := s.get("/schedule-group/delete?account="+ownAccount+"&name=jobs"), s.get(newsPath+"/delete")
	s.putSchedule("POST", "new", `"GroupName":"jobs","ScheduleExpression":"at(2100-01-01T00:00:00)"`, `"Arn":"`+q.arn+`"`)
	s.subscribeToNews("sqs", q.arn)
	s.submit(s.submit(group).want(409, "schedules have changed", "has 1 schedule")).want(200, "Schedule group deleted")
	s.submit(s.submit(topic, "Confirmation", "news").want(409, "subscriptions have changed", "1 subscription")).want(200, "Topic deleted")
}

func TestDeniedFormsAreAuditedAndChangeNothing(t *testing.T) {
	s := newSiteWith(t, services.All())
	q := s.queue("q")
	s.sns("CreateTopic", "Name", "news")
	s.ordersRule(`{"Id":"a","Arn":"` + q.arn + `"}`)
	s.apply(raftfsm.SetSetting{Name: "queue-policies", Value: "enforce"})
	s.apply(raftfsm.SetSetting{Name: "access", Value: "enforce"})
	s.signInAs(ownAccount, "holdfast:Read", "events:RemoveTargets", "events:List*", "sqs:*", "sns:List*", "sns:Get*")
	var written strings.Builder
	log := audit.New(&written, audit.Config{})
	api, err := s.services.NewAPI(s.node, httpapi.Config{Audit: log})
	s.must(err)
	t.Cleanup(api.Abort)
	s.serve(s.newPort(asksEverybody, func(c *admin.Config, _ *console.Config) { c.API = api }))
	s.submit(s.get("/rule/delete"+ordersRuleQuery)).want(403, "events:DeleteRule")
	s.get("/rule"+ordersRuleQuery).want(200, "queue q")
	s.submit(s.get(newsPath+"/subscribe"), "Endpoint", "q").want(403, "Nothing was changed")
	s.must(log.Close(t.Context()))
	if !strings.Contains(written.String(), "DeleteRule") {
		t.Errorf("want the denial in:\n%s", &written)
	}
}

func TestPagesFailFastWithoutALeader(t *testing.T) {
	s := newSiteWith(t, services.All())
	s.ordersRule()
	s.cloudWatch("PutMetricAlarm", depthAlarm)
	edit := s.get("/rule/edit" + ordersRuleQuery)
	s.serve(s.newPort(withReports()))
	s.get(depthPage).want(200, "The graph is not shown: this node is not ready")
	s.get("/schedule-groups").want(503, "no leader")
	s.get("/rule/edit"+ordersRuleQuery).want(503, "no leader")
	s.submit(edit, "Description", "typed").want(503, "Nothing was changed", `value="typed"`).lacks("may still")

	s.serve(s.newPort(func(c *admin.Config, _ *console.Config) { c.Node = drainingNode{c.Node} }))
	s.submit(edit, "Description", "typed").want(200, "Rule updated")
}

type drainingNode struct{ admin.Node }

func (drainingNode) Ready() (bool, []string) { return false, []string{"draining"} }

func TestSavedFormOffersTheNextStep(t *testing.T) {
	s := newSiteWith(t, services.All())
	s.click(s.submit(s.get("/buses/create"), "Name", "shop").want(200, "Bus created. Events reach no target"), "Create rule").want(200, "Create rule on shop")
	s.click(s.submit(s.get("/schedule-groups/create"), "Name", "jobs"), "Create schedule").want(200, `name="original.GroupName" value="jobs"`)
	s.click(s.submit(s.get("/functions/create"), "Name", "ship", "URL", "http://127.0.0.1:1/"), "Create mapping").want(200, `name="original.FunctionName" value="ship"`)
	s.queue("q")
	arn := "arn:aws:lambda:us-east-1:" + ownAccount + ":function:ship"
	s.submit(s.get("/mappings/create?function=ship"), "Queue", "q", "FunctionName", arn).want(200, "Mapping created", "<title>ship")
}

func TestSubscribingTellsQueueURLsFromWebhooks(t *testing.T) {
	s := newSite(t)
	s.queue("orders")
	s.sns("CreateTopic", "Name", "news")
	s.apply(raftfsm.SetSetting{Name: "public-url", Value: "http://mq.test/prefix"})
	form := s.get("/topics/" + ownAccount + "/news/subscribe")
	s.submit(form, "Endpoint", "http://app.test/hooks/"+ownAccount+"/orders").want(400, "choose the matching protocol").pointsAt(t, "Endpoint")
	s.submit(form, "Endpoint", "http://mq.test/prefix/"+ownAccount+"/orders").want(200, "Subscription created")
}
