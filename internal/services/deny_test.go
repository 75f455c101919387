package services_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/eventbridge"
	eventtypes "github.com/aws/aws-sdk-go-v2/service/eventbridge/types"
	awsscheduler "github.com/aws/aws-sdk-go-v2/service/scheduler"
	schedulertypes "github.com/aws/aws-sdk-go-v2/service/scheduler/types"
	awssqs "github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/iam"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/internal/services/eventbridge/scheduler"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/testutil/admintest"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

const userPrefix = "arn:aws:iam::" + account + ":user/"

func (n *denyNode) upgrade() {
	n.T.Helper()
	n.set("state-version-limit", "0")
	for range 60 {
		if time.Sleep(time.Second); n.machine.Version() == raftfsm.StateVersion {
			return
		}
	}
	n.T.Fatal("the state version did not advance")
}

// whatPredatesDeny formats all the flags that exempt a resource from a Deny because it predates enforcement.
func whatPredatesDeny(m *raftfsm.Machine) (text string) {
	m.View(func(v raftfsm.View) {
		text = fmt.Sprint(v.Queues().PolicyPredatesDeny(sqs.QueueKey{Account: account, Name: "guarded"}), v.Topics().PolicyPredatesDeny(sns.TopicKey{Account: account, Name: "guarded"}))
		for _, t := range v.Topics().Targets(sns.SubscriptionKey{}) {
			text += fmt.Sprint(" target ", t.HonorsDeny)
		}
		for rule := range events.Rules(v, events.RuleKey{}) {
			text += fmt.Sprint(" rule ", rule.Targets[0].HonorsDeny)
		}
		if s, ok := scheduler.Lookup(v, scheduler.Key{Group: scheduler.GroupKey{Account: account, Name: "default"}, Name: "source"}); ok {
			text += fmt.Sprint(" schedule ", s.Target.HonorsDeny)
		}
		for _, a := range cloudwatch.Alarms(v) {
			text += fmt.Sprint(" alarm ", a.HonorsDeny)
		}
		for _, m := range lambda.Mappings(v) {
			text += fmt.Sprint(" mapping ", m.Writer)
		}
	})
	return text
}

func (n *denyNode) expectSnapshotKeepsWhatPredatesDeny() {
	n.T.Helper()
	restored := replica{n.machine, n.T}.restored()
	if got, want := whatPredatesDeny(restored.Machine), whatPredatesDeny(n.machine); got != want {
		n.T.Errorf("restored %s, want %s", got, want)
	}
}

func TestStoredDenySparesWhatPredatesDenyUntilEitherIsWrittenAgain(t *testing.T) {
	testenv.RequireAll(t)
	forEachDenyContract(t, func(t *testing.T, c denyContract) {
		for _, p := range c.deliveries {
			for _, written := range []string{"policy", "path"} {
				if !p.sparedIfPredating || written == "path" && p.arrived != nil { // a mapping cannot be written while its queue denies everyone
					continue
				}
				runDenyNode(t, p.name+" then "+written, 5, func(n *denyNode) {
					p.write(n)
					n.setPolicy(p.guarded, p.denied)
					n.expectSnapshotKeepsWhatPredatesDeny()
					n.upgrade()
					n.expectSnapshotKeepsWhatPredatesDeny()
					n.expectDelivery(p, true)
					n.expectReported("deny-not-applied", "Set the policy again", "!access is", "!"+p.reported[0])
					if written == "policy" {
						n.setPolicy(p.guarded, p.denied)
					} else {
						p.write(n)
					}
					n.expectSnapshotKeepsWhatPredatesDeny()
					n.expectDelivery(p, false)
					n.expectReported("!deny-not-applied", p.reported[0])
				})
			}
		}
	})
}

func TestDenyIsOnlyReportedWhileAccessIsOpen(t *testing.T) {
	forEachDenyContract(t, func(t *testing.T, c denyContract) {
		if len(c.deliveries) == 0 || !c.deliveries[0].sparedIfPredating {
			return
		}
		p := c.deliveries[0]
		runDenyNode(t, p.name, raftfsm.StateVersion, func(n *denyNode) {
			p.write(n)
			n.set("access", "open")
			n.setPolicy(p.guarded, p.denied)
			n.expectDelivery(p, true)
			n.expectReported("deny-not-applied", "Set access to enforce", "!state version")
		})
	})
}

func TestPreviewOfEnforceListsWhatADenyWillStop(t *testing.T) {
	forEachDenyContract(t, func(t *testing.T, c denyContract) {
		for _, p := range c.deliveries {
			if !p.sparedIfPredating {
				continue
			}
			runDenyNode(t, p.name, 5, func(n *denyNode) {
				p.write(n)
				n.set("access", "open")
				n.setPolicy(p.guarded, p.denied)
				n.upgrade()
				n.Expect("GET /settings/access/effects", "!denied_deliveries")
				n.setPolicy(p.guarded, p.denied)
				n.Expect("GET /settings/access/effects", `"denied_deliveries":\["[^"]*`+p.guarded+`[^"]*explicitly denies`)
			})
		}
	})
}

func TestDenyThatDoesNotMatchStopsNothing(t *testing.T) {
	forEachDenyContract(t, func(t *testing.T, c denyContract) {
		if len(c.deliveries) == 0 || !c.deliveries[0].sparedIfPredating {
			return
		}
		p := c.deliveries[0]
		runDenyNode(t, p.name, raftfsm.StateVersion, func(n *denyNode) {
			p.write(n)
			for _, condition := range []string{
				`{"Bool":{"aws:SecureTransport":"false"}}`, `{"StringNotEquals":{"aws:RequestedRegion":"us-east-1"}}`,
				`{"ArnLike":{"aws:SourceArn":"arn:aws:*:*:*:*another"}}`, `{"DateLessThan":{"aws:CurrentTime":"1999-01-01T00:00:00Z"}}`,
			} {
				n.setPolicy(p.guarded, p.denied+`,"Condition":`+condition)
				n.expectDelivery(p, true)
			}
			n.expectReported("!den", "!stalled")
		})
	})
}

func TestDenyCanNameOneSchedule(t *testing.T) {
	p := targetPaths("schedule", "scheduler", (*denyNode).schedule, aMinute)[0]
	runDenyNode(t, p.name, raftfsm.StateVersion, func(n *denyNode) {
		p.write(n)
		n.setPolicy(p.guarded, p.denied+`,"Condition":{"ArnEquals":{"aws:SourceArn":"arn:aws:scheduler:us-east-1:`+account+`:schedule/default/source"}}`)
		n.expectDelivery(p, false)
	})
}

func TestDeniedTargetIsDeadLetteredWithNoPermissions(t *testing.T) {
	for _, arn := range []string{guardedQueue, guardedTopic} {
		for _, role := range []*string{nil, new("x")} {
			runDenyNode(t, fmt.Sprint(arn, role != nil), raftfsm.StateVersion, func(n *denyNode) {
				n.Must(nil, n.patternRule(arn, spareQueue))
				n.Must(n.Events.PutTargets(n.T.Context(), &eventbridge.PutTargetsInput{Rule: new("source"), Targets: []eventtypes.Target{
					{Id: new("t"), Arn: &arn, RoleArn: role, DeadLetterConfig: &eventtypes.DeadLetterConfig{Arn: new(spareQueue)}},
				}}))
				n.setPolicy(arn, `"Principal":"*","Action":"`+map[string]string{guardedQueue: "sqs:*", guardedTopic: "sns:Publish"}[arn]+`"`)
				n.putEvent()
				out, err := n.SQS.ReceiveMessage(n.T.Context(), &awssqs.ReceiveMessageInput{QueueUrl: new("spare"), MessageAttributeNames: []string{"All"}})
				if n.Must(nil, err); len(out.Messages) != 1 || *out.Messages[0].MessageAttributes["ERROR_CODE"].StringValue != "NO_PERMISSIONS" {
					n.T.Errorf("got the dead letters %+v", out.Messages)
				}
			})
		}
	}
}

func TestDeniedRedriveKeepsTheDeadLetterInAQueueThatDeniesTheRule(t *testing.T) {
	p := targetPaths("rule", "events", (*denyNode).patternRule, (*denyNode).putEvent)[3]
	runDenyNode(t, p.name, raftfsm.StateVersion, func(n *denyNode) {
		p.write(n)
		n.setPolicy(guardedQueue, p.denied)
		n.setPolicy(spareQueue, p.denied)
		if n.expectDelivery(p, false); n.messages(spareQueue) != 1 {
			n.T.Error("the dead letter is gone")
		}
	})
}

func TestQueuePolicyIsEvaluatedForTheLastWriterOfAMapping(t *testing.T) {
	p := mappingPaths()[0]
	deny := func(user, action string) string {
		return `"Principal":{"AWS":"` + userPrefix + user + `"},"Action":"` + action + `"`
	}
	change := func(n *denyNode, changes ...iam.Change) {
		outcome, err := n.Broker.Node.Do(n.T.Context(), iam.Update{Changes: changes})
		n.Must(nil, err)
		n.Must(nil, outcome.Err)
	}
	runDenyNode(t, "updated", raftfsm.StateVersion, func(n *denyNode) {
		first, second := n.user("first"), n.user("second")
		n.Must(nil, first.createMapping(guardedFunction))
		n.expectSnapshotKeepsWhatPredatesDeny()
		n.setPolicy(guardedQueue, deny("second", "sqs:*"))
		n.expectDelivery(p, true)
		n.setPolicy(guardedQueue, deny("first", "sqs:GetQueueAttributes"))
		n.expectDelivery(p, false)
		n.expectReported("mapping-stalled", "user/first")
		n.Expect("GET /functions", `"stall":"denied"`)
		n.Must(nil, second.lambda(http.MethodPut, "/"+n.mapping(), `{"BatchSize":2}`))
		n.expectDelivery(p, true)
		n.expectReported("!mapping-stalled")
	})
	runDenyNode(t, "tagged and deleted", raftfsm.StateVersion, func(n *denyNode) {
		tag := func(team string) {
			change(n, iam.TagUser{Account: account, User: "u", Set: []iam.Tag{{Key: "team", Value: team}}})
		}
		u := n.user("u")
		tag("a")
		n.Must(nil, u.createMapping(guardedFunction))
		n.setPolicy(guardedQueue, p.denied+`,"Condition":{"StringNotEquals":{"aws:PrincipalTag/team":"a"}}`)
		tag("b")
		n.expectDelivery(p, false)
		tag("a")
		n.Expect("DELETE /accounts/"+account+"/users/u?force=true", "^20")
		n.expectDelivery(p, true)
	})
	runDenyNode(t, "queue created again", raftfsm.StateVersion, func(n *denyNode) {
		p.write(n)
		n.whileGone(guardedQueue, func() {})
		n.setPolicy(guardedQueue, p.denied)
		n.expectDelivery(p, false)
	})
	runDenyNode(t, "predates Deny, then updated", 5, func(n *denyNode) {
		u := n.user("u")
		p.write(n)
		n.setPolicy(guardedQueue, `"Principal":"*","Action":"sqs:ReceiveMessage","Condition":{"DateGreaterThan":{"aws:CurrentTime":"`+
			time.Now().UTC().Add(2*time.Minute).Format(time.RFC3339)+`"}}`)
		n.upgrade()
		n.Must(nil, u.lambda(http.MethodPut, "/"+n.mapping(), `{"BatchSize":2}`))
		n.expectDelivery(p, true)
		time.Sleep(2 * time.Minute)
		n.expectDelivery(p, false)
	})
}

func TestDenyOfAFunction(t *testing.T) {
	runDenyNode(t, "user", raftfsm.StateVersion, func(n *denyNode) {
		denied := n.user("denied", admintest.Statement("Deny", "lambda:InvokeFunction", guardedFunction))
		for _, arn := range []string{
			strings.Replace(guardedFunction, "us-east-1", "eu-west-1", 1), strings.Replace(guardedFunction, account, otherAccount, 1),
		} {
			if err := denied.subscribeFunction(arn); err == nil || !strings.Contains(err.Error(), "explicit deny") {
				n.T.Errorf("%s, which calls the same URL: got %v", arn, err)
			}
		}
		n.Must(nil, denied.subscribeFunction(guardedFunction+":own")) // allowed, because this alias has its own URL

		n.Must(nil, n.createMapping(guardedFunction))
		n.Must(nil, denied.lambda(http.MethodPut, "/"+n.mapping(), `{"FunctionName":"guarded","Enabled":false}`))
		if err := denied.lambda(http.MethodPut, "/"+n.mapping(), `{"Enabled":true}`); err == nil || !strings.Contains(err.Error(), "explicit deny") {
			n.T.Errorf("enabling the mapping: got %v", err)
		}
	})
	runDenyNode(t, "no Allow is needed", raftfsm.StateVersion, func(n *denyNode) {
		n.User("u", admintest.Statement("Allow", "sns:Subscribe", "*"), admintest.Statement("Allow", "sqs:*", "*"),
			admintest.Statement("Allow", "lambda:CreateEventSourceMapping", "*"))
		u := n.Broker.Node.Identities().User(account, "u")
		n.as.UserID, n.as.KeyID = u.ID, u.Keys[0].ID
		n.Must(nil, n.subscribeFunction(guardedFunction))
		n.Must(nil, n.createMapping(guardedFunction))
	})
}

// withDeadLetters gives the rule dead letters in the spare queue.
func (n *denyNode) withDeadLetters(count int) {
	n.Must(nil, n.patternRule(absentQueue, spareQueue))
	for range count {
		n.putEvent()
	}
}

func TestRedriveOfATargetNeedsWhatARedriveToAQueueNeeds(t *testing.T) {
	for _, version := range []uint32{5, raftfsm.StateVersion} {
		runDenyNode(t, fmt.Sprint("version ", version), version, func(n *denyNode) {
			n.withDeadLetters(1)
			for i, denied := range [][3]string{
				{"sqs:ReceiveMessage", spareQueue, guardedQueue},
				{"holdfast:Admin", spareQueue, guardedQueue},
				{"holdfast:Admin", guardedQueue, guardedQueue},
				{"holdfast:Admin", guardedTopic, guardedTopic},
				{"sqs:ReceiveMessage", spareQueue, guardedFunction},
			} {
				u := n.user(fmt.Sprint("u", i), admintest.Statement("Deny", denied[0], denied[1]))
				n.Must(nil, u.patternRule(denied[2], spareQueue))
				u.Expect("POST /subscriptions/"+n.targetARN()+"/redrive", "^403 .*"+denied[0]+" on resource: "+denied[1])
			}
			u := n.user("allowed")
			n.Must(nil, u.patternRule(guardedQueue, spareQueue))
			if u.redrive(n.targetARN()); n.messages(guardedQueue) != 1 {
				n.T.Errorf("got %s, want the dead letter moved", u.response)
			}
		})
	}
}

func TestRedriveOfATargetKeepsItsDestination(t *testing.T) {
	runDenyNode(t, "changed while it runs", raftfsm.StateVersion, func(n *denyNode) {
		n.withDeadLetters(5)
		n.Must(nil, n.patternRule(guardedTopic, spareQueue))
		n.Expect("POST /subscriptions/"+n.targetARN()+`/redrive {"rate":1}`, "^200 ")
		n.Must(nil, n.patternRule(guardedQueue, spareQueue))
		time.Sleep(10 * time.Second)
		n.Expect("GET /subscriptions/"+n.targetARN()+"/redrive", `"cancelled":true`)
		if got := n.messages(guardedQueue); got != 0 {
			n.T.Errorf("the new destination got %d dead letters", got)
		}
	})
	runDenyNode(t, "changed after the authorization", raftfsm.StateVersion, func(n *denyNode) {
		n.withDeadLetters(1)
		var start sns.StartRedrive
		n.machine.View(func(v raftfsm.View) { start.Subscription = targetKey(v, "source") })
		for _, seen := range [][2]string{{guardedQueue, spareQueue}, {absentQueue, guardedQueue}} {
			outcome, err := n.Broker.Node.Do(n.T.Context(), sns.StartTargetRedrive{Start: start, ARN: seen[0], DeadLetterARN: seen[1]})
			if n.Must(nil, err); outcome.Err == nil {
				n.T.Errorf("a redrive that was authorized for %q has started", seen)
			}
		}
	})
}

func TestUserCannotRedriveToATargetThatItsPoliciesDeny(t *testing.T) {
	const bus = "arn:aws:events:us-east-1:" + account + ":event-bus/guarded"
	runDenyNode(t, "each kind", raftfsm.StateVersion, func(n *denyNode) {
		n.Must(n.Events.CreateEventBus(n.T.Context(), &eventbridge.CreateEventBusInput{Name: new("guarded")}))
		for i, c := range []struct{ action, denied, destination, want string }{
			{"sqs:SendMessage", guardedQueue, guardedQueue, "^403 .*sqs:SendMessage"},
			{"sns:Publish", guardedTopic, guardedTopic, "^403 .*sns:Publish"},
			{"events:PutEvents", bus, bus, "^403 .*events:PutEvents"},
			{"lambda:InvokeFunction", guardedFunction, guardedFunction, "^403 .*lambda:InvokeFunction"},
			{"lambda:InvokeFunction", guardedFunction, guardedFunction + ":made-up", "^403 .*lambda:InvokeFunction"},
			{"lambda:InvokeFunction", guardedFunction, guardedFunction + ":own", "^200 "},
		} {
			n.Must(nil, n.patternRule(c.destination, spareQueue))
			n.user(fmt.Sprint("u", i), admintest.Statement("Deny", c.action, c.denied)).Expect("POST /subscriptions/"+n.targetARN()+"/redrive", c.want)
		}
	})
}

func TestUserRedrivesToAQueueThatAcceptsOnlyOneSender(t *testing.T) {
	onlyFrom := func(arn string) string {
		return `"Principal":"*","Action":"sqs:SendMessage","Condition":{"ArnNotEquals":{"aws:SourceArn":"` + arn + `"}}`
	}
	runDenyNode(t, "source queue", raftfsm.StateVersion, func(n *denyNode) {
		n.Must(n.SQS.SetQueueAttributes(n.T.Context(), &awssqs.SetQueueAttributesInput{QueueUrl: new("guarded"), Attributes: map[string]string{
			"RedrivePolicy": `{"deadLetterTargetArn":"` + spareQueue + `","maxReceiveCount":1}`, "VisibilityTimeout": "0",
		}}))
		n.send()
		for range 2 {
			n.Must(n.SQS.ReceiveMessage(n.T.Context(), &awssqs.ReceiveMessageInput{QueueUrl: new("guarded")}))
		}
		if got := n.messages(spareQueue); got != 1 {
			n.T.Fatalf("got %d dead letters, want 1", got)
		}
		n.setPolicy(guardedQueue, onlyFrom(guardedTopic))
		n.User("admin", admintest.Statement("Allow", "holdfast:Admin", "*")).Expect("POST /queues/"+account+"/spare/redrive {}", "^200 ")
		if time.Sleep(settleTime); n.messages(guardedQueue) != 1 {
			n.T.Error("the dead letter did not return")
		}
	})
	runDenyNode(t, "target", raftfsm.StateVersion, func(n *denyNode) {
		n.withDeadLetters(1)
		n.Must(nil, n.patternRule(guardedQueue, spareQueue))
		n.setPolicy(guardedQueue, onlyFrom("arn:aws:events:us-east-1:"+account+":rule/source"))
		u := n.user("admin")
		if u.redrive(n.targetARN()); n.messages(guardedQueue) != 1 {
			n.T.Errorf("got %s, want the dead letter moved", u.response)
		}
	})
}

func TestCostlyDenySpreadsFiringsOverEntries(t *testing.T) {
	const sources = 60
	for name, create := range map[string]func(n *denyNode, name *string){
		"schedules": func(n *denyNode, name *string) {
			n.Must(n.Scheduler.CreateSchedule(n.T.Context(), &awsscheduler.CreateScheduleInput{
				Name: name, ScheduleExpression: new("cron(* * * * ? *)"), FlexibleTimeWindow: &schedulertypes.FlexibleTimeWindow{Mode: "OFF"},
				Target: &schedulertypes.Target{Arn: new(guardedQueue), RoleArn: new(placeholderRole)},
			}))
		},
		"scheduled rules": func(n *denyNode, name *string) {
			n.Must(n.Events.PutRule(n.T.Context(), &eventbridge.PutRuleInput{Name: name, ScheduleExpression: new("cron(* * * * ? *)")}))
			n.Must(n.Events.PutTargets(n.T.Context(), &eventbridge.PutTargetsInput{
				Rule: name, Targets: []eventtypes.Target{{Id: new("t"), Arn: new(guardedQueue), RoleArn: new(placeholderRole)}},
			}))
		},
	} {
		runDenyNode(t, name, raftfsm.StateVersion, func(n *denyNode) {
			for i := range sources {
				create(n, new(fmt.Sprint("s", i)))
			}
			entries := func() uint64 {
				index, before := n.machine.AppliedIndex(), n.messages(guardedQueue)
				if time.Sleep(time.Minute); n.messages(guardedQueue)-before != sources {
					n.T.Fatalf("got %d messages, want %d", n.messages(guardedQueue)-before, sources)
				}
				return n.machine.AppliedIndex() - index
			}
			cheap := entries()
			n.setPolicy(guardedQueue, costlyDeny("sqs:SendMessage"))
			if costly := entries(); costly < cheap+5 {
				n.T.Errorf("got %d entries, and %d without the policy", costly, cheap)
			}
		})
	}
}

// costlyDeny returns the members of a Deny statement that takes hundreds of steps to evaluate and never matches.
func costlyDeny(action string) string {
	return `"Principal":"*","Action":"` + action + `","Condition":{"StringLike":{"aws:SourceArn":[` + strings.Repeat(`"*a*0*x",`, 800) + `"x"]}}`
}

func TestCostlyDenySpreadsAlarmTransitionsOverEntries(t *testing.T) {
	const alarms = 20
	runDenyNode(t, "evaluated", raftfsm.StateVersion, func(n *denyNode) {
		n.setPolicy(guardedTopic, costlyDeny("sns:Publish"))
		for i := range alarms {
			n.cloudWatch("PutMetricAlarm", fmt.Sprintf(`{"AlarmName":"a%d","Namespace":"N","MetricName":"M","Statistic":"Sum","Period":60,`+
				`"EvaluationPeriods":1,"Threshold":1,"ComparisonOperator":"GreaterThanThreshold","TreatMissingData":"breaching","AlarmActions":[%q]}`, i, guardedTopic))
		}
		for range 600 {
			if time.Sleep(time.Second); n.messages(guardedTopic) > 0 {
				break
			}
		}
		if got := n.messages(guardedTopic); got != alarms {
			n.T.Fatalf("got %d notifications of one evaluation, want %d", got, alarms)
		}

		var batch cloudwatch.RecordTransitions
		for i := range alarms {
			n.cloudWatch("SetAlarmState", fmt.Sprintf(`{"AlarmName":"a%d","StateValue":"OK","StateReason":"test"}`, i))
		}
		n.machine.View(func(v raftfsm.View) {
			for _, a := range cloudwatch.Alarms(v) {
				batch.Transitions = append(batch.Transitions, cloudwatch.Transition{
					Key: a.Key, Revision: a.Revision, WindowEnd: a.WindowEnd + 1, Status: cloudwatch.Status{Value: cloudwatch.StateAlarm},
					Notification: cloudwatch.Notification{Message: "m"},
				})
			}
		})
		outcome, err := n.Broker.Node.Do(n.T.Context(), batch)
		n.Must(nil, err)
		if r := outcome.Result.(cloudwatch.Recorded); r.Applied == 0 || r.Applied > alarms/2 || r.Applied+r.Left != alarms {
			n.T.Errorf("got %+v, want a few applied and the rest left", r)
		}
	})
}
