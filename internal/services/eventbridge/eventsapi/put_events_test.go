package eventsapi_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/eventbridge"
	"github.com/aws/aws-sdk-go-v2/service/eventbridge/types"
	"github.com/aws/aws-sdk-go-v2/service/sns"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	sqstypes "github.com/aws/aws-sdk-go-v2/service/sqs/types"
	"github.com/aws/smithy-go"

	"holdfast.internal/cluster"
	"holdfast.internal/iam"
	"holdfast.internal/internal/raftfsm/loss"
	"holdfast.internal/internal/testutil/testbroker"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/raftfsm"
)

const (
	busPrefix   = "arn:aws:events:us-east-1:000000000000:event-bus/"
	queuePrefix = "arn:aws:sqs:us-east-1:000000000000:"
	shopPattern = `{"source":["shop"]}`
)

type putEntry = types.PutEventsRequestEntry

func (c client) must(_ any, err error) {
	c.t.Helper()
	c.check(err)
}

// route creates a bus, and a queue of the same name that receives the bus's events whose source is "shop".
func (c client) route(bus string) {
	c.t.Helper()
	if bus != "default" {
		c.must(c.sdk.CreateEventBus(c.t.Context(), &eventbridge.CreateEventBusInput{Name: &bus}))
	}
	c.addQueueRule(bus, bus, shopPattern, types.Target{})
}

// addQueueRule adds a rule, and a queue of the same name as its target.
func (c client) addQueueRule(bus, name, pattern string, target types.Target) {
	c.t.Helper()
	ctx := c.t.Context()
	target.Id, target.Arn = new("t"), new(queuePrefix+name)
	target.RoleArn = new("arn:aws:iam::000000000000:role/r") // with a role, the queue needs no policy
	c.createQueue(name)
	c.must(c.sdk.PutRule(ctx, &eventbridge.PutRuleInput{EventBusName: &bus, Name: &name, EventPattern: &pattern}))
	c.must(c.sdk.PutTargets(ctx, &eventbridge.PutTargetsInput{EventBusName: &bus, Rule: &name, Targets: []types.Target{target}}))
}

func order(bus, detail string) putEntry {
	e := putEntry{Source: new("shop"), DetailType: new("placed"), Detail: &detail}
	if bus != "" {
		e.EventBusName = &bus
	}
	return e
}

func edited(e putEntry, edit func(*putEntry)) putEntry {
	edit(&e)
	return e
}

func describeError(err error) string {
	if e, ok := errors.AsType[smithy.APIError](err); ok {
		return e.ErrorCode() + ": " + e.ErrorMessage()
	}
	return fmt.Sprint(err)
}

// put calls PutEvents and returns "ok" or the error for each entry, or a single error if the request failed.
func (c client) put(entries ...putEntry) []string {
	c.t.Helper()
	out, err := c.sdk.PutEvents(c.t.Context(), &eventbridge.PutEventsInput{Entries: entries})
	if err != nil {
		return []string{"request " + describeError(err)}
	}
	results, failed := make([]string, len(out.Entries)), int32(0)
	for i, e := range out.Entries {
		if results[i] = "ok"; e.EventId == nil {
			results[i] = *e.ErrorCode + ": " + *e.ErrorMessage
			failed++
		}
	}
	if failed != out.FailedEntryCount {
		c.t.Errorf("FailedEntryCount is %d for %q", out.FailedEntryCount, results)
	}
	return results
}

func (c client) want(got []string, prefixes ...string) {
	c.t.Helper()
	if !slices.EqualFunc(got, prefixes, strings.HasPrefix) {
		c.t.Errorf("got %.300q, want %q", got, prefixes)
	}
}

func (c client) receive(queue string) []sqstypes.Message {
	c.t.Helper()
	out, err := c.broker.SQS.ReceiveMessage(c.t.Context(), &sqs.ReceiveMessageInput{
		QueueUrl: &queue, MaxNumberOfMessages: 10, MessageAttributeNames: []string{"All"},
		MessageSystemAttributeNames: []sqstypes.MessageSystemAttributeName{"AWSTraceHeader"},
	})
	c.must(out, err)
	return out.Messages
}

// details receives the events in a queue, and returns their details.
func (c client) details(queue string) (details []string) {
	c.t.Helper()
	for _, m := range c.receive(queue) {
		var event struct{ Detail json.RawMessage }
		c.check(json.Unmarshal([]byte(*m.Body), &event))
		details = append(details, string(event.Detail))
	}
	return details
}

func TestPutEventsDeliversTheEventOfAWS(t *testing.T) {
	withClient(t, func(c client) {
		const trace = "Root=1-5759e988-bd862e3fe1be46a994272793"
		c.route("default")
		c.addQueueRule("default", "part", shopPattern, types.Target{InputPath: new("$.detail.z")})
		out, err := c.sdk.PutEvents(c.t.Context(), &eventbridge.PutEventsInput{Entries: []putEntry{
			edited(order("", `{"z": 12345678901234567890.0, "a": "é"}`), func(e *putEntry) {
				e.Time, e.Resources, e.TraceHeader = new(time.UnixMilli(1_700_000_000_500)), []string{"r"}, new(trace)
			}),
			order("", `{}`),
		}})
		c.must(out, err)
		event := func(i int, time, resources, detail string) string {
			return `{"version":"0","id":"` + *out.Entries[i].EventId + `","detail-type":"placed","source":"shop","account":"000000000000",` +
				`"time":"` + time + `","region":"us-east-1","resources":[` + resources + `],"detail":` + detail + `}`
		}
		var got []string
		for _, m := range slices.Concat(c.receive("default"), c.receive("part")) {
			got = append(got, *m.Body+" "+m.Attributes["AWSTraceHeader"]+".")
		}
		c.want(got, event(0, "2023-11-14T22:13:20Z", `"r"`, `{"z":12345678901234567890.0,"a":"é"}`)+" "+trace,
			event(1, time.Now().UTC().Format(time.RFC3339), "", "{}")+" .", "12345678901234567890.0 "+trace, "{} .")
	})
}

func TestChangedTransformerDoesNotAlterAWaitingMessage(t *testing.T) {
	withClient(t, func(c client) {
		for _, template := range []string{`"old <n>"`, `"new <n>"`} {
			c.addQueueRule("default", "q", shopPattern, types.Target{
				InputTransformer: &types.InputTransformer{InputPathsMap: map[string]string{"n": "$.detail.n"}, InputTemplate: &template},
			})
			c.want(c.put(order("", `{"n":7}`)), "ok")
		}
		var got []string
		for _, m := range c.receive("q") {
			got = append(got, *m.Body)
		}
		c.want(got, `"old 7"`, `"new 7"`)
	})
}

func TestPutEventsFailsInvalidEntriesAlone(t *testing.T) {
	withClient(t, func(c client) {
		c.route("default")
		with := func(edit func(*putEntry)) putEntry { return edited(order("", "{}"), edit) }
		c.want(c.put(
			with(func(e *putEntry) { e.Source = nil }),
			with(func(e *putEntry) { e.DetailType = new("") }),
			with(func(e *putEntry) { e.Detail = nil }),
			with(func(e *putEntry) { e.DetailType = new(strings.Repeat("é", 128)) }),
			with(func(e *putEntry) { e.DetailType = new(strings.Repeat("e", 129)) }),
			with(func(e *putEntry) { e.Source = new(strings.Repeat("e", 257)) }),
			with(func(e *putEntry) { e.Source = new("aws.events") }),
			with(func(e *putEntry) { e.TraceHeader = new("\x01") }),
			order("", `[]`), order("", `{},"source":"forged"`),
		),
			"InvalidArgument: Parameter Source is not valid. Reason: Source is a required argument.",
			"InvalidArgument: Parameter DetailType is not valid. Reason: DetailType is a required argument.",
			"InvalidArgument: Parameter Detail is not valid. Reason: Detail is a required argument.",
			"ok",
			"InvalidArgument: Parameter DetailType is not valid. Reason: DetailType can't have more than 128 characters.",
			"InvalidArgument: Parameter Source is not valid. Reason: Source can't have more than 256 characters.",
			"NotAuthorizedForSourceException: Not authorized for the source.",
			"InvalidArgument: Parameter TraceHeader is not valid.",
			"MalformedDetail: Detail is malformed.", "MalformedDetail: Detail is malformed.",
		)
		c.want(c.put(order("", "{")), "MalformedDetail")
		c.want(c.details("default"), "{}")
	})
}

func TestPutEventsRejectsInvalidRequests(t *testing.T) {
	withClient(t, func(c client) {
		c.route("default")
		good := order("", "{}")
		for want, entries := range map[string][]putEntry{
			"at 'entries' failed to satisfy constraint: Member must have length greater than or equal to 1": {},
			"at 'entries' failed to satisfy constraint: Member must have length less than or equal to 10":   slices.Repeat([]putEntry{good}, 11),
			"An event bus in another account is not supported":                                              {good, order(strings.Replace(busPrefix, "000", "111", 1)+"default", "{}")},
			"An event bus in another region is not supported":                                               {good, order(strings.Replace(busPrefix, "east", "west", 1)+"default", "{}")},
			"b@events is not the name or the ARN of an event bus":                                           {good, order("b@events", "{}")},
			"less than or equal to 2048":                                                                    {good, edited(good, func(e *putEntry) { e.Resources = []string{strings.Repeat("r", 2049)} })},
			"less than or equal to 500":                                                                     {good, edited(good, func(e *putEntry) { e.TraceHeader = new(strings.Repeat("t", 501)) })},
		} {
			if got := c.put(entries...)[0]; !strings.HasPrefix(got, "request ValidationException") || !strings.Contains(got, want) {
				c.t.Errorf("got %.200q, want %q", got, want)
			}
		}
		// SDKs send a request with an EndpointId to another host.
		if got := c.post("PutEvents", `{"EndpointId":"a.b","Entries":[`+rawEntry+`]}`); !strings.Contains(got, "EndpointId is not supported by Holdfast") {
			c.t.Errorf("EndpointId: got %s", got)
		}
		c.want(c.details("default"))
	})
}

func TestPutEventsLimitsSizes(t *testing.T) {
	withClient(t, func(c client) {
		c.route("default")
		sized := func(size int) putEntry {
			return order("", `{"a":"`+strings.Repeat("x", size-len(`shopplaced{"a":""}`))+`"}`)
		}
		second := edited(sized(1<<19-14-1), func(e *putEntry) { e.Time, e.Resources = new(time.Now()), []string{"r"} })
		c.want(c.put(sized(1<<19), second), "ok", "ok")
		c.want(c.put(sized(1<<19+1), second), "request ValidationException: Total size of the entries in the request is over the limit.")

		const metadata = 189
		c.want(c.put(sized(1<<20-metadata+1)), "InvalidArgument: Parameter Detail is not valid. Reason: The event is larger than 1048576 bytes")
		c.want(c.put(sized(1<<20-metadata)), "ok")
		if got := c.receive("default"); len(got) != 3 || len(*got[2].Body) != 1<<20 {
			c.t.Errorf("got %d messages, the last of %d bytes", len(got), len(*got[len(got)-1].Body))
		}
	})
}

func TestPutEventsSendsOneCommandForEachBus(t *testing.T) {
	withClient(t, func(c client) {
		c.route("default")
		c.route("b")
		before := c.broker.Machine.AppliedIndex()
		c.want(c.put(
			order("b", `{"n":1}`), order("", `{"n":2}`), order("typo", `{}`), order("b", `x`),
			order(busPrefix+"b", `{"n":3}`), order("default", `{"n":4}`), order("typo", `{}`), order("other-typo", `{}`),
		), "ok", "ok", "ok", "MalformedDetail", "ok", "ok", "ok", "ok")
		if got := c.broker.Machine.AppliedIndex() - before; got != 4 {
			c.t.Errorf("got %d log entries for 4 buses", got)
		}
		c.want(c.details("b"), `{"n":1}`, `{"n":3}`)
		c.want(c.details("default"), `{"n":2}`, `{"n":4}`)

		var ledger loss.Ledger
		c.broker.Machine.View(func(v raftfsm.View) { ledger = v.Losses() })
		drops := ledger.Recent(clustertime.Time(time.Now().UnixMilli()))
		if len(drops) != 1 || drops[0].Key != (loss.Key{Cause: loss.NoSuchBus, Account: "000000000000"}) || drops[0].Count != 3 {
			c.t.Errorf("got the drops %+v, want one record of 3 events", drops)
		}
	})
}

func TestPutEventsFailsTheRequestOnlyUntilABusHasAccepted(t *testing.T) {
	withClient(t, func(c client) {
		for _, bus := range []string{"full", "a", "b"} {
			c.route(bus)
		}
		c.apply(iam.Update{Changes: []iam.Change{iam.SetStorageQuotas{ID: "000000000000", Quotas: iam.StorageQuotas{QueueMessages: 1}}}})
		c.want(c.put(order("full", `{"n":1}`)), "ok")
		c.want(c.put(order("full", `{"n":2}`), order("a", `{"n":3}`)), "request LimitExceededException")
		c.want(c.put(order("a", `{"n":4}`), order("full", `{"n":5}`), order("b", `{"n":6}`), order("full", `{"n":7}`)),
			"ok", "LimitExceededException", "ok", "LimitExceededException")
		c.want(slices.Concat(c.details("full"), c.details("a"), c.details("b")), `{"n":1}`, `{"n":4}`, `{"n":6}`)
	})
}

func TestPutEventsIsThrottledUnderBackpressure(t *testing.T) {
	runtime.GC() // update the live heap size that the node reads
	synctest.Test(t, func(t *testing.T) {
		b, err := testbroker.StartNode(func(c *cluster.Config) { c.Memory = 1 })
		if err != nil {
			t.Fatal(err)
		}
		defer b.Close()
		c := client{t: t, broker: b, sdk: b.Events}
		c.want(c.put(order("", "{}")), "request ThrottlingException")
	})
}

func TestPutEventsAuthorizesEachEntry(t *testing.T) {
	withClient(t, func(c client) {
		const denied = "request AccessDeniedException"
		c.route("default")
		c.route("b")
		c.enforce()
		user := c.as(ownAccount, "u", `
			{"Effect":"Allow","Action":"events:PutEvents","Resource":"$bus/b",
				"Condition":{"StringEquals":{"events:source":"shop"},"Bool":{"events:eventBusInvocation":"false"}}},
			{"Effect":"Deny","Action":"events:PutEvents","Resource":"*","Condition":{"StringEquals":{"events:detail-type":"refund"}}}`)

		allowed := order("b", `{"n":1}`)
		c.want(user.put(allowed, order(busPrefix+"b", `{"n":2}`)), "ok", "ok")
		c.want(user.put(allowed, order("", "{}")), denied)
		c.want(user.put(allowed, order("missing", "{}")), denied)
		c.want(user.put(allowed, edited(allowed, func(e *putEntry) { e.Source = new("bank") })), denied)
		c.want(user.put(allowed, edited(allowed, func(e *putEntry) { e.DetailType = new("refund") })), denied)
		c.want(user.put(allowed, order("no bus", "{}"), order("", "{}")), "request ValidationException")
		c.want(slices.Concat(c.details("b"), c.details("default")), `{"n":1}`, `{"n":2}`)
	})
}

const (
	rawDetail = `{"kind":"order","id":"4711","total":125.5,"customer":{"name":"Ada","country":"DE"}}`
	rawEntry  = `{"Source":"shop","DetailType":"placed","Detail":"{\"kind\":\"order\",\"id\":\"4711\",\"total\":125.5,\"customer\":{\"name\":\"Ada\",\"country\":\"DE\"}}"}`
)

func TestPutEventsAllocatesAboutAsOftenAsPublish(t *testing.T) {
	withClient(t, func(c client) {
		ctx := c.t.Context()
		c.addQueueRule("default", "q", `{"detail":{"kind":["order"]}}`, types.Target{})
		topic, err := c.broker.SNS.CreateTopic(ctx, &sns.CreateTopicInput{Name: new("t")})
		c.must(topic, err)
		c.must(c.broker.SNS.Subscribe(ctx, &sns.SubscribeInput{
			TopicArn: topic.TopicArn, Protocol: new("sqs"), Endpoint: new(queuePrefix + "q"),
			Attributes: map[string]string{"FilterPolicyScope": "MessageBody", "FilterPolicy": `{"kind":["order"]}`},
		}))
		const runs = 200
		form := "Action=Publish&Version=2010-03-31&TopicArn=" + aws.ToString(topic.TopicArn) + "&Message=" + rawDetail
		publish := testing.AllocsPerRun(runs-1, func() { c.post("", form) })
		put := testing.AllocsPerRun(runs-1, func() { c.post("PutEvents", `{"Entries":[`+rawEntry+`]}`) })
		c.t.Logf("allocations: PutEvents %v, Publish %v", put, publish)
		if put > 1.25*publish {
			c.t.Errorf("PutEvents allocates %v times, and Publish %v times", put, publish)
		}
		out, err := c.broker.SQS.GetQueueAttributes(ctx, &sqs.GetQueueAttributesInput{QueueUrl: new("q"), AttributeNames: []sqstypes.QueueAttributeName{"All"}})
		c.must(out, err)
		c.want([]string{out.Attributes["ApproximateNumberOfMessages"]}, fmt.Sprint(2*runs))
	})
}

// Matching expensivePattern against expensiveDetail exceeds the work limit.
var (
	expensivePattern = `{"detail":{"a":[` + strings.Repeat(`{"prefix":"p"},`, 200) + `"x"]}}`
	expensiveDetail  = `{"a":[` + strings.Repeat("1,", 30_000) + `1]}`
)

func TestEventsThatCannotBeMatchedOrTransformedAreDeadLettered(t *testing.T) {
	withClient(t, func(c client) {
		c.createQueue("dead")
		withTemplate := func(template string) types.Target {
			return types.Target{
				DeadLetterConfig: &types.DeadLetterConfig{Arn: new(queuePrefix + "dead")},
				InputTransformer: &types.InputTransformer{InputPathsMap: map[string]string{"d": "$.detail"}, InputTemplate: &template},
			}
		}
		c.addQueueRule("default", "undecided", expensivePattern, withTemplate(`1`))
		c.addQueueRule("default", "invalid", shopPattern, withTemplate(`{"text":"<d>"}`))
		c.addQueueRule("default", "large", shopPattern, withTemplate(`"`+strings.Repeat("<d>", 100)+`"`))
		c.want(c.put(order("", expensiveDetail)), "ok")
		var got []string
		for _, m := range c.receive("dead") {
			attribute := func(name string) string { return aws.ToString(m.MessageAttributes[name].StringValue) }
			got = append(got, attribute("ERROR_CODE")+": "+attribute("ERROR_MESSAGE"))
			if !strings.HasSuffix(*m.Body, expensiveDetail+"}") {
				c.t.Errorf("got %.200s, want the event", *m.Body)
			}
		}
		c.want(got, "INVALID_PARAMETER: matching the event", "INVALID_JSON", "INVALID_PARAMETER: message is too large")
		c.want(slices.Concat(c.details("undecided"), c.details("invalid"), c.details("large")))
	})
}

func TestTestEventPattern(t *testing.T) {
	withClient(t, func(c client) {
		const invalidEvent = "ValidationException: Parameter Event is not valid."
		event := func(detail string) string {
			return `{"id":"1","account":"1","source":"shop","time":"t","region":"r","detail-type":"d","detail":` + detail + `}`
		}
		for _, tt := range []struct{ pattern, event, want string }{
			{shopPattern, event("{}"), "true"},
			{`{"source":["bank"]}`, event("{}"), "false"},
			{`{}`, event("{}"), "InvalidEventPatternException: Event pattern is not valid. Reason: Empty objects are not allowed"},
			{shopPattern, strings.Replace(event("{}"), "region", "Region", 1), invalidEvent},
			{shopPattern, "null", invalidEvent},
			{shopPattern, event(strings.Repeat("[", 1000) + strings.Repeat("]", 1000)), invalidEvent},
			{shopPattern, event(`"` + strings.Repeat("x", 1<<20) + `"`), invalidEvent + " Reason: Event is larger than 1048576 bytes."},
			{expensivePattern, event(expensiveDetail), "ValidationException: Matching the event against the rule's pattern exceeds the limit"},
		} {
			out, err := c.sdk.TestEventPattern(c.t.Context(), &eventbridge.TestEventPatternInput{EventPattern: &tt.pattern, Event: &tt.event})
			got := describeError(err)
			if err == nil {
				got = fmt.Sprint(out.Result)
			}
			c.want([]string{got}, tt.want)
		}
	})
}
