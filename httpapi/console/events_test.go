package console_test

import (
	"encoding/json"
	"fmt"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"holdfast.internal/iam"
	"holdfast.internal/internal/services"
	"holdfast.internal/raftfsm"
)

const (
	defaultBusQuery = "?account=" + ownAccount + "&name=default"
	ordersRuleQuery = defaultBusQuery + "%2Forders"
	queuePrefix     = "arn:aws:sqs:us-east-1:" + ownAccount + ":"
)

// eventBridge calls an action on the API port.
func (s *site) eventBridge(action, input string) *page {
	s.t.Helper()
	return s.do("POST", s.api, input, "Content-Type", "application/x-amz-json-1.1", "X-Amz-Target", "AWSEvents."+action)
}

// ordersRule creates the rule "orders", for events from the source "shop", with targets if any are given.
func (s *site) ordersRule(targets ...string) {
	s.t.Helper()
	s.eventBridge("PutRule", `{"Name":"orders","EventPattern":"{\"source\":[\"shop\"]}"}`).want(200)
	if len(targets) > 0 {
		s.eventBridge("PutTargets", `{"Rule":"orders","Targets":[`+strings.Join(targets, ",")+`]}`).want(200)
	}
}

func (s *site) awaitText(path, text string) {
	s.t.Helper()
	s.await(text+" on "+path, func() bool { return strings.Contains(s.do("GET", s.admin+path, "").HTML, text) })
}

// wantSameJSON checks that a response is the earlier one with some texts replaced, apart from its modification time.
func (p *page) wantSameJSON(earlier *page, oldAndNew ...string) {
	p.t.Helper()
	normal := func(text string) string {
		var members map[string]any
		if err := json.Unmarshal([]byte(text), &members); err != nil {
			p.t.Fatal(err)
		}
		delete(members, "LastModificationDate")
		delete(members, "LastModifiedTime")
		encoded, _ := json.Marshal(members)
		return string(encoded)
	}
	if got, want := normal(p.want(200).HTML), normal(strings.NewReplacer(oldAndNew...).Replace(earlier.HTML)); got != want {
		p.t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestBusForms(t *testing.T) {
	s := newSiteWith(t, services.All())
	s.eventBridge("CreateEventBus", `{"Name":"old","Description":"first","KmsKeyIdentifier":"key","LogConfig":{"Level":"INFO"}}`).want(200)
	s.skip(time.Second)
	form := s.click(s.get("/buses"), "Create bus")
	s.skip(time.Second)
	s.submit(form, "Name", "a b").want(400).pointsAt(t, "Name")
	s.submit(form, "Name", "old", "Description", "first").want(400, "already exists").pointsAt(t, "Name")
	s.submit(form, "Name", "shop", "Account", "1").want(400).pointsAt(t, "Account")
	s.submit(form, "Name", "..", "Description", "<i>").want(200, "Bus created")
	bus := s.submit(form, "Name", "..", "Description", "<i>").want(200, "&lt;i&gt;").lacks("<i>")

	before := s.eventBridge("DescribeEventBus", `{"Name":"old"}`)
	s.submit(s.get("/bus/edit?account="+ownAccount+"&name=old"), "Description", "").want(200, "Bus updated")
	s.eventBridge("DescribeEventBus", `{"Name":"old"}`).wantSameJSON(before, `"Description":"first",`, "")

	confirm, send := s.click(bus, "Delete…"), s.click(bus, "Send event")
	s.eventBridge("PutRule", `{"EventBusName":"..","Name":"r","EventPattern":"{\"a\":[1]}"}`).want(200)
	s.click(bus, "Delete…").want(200, "has 1 rule", " disabled>Delete")
	s.submit(confirm).want(400, "has rules")
	s.eventBridge("DeleteRule", `{"EventBusName":"..","Name":"r"}`).want(200)
	for range 2 {
		s.submit(confirm).want(200, "Bus deleted")
	}
	s.submit(send, "source", "shop", "type", "order").want(404, "does not exist")
	s.get("/bus" + defaultBusQuery).want(200).lacks("Delete…")
}

func TestNewUserRoutesAnEventToAQueue(t *testing.T) {
	const account = "222222222222"
	for _, setting := range []raftfsm.SetSetting{{Name: "access", Value: "open"}, {Name: "access", Value: "enforce"}, {Name: "queue-policies", Value: "enforce"}} {
		s := newSiteWith(t, services.All())
		s.signInAs(account, "*")
		s.apply(setting)
		s.submit(s.get("/queues/create"), "Name", "reviews").want(200)
		bus := s.click(s.get("/buses").want(200, "No event buses"), "default bus")
		s.submit(s.click(bus, "Send event"), "source", "shop", "type", "order").want(200, "Event sent")
		created := s.submit(s.click(bus, "Create rule"), "Name", "orders", "EventPattern", `{"source": ["shop"]}`).want(200, "Rule created")
		s.submit(s.click(created, "Add target"), "Destination", "reviews").want(200, "Target created")
		s.submit(s.click(bus, "Send event"), "source", "shop", "type", "marker").want(200, "Event sent")
		s.awaitText("/console/queues/"+account+"/reviews", "marker")
		s.do("GET", created.URL.String(), "").want(200, "queue reviews", `"rule invocations">1<`)
	}
}

func TestSendEventReportsAFailedEntry(t *testing.T) {
	s := newSiteWith(t, services.All())
	form := s.get("/bus/send" + defaultBusQuery)
	s.submit(form, "source", "shop", "type", "order", "detail", "{").want(400, "MalformedDetail").pointsAt(t, "detail")
	s.submit(form, "source", "aws.s3", "type", "order").want(400, "relayed-sources").pointsAt(t, "source")
	dryRun := s.get("/bus/match"+defaultBusQuery).want(200, `formaction="../bus/send?`)
	dryRun.URL = form.URL
	s.submit(dryRun, "source", "shop", "type", "order", "detail", "{}").want(200, "Event sent")
	s.state("/buses").want(200, `"put":1,`)
}

func TestRuleForms(t *testing.T) {
	s := newSiteWith(t, services.All())
	form := s.get("/rules/create" + defaultBusQuery)
	s.submit(form, "Name", "a b", "ScheduleExpression", "rate(1 day)").want(400).pointsAt(t, "Name")
	s.submit(form, "Name", "r").want(400).pointsAt(t, "EventPattern")
	s.submit(form, "Name", "r", "EventPattern", `{"name":1}`).want(400).pointsAt(t, "EventPattern")
	s.submit(form, "Name", "r", "ScheduleExpression", "daily").want(400).pointsAt(t, "ScheduleExpression")
	for range 2 {
		s.submit(form, "Name", "orders-daily", "ScheduleExpression", "rate(1 day)", "State", "DISABLED").want(200, "Rule created")
	}
	s.submit(form, "Name", "orders-daily", "ScheduleExpression", "rate(2 days)").want(409).pointsAt(t, "Name")
	s.get("/rule"+ordersRuleQuery+"-daily").want(200, "rate(1 day)", ">disabled<", "has no targets")
	s.get("/rule" + ordersRuleQuery).want(404)

	s.ordersRule(`{"Id":"a","Arn":"` + queuePrefix + `gone"}`)
	s.skip(time.Minute) // findings are cached
	rule := s.click(s.get("/bus"+defaultBusQuery), "orders").want(200, "target-gone", "Edit targets")
	s.wantPollToFit("/rule" + ordersRuleQuery)
	edit := s.click(rule, "Edit")
	s.eventBridge("PutRule", `{"Name":"orders","EventPattern":"{ \"a\": [1] }","RoleArn":"arn:aws:iam::000000000000:role/r","Description":"x"}`).want(200)
	before := s.eventBridge("DescribeRule", `{"Name":"orders"}`)
	s.post("/rule/disable"+ordersRuleQuery, nil).want(200, "Rule disabled")
	s.submit(edit).want(200, "Rule unchanged")
	s.submit(edit, "Description", "y").want(200, "Rule updated")
	s.eventBridge("DescribeRule", `{"Name":"orders"}`).wantSameJSON(before, `"x"`, `"y"`, "ENABLED", "DISABLED")
	s.post("/rule/enable"+ordersRuleQuery, nil).want(200, "Rule enabled")
	s.eventBridge("DescribeRule", `{"Name":"orders"}`).want(200, "ENABLED")

	confirm := s.click(rule, "Delete…").want(200, "removes 1 target: a.")
	s.ordersRule(`{"Id":"b","Arn":"` + queuePrefix + `gone"}`)
	confirm = s.submit(confirm).want(409, "removes 2 targets: a, b.")
	for range 2 {
		s.submit(confirm).want(200, "Rule deleted")
	}
	s.submit(edit, "Description", "typed").want(400, "does not exist", `value="typed"`)
	s.get("/rule" + ordersRuleQuery).want(404)
}

func TestRuleTargetForms(t *testing.T) {
	s := newSiteWith(t, services.All())
	s.queue("q")
	s.queue("q.fifo", "FifoQueue", "true", "ContentBasedDeduplication", "true")
	s.ordersRule()
	s.addShip()
	form := s.get("/rule/targets/add" + ordersRuleQuery)
	for _, typed := range [][]string{ // the last field is the one to be marked
		{"Destination", "absent"},
		{"Destination", "a b"},
		{"TargetType", "topic", "Destination", "q"},
		{"TargetType", "bus", "Destination", "q"},
		{"TargetType", "bus", "Destination", "default"},
		{"Destination", "arn:aws:sqs:us-east-1:222222222222:q"},
		{"Destination", "q.fifo", "MessageGroupId", ""},
		{"DeadLetterQueue", "absent"},
		{"DeadLetterQueue", "q.fifo"},
		{"MaximumRetryAttempts", "186"},
		{"MaximumEventAgeInSeconds", "soon"},
		{"Input", "{"},
		{"InputPath", "detail"},
		{"InputTemplate", "<a>", "InputPathsMap", "[]"},
		{"InputPathsMap", `{"a":"$.a"}`, "InputTemplate", "<b>"},
		{"InputPathsMap", `{"a":"$.a"}`, "InputTemplate", ""},
		{"Id", "a b"},
	} {
		s.submit(form, append([]string{"Destination", "q"}, typed...)...).want(400).pointsAt(t, typed[len(typed)-2])
	}
	for range 2 {
		s.submit(form, "Destination", "q.fifo", "MessageGroupId", "g", "DeadLetterQueue", "q", "MaximumRetryAttempts", "0",
			"InputPathsMap", `{"a":"$.id"}`, "InputTemplate", `{"a": <a>}`).want(200, "Target created")
	}
	s.submit(form, "Destination", "q", "Id", "q.fifo").want(409).pointsAt(t, "Id")
	list := func() *page { return s.eventBridge("ListTargetsByRule", `{"Rule":"orders"}`) }
	before := list().want(200, `"MaximumRetryAttempts":0`, `{"a":"$.id"}`, `"MessageGroupId":"g"`)
	rule := s.get("/rule"+ordersRuleQuery).want(200, "Input template", `{"a": <a>}`)

	edit := s.get("/rule/target/edit" + ordersRuleQuery + "&id=q.fifo")
	s.submit(edit).want(200, "Target unchanged")
	s.submit(edit, "MessageGroupId", "h").want(200, "Target updated")
	s.submit(edit, "MaximumRetryAttempts", "3").want(200, "Target updated")
	list().wantSameJSON(before, `"g"`, `"h"`, `:0}`, `:3}`)
	s.submit(edit, "TargetType", "function", "Destination", "ship:live", "MessageGroupId", "", "InputPathsMap", "", "InputTemplate", "",
		"DeadLetterQueue", "", "MaximumRetryAttempts", "", "UseRole", "").want(200)
	list().want(200, `[{"Id":"q.fifo","Arn":"arn:aws:lambda:us-east-1:000000000000:function:ship:live"}]`)
	edit = s.get("/rule/target/edit"+ordersRuleQuery+"&id=q.fifo").want(200, `value="function" selected`, `value="ship:live"`)
	s.submit(edit, "UseRole", "").want(200, "Target unchanged")
	s.submit(edit, "UseRole", "true").want(200)
	list().want(200, "RoleArn")

	confirm := s.click(rule, "Remove…").want(200, "function ship:live")
	for range 2 {
		s.submit(confirm).want(200, "Target deleted")
	}
	s.submit(edit, "InputPath", "$.id").want(404, "has no target")
	list().want(200, `"Targets":[]`)
}

func TestFindingLeadsToTheRedriveOfARulesTarget(t *testing.T) {
	s := newSiteWith(t, services.All())
	dead, other := s.queue("dead"), s.queue("other")
	s.ordersRule(`{"Id":"a","Arn":"` + queuePrefix + `late","DeadLetterConfig":{"Arn":"` + dead.arn + `"}}`)
	s.submit(s.get("/bus/send"+defaultBusQuery), "source", "shop", "type", "marker").want(200)
	s.awaitText("/buses", `"dead_lettered":1`)
	s.get(other.page + "/redrive").want(200).lacks("Redrive target")
	form := s.click(s.click(s.get(dead.page).want(200, "dead-letters"), "Start DLQ redrive"), "Redrive target…").want(200, "the target does not exist", " disabled>Start")
	s.submit(form).want(409, "the target does not exist")
	late := s.queue("late")
	s.submit(form, "rate", "0").want(400).pointsAt(t, "rate")
	s.submit(form).want(200, "Redrive started")
	s.awaitText("/console"+late.page, "marker")
	s.get("/rule"+ordersRuleQuery).want(200, "1 redriven", "Redrive…")

	user := s.signInAs(ownAccount, "*")
	s.changeIdentities(iam.PutUserPolicy{
		Account: ownAccount, User: user, Policy: "deny", Document: `{"Statement":{"Effect":"Deny","Action":"*","Resource":"arn:aws:events:*:*:rule/orders"}}`,
	})
	s.apply(raftfsm.SetSetting{Name: "access", Value: "enforce"})
	s.get(dead.page + "/redrive").want(200).lacks("orders")
}

func TestCancelingATargetsRedrive(t *testing.T) {
	for _, kind := range []string{"rule", "schedule"} {
		s, page := newSiteWith(t, services.All()), "/"+kind+ordersRuleQuery
		destination := `"Arn":"arn:aws:lambda:us-east-1:` + ownAccount + `:function:late","DeadLetterConfig":{"Arn":"` + s.queue("dead").arn + `"}`
		if kind == "rule" {
			s.ordersRule(`{"Id":"a",` + destination + `}`)
			s.submit(s.get("/bus/send"+defaultBusQuery), "source", "shop", "type", "marker").want(200)
		} else {
			s.putSchedule("POST", "orders", `"ScheduleExpression":"at(2001-01-01T00:00:00)"`, destination)
		}
		s.awaitText("/queues/"+ownAccount+"/dead", `"visible":1`)
		s.submit(s.get("/functions/create"), "Name", "late", "URL", "http://127.0.0.1:21100/").want(200)
		subscription := regexp.MustCompile(`"subscription":"([^"]+)"`).FindStringSubmatch(s.state("/queues/" + ownAccount + "/dead/topics?targets=true").HTML)[1]
		s.do("POST", s.admin+"/subscriptions/"+subscription+"/pause", "", "Content-Type", "application/json").want(200) // keeps the redrive running
		running := s.submit(s.click(s.get(page).lacks("Cancel redrive"), "Redrive…")).want(200, "Redrive started")

		operator := s.admin
		s.signInAs(ownAccount, "holdfast:Read")
		s.get(page).want(200, "disabled>Cancel redrive")
		s.post("/"+kind+"/redrive/cancel"+ordersRuleQuery+"&subscription="+subscription, nil).want(403, "holdfast:Admin")
		s.admin = operator
		for range 2 {
			s.pressDirect(running, "Cancel redrive").want(200, "Redrive canceled", "<dd>canceled").lacks("Cancel redrive")
		}
	}
}

func TestRedrivePageStopsCheckingTargetsThatTheUserMayNotRead(t *testing.T) {
	s := newSiteWith(t, services.All())
	dead, targets := s.queue("dead"), ""
	for _, id := range "abcde" {
		targets += `,{"Id":"` + string(id) + `","Arn":"` + queuePrefix + `q","DeadLetterConfig":{"Arn":"` + dead.arn + `"}}`
	}
	user := s.signInAs(ownAccount, "*")
	s.changeIdentities(iam.PutUserPolicy{
		Account: ownAccount, User: user, Policy: "deny", Document: `{"Statement":{"Effect":"Deny","Action":"*","Resource":"arn:aws:events:*:*:rule/*"}}`,
	})
	for i := range 201 {
		if i == 200 {
			s.get(dead.page + "/redrive").want(200).lacks("too many")
		}
		s.eventBridge("PutRule", fmt.Sprintf(`{"Name":"r%d","EventPattern":"{\"source\":[\"shop\"]}"}`, i)).want(200)
		s.eventBridge("PutTargets", fmt.Sprintf(`{"Rule":"r%d","Targets":[%s]}`, i, targets[1:])).want(200)
	}
	s.get(dead.page+"/redrive").want(200, "too many").lacks("Redrive target")
}

func TestEventFormsRespectPermissions(t *testing.T) {
	s := newSiteWith(t, services.All(), readsOnly)
	s.queue("q")
	s.ordersRule(`{"Id":"a","Arn":"` + queuePrefix + `q"}`)
	s.putSchedule("POST", "orders", `"ScheduleExpression":"at(2100-01-01T00:00:00)"`, `"Arn":"`+queuePrefix+`q","Input":"secret"`)
	check := func() {
		t.Helper()
		s.get("/rule"+ordersRuleQuery).want(200, "disabled>Edit", "disabled>Disable", "disabled>Delete", "disabled>Add target")
		s.get("/schedule"+ordersRuleQuery).want(200, "disabled>Edit", "disabled>Disable", "Fri 2100-01-01")
		s.get("/bus"+defaultBusQuery).want(200, "disabled>Send event")
		for _, path := range []string{"/rule/disable", "/rule/delete", "/schedule/disable", "/schedule/delete"} {
			s.post(path+ordersRuleQuery, url.Values{"targets": {"a"}}).want(403)
		}
		s.submit(s.get("/buses/create"), "Name", "b").want(403)
		s.submit(s.get("/schedule-groups/create"), "Name", "g").want(403)
		s.submit(s.get("/rule/targets/add"+ordersRuleQuery), "Destination", "q").want(403)
		s.submit(s.get("/bus/send"+defaultBusQuery), "source", "shop", "type", "order").want(403)
		s.get("/rule"+ordersRuleQuery).want(200, ">enabled<", "queue q")
	}
	check()
	s.signInAs(ownAccount, "holdfast:Read", "events:RemoveTargets")
	check()
	s.apply(raftfsm.SetSetting{Name: "access", Value: "enforce"})
	check()
	s.get("/schedule"+ordersRuleQuery).want(200, "are not shown").lacks("secret")
}
