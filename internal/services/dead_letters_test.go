package services_test

import (
	"cmp"
	"context"
	"crypto/md5"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/eventbridge"
	eventtypes "github.com/aws/aws-sdk-go-v2/service/eventbridge/types"
	"github.com/aws/aws-sdk-go-v2/service/scheduler"
	schedulertypes "github.com/aws/aws-sdk-go-v2/service/scheduler/types"
	awssns "github.com/aws/aws-sdk-go-v2/service/sns"
	awssqs "github.com/aws/aws-sdk-go-v2/service/sqs"
	sqstypes "github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"holdfast.internal/delivery"
	"holdfast.internal/iam"
	"holdfast.internal/internal/cluster/snsworker"
	"holdfast.internal/internal/cluster/worker"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/loss"
	"holdfast.internal/internal/services/eventbridge/timerworker"
	"holdfast.internal/internal/testutil/testbroker"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

// ruleClient manages rules and queues of one account through the SDK. A rule has one target,
// and matches every event of its bus.
type ruleClient struct {
	t       *testing.T
	account string
	events  *eventbridge.Client
	sqs     *awssqs.Client
}

func (c *ruleClient) ok(_ any, err error) {
	c.t.Helper()
	testenv.Must(c.t, err)
}

func (c *ruleClient) arn(service, resource string) string {
	return "arn:aws:" + service + ":us-east-1:" + c.account + ":" + resource
}

func (c *ruleClient) url(queue string) *string {
	return new("http://holdfast.invalid/" + c.account + "/" + queue)
}

func (c *ruleClient) createQueue(name string, attributes map[string]string) (arn string) {
	c.t.Helper()
	c.ok(c.sqs.CreateQueue(c.t.Context(), &awssqs.CreateQueueInput{QueueName: &name, Attributes: attributes}))
	return c.arn("sqs", name)
}

// putRule gives a rule of the default bus a target whose dead-letter queue is "dead".
func (c *ruleClient) putRule(name, destination string, t eventtypes.Target) {
	c.t.Helper()
	t.Arn, t.DeadLetterConfig = &destination, &eventtypes.DeadLetterConfig{Arn: new(c.arn("sqs", "dead"))}
	c.putRuleOn("default", name, t)
}

func (c *ruleClient) putRuleOn(bus, name string, t eventtypes.Target) {
	c.t.Helper()
	t.Id = new("t")
	c.ok(c.events.PutRule(c.t.Context(), &eventbridge.PutRuleInput{EventBusName: &bus, Name: &name, EventPattern: new(`{"source":["shop"]}`)}))
	out, err := c.events.PutTargets(c.t.Context(), &eventbridge.PutTargetsInput{EventBusName: &bus, Rule: &name, Targets: []eventtypes.Target{t}})
	if testenv.Must(c.t, err); out.FailedEntryCount != 0 {
		c.t.Fatalf("PutTargets: %s", *out.FailedEntries[0].ErrorMessage)
	}
}

func (c *ruleClient) putEvent(detail string) (id string) {
	c.t.Helper()
	entry := eventtypes.PutEventsRequestEntry{Source: new("shop"), DetailType: new("order"), Detail: &detail}
	out, err := c.events.PutEvents(c.t.Context(), &eventbridge.PutEventsInput{Entries: []eventtypes.PutEventsRequestEntry{entry}})
	if testenv.Must(c.t, err); out.FailedEntryCount != 0 {
		c.t.Fatalf("PutEvents: %s", *out.Entries[0].ErrorMessage)
	}
	return *out.Entries[0].EventId
}

func (c *ruleClient) receive(queue string) []sqstypes.Message {
	c.t.Helper()
	out, err := c.sqs.ReceiveMessage(c.t.Context(), &awssqs.ReceiveMessageInput{
		QueueUrl: c.url(queue), MaxNumberOfMessages: 10, MessageAttributeNames: []string{"All"},
		MessageSystemAttributeNames: []sqstypes.MessageSystemAttributeName{"All"},
	})
	testenv.Must(c.t, err)
	return out.Messages
}

// drain receives and deletes all messages of a queue.
func (c *ruleClient) drain(queue string) (all []sqstypes.Message) {
	c.t.Helper()
	for batch := c.receive(queue); len(batch) > 0; batch = c.receive(queue) {
		for _, m := range batch {
			c.ok(c.sqs.DeleteMessage(c.t.Context(), &awssqs.DeleteMessageInput{QueueUrl: c.url(queue), ReceiptHandle: m.ReceiptHandle}))
		}
		all = append(all, batch...)
	}
	return all
}

// wantOne receives the only visible message of a queue.
func (c *ruleClient) wantOne(queue string) sqstypes.Message {
	c.t.Helper()
	got := c.receive(queue)
	if len(got) != 1 {
		c.t.Fatalf("got %d messages in %s, want 1", len(got), queue)
	}
	return got[0]
}

// wantAttributes checks all message attributes, and their MD5 digest as the SQS developer guide defines it.
func (c *ruleClient) wantAttributes(m sqstypes.Message, want map[string]string) {
	c.t.Helper()
	got, encoded := map[string]string{}, []byte(nil)
	for _, name := range slices.Sorted(maps.Keys(m.MessageAttributes)) {
		got[name] = *m.MessageAttributes[name].StringValue
		encoded = append(binary.BigEndian.AppendUint32(encoded, uint32(len(name))), name+"\x00\x00\x00\x06String\x01"...)
		encoded = append(binary.BigEndian.AppendUint32(encoded, uint32(len(got[name]))), got[name]...)
	}
	if !maps.Equal(got, want) {
		c.t.Fatalf("got the attributes %v, want %v", got, want)
	}
	if digest := fmt.Sprintf("%x", md5.Sum(encoded)); len(want) > 0 && *m.MD5OfMessageAttributes != digest {
		c.t.Errorf("got MD5OfMessageAttributes %s, want %s", *m.MD5OfMessageAttributes, digest)
	}
}

// targetKey finds the target of the rule or schedule with that name.
func targetKey(v raftfsm.View, name string) sns.SubscriptionKey {
	for key, t := range v.Topics().Targets(sns.SubscriptionKey{}) {
		if strings.HasSuffix(t.SourceARN, "/"+name) {
			return key
		}
	}
	return sns.SubscriptionKey{}
}

// targetBroker is a broker in virtual time, with the queue "dead" and the function f.
type targetBroker struct {
	ruleClient
	*testbroker.Broker
	newTerm chan struct{} // restarts the delivery worker, as a failover does

	redriveRecords atomic.Int64 // number of records proposed by redrive steps

	mu     sync.Mutex
	status int // HTTP status that the function returns
	calls  []functionCall
}

type functionCall struct {
	at   time.Time
	body string
}

func withTargets(t *testing.T, test func(b *targetBroker)) {
	synctest.Test(t, func(t *testing.T) {
		b := &targetBroker{newTerm: make(chan struct{}), status: 500}
		workers := append(snsworker.All(), timerworker.For(target.Scheduler), timerworker.For(target.Events))
		deliveries, redrives := workers[0], workers[1]
		workers[1] = func(node worker.Node) worker.Worker {
			propose := node.ProposeWithBodies
			node.ProposeWithBodies = func(ctx context.Context, c raftfsm.Command, bodies [][]byte) (raftfsm.Outcome, error) {
				b.redriveRecords.Add(int64(len(bodies)))
				return propose(ctx, c, bodies)
			}
			return redrives(node)
		}
		workers[0] = func(node worker.Node) worker.Worker {
			node.CallEndpoint = b.call
			return terms{deliveries(node), b.newTerm}
		}
		var err error
		b.Broker, err = testbroker.Start(workers...)
		testenv.Must(t, err)
		defer b.Close()
		b.ruleClient = ruleClient{t: t, account: b.Machine.Settings().Account, events: b.Events, sqs: b.SQS}
		b.createQueue("dead", nil)
		b.apply(raftfsm.SetSetting{Name: "lambda", Value: "f=http://127.0.0.1/f"})
		test(b)
	})
}

// terms wraps a worker, and restarts it as if in a new Raft term whenever next receives a value.
type terms struct {
	worker.Worker
	next <-chan struct{}
}

func (w terms) Serve(ctx context.Context) {
	for ctx.Err() == nil {
		term, end := context.WithCancel(ctx)
		go func() {
			defer end()
			select {
			case <-w.next:
			case <-term.Done():
			}
		}()
		w.Worker.Serve(term)
	}
}

func (b *targetBroker) call(_ context.Context, r delivery.Request) delivery.Result {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.calls = append(b.calls, functionCall{time.Now(), string(r.Body)})
	classes := map[int]delivery.Class{2: delivery.Delivered, 4: delivery.Permanent, 5: delivery.Retryable}
	return delivery.Result{Class: classes[b.status/100], Status: b.status}
}

// respond sets the HTTP status that the function returns. It returns the calls so far and clears them.
func (b *targetBroker) respond(status int) (calls []functionCall) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.status, calls, b.calls = status, b.calls, nil
	return calls
}

func (b *targetBroker) apply(c raftfsm.Command) {
	b.t.Helper()
	outcome, err := b.Machine.Execute(c)
	testenv.Must(b.t, cmp.Or(err, outcome.Err))
}

func (b *targetBroker) setQuotas(quotas iam.StorageQuotas) {
	b.t.Helper()
	b.apply(iam.Update{Changes: []iam.Change{iam.SetStorageQuotas{ID: b.account, Quotas: quotas}}})
}

func (b *targetBroker) key(name string) (key sns.SubscriptionKey) {
	b.Machine.View(func(v raftfsm.View) { key = targetKey(v, name) })
	return key
}

func (b *targetBroker) progress(name string) (p sns.RedriveProgress) {
	b.Machine.View(func(v raftfsm.View) {
		d, _ := v.Topics().Deliveries(v.Now(), targetKey(v, name))
		p = d.Redrive
	})
	p.StartedAt = 0
	return p
}

// redrive redrives the dead letters of a rule's or schedule's target, and checks the final progress.
func (b *targetBroker) redrive(name string, want sns.RedriveProgress) {
	b.t.Helper()
	b.apply(sns.StartRedrive{Subscription: b.key(name)})
	time.Sleep(time.Second)
	if got := b.progress(name); got != want {
		b.t.Fatalf("got the redrive %+v, want %+v", got, want)
	}
}

func (b *targetBroker) admit(queue string, rules ...string) {
	b.t.Helper()
	for i := range rules {
		rules[i] = b.arn("events", "rule/"+rules[i])
	}
	list, _ := json.Marshal(rules)
	policy := `{"Statement":{"Effect":"Allow","Principal":{"Service":"events.amazonaws.com"},"Action":"sqs:SendMessage",` +
		`"Resource":"` + b.arn("sqs", queue) + `","Condition":{"ArnEquals":{"aws:SourceArn":` + string(list) + `}}}}`
	b.ok(b.SQS.SetQueueAttributes(b.t.Context(), &awssqs.SetQueueAttributesInput{QueueUrl: b.url(queue), Attributes: map[string]string{"Policy": policy}}))
}

// scheduleInAMinute creates the schedule "s", whose dead-letter queue is "dead".
func (b *targetBroker) scheduleInAMinute(destination, input string) {
	b.t.Helper()
	b.ok(b.Scheduler.CreateSchedule(b.t.Context(), &scheduler.CreateScheduleInput{
		Name: new("s"), ScheduleExpression: new(time.Now().UTC().Add(time.Minute).Format("at(2006-01-02T15:04:05)")),
		FlexibleTimeWindow: &schedulertypes.FlexibleTimeWindow{Mode: "OFF"},
		Target: &schedulertypes.Target{
			Arn: &destination, RoleArn: new("arn:aws:iam::" + b.account + ":role/r"), Input: &input,
			DeadLetterConfig: &schedulertypes.DeadLetterConfig{Arn: new(b.arn("sqs", "dead"))},
		},
	}))
}

// ruleFailure returns the expected attributes of a rule's dead letter. more adds alternating names and values.
func (c *ruleClient) ruleFailure(rule, destination, code, message string, more ...string) map[string]string {
	attributes := map[string]string{"RULE_ARN": c.arn("events", "rule/"+rule), "TARGET_ARN": destination, "ERROR_CODE": code, "ERROR_MESSAGE": message}
	for pair := range slices.Chunk(more, 2) {
		attributes[pair[0]] = pair[1]
	}
	return attributes
}

func TestDeniedRuleIsDeadLetteredAndRedrivenToItsTargetOnly(t *testing.T) {
	withTargets(t, func(b *targetBroker) {
		queue := b.createQueue("q", nil)
		b.admit("q", "allowed")
		b.admit("dead", "other") // access to a dead-letter queue is checked when it is configured, not on delivery
		b.putRule("allowed", queue, eventtypes.Target{})
		b.putRule("denied", queue, eventtypes.Target{})
		b.putRule("role", queue, eventtypes.Target{RoleArn: new("arn:aws:iam::" + b.account + ":role/r")})
		b.putEvent(`{}`)
		delivered := b.drain("q")
		if len(delivered) != 2 {
			b.t.Fatalf("got %d messages, want those of the allowed rule and the one with a role", len(delivered))
		}

		b.redrive("denied", sns.RedriveProgress{Skipped: 1, Failure: sns.QueueDenied})
		letter := b.wantOne("dead")
		b.wantAttributes(letter, b.ruleFailure("denied", queue, "NO_PERMISSIONS", "denied by the queue's policy"))

		b.admit("q", "allowed", "denied")
		b.redrive("denied", sns.RedriveProgress{Skipped: 1}) // the dead letter is in flight
		time.Sleep(time.Minute)
		b.redrive("allowed", sns.RedriveProgress{Foreign: 1})
		b.redrive("denied", sns.RedriveProgress{Moved: 1})
		redriven := b.wantOne("q")
		b.wantAttributes(redriven, nil)
		if *letter.Body != *delivered[0].Body || *redriven.Body != *letter.Body || len(b.drain("dead")) != 0 {
			b.t.Errorf("got %s as the dead letter and %s after the redrive, want %s", *letter.Body, *redriven.Body, *delivered[0].Body)
		}
	})
}

func TestRedriveReachesEveryKindOfDestination(t *testing.T) {
	const events = 25 // more than one redrive step handles
	withTargets(t, func(b *targetBroker) {
		ctx, same := b.t.Context(), new(`"same"`)
		createDestinations := func() {
			b.createQueue("q.fifo", map[string]string{"FifoQueue": "true", "ContentBasedDeduplication": "true"})
			b.ok(b.SNS.CreateTopic(ctx, &awssns.CreateTopicInput{Name: new("topic")}))
			b.ok(b.Events.CreateEventBus(ctx, &eventbridge.CreateEventBusInput{Name: new("other")}))
		}
		createDestinations()
		b.putRule("fifo", b.arn("sqs", "q.fifo"), eventtypes.Target{Input: same, SqsParameters: &eventtypes.SqsParameters{MessageGroupId: new("g")}})
		b.putRule("topic", b.arn("sns", "topic"), eventtypes.Target{Input: same})
		b.putRule("bus", b.arn("events", "event-bus/other"), eventtypes.Target{RoleArn: new("arn:aws:iam::" + b.account + ":role/r")})
		b.putRule("function", b.arn("lambda", "function:f"), eventtypes.Target{Input: same})
		b.ok(b.SQS.DeleteQueue(ctx, &awssqs.DeleteQueueInput{QueueUrl: b.url("q.fifo")}))
		b.ok(b.SNS.DeleteTopic(ctx, &awssns.DeleteTopicInput{TopicArn: new(b.arn("sns", "topic"))}))
		b.ok(b.Events.DeleteEventBus(ctx, &eventbridge.DeleteEventBusInput{Name: new("other")}))
		b.respond(404)
		for range events {
			b.putEvent(`{}`)
		}
		time.Sleep(2 * time.Minute)
		for _, m := range b.receive("dead") {
			if code := *m.MessageAttributes["ERROR_CODE"].StringValue; code != "NO_RESOURCE" {
				b.t.Errorf("got %s for %s", code, *m.MessageAttributes["TARGET_ARN"].StringValue)
			}
		}
		time.Sleep(time.Minute)

		createDestinations()
		b.putRuleOn("other", "forwarded", eventtypes.Target{Arn: new(b.createQueue("of-bus", nil)), Input: same})
		b.ok(b.SNS.Subscribe(ctx, &awssns.SubscribeInput{
			TopicArn: new(b.arn("sns", "topic")), Protocol: new("sqs"), Endpoint: new(b.createQueue("of-topic", nil)),
			Attributes: map[string]string{"RawMessageDelivery": "true"},
		}))
		b.respond(202)
		for i, rule := range []string{"fifo", "topic", "bus", "function"} {
			b.redrive(rule, sns.RedriveProgress{Moved: events, Foreign: uint64(3-i) * events})
		}
		for queue, group := range map[string]string{"q.fifo": "g", "of-topic": "", "of-bus": ""} {
			if got := b.drain(queue); len(got) != events || *got[0].Body != *same || got[0].Attributes["MessageGroupId"] != group {
				b.t.Errorf("got %d messages in %s, want %d with the input and the group %q", len(got), queue, events, group)
			}
		}
		if calls := b.respond(202); len(calls) != events || calls[0].body != *same || len(b.drain("dead")) != 0 {
			b.t.Errorf("got the calls %v, want %d and no dead letters", calls, events)
		}
	})
}

func TestRedriveOfATargetKeepsItsRateAndWaitsWhilePaused(t *testing.T) {
	withTargets(t, func(b *targetBroker) {
		b.putRule("r", b.arn("lambda", "function:f"), eventtypes.Target{})
		b.respond(400)
		for range 20 {
			b.putEvent(`{}`)
		}
		time.Sleep(time.Second)
		b.respond(202)
		b.apply(sns.StartRedrive{Subscription: b.key("r"), Rate: 2})
		time.Sleep(4900 * time.Millisecond)
		b.apply(sns.PauseSubscription{Subscription: b.key("r"), Paused: true})
		time.Sleep(time.Minute)
		if p := b.progress("r"); p.Moved != 10 || !p.Running {
			b.t.Errorf("got %+v, want 10 moved", p)
		}
		b.apply(sns.PauseSubscription{Subscription: b.key("r")})
		time.Sleep(time.Minute)
		if calls := b.respond(202); len(calls) != 20 || b.progress("r").Running {
			b.t.Errorf("got %d calls and %+v", len(calls), b.progress("r"))
		}
	})
}

func TestRedriveTransformsAnEventThatCouldNotBeTransformed(t *testing.T) {
	withTargets(t, func(b *targetBroker) {
		queue := b.createQueue("q", nil)
		transform := func(template string) {
			b.putRule("r", queue, eventtypes.Target{InputTransformer: &eventtypes.InputTransformer{
				InputPathsMap: map[string]string{"large": "$.detail.large", "small": "$.detail.small"}, InputTemplate: &template,
			}})
		}
		transform(`{"a":[` + strings.Repeat("<large>,", 20) + `0]}`)
		b.putEvent(`{"small":7,"large":"` + strings.Repeat("x", 100_000) + `"}`)
		b.redrive("r", sns.RedriveProgress{Skipped: 1})
		transform(`{"a":<small>}`)
		b.redrive("r", sns.RedriveProgress{Moved: 1})
		if got := *b.wantOne("q").Body; got != `{"a":7}` {
			b.t.Errorf("got %.100s", got)
		}
	})
}

func TestDeadLetterEscapesCharactersThatQueuesReject(t *testing.T) {
	const input = "{\"a\":\"é\uffff\"}"
	withTargets(t, func(b *targetBroker) {
		b.scheduleInAMinute(b.arn("lambda", "function:f"), input)
		b.respond(400)
		time.Sleep(2 * time.Minute)
		if got := *b.wantOne("dead").Body; got != `{"a":"é\uffff"}` {
			b.t.Errorf("got the dead letter %q", got)
		}
		time.Sleep(time.Minute)
		b.respond(202)
		b.redrive("s", sns.RedriveProgress{Moved: 1})
		if calls := b.respond(202); len(calls) != 1 || calls[0].body != input {
			b.t.Errorf("got the calls %v", calls)
		}
	})
}

func TestFunctionTargetFollowsItsRetryPolicy(t *testing.T) {
	const exhausted, retries = "EXHAUSTED_RETRY_CONDITION", "RETRY_ATTEMPTS"
	for _, test := range []struct {
		name          string
		status        int
		retries, age  int32
		delays        []time.Duration // expected retry delays, in seconds
		deadAfter     time.Duration
		code, message string
		more          []string
	}{
		{"no retries", 500, 0, 86400, nil, time.Second, "ERROR_FROM_TARGET", "retries exhausted", []string{exhausted, "MaximumRetryAttempts", retries, "0"}},
		{"two retries", 500, 2, 86400, []time.Duration{1, 2}, 5 * time.Second, "ERROR_FROM_TARGET", "retries exhausted", []string{exhausted, "MaximumRetryAttempts", retries, "2"}},
		{
			"longest delay", 503, 12, 86400,
			[]time.Duration{1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 600, 600},
			time.Hour,
			"ERROR_FROM_TARGET", "retries exhausted",
			[]string{exhausted, "MaximumRetryAttempts", retries, "12"},
		},
		{
			"age limit between retries", 500, 185, 80,
			[]time.Duration{1, 2, 4, 8, 16, 32},
			81 * time.Second,
			"ERROR_FROM_TARGET", "maximum event age exceeded",
			[]string{exhausted, "MaximumEventAgeInSeconds", retries, "6"},
		},
		{"bad request", 400, 185, 86400, nil, time.Second, "ERROR_FROM_TARGET", "permanent failure", nil},
		{"forbidden", 403, 185, 86400, nil, time.Second, "NO_PERMISSIONS", "function denied the request", nil},
	} {
		t.Run(test.name, func(t *testing.T) {
			withTargets(t, func(b *targetBroker) {
				function := b.arn("lambda", "function:f")
				b.putRule("r", function, eventtypes.Target{RetryPolicy: &eventtypes.RetryPolicy{MaximumRetryAttempts: &test.retries, MaximumEventAgeInSeconds: &test.age}})
				b.respond(test.status)
				id := b.putEvent(`{}`)
				time.Sleep(500 * time.Millisecond)
				b.newTerm <- struct{}{}
				time.Sleep(test.deadAfter - 500*time.Millisecond)
				letter := b.wantOne("dead")
				b.wantAttributes(letter, b.ruleFailure("r", function, test.code, fmt.Sprintf("%s (last HTTP status: %d)", test.message, test.status), test.more...))
				calls := b.respond(202)
				if len(calls) != len(test.delays)+1 || calls[0].body != *letter.Body || !strings.Contains(*letter.Body, `"id":"`+id+`"`) {
					b.t.Fatalf("got the calls %v and the dead letter %s", calls, *letter.Body)
				}
				for i, seconds := range test.delays {
					if got, want := calls[i+1].at.Sub(calls[i].at), seconds*time.Second; got < want || got > want+want/5+50*time.Millisecond {
						b.t.Errorf("retry %d: after %v, want %v and up to a fifth more", i+1, got, want)
					}
				}
			})
		})
	}
}

func TestPauseDoesNotCountTowardsTheAgeLimit(t *testing.T) {
	withTargets(t, func(b *targetBroker) {
		b.putRule("r", b.arn("lambda", "function:f"), eventtypes.Target{RetryPolicy: &eventtypes.RetryPolicy{MaximumEventAgeInSeconds: new(int32(60))}})
		b.respond(202)
		b.apply(sns.PauseSubscription{Subscription: b.key("r"), Paused: true})
		b.putEvent(`{}`)
		time.Sleep(10 * time.Minute)
		b.apply(sns.PauseSubscription{Subscription: b.key("r")})
		time.Sleep(time.Second)
		if calls, dead := b.respond(202), b.drain("dead"); len(calls) != 1 || len(dead) != 0 {
			b.t.Errorf("got %d calls and %d dead letters", len(calls), len(dead))
		}
	})
}

func TestScheduleIsDeadLetteredAndRedriven(t *testing.T) {
	withTargets(t, func(b *targetBroker) {
		queue := b.createQueue("q", nil)
		b.scheduleInAMinute(queue, "due")
		b.ok(b.SQS.DeleteQueue(b.t.Context(), &awssqs.DeleteQueueInput{QueueUrl: b.url("q")}))
		time.Sleep(2 * time.Minute)
		b.wantAttributes(b.wantOne("dead"), map[string]string{
			"SCHEDULE_ARN": b.arn("scheduler", "schedule/default/s"), "TARGET_ARN": queue, "ERROR_CODE": "NO_RESOURCE", "ERROR_MESSAGE": "queue does not exist",
		})
		time.Sleep(time.Minute)
		b.createQueue("q", nil)
		b.redrive("s", sns.RedriveProgress{Moved: 1})
		if m := b.wantOne("q"); *m.Body != "due" || m.Attributes["SenderId"] != "AIDAHOLDFASTSCHEDULER" {
			b.t.Errorf("got %s from %s", *m.Body, m.Attributes["SenderId"])
		}
	})
}

func TestDeliveriesToTargetsThatLeaveNoMessageAreCounted(t *testing.T) {
	withTargets(t, func(b *targetBroker) {
		b.putRuleOn("default", "denied", eventtypes.Target{Arn: new(b.createQueue("q", nil))})
		b.admit("q", "other")
		b.putRule("fifo", b.createQueue("q.fifo", map[string]string{"FifoQueue": "true", "ContentBasedDeduplication": "true"}),
			eventtypes.Target{Input: new("1"), SqsParameters: &eventtypes.SqsParameters{MessageGroupId: new("g")}})
		for range 3 {
			b.putEvent(`{}`)
		}
		b.Machine.View(func(v raftfsm.View) {
			if got := v.DropTotals(); got[loss.Undeliverable] != 3 || got[loss.Deduplicated] != 2 {
				b.t.Errorf("got %v", got)
			}
		})
	})
}

func TestDeadLetterBehindThoseOfManyOtherSchedulesIsRedriven(t *testing.T) {
	const others = 1500 // more messages than one command scans in a queue
	withTargets(t, func(b *targetBroker) {
		queue := b.arn("sqs", "q")
		for i := range others {
			other := target.Target{ID: target.NewID(fmt.Sprint(i)), Spec: target.Spec{ARN: queue, DeadLetterARN: b.arn("sqs", "dead")}}
			group := sns.TopicKey{Account: b.account, Name: target.TopicName(target.Scheduler, "default")}
			outcome, err := b.Machine.Execute(sns.DeliverToTargets{Topic: group, Entries: []sns.TargetEntry{{Target: other}}}, []byte("other"))
			testenv.Must(b.t, cmp.Or(err, outcome.Err))
		}
		b.scheduleInAMinute(queue, "due")
		time.Sleep(2 * time.Minute)
		b.createQueue("q", nil)
		b.redrive("s", sns.RedriveProgress{Moved: 1, Foreign: others})
	})
}

func TestDeadLetterOfADeletedScheduleCanBeMoved(t *testing.T) {
	withTargets(t, func(b *targetBroker) {
		b.scheduleInAMinute(b.arn("sqs", "q"), "due")
		time.Sleep(2 * time.Minute)
		b.ok(b.Scheduler.DeleteSchedule(b.t.Context(), &scheduler.DeleteScheduleInput{Name: new("s")}))
		move := &awssqs.StartMessageMoveTaskInput{SourceArn: new(b.arn("sqs", "dead")), DestinationArn: new(b.createQueue("q", nil))}
		b.ok(b.SQS.StartMessageMoveTask(b.t.Context(), move))
		time.Sleep(time.Minute)
		if got := *b.wantOne("q").Body; got != "due" {
			b.t.Errorf("got %s", got)
		}
		if _, err := b.SQS.StartMessageMoveTask(b.t.Context(), move); err == nil {
			b.t.Error("a queue without dead letters was accepted as the source")
		}
	})
}

func TestRedriveThatWaitsOrIsSlowProposesFewRecords(t *testing.T) {
	const letters = 20
	withTargets(t, func(b *targetBroker) {
		b.putRule("r", b.arn("lambda", "function:f"), eventtypes.Target{})
		b.respond(400)
		for range letters {
			b.putEvent(`{}`)
		}
		time.Sleep(time.Second)
		b.respond(202)
		b.apply(sns.PauseSubscription{Subscription: b.key("r"), Paused: true})
		b.apply(sns.StartRedrive{Subscription: b.key("r"), Rate: 1})
		time.Sleep(time.Minute)
		b.apply(sns.PauseSubscription{Subscription: b.key("r")})
		time.Sleep(time.Minute)
		if moved, proposed := b.progress("r").Moved, b.redriveRecords.Swap(0); moved != letters || proposed != letters {
			b.t.Errorf("got %d moved and %d records proposed, want %d of each", moved, proposed, letters)
		}

		b.respond(400)
		for range letters {
			b.putEvent(`{}`)
		}
		time.Sleep(time.Second)
		b.putRule("r", b.createQueue("full", nil), eventtypes.Target{})
		b.putEvent(`{}`)
		b.setQuotas(iam.StorageQuotas{QueueMessages: 1})
		b.apply(sns.StartRedrive{Subscription: b.key("r")})
		time.Sleep(time.Minute)
		if p, proposed := b.progress("r"), b.redriveRecords.Load(); !p.Running || p.Moved != 0 || proposed != 0 {
			b.t.Errorf("got %+v and %d records proposed, want a wait without records", p, proposed)
		}
		before := b.Machine.AppliedIndex()
		time.Sleep(time.Minute)
		if entries := b.Machine.AppliedIndex() - before; entries > 2*60 {
			b.t.Errorf("got %d log entries in a minute of waiting, want about one a second", entries)
		}
		b.setQuotas(iam.StorageQuotas{})
		time.Sleep(time.Minute)
		if p := b.progress("r"); p.Running || p.Moved != letters {
			b.t.Errorf("got %+v after the wait, want %d moved", p, letters)
		}
	})
}

func TestDeadLettersThatFillTheirAccountAreRedriven(t *testing.T) {
	withTargets(t, func(b *targetBroker) {
		b.putRule("r", b.arn("sqs", "q"), eventtypes.Target{})
		b.setQuotas(iam.StorageQuotas{Messages: 1})
		b.putEvent(`{}`)
		b.createQueue("q", nil)
		b.redrive("r", sns.RedriveProgress{Moved: 1})
	})
}

func TestLargestDeadLettersAreReceivedAndRedriven(t *testing.T) {
	const copies = 16
	withTargets(t, func(b *targetBroker) {
		b.putRule("r", b.arn("sqs", "q"), eventtypes.Target{InputTransformer: &eventtypes.InputTransformer{
			InputPathsMap: map[string]string{"a": "$.detail.a"}, InputTemplate: new(`"` + strings.Repeat("<a>", copies) + `"`),
		}})
		for range 2 {
			b.putEvent(`{"a":"` + strings.Repeat("x", target.MaxBodySize/copies-1) + `"}`)
		}
		wantLargest := func(queue string) {
			if got := b.receive(queue); len(got) == 0 || len(*got[0].Body) < target.MaxBodySize-copies {
				b.t.Fatalf("got %d messages in %s, want one of the largest size", len(got), queue)
			}
		}
		wantLargest("dead")
		time.Sleep(time.Minute)
		b.createQueue("q", map[string]string{"MaximumMessageSize": "1024"})
		b.redrive("r", sns.RedriveProgress{Moved: 2})
		wantLargest("q")
	})
}

func TestRedriveTransformsAnOccurrenceOfAScheduledRule(t *testing.T) {
	withTargets(t, func(b *targetBroker) {
		name, queue := "r", b.createQueue("q", nil)
		transform := func(template string) {
			b.ok(b.Events.PutTargets(b.t.Context(), &eventbridge.PutTargetsInput{Rule: &name, Targets: []eventtypes.Target{{
				Id: new("t"), Arn: &queue, DeadLetterConfig: &eventtypes.DeadLetterConfig{Arn: new(b.arn("sqs", "dead"))},
				InputTransformer: &eventtypes.InputTransformer{InputPathsMap: map[string]string{"e": "$", "s": "$.source"}, InputTemplate: &template},
			}}}))
		}
		b.ok(b.Events.PutRule(b.t.Context(), &eventbridge.PutRuleInput{Name: &name, ScheduleExpression: new("cron(30 * * * ? *)")}))
		transform(`{"a":"<e>"}`)
		time.Sleep(time.Hour)
		b.wantAttributes(b.wantOne("dead"), b.ruleFailure(name, queue, "INVALID_JSON", "event could not be matched or transformed"))
		time.Sleep(time.Minute)
		transform(`{"a":<s>}`)
		b.redrive(name, sns.RedriveProgress{Moved: 1})
		if got := *b.wantOne("q").Body; got != `{"a":"aws.events"}` {
			b.t.Errorf("got %.100s", got)
		}
	})
}

func TestEnforcementListsTheRulesThatNeedAQueuePolicy(t *testing.T) {
	withTargets(t, func(b *targetBroker) {
		b.putRule("stops", b.createQueue("q", nil), eventtypes.Target{})
		b.putRule("role", b.arn("sqs", "q"), eventtypes.Target{RoleArn: new("arn:aws:iam::" + b.account + ":role/r")})
		b.putRule("allowed", b.createQueue("with-policy", nil), eventtypes.Target{})
		b.admit("with-policy", "allowed")
		b.Machine.View(func(v raftfsm.View) {
			got := v.Enforcement().Targets
			if len(got) != 1 || got[0].Rule != b.arn("events", "rule/stops") || got[0].Queue.Name != "q" || got[0].Subscription != targetKey(v, "stops") {
				b.t.Errorf("got %+v", got)
			}
		})
	})
}

func TestOnlyAFunctionTargetCanBePaused(t *testing.T) {
	withTargets(t, func(b *targetBroker) {
		b.putRule("r", b.arn("sns", "topic"), eventtypes.Target{})
		outcome, _ := b.Machine.Execute(sns.PauseSubscription{Subscription: b.key("r"), Paused: true})
		if e, ok := errors.AsType[*sns.Error](outcome.Err); !ok || e.Reason != sns.ReasonTargetHasNoJobs {
			b.t.Errorf("got %v", outcome.Err)
		}
	})
}
