package eventsadmin_test

import (
	"fmt"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/eventbridge"
	"github.com/aws/aws-sdk-go-v2/service/eventbridge/types"
	"github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/services/eventbridge/eventsadmin"
	"holdfast.internal/internal/testutil/admintest"
	"holdfast.internal/trouble"
)

const (
	queueARN  = "arn:aws:sqs:us-east-1:000000000000:"
	rulesPath = "/rules/000000000000"
	shop      = `{"source":["shop"]}`
	shopEvent = `{"source":"shop","detail_type":"order","detail":"{\"total\":5}"}`
)

type node struct{ *admintest.Node }

func run(t *testing.T, test func(node)) { admintest.Run(t, func(n *admintest.Node) { test(node{n}) }) }

func (n node) createBus(name string) {
	n.Must(n.Events.CreateEventBus(n.T.Context(), &eventbridge.CreateEventBusInput{Name: &name}))
}

func (n node) createQueues(names ...string) {
	for _, name := range names {
		n.Must(n.SQS.CreateQueue(n.T.Context(), &sqs.CreateQueueInput{QueueName: &name}))
	}
}

// putRule creates a rule with targets. path is BUS/RULE, and trigger is an event pattern or a schedule.
func (n node) putRule(path, trigger string, targets ...types.Target) {
	n.T.Helper()
	bus, name, _ := strings.Cut(path, "/")
	rule := &eventbridge.PutRuleInput{EventBusName: &bus, Name: &name, EventPattern: &trigger}
	if !strings.HasPrefix(trigger, "{") {
		rule.EventPattern, rule.ScheduleExpression = nil, &trigger
	}
	n.Must(n.Events.PutRule(n.T.Context(), rule))
	if len(targets) > 0 {
		n.Must(n.Events.PutTargets(n.T.Context(), &eventbridge.PutTargetsInput{EventBusName: &bus, Rule: &name, Targets: targets}))
	}
}

func toQueue(name, deadLetters string) types.Target {
	t := types.Target{Id: &name, Arn: new(queueARN + name)}
	if deadLetters != "" {
		t.DeadLetterConfig = &types.DeadLetterConfig{Arn: new(queueARN + deadLetters)}
	}
	return t
}

func (n node) put(bus, source string) {
	n.T.Helper()
	n.Must(n.Events.PutEvents(n.T.Context(), &eventbridge.PutEventsInput{Entries: []types.PutEventsRequestEntry{
		{EventBusName: &bus, Source: &source, DetailType: new("order"), Detail: new("{}")},
	}}))
}

// targetPath returns the admin API path of the first target of a rule on the default bus.
func (n node) targetPath(rule string) string {
	var list eventsadmin.RuleList
	n.Decode("GET "+rulesPath+"?prefix="+rule, &list)
	return "/subscriptions/" + list.Items[0].Targets[0].Subscription
}

func (n node) expectText(f trouble.Finding, parts ...string) {
	n.T.Helper()
	for _, part := range parts {
		if !strings.Contains(f.Text+"\n"+f.Command, part) {
			n.T.Errorf("got %+v, want %s", f, part)
		}
	}
}

func TestCountersOfBusesAndRules(t *testing.T) {
	run(t, func(n node) {
		n.Expect("GET /buses", `"name":"default","rules":0`)
		n.createBus("..")
		n.createQueues("orders", "dead")
		n.putRule("../all", shop, toQueue("orders", ""), toQueue("missing", "dead"), toQueue("nowhere", ""))
		n.put("..", "shop")
		n.put("..", "bank")
		const counters = `"name":"\.\.","rules":1,"targets":3,"pending":0,"unfinished":0,"put":2,"unmatched":1,"delivered":1,"failed":2,"dead_lettered":1}`
		n.Expect("GET /buses", counters)
		n.Expect("GET /buses?prefix=d", "!"+counters, "default")
		n.Expect("GET /buses?account=111122223333", `"items":\[\]`)
		n.Expect("GET "+rulesPath+"?bus=..", counters, `"invocations":3,"failed_invocations":2`, `:missing",[^}]*"problem":"the target does not exist"`)
		n.Expect("GET "+rulesPath+"?bus=typo", "^404 .*does not exist")
		for name, value := range map[string]int{"put": 2, "unmatched": 1, "delivered": 1, "failed": 2, "dead_lettered": 1} {
			n.Expect("GET /metrics", fmt.Sprintf(`holdfast_events_%s_total{account="000000000000",bus="\.\."} %d\n`, name, value))
		}
		n.Expect("GET /metrics", `holdfast_events_findings{account="000000000000",kind="target-gone",resource="\.\./all"} 2\n`, "!@events")
		n.Expect("GET /topics", "!@events")
	})
}

func TestBusesBeyondTheLimitShareASeries(t *testing.T) {
	run(t, func(n node) {
		for i := range 12 {
			n.createBus(fmt.Sprintf("bus%02d", i))
			n.put(fmt.Sprintf("bus%02d", i), "shop")
		}
		n.Expect("GET /metrics", `put_total{[^}]*bus="bus09"} 1\n`, "!bus10", `put_total{account="",bus="~other"} 2\n`)
		n.Expect("GET /buses?limit=2&after=000000000000/bus09", "!bus09", `"bus10".*"bus11".*"next":"000000000000/bus11"`)
	})
}

func TestCloudWatchCountsInvocationsByRuleName(t *testing.T) {
	run(t, func(n node) {
		n.createBus("shop")
		n.createQueues("orders")
		n.putRule("default/r", shop, toQueue("orders", ""), toQueue("missing", ""))
		n.putRule("shop/r", shop, toQueue("orders", ""))
		minute, _ := n.AwaitMinute(n.T.Context(), 0)
		sum := func(name string, dimensions ...metricstore.Dimension) float64 {
			dimensions = append(dimensions, metricstore.Dimension{Name: "RuleName", Value: "r"})
			return n.Metrics.Read(metricstore.Metric{Account: n.Account, Namespace: "AWS/Events", Name: name, Dimensions: dimensions}, minute, 1, 1)[0].Points[0].Sum
		}
		for range 2 { // both the first and the second minute of a series must be counted
			n.put("default", "shop")
			n.put("shop", "shop")
			minute, _ = n.AwaitMinute(n.T.Context(), minute)
			got := fmt.Sprint(sum("Invocations"), sum("FailedInvocations"), sum("Invocations", metricstore.Dimension{Name: "EventBusName", Value: "shop"}))
			if want := "2 1 1"; got != want {
				n.T.Errorf("got the sums %s, want %s", got, want)
			}
		}
	})
}

func TestPagesOfRules(t *testing.T) {
	run(t, func(n node) {
		for i := range 120 {
			n.putRule(fmt.Sprintf("default/r%03d", i), shop)
		}
		for query, want := range map[string]string{
			"": "100 r000 r099", "after=r099": "20 r100 ", "limit=120": "120 r000 ", "prefix=r01": "10 r010 ", "prefix=r01&after=r012&limit=2": "2 r013 r014",
		} {
			var list eventsadmin.RuleList
			n.Decode("GET "+rulesPath+"?"+query, &list)
			if got := fmt.Sprint(len(list.Items), " ", list.Items[0].Name, " ", list.Next); got != want {
				n.T.Errorf("?%s: got %q, want %q", query, got, want)
			}
		}
		n.Expect("GET "+rulesPath+"?limit=1001", "^400 .*1 to 1000")
	})
}

func TestDryRunExplainsEachRuleAndSendsNothing(t *testing.T) {
	run(t, func(n node) {
		n.createQueues("orders")
		transformed := toQueue("orders", "")
		transformed.InputTransformer = &types.InputTransformer{InputPathsMap: map[string]string{"n": "$.detail.total"}, InputTemplate: new(`{"sum":<n>}`)}
		n.putRule("default/all", shop, transformed, toQueue("missing", ""))
		n.putRule("default/disabled", shop)
		n.putRule("default/large", `{"source":["shop"],"detail":{"total":[{"numeric":[">",100]}]}}`)
		n.putRule("default/timed", "rate(1 day)")
		n.Must(n.Events.DisableRule(n.T.Context(), &eventbridge.DisableRuleInput{Name: new("disabled")}))
		n.Expect("POST "+rulesPath+"/match "+shopEvent,
			`"rule":"all","matched":true`, `:missing","outcome":"failed","reason":"the target does not exist"`, `"outcome":"delivered","body":"{\\"sum\\":5}"`,
			`"rule":"disabled","matched":false,"reason":"the rule is disabled"`, `total[^}]*}[^}]*"mismatch":"the event has 5"`, "no pattern")
		n.Expect("POST "+rulesPath+"/match?limit=1&after=disabled "+shopEvent, `!"all"`, `"next":"large"`)
		n.Expect("POST "+rulesPath+`/match {"source":"s","detail_type":"t","detail":"[]"}`, "^400 .*JSON object")
		n.Expect("POST "+rulesPath+`/match {"detail":"{}"}`, "^400 .*needs a source")
		n.Expect("GET /buses", `"put":0`)
	})
}

func TestUsersSeeAndManageOnlyTheirRules(t *testing.T) {
	run(t, func(n node) {
		n.createBus("closed")
		n.createQueues("orders", "payroll")
		constant := toQueue("orders", "")
		constant.Input = new(`"hunter2"`)
		n.putRule("default/open", shop, constant)
		n.putRule("default/secret", shop, toQueue("payroll", "gone"))
		const arn = "arn:aws:events:us-east-1:000000000000:"
		allow, deny := func(action, resource string) string { return admintest.Statement("Allow", action, resource) },
			func(resource string) string { return admintest.Statement("Deny", "*", arn+resource) }

		reader := n.User("reader", allow("holdfast:Read", "*"), deny("rule/secret"), deny("event-bus/closed"))
		reader.Expect("GET /buses", `"name":"closed","withheld":true`, `"name":"default","rules":2`)
		reader.Expect("GET "+rulesPath, ":orders", `"name":"secret","withheld":true`, "!payroll")
		reader.Expect("POST "+rulesPath+"/match "+shopEvent, "requires the events:ListTargetsByRule", "!hunter2|payroll")
		n.Expect("GET /trouble?fresh=true&only=trouble", `"name":"default/secret"`)
		reader.Expect("GET /trouble?fresh=true&only=trouble", "!secret|gone")
		for _, denied := range []string{
			"GET " + rulesPath + "?bus=closed", "POST " + rulesPath + "/match?bus=closed " + shopEvent, "GET /rules/111122223333",
			"GET /buses?account=111122223333", "GET " + n.targetPath("secret") + "/redrive", "POST " + n.targetPath("open") + "/retry",
			"GET /jobs?arn=" + url.QueryEscape(strings.TrimPrefix(n.targetPath("secret"), "/subscriptions/")),
		} {
			reader.Expect(denied, "^403 ")
		}

		owner := n.User("owner", allow("*", arn+"rule/open"), allow("holdfast:Read", arn+"event-bus/default"), allow("*", "arn:aws:sns:*:*:*"))
		owner.Expect("POST "+rulesPath+"/match "+shopEvent, "hunter2", "!payroll")
		owner.Expect("GET "+n.targetPath("open")+"/redrive", "^200 ")
		owner.Expect("DELETE "+n.targetPath("open")+"/redrive", "!^403 ")
		owner.Expect("DELETE "+n.targetPath("secret")+"/redrive", "^403 .*rule/secret")
	})
}

func TestDeniedRuleIsAFindingAndItsDeadLettersCanBeRedriven(t *testing.T) {
	run(t, func(n node) {
		setPolicy := func(rule string) {
			n.Must(n.SQS.SetQueueAttributes(n.T.Context(), &sqs.SetQueueAttributesInput{QueueUrl: new("orders"), Attributes: map[string]string{
				"Policy": `{"Statement":{"Effect":"Allow","Principal":{"Service":"events.amazonaws.com"},"Action":"sqs:SendMessage","Resource":"*",
				"Condition":{"ArnLike":{"aws:SourceArn":"arn:aws:events:*:*:rule/` + rule + `"}}}}`,
			}}))
		}
		n.createQueues("orders", "dead")
		n.putRule("default/allowed", shop, toQueue("orders", "dead"))
		n.putRule("default/denied", shop, toQueue("orders", "dead"))
		n.ExpectFindings()
		setPolicy("allowed")
		n.put("default", "shop")
		found := n.ExpectFindings("target-denied rule default/denied", "dead-letters queue dead")
		n.expectText(found[0], "events.amazonaws.com", ":rule/denied")
		n.expectText(found[1], "each of the 2 targets", "holdfast bus redrive --account 000000000000 default allowed ")
		setPolicy("*")
		n.Expect("POST "+n.targetPath("denied")+"/redrive", "^200 ")
		time.Sleep(2 * time.Second)
		n.Expect("GET "+n.targetPath("denied")+"/redrive", `"running":false`, `"moved":1`)
		n.Expect("GET /queues/000000000000/orders", `"visible":2`)
		n.ExpectFindings()
	})
}

func TestMissingQueuesAreFindings(t *testing.T) {
	run(t, func(n node) {
		n.putRule("default/a", shop, toQueue("orders", "dead"))
		n.putRule("default/b", `{"source":["bank"]}`, toQueue("orders", ""))
		n.putRule("default/disabled", shop, toQueue("unused", ""))
		n.Must(n.Events.DisableRule(n.T.Context(), &eventbridge.DisableRuleInput{Name: new("disabled")}))
		found := n.ExpectFindings("target-gone rule default/a", "dead-letter-queue-gone rule default/a")
		n.expectText(found[0], `queue "orders" does not exist`, "1 other target in bus", "holdfast queue create")
		n.Expect("GET /trouble?only=advice", `"no-target-dead-letter-queue"[^}]*"default/b"`, "!unused")
		n.put("default", "bank")
		n.createQueues("orders", "dead")
		found = n.ExpectFindings("deliveries-lost bus default")
		n.expectText(found[0], `for the target "`, "Set a DeadLetterConfig", "rule 000000000000/default/b", "holdfast bus rules")
	})
}

func TestScheduledRuleThatCannotFireIsOverdue(t *testing.T) {
	run(t, func(n node) {
		n.createQueues("orders")
		n.Expect(`PATCH /accounts/000000000000 {"max_queue_messages":1}`, "^200 ")
		n.Must(n.SQS.SendMessage(n.T.Context(), &sqs.SendMessageInput{QueueUrl: new("orders"), MessageBody: new("fills the queue")}))
		n.putRule("default/daily", "rate(1 day)", toQueue("orders", ""))
		n.putRule("default/unused", "rate(1 day)")
		n.ExpectFindings("storage-quota-reached queue orders")
		time.Sleep(61 * time.Second)
		found := n.ExpectFindings("storage-quota-reached queue orders", "schedule-overdue rule default/daily")
		n.expectText(found[1], `Its target queue "orders" has reached its storage quota`, "holdfast queue list")
	})
}

func TestMissedOccurrencesOfRulesAreCounted(t *testing.T) {
	run(t, func(n node) {
		n.createQueues("orders")
		n.Expect(`PATCH /accounts/000000000000 {"max_queue_messages":1}`, "^200 ")
		n.Must(n.SQS.SendMessage(n.T.Context(), &sqs.SendMessageInput{QueueUrl: new("orders"), MessageBody: new("fills the queue")}))
		n.putRule("default/minutely", "rate(1 minute)", toQueue("orders", ""))
		time.Sleep(65 * time.Second)
		n.Expect(`PATCH /accounts/000000000000 {"max_queue_messages":0}`, "^200 ")
		time.Sleep(45 * time.Second)
		n.ExpectFindings("schedules-missed bus default")
		n.Expect("GET /metrics", `events_missed_total{account="000000000000",bus="default"} 1\n`)
	})
}

func TestDocsMetrics(t *testing.T) {
	run(t, func(n node) {
		n.putRule("default/r", shop, toQueue("missing", ""))
		n.CheckMetricsTable("holdfast_events")
	})
}
