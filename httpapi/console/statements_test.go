package console_test

import (
	"fmt"
	"testing"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/httpapi/console"
	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/trouble"
)

// reportsProblems adds a service that reports one problem for each subject.
func reportsProblems(subjects ...trouble.Subject) option {
	service := func(adminapi.Port) adminapi.Part {
		return adminapi.Part{Facts: func(facts *trouble.Facts) {
			for i, subject := range subjects {
				facts.Problems = append(facts.Problems, trouble.Problem{
					Kind: fmt.Sprint("broken-", i), Severity: trouble.Warning, Subject: subject,
					Describe: func(trouble.Site) (string, string) { return "It is broken.", "" },
				})
			}
		}}
	}
	return func(c *admin.Config, _ *console.Config) {
		c.Services = []adminapi.Service{admin.SQS, admin.SNS, admin.IAM, service}
	}
}

func TestHeadlineNamesWhatHasProblems(t *testing.T) {
	s := newSite(t)
	own := func(of trouble.SubjectType, name string) trouble.Subject {
		return trouble.Subject{Type: of, Account: ownAccount, Name: name}
	}
	for want, subjects := range map[string][]trouble.Subject{
		"1 rule":                 {own("rule", "shop/a"), own("rule", "shop/a")},
		"2 buses and 2 policies": {own("bus", "a"), own("policy", "a"), own("bus", "b"), own("policy", "b")},
		"1 schedule group, 1 schedule and 1 alarm": {own("schedule-group", "g"), own("schedule", "g/a"), own("alarm", "a")},
	} {
		s.serve(s.newPort(reportsProblems(subjects...)))
		s.get("/").want(200, ">Problems with "+want+"</h1>", "All nodes are healthy")
	}
	s.serve(s.newPort(reportsProblems(trouble.Subject{Type: trouble.ClusterSubject, Name: "c"})))
	s.get("/").want(200, ">Problems with the cluster</h1>").lacks("All nodes are healthy")
}

func TestFindingsPagesCoverAllResources(t *testing.T) {
	s := newSite(t)
	s.get("/").want(200, "All nodes and resources are healthy")
	s.get("/findings").want(200, "<h1>Findings</h1>", "There are no findings", "about nodes")
	s.get("/findings?only=advice").want(200, "<h1>Recommendations</h1>", "There are no recommendations")
}

func TestFindingWithUnknownStartShowsAgeOnceItSaysSomething(t *testing.T) {
	s := newSite(t)
	q := s.queue("orders")
	s.get(q.page).want(200, "no-dead-letter-queue", ">just noticed<").lacks("≥")
	s.skip(time.Hour)
	s.get(q.page).want(200, ">≥ 1 h<")
}

func TestTimeToDrainSaysWhyThereIsNoEstimate(t *testing.T) {
	s := newSite(t)
	q := s.queue("orders")
	want := func(figure, note string) {
		t.Helper()
		s.get(q.page).want(200, `"drain">`+figure+"<", `"drain-note">`+note)
	}
	want("–", "the queue is empty<")
	q.send("x", "DelaySeconds", 900)
	want("–", "all messages are delayed<")
	q.send("x")
	want("not draining", "growing by ")
	s.skip(2 * time.Minute)
	want("not draining", "no recent deletes<")
	q.call("ReceiveMessage", "VisibilityTimeout", 3600)
	want("–", "all messages are in flight or delayed<")

	q = s.queue("jobs")
	id := q.send("x")
	q.call("ReceiveMessage", "VisibilityTimeout", 60)
	want("–", "all messages are in flight<")
	s.skip(2 * time.Minute)
	s.confirm(s.get(q.page + "/pause")).want(200)
	want("not draining", "the queue is paused<")
	s.get(q.page+"/messages/"+id).want(200, "is paused, so consumers do not receive")
}

func TestOverviewCountsDelayedMessages(t *testing.T) {
	s := newSite(t)
	s.queue("orders").send("x", "DelaySeconds", 900)
	s.skip(time.Minute)
	s.get("/").want(200, `"delayed">1<`, `/orders delayed">1<`).lacks("at the last sample")
	s.wantPollToFit("/")
	s.signInAs(ownAccount, "holdfast:Read")
	s.get("/").want(200, "at the last sample")
}

func TestQueueAndMessageLabelsSayWhatIsCounted(t *testing.T) {
	s := newSite(t)
	dead := s.queue("dead")
	orders := dead.source("orders")
	id := orders.send("x")
	s.get("/queues").want(200, ">Messages in DLQ<")
	s.get(dead.page).want(200, "Source queues")
	s.get(orders.page).want(200, "Time since a message was received").lacks("Source queues")
	s.get(orders.page+"/messages/"+id).want(200, "Arrival number").lacks("Position", "is paused")
	s.get("/messages/"+id).want(200, "visible in orders</a> and has not been received.")
	s.signInAs("222222222222", "*")
	s.get("/messages/"+id).want(200, "only the resources that you may view")
}

func TestListsShowThePayloadOfAnEnvelope(t *testing.T) {
	s := newNews(t)
	q := s.queue("orders")
	s.subscribeToNews("sqs", q.arn)
	s.sns("Publish", "TopicArn", newsARN, "Subject", "<i>Hi", "Message", `{"version":"0","id":"4ad28493-fc63-4b73-b127-4db57fec5ea0",`+
		`"detail-type":"Order placed","source":"shop","account":"000000000000","time":"2026-01-01T00:00:00Z","region":"us-east-1",`+
		`"resources":[],"detail":{"order":42}}`)
	s.get(q.page).want(200, `<code>{"order":42}</code>`, "topic news: <i>Hi", "event Order placed from shop").lacks("<i>", "TopicArn")
}

func TestSenderCannotPassAMessageOffAsAFailedDelivery(t *testing.T) {
	s := newSite(t)
	q := s.queue("orders")
	text := func(value string) any { return fieldsOf("DataType", "String", "StringValue", value) }
	id := q.send("x", "MessageAttributes", fieldsOf("ERROR_MESSAGE", text("gone"), "TARGET_ARN", text(q.arn),
		"RULE_ARN", text("arn:aws:events:us-east-1:"+ownAccount+":rule/r")))
	s.get(q.page).want(200).lacks("delivery failed")
	s.get(q.page+"/messages/"+id).want(200, "RULE_ARN").lacks("could not deliver")
}

func TestTopicPageDescribesEachProtocolTruthfully(t *testing.T) {
	s := newSite(t)
	s.sns("CreateTopic", "Name", "news")
	s.subscribeToNews("sms", "+15555550100")
	s.get("/topics/"+ownAccount+"/news").want(200, "<summary>sms</summary>", "included in failed")
}

func TestClusterPageExplainsItsFigures(t *testing.T) {
	newSite(t).get("/cluster").want(200, `<dt>public-url</dt><dd><span class="muted">not set<`, "bodies outside the log", "heap of")
}

func TestErrorPageNamesWhatIsMissingAndLeadsSomewhereUseful(t *testing.T) {
	s := newSite(t)
	s.click(s.get("/queues/"+ownAccount+"/gone").want(404, ownAccount+"/gone"), "View all queues").want(200, "no queues yet")
	s.click(s.get("/topics/"+ownAccount+"/gone").want(404, ownAccount+"/gone"), "View all topics").want(200, "no topics yet")
	q := s.queue("orders")
	s.get(q.page+"/messages/"+q.send(fmt.Sprintf("%0131072d", 0))+"/command").want(409, "The request failed").lacks("Nothing was changed")
	s.signInAs(ownAccount, "sqs:*")
	s.get("/").want(403, "with another key").lacks("Go to overview")
}
