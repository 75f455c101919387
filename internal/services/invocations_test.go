package services_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/eventbridge"
	eventtypes "github.com/aws/aws-sdk-go-v2/service/eventbridge/types"
	awssns "github.com/aws/aws-sdk-go-v2/service/sns"
	awssqs "github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/delivery"
	"holdfast.internal/httpapi"
	"holdfast.internal/iam"
	"holdfast.internal/internal/raftfsm/function"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/testutil/admintest"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

const tenantFunction = "arn:aws:lambda:us-east-1:" + otherAccount + ":function:guarded"

func (n *denyNode) commit(c raftfsm.Command) {
	n.T.Helper()
	outcome, err := n.Broker.Node.Do(n.T.Context(), c)
	n.Must(nil, err)
	n.Must(nil, outcome.Err)
}

// putGuarded creates or changes the function "guarded" of the caller's account.
func (n *denyNode) putGuarded(change func(*function.Function)) {
	n.T.Helper()
	f := function.Function{Key: function.Key{Account: n.as.Account, Name: "guarded"}, RoleARN: n.runnerARN(), Timeout: 3 * time.Second}
	n.machine.View(func(v raftfsm.View) {
		if stored := function.All(v).Find(f.Key); stored != nil {
			f = *stored
		}
	})
	if change != nil {
		change(&f)
	}
	n.commit(lambda.PutFunction{Function: f})
}

// permitInvoke replaces the policy of "guarded" with one statement about a service.
func (n *denyNode) permitInvoke(effect, service string) {
	n.T.Helper()
	n.putGuarded(func(f *function.Function) {
		f.Policy = `{"Version":"2012-10-17","Statement":[{"Effect":"` + effect + `","Resource":"` + f.ARN(n.machine.Settings().ARNs()) + `",` +
			denyService(service, "lambda:InvokeFunction") + `}]}`
	})
}

func (n *denyNode) runnerARN() string { return "arn:aws:iam::" + n.as.Account + ":role/runner" }

// setRunner creates the role "runner", which Lambda and EventBridge may assume, or replaces its policy.
func (n *denyNode) setRunner(statements ...string) {
	n.T.Helper()
	var changes []iam.Change
	if n.Broker.Node.Identities().Role(n.as.Account, "runner") == nil {
		changes = append(changes, iam.CreateRole{Account: n.as.Account, Role: "runner", Trust: `{"Version":"2012-10-17","Statement":[{"Effect":"Allow",` +
			`"Action":"sts:AssumeRole","Principal":{"Service":["lambda.amazonaws.com","events.amazonaws.com"]}}]}`})
	}
	n.commit(iam.Update{Changes: append(changes, iam.PutRolePolicy{
		Account: n.as.Account, Role: "runner", Policy: "p", Document: `{"Version":"2012-10-17","Statement":[` + strings.Join(statements, ",") + `]}`,
	})})
}

// functionTarget points a rule at a function, without retries.
func (n *denyNode) functionTarget(arn, role string) error {
	client := eventbridge.NewFromConfig(n.SDKConfig(n.as))
	t := eventtypes.Target{Id: new("t"), Arn: &arn, RetryPolicy: &eventtypes.RetryPolicy{MaximumRetryAttempts: new(int32(0))}}
	if role != "" {
		t.RoleArn = &role
	}
	n.Must(client.PutRule(n.T.Context(), &eventbridge.PutRuleInput{Name: new("source"), EventPattern: new(`{"source":["shop"]}`)}))
	_, err := client.PutTargets(n.T.Context(), &eventbridge.PutTargetsInput{Rule: new("source"), Targets: []eventtypes.Target{t}})
	return err
}

// expectCalls checks how many invocations there were since the last check.
func (n *denyNode) expectCalls(want int64) {
	n.T.Helper()
	time.Sleep(settleTime)
	if got := n.calls.Swap(0); got != want {
		n.T.Fatalf("got %d calls, want %d", got, want)
	}
}

func (n *denyNode) expectRejected(err error, text string) {
	n.T.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		n.T.Errorf("got %v, want %s", err, text)
	}
}

func TestSubscriptionThatPrecedesItsPermissionLosesNothing(t *testing.T) {
	runDenyNode(t, "", raftfsm.StateVersion, func(n *denyNode) {
		n.putGuarded(nil)
		n.Must(nil, n.subscribeFunction(guardedFunction))
		n.publish()
		n.permitInvoke("Allow", "events")
		n.publish()
		time.Sleep(10 * time.Minute)
		n.expectCalls(0)
		n.expectReported("invocation-denied", "does not allow sns.amazonaws.com.*add-permission.*"+guardedTopic)
		n.Expect("GET /flow", `"to":{"type":"function","account":"`+account+`","name":"guarded"},"problem":"denied"`)
		n.permitInvoke("Allow", "sns")
		n.expectCalls(2)
		n.expectReported("!invocation-denied")
		n.permitInvoke("Deny", "sns")
		n.publish()
		n.expectCalls(0)
	})
}

func TestTargetInvokesACreatedFunctionOnlyWhileAllowed(t *testing.T) {
	invoke := func(effect, resource string) string {
		return admintest.Statement(effect, "lambda:InvokeFunction", resource)
	}
	for name, c := range map[string]struct {
		arn, role   string
		deny, allow func(*denyNode)
		reported    string
	}{
		"no role": {guardedFunction, "", func(*denyNode) {}, func(n *denyNode) { n.permitInvoke("Allow", "events") }, "does not allow events"},
		"placeholder": {
			guardedFunction + ":$LATEST", placeholderRole,
			func(n *denyNode) { n.permitInvoke("Deny", "events") }, func(n *denyNode) { n.permitInvoke("Allow", "sns") }, "explicitly denies events",
		},
		"bound": {
			guardedFunction, "runner",
			func(n *denyNode) { n.permitInvoke("Allow", "events") }, func(n *denyNode) { n.setRunner(invoke("Allow", guardedFunction)) }, "role/runner is not authorized",
		},
		"bound, with a qualifier": {
			guardedFunction + ":$LATEST", "runner",
			func(n *denyNode) { n.setRunner(invoke("Allow", "*"), invoke("Deny", guardedFunction)) },
			func(n *denyNode) { n.setRunner(invoke("Allow", guardedFunction+":*")) }, "explicit deny",
		},
		"bound, then updated": {
			guardedFunction, "runner", func(*denyNode) {}, func(n *denyNode) { n.Must(nil, n.functionTarget(guardedFunction, placeholderRole)) }, "role/runner",
		},
	} {
		runDenyNode(t, name, raftfsm.StateVersion, func(n *denyNode) {
			n.setRunner(admintest.Statement("Allow", "sqs:*", "*"))
			n.putGuarded(nil)
			n.Must(nil, n.functionTarget(c.arn, strings.Replace(c.role, "runner", n.runnerARN(), 1)))
			c.deny(n)
			n.putEvent()
			n.expectCalls(0)
			n.expectReported("target-denied", c.reported)
			n.Expect("GET /flow", `"problem":"denied"`)
			c.allow(n)
			n.expectCalls(1)
			n.expectReported("!target-denied")
		})
	}
}

func TestDeniedDeliveriesToAFormerFunctionAreReported(t *testing.T) {
	runDenyNode(t, "", raftfsm.StateVersion, func(n *denyNode) {
		n.setRunner(admintest.Statement("Allow", "sqs:*", "*"))
		n.putGuarded(nil)
		n.Must(nil, n.functionTarget(guardedFunction, n.runnerARN()))
		n.putEvent()
		n.Must(nil, n.functionTarget(guardedQueue, placeholderRole))
		n.expectCalls(0)
		n.expectReported("target-denied", "Deliveries to "+guardedFunction+" wait.*role/runner is not authorized", "function show")
		n.setRunner(admintest.Statement("Allow", "lambda:*", "*"))
		n.expectCalls(1)
		n.setRunner(admintest.Statement("Allow", "sqs:*", "*"))
		n.expectReported("!target-denied")
	})
}

func TestUnusableFailureDestinationIsReportedBeforeALoss(t *testing.T) {
	runDenyNode(t, "", raftfsm.StateVersion, func(n *denyNode) {
		n.set("access", "open")
		n.setRunner(admintest.Statement("Allow", "sqs:*", "*"))
		n.putGuarded(func(f *function.Function) {
			f.DeadLetterARN, f.EventInvoke = guardedTopic, &function.EventInvoke{OnFailure: guardedQueue}
		})
		n.expectReported("!failure-destination")
		n.Expect("GET /settings/access/effects", guardedFunction+" to "+guardedTopic+": [^\"]*sns:Publish", "! to "+guardedQueue)
		n.whileGone(guardedQueue, func() { n.expectReported("failure-destination-unusable", guardedQueue+", because it does not exist") })
		n.set("access", "enforce")
		n.expectReported("failure-destination-unusable", "role/runner is not authorized to perform sns:Publish", "!"+guardedQueue)
		n.setRunner(admintest.Statement("Allow", "*", "*"))
		n.expectReported("!failure-destination")
	})
}

func TestMappingActsAsTheRoleOfItsFunction(t *testing.T) {
	runDenyNode(t, "", raftfsm.StateVersion, func(n *denyNode) {
		n.setRunner(admintest.Statement("Allow", "sqs:ReceiveMessage", "*"))
		n.putGuarded(nil)
		n.expectRejected(n.createMapping(guardedFunction), "execution role does not have permissions")
		n.setRunner(admintest.Statement("Allow", "sqs:*", guardedQueue))
		n.expectRejected(n.user("weak", admintest.Statement("Deny", "sqs:ReceiveMessage", "*")).createMapping(guardedFunction), "403")
		n.expectRejected(n.createMapping(guardedFunction+":live"), "holdfast function bind guarded:live URL")
		n.Must(nil, n.createMapping(guardedFunction))
		n.send()
		n.expectCalls(1)

		n.whileGone(guardedQueue, func() {})
		n.setPolicy(guardedQueue, `"Principal":{"AWS":"`+n.runnerARN()+`"},"Action":"sqs:DeleteMessage"`)
		n.Expect("GET /flow", `"problem":"denied"`)
		n.send()
		n.expectCalls(0)
		n.expectReported("mapping-stalled", "role/runner is not authorized to perform sqs:DeleteMessage")
		n.setPolicy(guardedQueue, "")
		n.expectCalls(1)
	})
}

func TestZeroConcurrencyHoldsDeliveries(t *testing.T) {
	runDenyNode(t, "", raftfsm.StateVersion, func(n *denyNode) {
		n.set("access", "open")
		n.putGuarded(nil)
		n.Must(nil, n.subscribeFunction(guardedFunction))
		n.Must(nil, n.functionTarget(guardedFunction, ""))
		n.Must(nil, n.createMapping(guardedFunction))
		n.putGuarded(func(f *function.Function) { f.ReservedConcurrency = new(0) })
		n.publish()
		n.putEvent()
		n.send()
		n.expectCalls(0)
		n.expectReported("function-throttled", "mapping-stalled")
		n.Expect("GET /functions", `"throttled":true`, `"stall":"throttled"`)
		n.putGuarded(func(f *function.Function) { f.ReservedConcurrency = new(1) })
		n.expectCalls(3)

		n.Expect("GET /settings/access/effects", guardedTopic+":[^\"]*does not allow sns", "rule/source to [^\"]*does not allow events",
			"event-source-mapping:[^\"]*does not exist")
	})
}

func TestCreatingAFunctionDoesNotStopWhatPredatesFunctions(t *testing.T) {
	runDenyNode(t, "", 5, func(n *denyNode) {
		n.Expect("PUT /settings/lambda *=http://127.0.0.1/", "^400 .*needs state version 6")
		n.Expect("PUT /settings/lambda-timeout "+account+"/f=5s", "^400 .*needs state version 6")
		n.Must(nil, n.subscribeFunction(guardedFunction+":live"))
		n.Must(nil, n.functionTarget(guardedFunction, ""))
		n.Must(nil, n.createMapping(guardedFunction))
		n.upgrade()
		n.Must(nil, n.subscribeFunction(guardedFunction))
		n.permitInvoke("Allow", "s3")
		n.publish()
		n.putEvent()
		n.send()
		n.expectCalls(3) // all but the new subscription
		n.permitInvoke("Deny", "sns")
		n.publish()
		n.expectCalls(0)

		restored, err := n.machine.Clone(func() raftfsm.ReadBody { return nil })
		n.Must(nil, err)
		restored.View(func(v raftfsm.View) {
			var predate int
			topic := v.Topics().Checkups(sns.TopicKey{}, 10, 10)[0]
			for _, route := range topic.Routes {
				if from, _ := v.Topics().Invoker(v.Settings().ARNs(), sns.SubscriptionKey{Topic: topic.Topic, ID: route.Subscription}); from.Predates {
					predate++
				}
			}
			if predate != 1 {
				n.T.Errorf("got %d older subscriptions in a snapshot, want 1", predate)
			}
		})
	})
}

func TestOldInvokerOfAnotherAccountObeysTheCreatedFunction(t *testing.T) {
	for _, arn := range []string{guardedFunction, tenantFunction} {
		runDenyNode(t, arn, 5, func(n *denyNode) {
			n.set("access", "open")
			n.commit(iam.Update{Changes: []iam.Change{iam.CreateAccount{ID: otherAccount}}})
			topics := awssns.NewFromConfig(n.SDKConfig(httpapi.Principal{Account: otherAccount}))
			topic, err := topics.CreateTopic(n.T.Context(), &awssns.CreateTopicInput{Name: new("t")})
			n.Must(nil, err)
			n.Must(topics.Subscribe(n.T.Context(), &awssns.SubscribeInput{TopicArn: topic.TopicArn, Protocol: new("lambda"), Endpoint: &arn}))
			n.upgrade()
			n.putGuarded(func(f *function.Function) { f.ReservedConcurrency = new(0) })
			n.Must(topics.Publish(n.T.Context(), &awssns.PublishInput{TopicArn: topic.TopicArn, Message: new("m")}))
			n.expectCalls(0)
			n.set("access", "enforce")
			n.expectCalls(0)
			n.permitInvoke("Deny", "sns")
			n.putGuarded(func(f *function.Function) { f.ReservedConcurrency = nil })
			n.expectCalls(0)
			n.permitInvoke("Allow", "s3")
			n.expectCalls(1)
		})
	}
}

func TestBusyOldSubscriptionFollowsTheCreationOfAFunction(t *testing.T) {
	runDenyNode(t, "", 5, func(n *denyNode) {
		n.set("access", "open")
		n.commit(iam.Update{Changes: []iam.Change{iam.CreateAccount{ID: otherAccount}}})
		topics := awssns.NewFromConfig(n.SDKConfig(httpapi.Principal{Account: otherAccount}))
		topic, err := topics.CreateTopic(n.T.Context(), &awssns.CreateTopicInput{Name: new("t")})
		n.Must(nil, err)
		n.Must(topics.Subscribe(n.T.Context(), &awssns.SubscribeInput{TopicArn: topic.TopicArn, Protocol: new("lambda"), Endpoint: new(guardedFunction)}))
		publish := func() {
			n.Must(topics.Publish(n.T.Context(), &awssns.PublishInput{TopicArn: topic.TopicArn, Message: new("m")}))
		}
		n.upgrade()
		n.set("access", "enforce")
		n.set("lambda", "guarded=http://127.0.0.1/operator,*=http://127.0.0.1/{account}/{name}")
		publish()
		n.expectCalls(1)
		n.putGuarded(func(f *function.Function) { f.ReservedConcurrency = new(0) })
		publish()
		n.expectCalls(0)
		n.commit(lambda.PutFunction{Function: function.Function{Key: function.Key{Account: otherAccount, Name: "guarded"}, Timeout: time.Second}})
		n.expectCalls(1)
	})
}

func TestOldRuleOfATenantDoesNotReachTheOperatorsFunction(t *testing.T) {
	runDenyNode(t, "", 5, func(n *denyNode) {
		n.set("access", "open")
		n.commit(iam.Update{Changes: []iam.Change{iam.CreateAccount{ID: otherAccount}}})
		c := &ruleClient{t: n.T, account: otherAccount, events: eventbridge.NewFromConfig(n.SDKConfig(httpapi.Principal{Account: otherAccount}))}
		c.putRuleOn("default", "r", eventtypes.Target{Arn: new(tenantFunction)})
		n.set("access", "enforce")
		n.upgrade()
		n.set("lambda", "guarded=http://127.0.0.1/operator,*=http://127.0.0.1/{account}/{name}")
		own := function.Key{Account: otherAccount, Name: "guarded"}
		n.commit(lambda.PutFunction{Function: function.Function{Key: own, Timeout: time.Second}})
		_, err := c.events.EnableRule(n.T.Context(), &eventbridge.EnableRuleInput{Name: new("r")})
		n.expectRejected(err, "PutTargets")
		n.Must(c.events.PutTargets(n.T.Context(), &eventbridge.PutTargetsInput{
			Rule: new("r"), Targets: []eventtypes.Target{{Id: new("t"), Arn: new(tenantFunction), RoleArn: new(placeholderRole)}},
		}))
		n.Must(c.events.EnableRule(n.T.Context(), &eventbridge.EnableRuleInput{Name: new("r")}))
		c.putEvent("{}")
		n.expectCalls(1)
		n.commit(lambda.DeleteFunction{Key: own})
		c.putEvent("{}")
		n.expectCalls(0)
	})
}

func TestEnforcingDisablesATenantsOldRuleWhoseFunctionHasAURL(t *testing.T) {
	runDenyNode(t, "", 5, func(n *denyNode) {
		n.set("access", "open")
		n.commit(iam.Update{Changes: []iam.Change{iam.CreateAccount{ID: otherAccount}}})
		c := &ruleClient{t: n.T, account: otherAccount, events: eventbridge.NewFromConfig(n.SDKConfig(httpapi.Principal{Account: otherAccount}))}
		c.putRuleOn("default", "r", eventtypes.Target{Arn: new(tenantFunction)})
		n.upgrade()
		n.set("lambda", "guarded=http://127.0.0.1/operator,"+otherAccount+"/guarded=http://127.0.0.1/own")
		n.set("access", "enforce")
		n.set("lambda", "guarded=http://127.0.0.1/operator")
		c.putEvent("{}")
		n.expectCalls(0)
	})
}

func TestUpgradeKeepsThePendingInvocationsOfADisabledRule(t *testing.T) {
	runDenyNode(t, "", 5, func(n *denyNode) {
		n.set("access", "open")
		n.commit(iam.Update{Changes: []iam.Change{iam.CreateAccount{ID: otherAccount}}})
		n.set("lambda", "throws=http://127.0.0.1/throws")
		n.handler.respond(unreachable)
		c := &ruleClient{t: n.T, account: otherAccount, events: eventbridge.NewFromConfig(n.SDKConfig(httpapi.Principal{Account: otherAccount}))}
		c.putRuleOn("default", "r", eventtypes.Target{Arn: new(strings.Replace(throwingFunction, account, otherAccount, 1))})
		c.putEvent("{}")
		n.set("access", "enforce")
		n.upgrade()
		time.Sleep(settleTime)
		n.handler.respond(delivery.Result{Class: delivery.Delivered})
		time.Sleep(time.Minute)
		n.expectAccounted(1, 0, 0)
	})
}

func TestZeroConcurrencyHoldsDeliveriesWithoutAURL(t *testing.T) {
	runDenyNode(t, "", raftfsm.StateVersion, func(n *denyNode) {
		n.putGuarded(func(f *function.Function) { f.ReservedConcurrency = new(0) })
		n.Must(nil, n.functionTarget(guardedFunction, placeholderRole))
		n.putEvent()
		n.set("lambda", "other=http://127.0.0.1/other")
		time.Sleep(settleTime)
		n.expectAccounted(0, 1, 0)
	})
}

func TestTargetOutlastsACreatedFunctionWithoutAURL(t *testing.T) {
	runDenyNode(t, "", raftfsm.StateVersion, func(n *denyNode) {
		const live = guardedFunction + ":live"
		n.client().putRuleOn("default", "r", eventtypes.Target{Arn: new(live), RoleArn: new(placeholderRole)})
		n.putGuarded(nil)
		n.client().putEvent("{}")
		n.expectCalls(0)
		n.expectRejected(n.functionTarget(live, placeholderRole), "function bind "+account+"/guarded:live")
		n.expectRejected(n.schedule(live, ""), "has no URL")
		n.set("lambda", "guarded:live=http://127.0.0.1/live")
		time.Sleep(time.Minute)
		n.expectCalls(1)
	})
}

func TestMovingATargetDoesNotReleaseItsDeniedEvents(t *testing.T) {
	runDenyNode(t, "", raftfsm.StateVersion, func(n *denyNode) {
		n.putGuarded(nil)
		n.Must(nil, n.functionTarget(guardedFunction, ""))
		n.putEvent()
		n.Must(nil, n.functionTarget(spareQueue, placeholderRole))
		n.expectCalls(0)
		replica{n.machine, n.T}.restored().View(func(v raftfsm.View) {
			if from, _ := v.Topics().Invoker(v.Settings().ARNs(), targetKey(v, "source")); !from.NeedsAllow {
				n.T.Errorf("got %+v from a snapshot, want it to need an Allow", from)
			}
		})
		n.permitInvoke("Allow", "events")
		n.expectCalls(1)
	})
}

func TestTenantInvokesOnlyItsOwnFunctions(t *testing.T) {
	runDenyNode(t, "", raftfsm.StateVersion, func(n *denyNode) {
		n.commit(iam.Update{Changes: []iam.Change{iam.CreateAccount{ID: otherAccount}}})
		tenant := *n
		tenant.as, tenant.Node = httpapi.Principal{Account: otherAccount}, n.UserOf(otherAccount, "u", admintest.Statement("Allow", "*", "*"))
		ctx, config := n.T.Context(), n.SDKConfig(tenant.as)
		topics, queues, buses := awssns.NewFromConfig(config), awssqs.NewFromConfig(config), eventbridge.NewFromConfig(config)
		topic, err := topics.CreateTopic(ctx, &awssns.CreateTopicInput{Name: new("t")})
		n.Must(nil, err)
		n.Must(queues.CreateQueue(ctx, &awssqs.CreateQueueInput{QueueName: new("guarded")}))
		attach := func(arn string) []error {
			_, err := topics.Subscribe(ctx, &awssns.SubscribeInput{TopicArn: topic.TopicArn, Protocol: new("lambda"), Endpoint: &arn})
			body := strings.Replace(mappingBody("guarded", arn), account+":guarded", otherAccount+":guarded", 1)
			return []error{err, tenant.functionTarget(arn, placeholderRole), tenant.lambda(http.MethodPost, "", body)}
		}
		use := func() {
			n.Must(topics.Publish(ctx, &awssns.PublishInput{TopicArn: topic.TopicArn, Message: new("m")}))
			n.Must(queues.SendMessage(ctx, &awssqs.SendMessageInput{QueueUrl: new("guarded"), MessageBody: new("m")}))
			n.Must(buses.PutEvents(ctx, &eventbridge.PutEventsInput{Entries: []eventtypes.PutEventsRequestEntry{{Source: new("shop"), DetailType: new("o"), Detail: new("{}")}}}))
		}
		expectAttached := func(arn string, want bool) {
			n.T.Helper()
			for i, err := range attach(arn) {
				if (err == nil) != want {
					n.T.Errorf("%s, path %d: got %v, want success: %v", arn, i, err, want)
				}
			}
		}
		tenant.Expect(`POST /functions/`+otherAccount+`%2Fguarded/bind {"url":"http://127.0.0.1/"}`, "^403 ")
		n.Expect(`POST /functions/*/bind {"url":"http://127.0.0.1/{account}/{name}?token=secret"}`, "^200 ")
		expectAttached(tenantFunction, false)

		n.permitInvoke("Allow", "sns")
		tenant.setRunner(admintest.Statement("Allow", "*", "*"))
		tenant.permitInvoke("Allow", "sns")
		expectAttached(guardedFunction, false)
		expectAttached(tenantFunction+":own", false)
		expectAttached(tenantFunction, true)
		n.set("access", "open")
		n.set("access", "enforce")
		use()
		n.expectCalls(3)
		n.Expect("GET /metrics", `holdfast_lambda_running_calls{function="`+otherAccount+`/guarded"}`)
		n.Expect("GET /functions", `"url":"http://127.0.0.1/`+otherAccount+`/guarded\?token=secret"`)
		tenant.Expect("GET /functions", `"created":true`, `"entry":"\*"`, "!secret", `!"name":"other"`)
		tenant.Expect("GET /functions/"+otherAccount+"/guarded", "^200 .*role/runner", "!secret")
		tenant.Expect("GET /functions/"+account+"/guarded", "^403 ")
		tenant.Expect("GET /functions/"+account+"/guarded/environment", "^403 ")
		tenant.Expect("GET /flow", `"type":"function","account":"`+otherAccount, "!missing")

		n.commit(lambda.DeleteFunction{Key: function.Key{Account: otherAccount, Name: "guarded"}})
		n.set("purge-wait", "10s")
		use()
		time.Sleep(settleTime)
		if reached := n.lastCallee.Load(); !reached.Isolated {
			n.T.Errorf("got %+v, which reaches the entry of the cluster's account", reached)
		}
		n.Expect("GET /functions", `"state":"Enabled"`, `"stall":"no-url"`)
	})
}

func TestEnvironmentIsShownOnlyWithPermission(t *testing.T) {
	runDenyNode(t, "", raftfsm.StateVersion, func(n *denyNode) {
		n.putGuarded(func(f *function.Function) {
			f.Attributes = `{"Runtime":"go","Environment":{"Variables":{"KEY":"secret"}}}`
		})
		path := "GET /functions/" + account + "/guarded"
		n.Expect(path, "^200 ", "!secret")
		n.Expect(path+"/environment", `{"variables":{"KEY":"secret"}}`)
		n.User("reader", admintest.Statement("Allow", "holdfast:Read", "*")).Expect(path+"/environment", "^403 ")
		n.user("blind", admintest.Statement("Deny", "holdfast:Read", guardedFunction)).Expect("GET /functions", `!"guarded`, `"other"`)
	})
}
