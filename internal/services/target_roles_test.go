package services_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/eventbridge"
	eventtypes "github.com/aws/aws-sdk-go-v2/service/eventbridge/types"
	awsscheduler "github.com/aws/aws-sdk-go-v2/service/scheduler"
	schedulertypes "github.com/aws/aws-sdk-go-v2/service/scheduler/types"

	"holdfast.internal/iam"
	"holdfast.internal/internal/testutil/admintest"
	"holdfast.internal/raftfsm"
)

const (
	senderRole = "arn:aws:iam::" + account + ":role/sender"
	guardedBus = "arn:aws:events:us-east-1:" + account + ":event-bus/guarded"
)

func policyOf(statements ...string) string {
	return `{"Version":"2012-10-17","Statement":[` + strings.Join(statements, ",") + `]}`
}

func trusting(services ...string) string {
	var statements []string
	for _, s := range services {
		statements = append(statements, `{"Effect":"Allow",`+denyService(s, "sts:AssumeRole")+`}`)
	}
	return policyOf(statements...)
}

var (
	createSender = iam.CreateRole{Account: account, Role: "sender", Trust: trusting("events", "scheduler")}
	deleteSender = iam.DeleteRole{Account: account, Role: "sender"}
	senderMayAll = senderMay(admintest.Statement("Allow", "*", "*"))
)

func senderMay(statements ...string) iam.Change {
	return iam.PutRolePolicy{Account: account, Role: "sender", Policy: "p", Document: policyOf(statements...)}
}

func (n *denyNode) updateIAM(changes ...iam.Change) {
	n.T.Helper()
	outcome, err := n.Broker.Node.Do(n.T.Context(), iam.Update{Changes: changes})
	n.Must(nil, err)
	n.Must(nil, outcome.Err)
}

// withRole returns a denyNode that gives targets the RoleArn arn.
func (n *denyNode) withRole(arn string) *denyNode {
	with := *n
	with.role = arn
	return &with
}

// boundTargetPaths returns the paths of targetPaths for a target whose role may do anything.
func boundTargetPaths(name, service string, put func(n *denyNode, arn, deadLetterARN string) error, fire func(*denyNode)) []deliveryPath {
	paths := targetPaths("bound "+name, service, func(n *denyNode, arn, deadLetterARN string) error {
		n.updateIAM(createSender, senderMayAll)
		err := put(n.withRole(senderRole), arn, deadLetterARN)
		time.Sleep(time.Minute) // until a denied schedule no longer waits
		return err
	}, fire)
	for i := range paths {
		p := &paths[i]
		if p.sparedIfPredating = false; !strings.HasSuffix(p.name, "dead-letter queue") {
			p.denied = strings.Replace(p.denied, `"Service":"`+service+`.amazonaws.com"`, `"AWS":"`+senderRole+`"`, 1)
		}
	}
	return paths
}

func (n *denyNode) expectError(err error, want string) {
	n.T.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		n.T.Errorf("got %v, want %q", err, want)
	}
}

// expectEvent puts an event, and checks that it reaches the guarded queue or else the spare one, as a dead letter.
func (n *denyNode) expectEvent(what string, delivered bool) {
	n.T.Helper()
	before, dead := n.messages(guardedQueue), n.messages(spareQueue)
	n.putEvent()
	got, gotDead := n.messages(guardedQueue)-before, n.messages(spareQueue)-dead
	if got+gotDead != 1 || (got == 1) != delivered {
		n.T.Errorf("%s: got %d deliveries and %d dead letters, want a delivery: %v", what, got, gotDead, delivered)
	}
}

func TestBindingNeedsPassRoleInsteadOfPermissionOnTheDestination(t *testing.T) {
	for _, c := range []struct {
		service, source string
		put             func(n *denyNode, arn, deadLetterARN string) error
	}{{"events", "rule/source", (*denyNode).patternRule}, {"scheduler", "schedule/default/source", (*denyNode).schedule}} {
		runDenyNode(t, c.service, raftfsm.StateVersion, func(n *denyNode) {
			n.updateIAM(createSender)
			denyUnless := func(key, value string) string {
				return fmt.Sprintf(`{"Effect":"Deny","Action":"iam:PassRole","Resource":"*","Condition":{"StringNotEquals":{%q:%q}}}`, key, value)
			}
			passer := n.user("passer", admintest.Statement("Deny", "sqs:*", "*"), denyUnless("iam:PassedToService", c.service+".amazonaws.com"),
				denyUnless("iam:AssociatedResourceArn", "arn:aws:"+c.service+":us-east-1:"+account+":"+c.source))
			sender := n.user("sender", denyUnless("iam:PassedToService", "lambda.amazonaws.com"))
			for range 2 { // a creation, then an update
				n.expectError(c.put(sender.withRole(senderRole), guardedQueue, ""), "iam:PassRole on resource: "+senderRole)
				n.Must(nil, c.put(passer.withRole(senderRole), guardedQueue, ""))
			}
			n.expectError(c.put(sender.withRole(strings.Replace(senderRole, "aws", "aws-cn", 1)), guardedQueue, ""), "iam:PassRole")
			n.expectError(c.put(passer.withRole(senderRole), guardedQueue, spareQueue), "sqs:SendMessage on resource: "+spareQueue)
			for _, placeholder := range []string{placeholderRole, strings.Replace(senderRole, account, otherAccount, 1), strings.Replace(senderRole, "/", "/path/", 1)} {
				n.expectError(c.put(passer.withRole(placeholder), guardedQueue, ""), "sqs:SendMessage on resource: "+guardedQueue)
				n.Must(nil, c.put(sender.withRole(placeholder), guardedQueue, ""))
			}
		})
	}
}

func TestBoundTargetFollowsItsRole(t *testing.T) {
	runDenyNode(t, "rule", raftfsm.StateVersion, func(n *denyNode) {
		n.updateIAM(createSender)
		n.Must(nil, n.withRole(senderRole).patternRule(guardedQueue, spareQueue))
		for _, step := range []struct {
			change  iam.Change
			problem string // empty if the event is delivered
		}{
			{senderMay(admintest.Statement("Allow", "sqs:SendMessage", spareQueue)), "is not authorized to perform sqs:SendMessage"},
			{senderMayAll, ""},
			{iam.UpdateRole{Account: account, Role: "sender", Trust: new(trusting("scheduler"))}, "does not trust events.amazonaws.com"},
			{iam.DeleteRolePolicy{Account: account, Role: "sender", Policy: "p"}, "does not trust"},
			{deleteSender, "does not exist"},
			{createSender, "is not authorized"},
			{senderMayAll, ""},
		} {
			n.updateIAM(step.change)
			n.expectEvent(fmt.Sprint(step.change), step.problem == "")
			if step.problem == "" {
				n.expectReported("!target-denied")
				continue
			}
			n.expectReported("target-denied", "the role "+senderRole+" "+step.problem)
			n.Expect("GET /rules/"+account, `"problem":"the role `+senderRole+" "+step.problem, `"role_arn":"`+senderRole+`","paused"`)
			n.Expect("GET /flow", `"problem":"denied"`)
		}
		n.setPolicy(guardedQueue, denyService("events", "sqs:SendMessage"))
		n.expectEvent("a Deny of the service, which is not the sender", true)
		n.expectReported("!target-denied")
	})
}

func TestPlaceholderStaysUnboundWhenItsRoleIsCreated(t *testing.T) {
	runDenyNode(t, "rule and schedule", raftfsm.StateVersion, func(n *denyNode) {
		n = n.withRole(senderRole)
		n.Must(nil, n.patternRule(guardedQueue, spareQueue))
		n.Must(nil, n.schedule(guardedTopic, ""))
		n.updateIAM(createSender)
		n.expectEvent("placeholder", true)
		for _, list := range []string{"GET /rules/" + account, "GET /schedules?prefix=source"} {
			n.Expect(list, `"role_arn":"`+senderRole+`","role_is_placeholder":true`)
		}
		n.Expect("GET /schedules", `"role_is_placeholder":true`, "!role_arn")
		n.Must(nil, n.patternRule(guardedQueue, spareQueue))
		n.expectEvent("written again", false)
	})
}

func TestBindingUnderOpenAccessTakesEffectUnderEnforce(t *testing.T) {
	runDenyNode(t, "rule", raftfsm.StateVersion, func(n *denyNode) {
		n.set("access", "open")
		n.updateIAM(createSender)
		n.Must(nil, n.withRole(senderRole).patternRule(guardedQueue, spareQueue))
		n.expectEvent("open", true)
		n.expectReported("!target-denied")
		n.Expect("GET /settings/access/effects", `"denied_deliveries":\["[^"]*rule/source to `+guardedQueue+`: the role `+senderRole)
		n.set("access", "enforce")
		n.expectEvent("enforce", false)
	})
}

func TestRolePolicySeesTheEventSentToABus(t *testing.T) {
	runDenyNode(t, "rule", raftfsm.StateVersion, func(n *denyNode) {
		ctx := n.T.Context()
		n.Must(n.Events.CreateEventBus(ctx, &eventbridge.CreateEventBusInput{Name: new("guarded")}))
		n.Must(n.Events.PutRule(ctx, &eventbridge.PutRuleInput{EventBusName: new("guarded"), Name: new("all"), EventPattern: new(`{"source":["shop"]}`)}))
		n.Must(n.Events.PutTargets(ctx, &eventbridge.PutTargetsInput{
			EventBusName: new("guarded"), Rule: new("all"), Targets: []eventtypes.Target{{Id: new("t"), Arn: new(guardedQueue), RoleArn: new(placeholderRole)}},
		}))
		n.updateIAM(createSender)
		n.Must(nil, n.withRole(senderRole).patternRule(guardedBus, spareQueue))
		for condition, delivered := range map[string]bool{
			`"events:source":"shop","events:detail-type":"order","events:eventBusInvocation":"true"`: true,
			`"events:source":"bank"`: false, `"events:detail-type":"refund"`: false,
		} {
			n.updateIAM(senderMay(`{"Effect":"Allow","Action":"events:PutEvents","Resource":"` + guardedBus + `","Condition":{"StringEquals":{` + condition + `}}}`))
			n.expectEvent(condition, delivered)
			n.expectReported("!target-denied") // other events may be allowed
		}
	})
}

func TestDeniedScheduleWaitsInItsFirstMinute(t *testing.T) {
	create := func(n *denyNode) {
		n.updateIAM(createSender)
		n.Must(n.Scheduler.CreateSchedule(n.T.Context(), &awsscheduler.CreateScheduleInput{
			Name: new("source"), ScheduleExpression: new("rate(1 hour)"), FlexibleTimeWindow: &schedulertypes.FlexibleTimeWindow{Mode: "OFF"},
			Target: &schedulertypes.Target{
				Arn: new("arn:aws:scheduler:::aws-sdk:sqs:sendMessage"), Input: new(`{"QueueUrl":"http://localhost/` + account + `/guarded","MessageBody":"m"}`),
				RoleArn: new(senderRole), DeadLetterConfig: &schedulertypes.DeadLetterConfig{Arn: new(spareQueue)},
			},
		}))
		time.Sleep(30 * time.Second)
		n.Expect("GET /schedules", "waiting for its role")
	}
	expect := func(n *denyNode, delivered, dead int) {
		time.Sleep(time.Minute)
		if got, gotDead := n.messages(guardedQueue), n.messages(spareQueue); got != delivered || gotDead != dead {
			n.T.Errorf("got %d deliveries and %d dead letters, want %d and %d", got, gotDead, delivered, dead)
		}
	}
	runDenyNode(t, "allowed in time", raftfsm.StateVersion, func(n *denyNode) {
		create(n)
		if restored := (replica{n.machine, n.T}).restored(); restored.FullDigest() != n.machine.FullDigest() {
			n.T.Error("a snapshot restores another state")
		}
		n.updateIAM(senderMayAll)
		expect(n, 1, 0)
	})
	runDenyNode(t, "never allowed", raftfsm.StateVersion, func(n *denyNode) {
		create(n)
		time.Sleep(30 * time.Second)
		n.Expect("GET /schedules", "waiting for its role")
		n.expectReported("target-denied", "!schedule-overdue")
		expect(n, 0, 1)
	})
}

func TestRedriveOfABoundTargetNeedsPassRole(t *testing.T) {
	runDenyNode(t, "rule", raftfsm.StateVersion, func(n *denyNode) {
		n.updateIAM(createSender)
		n.Must(nil, n.withRole(senderRole).patternRule(guardedQueue, spareQueue))
		n.expectEvent("no policy", false)
		n.updateIAM(senderMayAll)
		n.user("denied", admintest.Statement("Deny", "iam:PassRole", senderRole)).Expect("POST /subscriptions/"+n.targetARN()+"/redrive", "^403 .*iam:PassRole")
		if n.user("allowed").redrive(n.targetARN()); n.messages(guardedQueue) != 1 {
			n.T.Error("the dead letter was not moved")
		}
	})
}

func TestPendingInvocationsKeepTheirRoleWhenTheTargetMovesToAQueue(t *testing.T) {
	runDenyNode(t, "rule", raftfsm.StateVersion, func(n *denyNode) {
		n.updateIAM(createSender)
		n.Must(nil, n.withRole(senderRole).patternRule(guardedFunction, ""))
		n.Expect("POST /subscriptions/"+n.targetARN()+"/pause", "^20")
		n.putEvent()
		n.Must(nil, n.patternRule(guardedQueue, ""))
		replica{n.machine, n.T}.restored().View(func(v raftfsm.View) {
			key := targetKey(v, "source")
			from, _ := v.Topics().Invoker(v.Settings().ARNs(), key)
			if _, endpoint := v.Topics().Outbox(key).Endpoint(); endpoint != guardedFunction || from.RoleARN != senderRole || from.Predates {
				n.T.Errorf("got a call of %q by %+v, want the former function and role", endpoint, from)
			}
		})
	})
}

func TestRoleDoesNotOpenFunctionsToOtherAccounts(t *testing.T) {
	runDenyNode(t, "rule", raftfsm.StateVersion, func(n *denyNode) {
		role := createSender
		role.Account = otherAccount
		n.updateIAM(iam.CreateAccount{ID: otherAccount, Name: "other"}, role)
		tenant := n.withRole(strings.Replace(senderRole, account, otherAccount, 1))
		tenant.as.Account = otherAccount
		n.expectError(tenant.patternRule(strings.Replace(guardedFunction, account, otherAccount, 1), ""), "AccessDenied")
	})
}
