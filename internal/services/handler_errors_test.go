package services_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	eventtypes "github.com/aws/aws-sdk-go-v2/service/eventbridge/types"
	awssns "github.com/aws/aws-sdk-go-v2/service/sns"
	snstypes "github.com/aws/aws-sdk-go-v2/service/sns/types"
	awssqs "github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/cluster"
	"holdfast.internal/delivery"
	"holdfast.internal/httpapi"
	"holdfast.internal/iam"
	"holdfast.internal/internal/raftfsm/function"
	"holdfast.internal/internal/raftfsm/loss"
	"holdfast.internal/internal/services"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

const (
	throwingFunction = "arn:aws:lambda:us-east-1:" + account + ":function:throws"
	sourceTopic      = "arn:aws:sns:us-east-1:" + account + ":source"
	thrown           = `{"errorMessage":"out of stock","errorType":"Error"}`
	allRetries       = 3*time.Minute + settleTime
)

var (
	throwingKey  = function.Key{Account: account, Name: "throws"}
	handlerError = delivery.Result{Class: delivery.Retryable, Cause: delivery.HandlerFailed, Status: http.StatusOK, Detail: "function error " + thrown}
	unreachable  = delivery.Result{Class: delivery.Retryable, Cause: delivery.Unreachable}
)

type fakeHandler struct {
	mu     sync.Mutex
	result delivery.Result
	calls  []time.Time
	last   delivery.Request
}

func (h *fakeHandler) call(r delivery.Request) delivery.Result {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.calls, h.last, *r.ErrorResponse = append(h.calls, time.Now()), r, []byte(thrown)
	return h.result
}

// respond sets the result of later calls. It returns the times of the calls so far, and clears them.
func (h *fakeHandler) respond(result delivery.Result) (calls []time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.result, calls, h.calls = result, h.calls, nil
	return calls
}

func (h *fakeHandler) lastRequest() delivery.Request {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.last
}

// failureRole creates a role that may send to every queue and topic of the account.
func failureRole() iam.Update {
	return iam.Update{Changes: []iam.Change{
		iam.CreateRole{Account: account, Role: "exec", Trust: `{"Statement":{"Effect":"Allow","Principal":{"Service":"lambda.amazonaws.com"},"Action":"sts:AssumeRole"}}`},
		iam.PutRolePolicy{Account: account, Role: "exec", Policy: "send", Document: `{"Statement":{"Effect":"Allow","Action":["sqs:SendMessage","sns:Publish"],"Resource":"*"}}`},
	}}
}

func putThrowingFunction(revision uint64, deadLetterARN string, config function.EventInvoke) lambda.PutFunction {
	return lambda.PutFunction{Function: function.Function{
		Key: throwingKey, RoleARN: "arn:aws:iam::" + account + ":role/exec", Timeout: 3 * time.Second, Revision: revision,
		DeadLetterARN: deadLetterARN, EventInvoke: &config,
		Policy: `{"Statement":{"Effect":"Allow","Action":"lambda:InvokeFunction","Resource":"` + throwingFunction +
			`","Principal":{"Service":["sns.amazonaws.com","events.amazonaws.com"]}}}`,
	}}
}

// defineThrowing creates or updates throwingFunction.
func (n *denyNode) defineThrowing(deadLetterARN string, config function.EventInvoke) {
	n.T.Helper()
	var revision uint64
	n.machine.View(func(v raftfsm.View) {
		if f := function.All(v).Find(throwingKey); f != nil {
			revision = f.Revision
		}
	})
	if revision == 0 {
		n.commit(failureRole())
	}
	n.commit(putThrowingFunction(revision, deadLetterARN, config))
}

// subscribeThrowing subscribes throwingFunction to a topic, and returns the subscription's ARN.
func (n *denyNode) subscribeThrowing(topic, deadLetterARN string) string {
	n.T.Helper()
	n.set("lambda", "throws=http://127.0.0.1/throws")
	if topic != guardedTopic {
		n.Must(n.SNS.CreateTopic(n.T.Context(), &awssns.CreateTopicInput{Name: resourceName(topic)}))
	}
	in := &awssns.SubscribeInput{TopicArn: &topic, Protocol: new("lambda"), Endpoint: new(throwingFunction)}
	if deadLetterARN != "" {
		in.Attributes = map[string]string{"RedrivePolicy": `{"deadLetterTargetArn":"` + deadLetterARN + `"}`}
	}
	out, err := n.SNS.Subscribe(n.T.Context(), in)
	n.Must(nil, err)
	return *out.SubscriptionArn
}

func (n *denyNode) publishToSource() (id string) {
	n.T.Helper()
	out, err := n.SNS.Publish(n.T.Context(), &awssns.PublishInput{TopicArn: new(sourceTopic), Message: new(strings.Repeat("order ", 200))})
	n.Must(nil, err)
	return *out.MessageId
}

func (n *denyNode) client() *ruleClient {
	return &ruleClient{t: n.T, account: account, events: n.Events, sqs: n.SQS}
}

// expectAccounted checks the calls since the last check, the pending deliveries, and the events lost to handler errors.
func (n *denyNode) expectAccounted(calls, pending int, lost uint64) {
	n.T.Helper()
	got := len(n.handler.respond(handlerError))
	n.machine.View(func(v raftfsm.View) {
		if drops := v.DropTotals(); got != calls || v.Topics().JobCount() != pending || drops[loss.HandlerFailed] != lost || drops.Lost() != lost {
			n.T.Errorf("got %d calls, %d pending and the drops %v; want %d, %d and %d lost", got, v.Topics().JobCount(), drops, calls, pending, lost)
		}
	})
}

func (n *denyNode) expectMessages(arn string, want int) {
	n.T.Helper()
	if got := n.messages(arn); got != want {
		n.T.Errorf("got %d messages in %s, want %d", got, arn, want)
	}
}

func expectParts(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("got %s, want it to contain %s", text, part)
		}
	}
}

func failureDestinationPaths() []deliveryPath {
	path := func(name, guarded, action string, define func(*denyNode)) deliveryPath {
		return deliveryPath{
			name: name, guarded: guarded, denied: `"Principal":"*","Action":"` + action + `"`, reported: []string{"deliveries-lost", "role may not send"},
			write: func(n *denyNode) {
				n.subscribeThrowing(sourceTopic, "")
				define(n)
			},
			use: func(n *denyNode) { n.publishToSource() },
		}
	}
	return []deliveryPath{
		path("function's OnFailure", guardedQueue, "sqs:SendMessage", func(n *denyNode) {
			n.defineThrowing("", function.EventInvoke{MaxRetries: new(0), OnFailure: guardedQueue})
		}),
		path("function's DeadLetterConfig", guardedTopic, "sns:Publish", func(n *denyNode) {
			n.defineThrowing(guardedTopic, function.EventInvoke{MaxRetries: new(0)})
		}),
	}
}

func TestHandlerErrorsReachTheFailureDestinations(t *testing.T) {
	runDenyNode(t, "subscription", raftfsm.StateVersion, func(n *denyNode) {
		subscription := n.subscribeThrowing(sourceTopic, spareQueue)
		n.defineThrowing(spareQueue, function.EventInvoke{OnFailure: guardedQueue})
		id := n.publishToSource()
		time.Sleep(settleTime)
		n.Expect("GET /jobs", `"attempts":1`, "out of stock")
		time.Sleep(allRetries)
		calls, last := n.handler.respond(handlerError), n.handler.lastRequest()
		if len(calls) != 3 || calls[1].Sub(calls[0]).Round(time.Second) != time.Minute || calls[2].Sub(calls[1]).Round(time.Second) != 2*time.Minute {
			n.T.Fatalf("got calls at %v, want three, after one and two minutes", calls)
		}
		n.redrive(subscription) // the function's dead letter is not the subscription's
		time.Sleep(settleTime)
		n.expectAccounted(0, 0, 0)

		event, _ := json.Marshal(json.RawMessage(last.Body))
		expectParts(n.T, *n.client().wantOne("guarded").Body, `{"version":"1.0","timestamp":"20`,
			`"requestContext":{"requestId":"`+id+`","functionArn":"`+throwingFunction+`:$LATEST","condition":"RetriesExhausted","approximateInvokeCount":3}`,
			`"requestPayload":`+string(event[:200]),
			`"responseContext":{"statusCode":200,"executedVersion":"$LATEST","functionError":"Unhandled"},"responsePayload":`+thrown+"}")
		letter, attributes := n.client().wantOne("spare"), map[string]string{}
		for name, a := range letter.MessageAttributes {
			attributes[name] = *a.DataType + " " + *a.StringValue
		}
		if want := "map[ErrorCode:Number 200 ErrorMessage:String out of stock RequestID:String " + id + "]"; fmt.Sprint(attributes) != want || *letter.Body != string(last.Body) {
			n.T.Errorf("got %s with %v, want the event with %s", *letter.Body, attributes, want)
		}
	})
	runDenyNode(t, "rule whose maximum age ends before the last retry", raftfsm.StateVersion, func(n *denyNode) {
		n.set("lambda", "throws=http://127.0.0.1/throws")
		n.defineThrowing("", function.EventInvoke{OnFailure: guardedTopic})
		c := n.client()
		c.putRuleOn("default", "r", eventtypes.Target{Arn: new(throwingFunction), RetryPolicy: &eventtypes.RetryPolicy{
			MaximumRetryAttempts: new(int32(0)), MaximumEventAgeInSeconds: new(int32(120)),
		}})
		id := c.putEvent("{}")
		time.Sleep(allRetries)
		n.expectAccounted(2, 0, 0)
		expectParts(n.T, *c.wantOne("sink").Body, guardedTopic, "EventAgeExceeded", id)
	})
	runDenyNode(t, "schedule", raftfsm.StateVersion, func(n *denyNode) {
		n.set("lambda", "throws=http://127.0.0.1/throws")
		n.defineThrowing(guardedQueue, function.EventInvoke{MaxRetries: new(0)})
		n.Must(nil, n.schedule(throwingFunction, spareQueue))
		time.Sleep(time.Minute + settleTime)
		n.expectAccounted(max(1, n.messages(guardedQueue)), 0, 0)
		n.expectMessages(spareQueue, 0)
	})
	runDenyNode(t, "maximum age of a function that is down", raftfsm.StateVersion, func(n *denyNode) {
		n.subscribeThrowing(sourceTopic, "")
		n.defineThrowing("", function.EventInvoke{MaxAgeSeconds: new(60), OnFailure: guardedQueue})
		n.handler.respond(unreachable)
		n.publishToSource()
		time.Sleep(allRetries)
		expectParts(n.T, *n.client().wantOne("guarded").Body, `"condition":"EventAgeExceeded","approximateInvokeCount":0}`)
	})
}

func TestHandlerErrorsWithoutAUsableDestination(t *testing.T) {
	queue := func(name string, attributes map[string]string) func(*denyNode) string {
		return func(n *denyNode) string { return n.client().createQueue(name, attributes) }
	}
	for reason, destination := range map[string]func(*denyNode) string{
		"set a RedrivePolicy": func(*denyNode) string { return "" },
		"does not exist":      func(*denyNode) string { return absentQueue },
		"is FIFO":             queue("q.fifo", map[string]string{"FifoQueue": "true"}),
		"role may not send": func(n *denyNode) string {
			n.commit(iam.Update{Changes: []iam.Change{iam.AttachRolePolicy{Account: account, Role: "exec", Policy: "AWSDenyAll"}}})
			return guardedQueue
		},
	} {
		runDenyNode(t, reason, raftfsm.StateVersion, func(n *denyNode) {
			subscription := n.subscribeThrowing(sourceTopic, "")
			n.defineThrowing("", function.EventInvoke{})
			n.defineThrowing("", function.EventInvoke{MaxRetries: new(0), OnFailure: destination(n)})
			n.publishToSource()
			time.Sleep(settleTime)
			n.expectAccounted(1, 0, 1)
			n.expectReported("deliveries-lost", "handler threw", reason)
			n.Expect("GET /metrics", `dropped_messages_total{cause="handler-failed"} 1`)

			n.Must(n.SNS.SetSubscriptionAttributes(n.T.Context(), &awssns.SetSubscriptionAttributesInput{
				SubscriptionArn: &subscription, AttributeName: new("RedrivePolicy"), AttributeValue: new(`{"deadLetterTargetArn":"` + spareQueue + `"}`),
			}))
			n.publishToSource()
			time.Sleep(settleTime)
			n.expectAccounted(1, 0, 1)
			n.expectMessages(spareQueue, 1)
		})
	}
}

func TestFailureDestinationTakesAnEventOfAnySize(t *testing.T) {
	runDenyNode(t, "", raftfsm.StateVersion, func(n *denyNode) {
		n.subscribeThrowing(sourceTopic, "")
		n.defineThrowing("", function.EventInvoke{})
		n.defineThrowing("", function.EventInvoke{MaxRetries: new(0), OnFailure: n.client().createQueue("small", map[string]string{"MaximumMessageSize": "1024"})})
		n.publishToSource()
		time.Sleep(settleTime)
		expectParts(n.T, *n.client().wantOne("small").Body, `"condition":"RetriesExhausted"`)

		text := strings.Repeat(`"`, sns.MaxLargeMessageSize)
		n.Must(n.SNS.SetTopicAttributes(n.T.Context(), &awssns.SetTopicAttributesInput{
			TopicArn: new(sourceTopic), AttributeName: new("MaximumMessageSize"), AttributeValue: new(fmt.Sprint(len(text))),
		}))
		n.Must(n.SNS.Publish(n.T.Context(), &awssns.PublishInput{TopicArn: new(sourceTopic), Message: &text}))
		time.Sleep(settleTime)
		if got := *n.client().wantOne("small").Body; got != text {
			n.T.Errorf("got %d bytes, want the message as it was published", len(got))
		}

		attributes := map[string]snstypes.MessageAttributeValue{}
		for i := range sns.MaxQueueAttributes + 1 {
			attributes[fmt.Sprint("a", i)] = snstypes.MessageAttributeValue{DataType: new("String"), StringValue: new("v")}
		}
		n.Must(n.SNS.Publish(n.T.Context(), &awssns.PublishInput{TopicArn: new(sourceTopic), Message: new(text[1000:]), MessageAttributes: attributes}))
		time.Sleep(settleTime)
		expectParts(n.T, *n.client().wantOne("small").Body, `"a10" : {`)
		n.expectAccounted(3, 0, 0)
	})
}

func TestFailureMessagesObeyTheQuotasOfAnotherAccount(t *testing.T) {
	for name, quotas := range map[string]iam.StorageQuotas{"account": {Messages: 1}, "queue": {QueueMessages: 1}} {
		runDenyNode(t, name, raftfsm.StateVersion, func(n *denyNode) {
			n.set("access", "open")
			n.commit(iam.Update{Changes: []iam.Change{iam.CreateAccount{ID: otherAccount}}})
			other, full := awssqs.NewFromConfig(n.SDKConfig(httpapi.Principal{Account: otherAccount})), new("full")
			n.Must(other.CreateQueue(n.T.Context(), &awssqs.CreateQueueInput{QueueName: full}))
			for range 1010 { // further over the quota than accepted work may go
				n.Must(other.SendMessage(n.T.Context(), &awssqs.SendMessageInput{QueueUrl: full, MessageBody: new("m")}))
			}
			n.subscribeThrowing(sourceTopic, spareQueue)
			n.defineThrowing("", function.EventInvoke{MaxRetries: new(0), OnFailure: "arn:aws:sqs:us-east-1:" + otherAccount + ":full"})
			n.publishToSource()
			time.Sleep(settleTime)
			n.expectMessages(spareQueue, 0)
			n.commit(iam.Update{Changes: []iam.Change{iam.SetStorageQuotas{ID: otherAccount, Quotas: quotas}}})
			n.publishToSource()
			time.Sleep(settleTime)
			n.expectMessages(spareQueue, 1)
		})
	}
}

func TestHandlerErrorsOfAFunctionThatWasNotCreated(t *testing.T) {
	runDenyNode(t, "", raftfsm.StateVersion, func(n *denyNode) {
		subscription := n.subscribeThrowing(sourceTopic, spareQueue)
		for range 20 {
			n.publishToSource()
		}
		time.Sleep(time.Second)
		n.Expect("GET /metrics", `breakers\w* 0\n`)
		time.Sleep(allRetries)
		n.expectAccounted(60, 0, 0)
		n.expectMessages(spareQueue, 20)
		n.redrive(subscription)
		time.Sleep(allRetries)
		n.expectAccounted(60, 0, 0)
		n.expectMessages(spareQueue, 20)
	})
}

func TestHandlerErrorCountsAsDeliveredBeforeVersion6(t *testing.T) {
	runDenyNode(t, "", 5, func(n *denyNode) {
		n.subscribeThrowing(sourceTopic, spareQueue)
		n.publishToSource()
		time.Sleep(allRetries)
		n.expectAccounted(1, 0, 0)
		n.expectMessages(spareQueue, 0)
	})
}

func TestOtherFailuresDoNotUseUpHandlerRetries(t *testing.T) {
	runDenyNode(t, "subscription", raftfsm.StateVersion, func(n *denyNode) {
		n.subscribeThrowing(sourceTopic, "")
		n.handler.respond(unreachable)
		n.publishToSource()
		time.Sleep(time.Minute)
		n.handler.respond(handlerError)
		time.Sleep(allRetries + time.Minute)
		n.expectAccounted(3, 0, 1)
	})
}

func TestFunctionChangedBetweenHandlerErrors(t *testing.T) {
	start := func(n *denyNode) {
		n.subscribeThrowing(sourceTopic, spareQueue)
		n.defineThrowing("", function.EventInvoke{OnFailure: absentQueue})
		n.publishToSource()
		time.Sleep(settleTime)
	}
	runDenyNode(t, "fewer retries and another destination", raftfsm.StateVersion, func(n *denyNode) {
		start(n)
		n.defineThrowing("", function.EventInvoke{MaxRetries: new(0), OnFailure: guardedQueue})
		time.Sleep(allRetries)
		n.expectAccounted(1, 0, 0)
		expectParts(n.T, *n.client().wantOne("guarded").Body, `"condition":"RetriesExhausted","approximateInvokeCount":1}`)
	})
	runDenyNode(t, "deleted", raftfsm.StateVersion, func(n *denyNode) {
		start(n)
		n.commit(lambda.DeleteFunction{Key: throwingKey})
		time.Sleep(allRetries)
		n.expectAccounted(3, 0, 0)
		n.expectMessages(spareQueue, 1)
	})
}

func TestFullTopicAcceptsAFailedEvent(t *testing.T) {
	runDenyNode(t, "subscription", raftfsm.StateVersion, func(n *denyNode) {
		n.subscribeThrowing(sourceTopic, "")
		n.defineThrowing(guardedTopic, function.EventInvoke{MaxRetries: new(0)})
		for range 101 { // further over the quota than accepted work may go
			entries := slices.Repeat([]sns.PublishEntry{{Size: 1}}, 10)
			content := sns.AppendMessage(nil, &sns.Message{TopicARN: guardedTopic, Text: []byte("m")})
			outcome, err := n.Broker.Node.Do(n.T.Context(), sns.PublishBatch{Topic: sns.TopicKey{Account: account, Name: "guarded"}, Entries: entries}, slices.Repeat([][]byte{content}, 10)...)
			n.Must(nil, cmp.Or(err, outcome.Err))
		}
		n.commit(iam.Update{Changes: []iam.Change{iam.SetStorageQuotas{ID: account, Quotas: iam.StorageQuotas{QueueMessages: 1}}}})
		n.publish() // the topic notices that the queue is full
		n.publishToSource()
		time.Sleep(settleTime)
		n.expectAccounted(1, 0, 0)
		n.expectMessages(guardedTopic, 1012)
	})
}

func TestFailureMessageGoesToNoFailureTopicAgain(t *testing.T) {
	runDenyNode(t, "cycle of two topics", raftfsm.StateVersion, func(n *denyNode) {
		n.subscribeThrowing(sourceTopic, "")
		n.subscribeThrowing(guardedTopic, "")
		n.defineThrowing(sourceTopic, function.EventInvoke{MaxRetries: new(0), OnFailure: guardedTopic})
		n.publishToSource()
		time.Sleep(settleTime)
		n.expectAccounted(3, 0, 2)
		n.expectMessages(guardedTopic, 1)
		n.expectReported("deliveries-lost", "itself a failure message")

		n.defineThrowing(spareQueue, function.EventInvoke{MaxRetries: new(0), OnFailure: guardedTopic})
		n.publishToSource()
		time.Sleep(settleTime)
		n.expectAccounted(2, 0, 2)
		n.expectMessages(spareQueue, 2)
	})
}

func TestThrowingHandlerYieldsOneRecordAcrossAFailover(t *testing.T) {
	var calls atomic.Int32
	handler := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		calls.Add(1)
		io.WriteString(w, thrown)
	}))
	defer handler.Close()
	members := startCluster(t, services.All(), func(c *cluster.Config) { c.Seed.Minute = time.Second })
	c := members[0].ruleClient()
	members[0].apply(raftfsm.SetSetting{Name: "lambda", Value: "throws=" + handler.URL})
	members[0].apply(failureRole())
	members[0].apply(putThrowingFunction(0, "", function.EventInvoke{OnFailure: c.createQueue("failed", nil)}))
	c.putRuleOn("default", "r", eventtypes.Target{Arn: new(throwingFunction)})
	id := c.putEvent("{}")

	var leader int
	await(t, "the second handler error", func() (failed bool) {
		if leader = slices.IndexFunc(members, func(m *member) bool { return m.node.Status().Role == "leader" }); leader >= 0 {
			members[leader].node.View(func(v raftfsm.View) {
				jobs := v.Topics().Jobs(v.Now(), sns.JobQuery{Limit: 1}, nil).Jobs
				failed = len(jobs) == 1 && jobs[0].HandlerErrors == 2
			})
		}
		return failed
	})
	testenv.Must(t, members[leader].node.Close())
	survivor := members[(leader+1)%3]
	expectParts(t, *survivor.ruleClient().awaitOne("failed").Body, id, `"approximateInvokeCount":3}`, thrown)
	survivor.node.View(func(v raftfsm.View) {
		if pending := v.Topics().JobCount(); calls.Load() != 3 || pending != 0 {
			t.Errorf("got %d calls and %d pending deliveries, want 3 and 0", calls.Load(), pending)
		}
	})
}
