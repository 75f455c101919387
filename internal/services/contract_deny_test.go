package services_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/eventbridge"
	eventtypes "github.com/aws/aws-sdk-go-v2/service/eventbridge/types"
	"github.com/aws/aws-sdk-go-v2/service/scheduler"
	schedulertypes "github.com/aws/aws-sdk-go-v2/service/scheduler/types"
	awssns "github.com/aws/aws-sdk-go-v2/service/sns"
	awssqs "github.com/aws/aws-sdk-go-v2/service/sqs"
	sqstypes "github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"holdfast.internal/cluster"
	"holdfast.internal/delivery"
	"holdfast.internal/httpapi"
	"holdfast.internal/internal/cluster/worker"
	"holdfast.internal/internal/pure/binding"
	"holdfast.internal/internal/services"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/testutil/admintest"
	"holdfast.internal/raftfsm"
)

// The resources of a denyNode. A queue "sink" is subscribed to the topic.
const (
	guardedQueue    = "arn:aws:sqs:us-east-1:" + account + ":guarded"
	guardedTopic    = "arn:aws:sns:us-east-1:" + account + ":guarded"
	guardedFunction = "arn:aws:lambda:us-east-1:" + account + ":function:guarded"
	absentQueue     = "arn:aws:sqs:us-east-1:" + account + ":absent"
	spareQueue      = "arn:aws:sqs:us-east-1:" + account + ":spare"
	placeholderRole = "arn:aws:iam::" + account + ":role/unused"
)

// deliveryPath is one way in which a service moves messages into or out of a queue or topic.
type deliveryPath struct {
	name              string
	guarded           string            // the ARN of the queue or topic whose policy has the Deny
	denied            string            // the Principal and Action of the Deny
	write             func(n *denyNode) // creates the path's resources, or updates them
	use               func(n *denyNode)
	arrived           func(n *denyNode) int // counts delivered messages; if nil, the guarded resource's messages are counted
	reported          []string              // patterns that the findings must match after a denied delivery
	sparedIfPredating bool                  // the Deny does not apply to resources written under state version 5, which ignored it
}

// functionPath is one way to attach a Lambda function. The Deny is in the caller's policy.
type functionPath struct {
	name   string
	attach func(n *denyNode, arn string) error
	use    func(n *denyNode)
}

// denyContract lists a service's paths on which a Deny must apply. The zero value declares that there are none.
type denyContract struct {
	deliveries []deliveryPath
	functions  []functionPath
}

func denyContracts() map[string]denyContract {
	return map[string]denyContract{
		"sqs":        {deliveries: queuePaths()},
		"sns":        {subscriptionPaths(), []functionPath{{"subscription", (*denyNode).subscribeFunction, (*denyNode).publish}}},
		"iam":        {},
		"sts":        {},
		"lambda":     {append(mappingPaths(), failureDestinationPaths()...), []functionPath{{"mapping", (*denyNode).createMapping, (*denyNode).send}, {"updated mapping", (*denyNode).moveMapping, (*denyNode).send}}},
		"cloudwatch": {deliveries: alarmPaths()},
		"logs":       {},
		"events": {
			slices.Concat(
				targetPaths("rule", "events", (*denyNode).patternRule, (*denyNode).putEvent), targetPaths("scheduled rule", "events", (*denyNode).scheduledRule, aMinute),
				boundTargetPaths("rule", "events", (*denyNode).patternRule, (*denyNode).putEvent), boundTargetPaths("scheduled rule", "events", (*denyNode).scheduledRule, aMinute),
			),
			[]functionPath{{"rule", func(n *denyNode, arn string) error { return n.patternRule(arn, "") }, (*denyNode).putEvent}},
		},
		"scheduler": {
			append(targetPaths("schedule", "scheduler", (*denyNode).schedule, aMinute), boundTargetPaths("schedule", "scheduler", (*denyNode).schedule, aMinute)...),
			[]functionPath{{"schedule", func(n *denyNode, arn string) error { return n.schedule(arn, "") }, aMinute}},
		},
		"pipes": {},
	}
}

// forEachDenyContract runs test for each service, and fails if a service has no entry in denyContracts.
func forEachDenyContract(t *testing.T, test func(*testing.T, denyContract)) {
	for _, s := range services.All() {
		t.Run(nameOf(s), func(t *testing.T) {
			c, declared := denyContracts()[nameOf(s)]
			if !declared {
				t.Fatal("denyContracts does not list the service's paths to queues, topics and functions")
			}
			test(t, c)
		})
	}
}

func TestContractExplicitDenyStopsEveryDelivery(t *testing.T) {
	forEachDenyContract(t, func(t *testing.T, c denyContract) {
		for _, p := range c.deliveries {
			runDenyNode(t, p.name, raftfsm.StateVersion, func(n *denyNode) {
				p.write(n)
				n.setPolicy(p.guarded, p.denied)
				n.expectDelivery(p, false)
				n.expectReported(p.reported...)
				n.setPolicy(p.guarded, "")
				n.expectDelivery(p, true)
			})
		}
	})
}

func TestContractExplicitDenyStopsEveryInvocation(t *testing.T) {
	forEachDenyContract(t, func(t *testing.T, c denyContract) {
		for _, p := range c.functions {
			runDenyNode(t, p.name, raftfsm.StateVersion, func(n *denyNode) {
				denied := n.user("denied", admintest.Statement("Deny", "lambda:InvokeFunction", guardedFunction))
				for _, arn := range []string{guardedFunction, guardedFunction + ":made-up", guardedFunction + ":$LATEST", strings.Replace(guardedFunction, "aws", "aws-cn", 1)} {
					if err := p.attach(denied, arn); err == nil || !strings.Contains(err.Error(), "explicit deny") {
						n.T.Errorf("%s: got %v, want an explicit deny", arn, err)
					}
				}
				for _, allowed := range []bool{false, true} {
					if allowed {
						n.Must(nil, p.attach(n.user("allowed"), guardedFunction+":made-up"))
					}
					p.use(n)
					time.Sleep(settleTime)
					if calls := n.calls.Load(); (calls > 0) != allowed {
						n.T.Errorf("allowed %v: got %d calls", allowed, calls)
					}
				}
			})
		}
	})
}

func denyService(service, action string) string {
	return `"Principal":{"Service":"` + service + `.amazonaws.com"},"Action":"` + action + `"`
}

func aMinute(*denyNode) { time.Sleep(time.Minute) }

func queuePaths() []deliveryPath {
	const denySend = `"Principal":"*","Action":"sqs:SendMessage"`
	fill := func(n *denyNode) {
		// Only a dead-letter queue can be the source of a move task.
		n.Must(n.SQS.CreateQueue(n.T.Context(), &awssqs.CreateQueueInput{QueueName: new("source"), Attributes: map[string]string{
			"RedrivePolicy": `{"deadLetterTargetArn":"` + spareQueue + `","maxReceiveCount":1}`,
		}}))
		n.sendTo("spare")
	}
	return []deliveryPath{
		{name: "move task", guarded: guardedQueue, denied: denySend, write: fill, reported: []string{"explicit deny"}, use: func(n *denyNode) {
			_, err := n.SQS.StartMessageMoveTask(n.T.Context(), &awssqs.StartMessageMoveTaskInput{SourceArn: new(spareQueue), DestinationArn: new(guardedQueue)})
			n.response = fmt.Sprint(err)
		}},
		{name: "redrive on the admin port", guarded: guardedQueue, denied: denySend, reported: []string{"explicit deny"}, write: func(n *denyNode) {
			fill(n)
			n.Node = n.user("admin").Node
		}, use: func(n *denyNode) {
			n.response = n.Expect("POST /queues/" + account + `/spare/redrive {"to":"` + guardedQueue + `"}`)
		}},
	}
}

func subscriptionPaths() []deliveryPath {
	denied := denyService("sns", "sqs:SendMessage")
	var subscription string
	return []deliveryPath{
		{
			name: "subscription", guarded: guardedQueue, denied: denied, use: (*denyNode).publish, reported: []string{"topic-kept-out", "deliveries-lost"},
			write: func(n *denyNode) { n.subscribe(guardedQueue, "") },
		},
		{
			name: "dead-letter queue", guarded: guardedQueue, denied: denied, use: (*denyNode).publish, reported: []string{"topic-kept-out", "deliveries-lost"},
			write: func(n *denyNode) { n.subscribe(absentQueue, guardedQueue) },
		},
		{
			name: "redrive", guarded: guardedQueue, denied: denied, reported: []string{`"failure":"denied`},
			write: func(n *denyNode) {
				subscription = n.subscribe(guardedQueue, spareQueue)
				n.whileGone(guardedQueue, n.publish)
			},
			use: func(n *denyNode) { n.redrive(subscription) },
		},
	}
}

// targetPaths returns the delivery paths of a rule or schedule. put sets its destination and dead-letter queue.
func targetPaths(name, service string, put func(n *denyNode, arn, deadLetterARN string) error, fire func(*denyNode)) []deliveryPath {
	path := func(what, guarded, arn, deadLetterARN string) deliveryPath {
		action := "sqs:SendMessage"
		if guarded == guardedTopic {
			action = "sns:Publish"
		}
		return deliveryPath{
			name: name + " " + what, guarded: guarded, denied: denyService(service, action), use: fire, sparedIfPredating: true,
			write: func(n *denyNode) { n.Must(nil, put(n, arn, deadLetterARN)) }, reported: []string{"target-denied", "deliveries-lost"},
		}
	}
	redrive := func(what, guarded string) deliveryPath {
		p := path(what, guarded, guarded, spareQueue)
		write := p.write
		p.write = func(n *denyNode) {
			n.whileGone(guarded, func() {
				write(n)
				fire(n)
			})
		}
		p.use, p.reported, p.sparedIfPredating = func(n *denyNode) { n.redrive(n.targetARN()) }, []string{`"failure":"denied`}, false
		return p
	}
	return []deliveryPath{
		path("to a queue", guardedQueue, guardedQueue, ""), path("to a topic", guardedTopic, guardedTopic, ""),
		path("to a dead-letter queue", guardedQueue, absentQueue, guardedQueue),
		redrive("redrive to a queue", guardedQueue), redrive("redrive to a topic", guardedTopic),
	}
}

func mappingPaths() (paths []deliveryPath) {
	for _, action := range []string{"sqs:ReceiveMessage", "sqs:DeleteMessage"} {
		paths = append(paths, deliveryPath{
			name: "mapping denied " + action, guarded: guardedQueue, denied: `"Principal":"*","Action":"` + action + `"`, use: (*denyNode).send,
			arrived: func(n *denyNode) int { return int(n.calls.Load()) }, reported: []string{"mapping-stalled"}, sparedIfPredating: true,
			write: func(n *denyNode) { n.Must(nil, n.createMapping(guardedFunction)) },
		})
	}
	return paths
}

func alarmPaths() []deliveryPath {
	return []deliveryPath{{
		name: "alarm action", guarded: guardedTopic, denied: denyService("cloudwatch", "sns:Publish"), sparedIfPredating: true,
		reported: []string{"alarm-denied", "AuthorizationError"},
		write: func(n *denyNode) {
			n.cloudWatch("PutMetricAlarm", `{"AlarmName":"a","Namespace":"N","MetricName":"M","Statistic":"Sum","Period":60,"EvaluationPeriods":1,`+
				`"Threshold":1,"ComparisonOperator":"GreaterThanThreshold","AlarmActions":["`+guardedTopic+`"]}`)
		},
		use: func(n *denyNode) {
			for _, state := range []string{"ALARM", "OK"} {
				n.cloudWatch("SetAlarmState", `{"AlarmName":"a","StateValue":"`+state+`","StateReason":"test"}`)
			}
			n.response = n.cloudWatch("DescribeAlarmHistory", `{"AlarmName":"a"}`)
		},
	}}
}

// settleTime is enough for a delivery, a redrive, or a mapping's transition and next check of its queue's policy.
const settleTime = 3 * time.Second

// denyNode is a node that enforces access policies, plus the principal that calls it. Its functions succeed if
// they have a URL.
type denyNode struct {
	*admintest.Node
	as         httpapi.Principal
	role       string                  // the RoleArn of the targets that it writes
	calls      *atomic.Int64           // invocations of all Lambda functions
	lastTrace  *atomic.Pointer[string] // trace header of the latest asynchronous invocation
	lastCallee *atomic.Pointer[binding.Callee]
	handler    *fakeHandler // serves throwingFunction
	machine    *raftfsm.Machine
	response   string // latest response, which may report a denial in addition to the findings
}

func runDenyNode(t *testing.T, name string, version uint32, test func(*denyNode)) {
	t.Run(name, func(t *testing.T) {
		n, all := &denyNode{as: httpapi.Principal{Account: account}, role: placeholderRole, calls: new(atomic.Int64), lastTrace: new(atomic.Pointer[string])}, services.All()
		n.handler = &fakeHandler{result: handlerError}
		n.lastCallee = new(atomic.Pointer[binding.Callee])
		for _, s := range all {
			for i, create := range s.Workers {
				s.Workers[i] = func(node worker.Node) worker.Worker { return create(n.withFakeFunctions(node)) }
			}
		}
		configure := func(c *cluster.Config) {
			c.Seed.Account, c.Seed.Access, c.Seed.VersionLimit = account, raftfsm.PoliciesEnforce, version
		}
		admintest.RunOf(t, all, configure, func(node *admintest.Node) {
			n.Node = node
			n.set("lambda", "guarded=http://127.0.0.1/guarded,guarded:own=http://127.0.0.1/own,other=http://127.0.0.1/other")
			for _, queue := range []string{"spare", "sink"} {
				n.create("arn:aws:sqs:us-east-1:" + account + ":" + queue)
			}
			n.create(guardedQueue)
			n.create(guardedTopic)
			test(n)
		})
	})
}

func (n *denyNode) withFakeFunctions(node worker.Node) worker.Node {
	n.machine = node.Machine
	node.CallEndpoint = func(_ context.Context, r delivery.Request) delivery.Result {
		n.lastCallee.Store(&r.Callee)
		switch missing := r.Channel == delivery.Function && !n.hasURL(r.Callee); {
		case missing && r.UnknownIsPermanent:
			return delivery.Result{Class: delivery.Permanent, Cause: delivery.NotConfigured}
		case missing:
			return delivery.Result{Class: delivery.Retryable, Cause: delivery.NotConfigured}
		case r.Callee.Name == throwingKey.Name:
			return n.handler.call(r)
		}
		n.lastTrace.Store(&r.TraceID)
		n.calls.Add(1)
		return delivery.Result{Class: delivery.Delivered, Status: http.StatusOK}
	}
	node.InvokeFunction = func(_ context.Context, in delivery.Invocation) delivery.InvokeResult {
		if !n.hasURL(in.Callee) {
			return delivery.InvokeResult{Outcome: delivery.NotReached}
		}
		n.calls.Add(1)
		return delivery.InvokeResult{Outcome: delivery.Succeeded}
	}
	return node
}

func (n *denyNode) hasURL(c binding.Callee) bool {
	_, ok := binding.Parse(n.machine.Settings().Delivery.Functions).Resolve(c.Query)
	return ok
}

func (n *denyNode) set(name, value string) {
	n.T.Helper()
	outcome, err := n.Broker.Node.Do(n.T.Context(), raftfsm.SetSetting{Name: name, Value: value})
	n.Must(nil, err)
	n.Must(nil, outcome.Err)
}

// user creates a user who may do anything that statements do not deny, and returns a denyNode that calls as that user.
func (n *denyNode) user(name string, statements ...string) *denyNode {
	n.T.Helper()
	as := *n
	as.Node = n.User(name, append(statements, admintest.Statement("Allow", "*", "*"))...)
	u := n.Broker.Node.Identities().User(account, name)
	as.as.UserID, as.as.KeyID = u.ID, u.Keys[0].ID
	return &as
}

func resourceName(arn string) *string { return new(arn[strings.LastIndexByte(arn, ':')+1:]) }

func (n *denyNode) create(arn string) {
	n.T.Helper()
	if arn == guardedTopic {
		n.Must(n.SNS.CreateTopic(n.T.Context(), &awssns.CreateTopicInput{Name: resourceName(arn)}))
		n.subscribe("arn:aws:sqs:us-east-1:"+account+":sink", "")
		return
	}
	n.Must(n.SQS.CreateQueue(n.T.Context(), &awssqs.CreateQueueInput{QueueName: resourceName(arn)}))
	n.setPolicy(arn, "")
}

func (n *denyNode) whileGone(arn string, f func()) {
	n.T.Helper()
	if arn == guardedTopic {
		n.Must(n.SNS.DeleteTopic(n.T.Context(), &awssns.DeleteTopicInput{TopicArn: &arn}))
	} else {
		n.Must(n.SQS.DeleteQueue(n.T.Context(), &awssqs.DeleteQueueInput{QueueUrl: resourceName(arn)}))
	}
	f()
	time.Sleep(settleTime)
	n.create(arn)
}

// setPolicy sets a policy that allows only SNS, because only subscriptions need an Allow. If denied is not empty, the
// policy also gets a Deny statement with those JSON members.
func (n *denyNode) setPolicy(arn, denied string) {
	n.T.Helper()
	action := "sqs:SendMessage"
	if arn == guardedTopic {
		action = "sns:Publish"
	}
	text := `{"Version":"2012-10-17","Statement":[{"Sid":"allow","Effect":"Allow","Resource":"` + arn + `",` + denyService("sns", action) + `}`
	if denied != "" {
		text += `,{"Sid":"deny","Effect":"Deny","Resource":"` + arn + `",` + denied + `}`
	}
	if text += "]}"; arn == guardedTopic {
		n.Must(n.SNS.SetTopicAttributes(n.T.Context(), &awssns.SetTopicAttributesInput{TopicArn: &arn, AttributeName: new("Policy"), AttributeValue: &text}))
		return
	}
	n.Must(n.SQS.SetQueueAttributes(n.T.Context(), &awssqs.SetQueueAttributesInput{QueueUrl: resourceName(arn), Attributes: map[string]string{"Policy": text}}))
}

// messages returns the number of messages in a queue or, for the guarded topic, in its subscribed queue.
func (n *denyNode) messages(arn string) int {
	n.T.Helper()
	if arn == guardedTopic {
		arn = "sink"
	}
	const name = sqstypes.QueueAttributeNameApproximateNumberOfMessages
	out, err := n.SQS.GetQueueAttributes(n.T.Context(), &awssqs.GetQueueAttributesInput{QueueUrl: resourceName(arn), AttributeNames: []sqstypes.QueueAttributeName{name}})
	n.Must(nil, err)
	count, err := strconv.Atoi(out.Attributes[string(name)])
	n.Must(nil, err)
	return count
}

func (n *denyNode) expectDelivery(p deliveryPath, want bool) {
	n.T.Helper()
	if p.arrived == nil {
		p.arrived = func(n *denyNode) int { return n.messages(p.guarded) }
	}
	before := p.arrived(n)
	p.use(n)
	time.Sleep(settleTime)
	if got := p.arrived(n) - before; (got > 0) != want {
		n.T.Fatalf("got %d deliveries, want any: %v", got, want)
	}
}

// expectReported matches patterns against the findings and the latest response. A leading "!" negates a pattern.
func (n *denyNode) expectReported(patterns ...string) {
	n.T.Helper()
	time.Sleep(time.Millisecond) // otherwise the previous health check's result would be reused
	got := n.response + n.Expect("GET /trouble?fresh=true&only=trouble&nodes=false")
	for _, pattern := range patterns {
		if text, negated := strings.CutPrefix(pattern, "!"); regexp.MustCompile(text).MatchString(got) == negated {
			n.T.Errorf("got %s, want %s", got, pattern)
		}
	}
}

func (n *denyNode) send() { n.sendTo("guarded") }

func (n *denyNode) sendTo(queue string) {
	n.T.Helper()
	n.Must(n.SQS.SendMessage(n.T.Context(), &awssqs.SendMessageInput{QueueUrl: &queue, MessageBody: new("m")}))
}

func (n *denyNode) publish() {
	n.T.Helper()
	n.Must(n.SNS.Publish(n.T.Context(), &awssns.PublishInput{TopicArn: new(guardedTopic), Message: new("m")}))
}

func (n *denyNode) putEvent() {
	n.T.Helper()
	entry := eventtypes.PutEventsRequestEntry{Source: new("shop"), DetailType: new("order"), Detail: new("{}")}
	n.Must(n.Events.PutEvents(n.T.Context(), &eventbridge.PutEventsInput{Entries: []eventtypes.PutEventsRequestEntry{entry}}))
}

func (n *denyNode) subscribe(queue, deadLetterARN string) (arn string) {
	n.T.Helper()
	in := &awssns.SubscribeInput{TopicArn: new(guardedTopic), Protocol: new("sqs"), Endpoint: &queue}
	if deadLetterARN != "" {
		in.Attributes = map[string]string{"RedrivePolicy": `{"deadLetterTargetArn":"` + deadLetterARN + `"}`}
	}
	out, err := n.SNS.Subscribe(n.T.Context(), in)
	n.Must(nil, err)
	return *out.SubscriptionArn
}

func (n *denyNode) subscribeFunction(arn string) error {
	_, err := awssns.NewFromConfig(n.SDKConfig(n.as)).Subscribe(n.T.Context(), &awssns.SubscribeInput{TopicArn: new(guardedTopic), Protocol: new("lambda"), Endpoint: &arn})
	return err
}

func (n *denyNode) patternRule(arn, deadLetterARN string) error {
	return n.rule(eventbridge.PutRuleInput{EventPattern: new(`{"source":["shop"]}`)}, arn, deadLetterARN)
}

func (n *denyNode) scheduledRule(arn, deadLetterARN string) error {
	return n.rule(eventbridge.PutRuleInput{ScheduleExpression: new("cron(* * * * ? *)")}, arn, deadLetterARN)
}

func (n *denyNode) rule(rule eventbridge.PutRuleInput, arn, deadLetterARN string) error {
	client, t := eventbridge.NewFromConfig(n.SDKConfig(n.as)), eventtypes.Target{Id: new("t"), Arn: &arn, RoleArn: &n.role}
	if rule.Name = new("source"); deadLetterARN != "" {
		t.DeadLetterConfig = &eventtypes.DeadLetterConfig{Arn: &deadLetterARN}
	}
	n.Must(client.PutRule(n.T.Context(), &rule))
	_, err := client.PutTargets(n.T.Context(), &eventbridge.PutTargetsInput{Rule: rule.Name, Targets: []eventtypes.Target{t}})
	return err
}

func (n *denyNode) schedule(arn, deadLetterARN string) error {
	client, t := scheduler.NewFromConfig(n.SDKConfig(n.as)), &schedulertypes.Target{Arn: &arn, RoleArn: &n.role, Input: new("{}")}
	if deadLetterARN != "" {
		t.DeadLetterConfig = &schedulertypes.DeadLetterConfig{Arn: &deadLetterARN}
	}
	name, expression, window := new("source"), new("cron(* * * * ? *)"), &schedulertypes.FlexibleTimeWindow{Mode: "OFF"}
	_, err := client.CreateSchedule(n.T.Context(), &scheduler.CreateScheduleInput{Name: name, ScheduleExpression: expression, FlexibleTimeWindow: window, Target: t})
	if err != nil && strings.Contains(err.Error(), "ConflictException") {
		_, err = client.UpdateSchedule(n.T.Context(), &scheduler.UpdateScheduleInput{Name: name, ScheduleExpression: expression, FlexibleTimeWindow: window, Target: t})
	}
	return err
}

// targetARN returns the subscription ARN that identifies the rule's or schedule's target in the admin API.
func (n *denyNode) targetARN() (arn string) {
	n.machine.View(func(v raftfsm.View) {
		key := targetKey(v, "source")
		arn = "arn:aws:sns:us-east-1:" + account + ":" + key.Topic.Name + ":" + key.ID.String()
	})
	return arn
}

func (n *denyNode) redrive(subscription string) {
	n.T.Helper()
	n.Expect("POST /subscriptions/"+subscription+"/redrive", "^200 ")
	time.Sleep(settleTime)
	n.response = n.Expect("GET /subscriptions/" + subscription + "/redrive")
}

// mapping returns the UUID of the only mapping, or "".
func (n *denyNode) mapping() (uuid string) {
	n.machine.View(func(v raftfsm.View) {
		for _, m := range lambda.Mappings(v) {
			uuid = m.UUID
		}
	})
	return uuid
}

func (n *denyNode) createMapping(arn string) error {
	return n.lambda(http.MethodPost, "", mappingBody("guarded", arn))
}

// moveMapping points the mapping at the function arn and enables it. It first creates a disabled one if needed.
func (n *denyNode) moveMapping(arn string) error {
	if n.mapping() == "" {
		n.Must(nil, n.lambda(http.MethodPost, "", mappingBody("guarded", "other", `"Enabled":false`)))
	}
	return n.lambda(http.MethodPut, "/"+n.mapping(), `{"FunctionName":"`+arn+`","Enabled":true}`)
}

func (n *denyNode) lambda(method, path, body string) error {
	defer time.Sleep(settleTime)
	_, err := n.request(method, mappingsPath+path, body, http.Header{"Content-Type": {"application/json"}})
	return err
}

func (n *denyNode) cloudWatch(action, body string) string {
	n.T.Helper()
	response, err := n.callCloudWatch(action, body)
	n.Must(nil, err)
	return response
}

func (n *denyNode) callCloudWatch(action, body string) (string, error) {
	return n.request(http.MethodPost, "/", body, http.Header{
		"Content-Type": {"application/x-amz-json-1.0"}, "X-Amz-Target": {"GraniteServiceVersion20100801." + action},
	})
}

// request sends a raw HTTP request, for services whose SDK is not a dependency of this module.
func (n *denyNode) request(method, path, body string, header http.Header) (string, error) {
	config := n.SDKConfig(n.as)
	r, err := http.NewRequestWithContext(n.T.Context(), method, *config.BaseEndpoint+path, strings.NewReader(body))
	n.Must(nil, err)
	r.Header = header
	response, err := config.HTTPClient.Do(r)
	n.Must(nil, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode >= http.StatusBadRequest {
		err = fmt.Errorf("status %d: %s", response.StatusCode, text)
	}
	return string(text), err
}
