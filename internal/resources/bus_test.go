package resources

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/eventbridge"
	eventtypes "github.com/aws/aws-sdk-go-v2/service/eventbridge/types"
	"github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/internal/services/eventbridge/scheduler"
	"holdfast.internal/internal/services/eventbridge/timerworker"
	"holdfast.internal/internal/testutil/testbroker"
)

const (
	ruleFile = `queues: {q: {}, dead: {}, f.fifo: {}}
topics: {t: {subscriptions: [{queue: q}]}}
buses:
  shop:
    rules:
      r:
        `
	anyOrder  = "EventPattern: {source: [shop]}\n        "
	oneTarget = anyOrder + "targets:\n          a:\n            "
)

func expectProblems(t *testing.T, prefix string, cases [][2]string) {
	t.Helper()
	for _, tt := range cases {
		if file, problems := parseText(t, prefix+tt[0]); file != nil || len(problems) != 1 || !strings.HasPrefix(problems[0].String(), tt[1]) {
			t.Errorf("%q:\ngot  %q\nwant %s", tt[0], problems, tt[1])
		}
	}
}

func TestMistakesInBusesNameTheirLine(t *testing.T) {
	expectProblems(t, "buses:\n  ", [][2]string{
		{"a b: {}", "line 2: bus a b: "},
		{"shop:\n    Rules: {}", `line 3: bus shop: unknown key "Rules"; did you mean rules?`},
		{"shop:\n    rules: [r]", "line 3: bus shop: rules: expected a mapping"},
		{"default:\n    tags: {'': x}", "line 3: bus default: "},
	})
	expectProblems(t, ruleFile, [][2]string{
		{"Description: x", "line 6: rule shop/r: "},
		{"Description: x\n        EventPattern: {source: shop}", "line 8: rule shop/r: Event pattern is not valid."},
		{"EventPattern: '{\"source\": '", "line 7: rule shop/r: Event pattern is not valid."},
		{"ScheduleExpression: rate(1 minute)", "line 7: rule shop/r: "},
		{anyOrder + "State: off", "line 8: rule shop/r: Value 'off' at 'state'"},
		{anyOrder + "targets: [{queue: q}]", "line 8: rule shop/r: targets: expected a mapping such as ID: {queue: orders}"},
		{anyOrder + "targets: {queue: q}", "line 8: queue is at the level of the target names"},
		{anyOrder + "targets: {a: &q {queue: q}, b: *q, c: *q, d: *q, e: *q, f: *q}", "line 8: rule shop/r has 6 targets; at most 5 are allowed"},
	})
	const what = "rule shop/r: target a: "
	expectProblems(t, ruleFile+oneTarget, [][2]string{
		{"Input: {}", "line 9: " + what + "set exactly one of queue, topic, function, bus and Arn"},
		{"{queue: q, topic: t}", "line 9: " + what + "set exactly one of"},
		{"queue: typo", "line 10: " + what + `queue "typo" is not declared`},
		{"topic: typo", "line 10: " + what + `topic "typo" is not declared`},
		{"bus: typo", "line 10: " + what + `bus "typo" is not declared`},
		{"{queue: q, deadLetter: {queue: typo}}", "line 10: " + what + `queue "typo" is not declared`},
		{"{queue: q, deadLetter: {queue: dead}, DeadLetterConfig: {Arn: x}}", "line 10: " + what + "deadLetter and DeadLetterConfig"},
		{"{queue: q, EcsParameters: {}}", "line 10: " + what + `unknown key "EcsParameters"; valid keys are queue, topic, function, bus, deadLetter, role, Arn,`},
		{"{queue: q, SqsParameters: g}", "line 10: " + what + "SqsParameters: expected a mapping such as {MessageGroupId: ...}"},
		{"{queue: q, targetSettings: {}}", "line 10: " + what + "unknown key"},
		{"queue: f.fifo", "line 10: " + what + "A FIFO queue as a target requires"},
		{"bus: shop", "line 9: " + what + "Source EventBus and Target EventBus must not be the same."},
		{"Arn: arn:aws:kinesis:us-east-1:000000000000:stream/s", "line 9: " + what + "A target of the service kinesis is not supported"},
		{"queue: q\n            RetryPolicy: {MaximumRetryAttempts: 186}", "line 11: " + what},
		{"queue: q\n            InputTransformer: {InputTemplate: {id: <id>}}", "line 11: " + what},
	})
}

func TestPatternsKeepTheTypesOfYAML(t *testing.T) {
	const pattern = `{account: [123456789012], time: [{prefix: 2030-01-31}], detail: {account: [7], paid: [True, "true", null], n: [1.50, {numeric: [">", 1e3]}]}}`
	const want = `{"account":["123456789012"],"time":[{"prefix":"2030-01-31"}],"detail":{"account":[7],"paid":[true,"true",null],"n":[1.50,{"numeric":[">",1e3]}]}}`
	for _, text := range []string{pattern, "'" + want + "'"} {
		if file, problems := parseText(t, ruleFile+"EventPattern: "+text); file == nil {
			t.Error(problems)
		} else if got := file.rules[0].settings.EventPattern; got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

// withBroker runs a test in virtual time, with a broker that fires schedules.
func withBroker(t *testing.T, test func(*testing.T, *testbroker.Broker)) {
	synctest.Test(t, func(t *testing.T) {
		b, err := testbroker.Start(timerworker.For(scheduler.Name), timerworker.For(events.Name))
		if err != nil {
			t.Fatal(err)
		}
		defer b.Close()
		test(t, b)
	})
}

// expectChanges applies a file three times and checks the reported changes: a dry run, a real run, and a run that must
// change nothing. It returns the warnings of the real run.
func expectChanges(t *testing.T, b *testbroker.Broker, text, changes string) (warnings string) {
	t.Helper()
	file, problems := parseText(t, text)
	if problems != nil {
		t.Fatal(problems)
	}
	for run, want := range []string{changes, changes, "[]"} {
		report, err := Apply(t.Context(), b.Clients, file, Options{DryRun: run == 0})
		if got := fmt.Sprint(report.Changes); err != nil || report.Remaining.Len() > 0 || !strings.HasSuffix(got, want) {
			t.Fatalf("run %d of %s\ngot  %s, %v, %v\nwant %s", run, text, got, report.Rejected, err, want)
		}
		if run == 1 {
			warnings = fmt.Sprint(report.Warnings)
		}
	}
	return warnings
}

// expectBodies receives the messages of the queue "q" and compares their bodies with want.
func expectBodies(t *testing.T, b *testbroker.Broker, want ...string) {
	t.Helper()
	synctest.Wait()
	out, err := b.SQS.ReceiveMessage(t.Context(), &sqs.ReceiveMessageInput{QueueUrl: new("q"), MaxNumberOfMessages: 10, WaitTimeSeconds: 1})
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, m := range out.Messages {
		got = append(got, *m.Body)
		b.SQS.DeleteMessage(t.Context(), &sqs.DeleteMessageInput{QueueUrl: new("q"), ReceiptHandle: m.ReceiptHandle})
	}
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("got the messages %q, want %q", got, want)
	}
}

func TestRuleFollowsItsDeclaration(t *testing.T) {
	withBroker(t, func(t *testing.T, b *testbroker.Broker) {
		const transformed = ruleFile + oneTarget + `queue: q
            deadLetter: {queue: dead}
            RetryPolicy: {MaximumRetryAttempts: 0}
            InputTransformer: {InputPathsMap: {id: $.detail.id}, InputTemplate: {order: <id>, text: "<id>", path: [orders/<id>]}}`
		expectChanges(t, b, transformed, "create bus shop create rule shop/r]")
		putShopEvent(t, b)
		expectBodies(t, b, `{"order":7,"text":"7","path":["orders/7"]}`) // delivered even though the queue's policy allows only the topic

		if _, err := b.Events.DisableRule(t.Context(), &eventbridge.DisableRuleInput{EventBusName: new("shop"), Name: new("r")}); err != nil {
			t.Fatal(err)
		}
		const toTopic = "targets: {a: {topic: t}}\n        "
		for _, step := range [][2]string{
			{oneTarget + "queue: q", `-> "", targets.a.InputTransformer, targets.a.RetryPolicy]`},
			{anyOrder + toTopic, `:t", targets.a.RoleArn "arn:aws:iam::000000000000:role/holdfast-resources" -> ""]`},
			{toTopic + "EventPattern: {source: [till]}\n        tags: {team: a}", `[update rule shop/r: EventPattern, tags.team "" -> "a"]`},
			{toTopic + anyOrder + "State: ENABLED", `[update rule shop/r: EventPattern, State "DISABLED" -> "ENABLED"]`},
			{anyOrder + "\n    Description: Sales\n    tags: {team: b}", `[update bus shop: Description "" -> "Sales", tags.team "" -> "b"]`},
			{anyOrder + "\n    Description: ''", `[update bus shop: Description "Sales" -> ""]`},
			{anyOrder + "targets: {b: {bus: default}}\n  default: {rules: {r: {ScheduleExpression: rate(1 day)}}}", `event-bus/default" create rule default/r]`},
		} {
			if warnings := expectChanges(t, b, ruleFile+step[0], step[1]); warnings != "[]" {
				t.Errorf("%q: got the warnings %s", step[0], warnings)
			}
		}
		warnings := expectChanges(t, b, ruleFile+anyOrder+"targets: {renamed: {topic: t}}", `[update rule shop/r: targets.renamed.Arn "" -> "arn:aws:sns:us-east-1:000000000000:t"]`)
		if !strings.Contains(warnings, "target a, which the file does not declare, has the same destination") {
			t.Errorf("got the warnings %s", warnings)
		}
	})
}

func putShopEvent(t *testing.T, b *testbroker.Broker) {
	t.Helper()
	_, err := b.Events.PutEvents(t.Context(), &eventbridge.PutEventsInput{Entries: []eventtypes.PutEventsRequestEntry{
		{EventBusName: new("shop"), Source: new("shop"), DetailType: new("order"), Detail: new(`{"id":7}`)},
	}})
	if err != nil {
		t.Fatal(err)
	}
}

func TestDeclaredPolicyAppliesToRules(t *testing.T) {
	withBroker(t, func(t *testing.T, b *testbroker.Broker) {
		expectChanges(t, b, `queues:
  q:
    Policy:
      Statement:
        - {Effect: Allow, Principal: {Service: events.amazonaws.com}, Action: "sqs:SendMessage", Resource: "*",
           Condition: {ArnLike: {"aws:SourceArn": "arn:aws:events:*:*:rule/shop/allowed"}}}
buses:
  shop:
    rules:
      allowed: {EventPattern: &all {source: [shop]}, targets: {a: {queue: q, Input: [1]}}}
      by-name: {EventPattern: *all, targets: {a: {queue: q, Input: [2]}}}
      by-arn: {EventPattern: *all, targets: {a: {Arn: "arn:aws:sqs:us-east-1:000000000000:q", Input: [3]}}}`, "create rule shop/by-arn]")
		putShopEvent(t, b)
		expectBodies(t, b, "[1]")
	})
}

func TestFirstPolicyKeepsExistingRulesWorking(t *testing.T) {
	withBroker(t, func(t *testing.T, b *testbroker.Broker) {
		expectChanges(t, b, `queues: {q: {}, other: {}}
buses:
  default: {rules: {first: {EventPattern: &all {source: [shop]}, targets: {a: {queue: q, RoleArn: ""}}}}}
  shop:
    rules:
      second: {EventPattern: *all, targets: {a: {queue: q, RoleArn: "", Input: [1]}}}
      unrelated: {EventPattern: *all, targets: {a: {queue: other, RoleArn: ""}}}
      with-role: {EventPattern: {source: [till]}, targets: {a: {queue: q}, b: {queue: other, RoleArn: ""}}}`, "create rule shop/with-role]")
		expectChanges(t, b, "queues: {q: {}}\ntopics: {t: {subscriptions: [{queue: q}]}}", "create subscription t -> q]")
		putShopEvent(t, b)
		expectBodies(t, b, "[1]")
		const want = `["arn:aws:events:us-east-1:000000000000:rule/first","arn:aws:events:us-east-1:000000000000:rule/shop/second"]`
		if got, err := b.QueueAttribute(t.Context(), "q", "Policy"); err != nil || !strings.Contains(got, want) {
			t.Errorf("got %s, %v, want a policy that allows %s", got, err, want)
		}
	})
}

func TestScheduledRuleFiresAllTargetsAndKeepsItsRhythm(t *testing.T) {
	withBroker(t, func(t *testing.T, b *testbroker.Broker) {
		const text = `queues: {q: {}}
buses: {default: {rules: {r: {ScheduleExpression: rate(1 hour), targets: {a: &q {queue: q, Input: [1]}, b: *q, c: *q}}}}}`
		expectChanges(t, b, text, "create rule default/r]")
		expectBodies(t, b, "[1]", "[1]", "[1]")
		time.Sleep(40 * time.Minute)
		expectChanges(t, b, strings.NewReplacer("[1]", "[2]", "targets", "Description: x, targets").Replace(text), "targets.c.Input]")
		expectBodies(t, b)
		time.Sleep(21 * time.Minute)
		expectBodies(t, b, "[2]", "[2]", "[2]")
	})
}

func TestRuleWithARejectedTargetIsAppliedAgain(t *testing.T) {
	withBroker(t, func(t *testing.T, b *testbroker.Broker) {
		file, problems := parseText(t, ruleFile+anyOrder+`targets: {a: {Arn: "arn:aws:sqs:us-east-1:222222222222:q"}}
      valid: {EventPattern: {source: [a]}, targets: {a: {queue: q}}}
      elsewhere: {EventPattern: {source: [a]}, targets: {a: {Arn: "arn:aws:sqs:eu-west-1:222222222222:q"}}}`)
		if problems != nil {
			t.Fatal(problems)
		}
		for range 2 { // the second run retries only the two rejected rules
			report, err := Apply(t.Context(), b.Clients, file, Options{})
			if file = report.Remaining; err != nil || file.Len() != 2 || len(report.Rejected) != 2 || !strings.Contains(report.Rejected[0].Message, "another account") {
				t.Fatalf("got %+v, %v; want two rejections", report, err)
			}
		}
	})
}
