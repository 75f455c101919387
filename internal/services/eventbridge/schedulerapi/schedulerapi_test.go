package schedulerapi_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	awshttp "github.com/aws/aws-sdk-go-v2/aws/transport/http"
	"github.com/aws/aws-sdk-go-v2/service/scheduler"
	"github.com/aws/aws-sdk-go-v2/service/scheduler/types"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/smithy-go"

	"holdfast.internal/httpapi"
	state "holdfast.internal/internal/services/eventbridge/scheduler"
	"holdfast.internal/internal/services/eventbridge/schedulerapi"
	"holdfast.internal/internal/services/eventbridge/timerworker"
	"holdfast.internal/internal/testutil/testbroker"
	"holdfast.internal/raftfsm"
)

const roleARN = "arn:aws:iam::000000000000:role/any"

func arn(service, resource string) *string {
	return new("arn:aws:" + service + ":us-east-1:000000000000:" + resource)
}

type broker struct {
	*testbroker.Broker
	t *testing.T
}

// withBroker runs a test in virtual time, which begins on 2000-01-01. The broker has the queue "q".
func withBroker(t *testing.T, test func(*testing.T, broker)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		started, err := testbroker.Start(timerworker.For(state.Name))
		if err != nil {
			t.Fatal(err)
		}
		defer started.Close()
		b := broker{started, t}
		b.ok(b.SQS.CreateQueue(t.Context(), &sqs.CreateQueueInput{QueueName: new("q")}))
		test(t, b)
	})
}

func (b broker) ok(_ any, err error) {
	b.t.Helper()
	if err != nil {
		b.t.Fatal(err)
	}
}

// fails returns a function that checks that a call failed with start ("STATUS CODE") and a message containing text.
func (b broker) fails(start, text string) func(any, error) {
	return func(_ any, err error) {
		b.t.Helper()
		got := fmt.Sprint(err)
		if e, ok := errors.AsType[smithy.APIError](err); ok {
			response, _ := errors.AsType[*awshttp.ResponseError](err)
			got = fmt.Sprintf("%d %s: %s", response.HTTPStatusCode(), e.ErrorCode(), e.ErrorMessage())
		}
		if !strings.HasPrefix(got, start+": ") || !strings.Contains(got, text) {
			b.t.Errorf("got %.300s, want %s with %q", got, start, text)
		}
	}
}

const (
	invalid  = "400 ValidationException"
	notFound = "404 ResourceNotFoundException"
	conflict = "409 ConflictException"
)

type request = scheduler.CreateScheduleInput

func newRequest(name, expression string) *request {
	return &request{
		Name: &name, ScheduleExpression: &expression, Target: &types.Target{Arn: arn("sqs", "q"), RoleArn: new(roleARN), Input: &name},
		FlexibleTimeWindow: &types.FlexibleTimeWindow{Mode: types.FlexibleTimeWindowModeOff},
	}
}

func (b broker) create(in *request) (any, error) {
	return b.Scheduler.CreateSchedule(b.t.Context(), in)
}

func (b broker) update(in *request) (any, error) {
	var update scheduler.UpdateScheduleInput
	b.ok(nil, json.Unmarshal([]byte(toJSON(in)), &update))
	return b.Scheduler.UpdateSchedule(b.t.Context(), &update)
}

func (b broker) get(in *request) (*scheduler.GetScheduleOutput, error) {
	return b.Scheduler.GetSchedule(b.t.Context(), &scheduler.GetScheduleInput{Name: in.Name, GroupName: in.GroupName})
}

func (b broker) createGroup(name string, tags ...types.Tag) (any, error) {
	return b.Scheduler.CreateScheduleGroup(b.t.Context(), &scheduler.CreateScheduleGroupInput{Name: &name, Tags: tags})
}

func toJSON(v any) string {
	text, _ := json.Marshal(v)
	return string(text)
}

// wantDefinition checks that GetSchedule returns the same field values as the request want.
func (b broker) wantDefinition(want *request) *scheduler.GetScheduleOutput {
	b.t.Helper()
	out, err := b.get(want)
	b.ok(out, err)
	got := request{ClientToken: want.ClientToken}
	if b.ok(nil, json.Unmarshal([]byte(toJSON(out)), &got)); toJSON(got) != toJSON(want) {
		b.t.Errorf("got\n%.2000s\nwant\n%.2000s", toJSON(got), toJSON(want))
	}
	return out
}

// wantMessages sleeps for after, then receives the messages of the queue "q" and compares them with want.
func (b broker) wantMessages(after time.Duration, want ...string) {
	b.t.Helper()
	time.Sleep(after)
	synctest.Wait()
	out, err := b.SQS.ReceiveMessage(b.t.Context(), &sqs.ReceiveMessageInput{QueueUrl: new("q"), MaxNumberOfMessages: 10})
	b.ok(out, err)
	var got []string
	for _, m := range out.Messages {
		got = append(got, *m.Body)
		b.ok(b.SQS.DeleteMessage(b.t.Context(), &sqs.DeleteMessageInput{QueueUrl: new("q"), ReceiptHandle: m.ReceiptHandle}))
	}
	if !slices.Equal(got, want) {
		b.t.Errorf("got %q at %v, want %q", got, time.Now().UTC(), want)
	}
}

func TestGetReturnsEveryMemberAndUpdateReplacesThem(t *testing.T) {
	withBroker(t, func(t *testing.T, b broker) {
		b.ok(b.createGroup("g"))
		full := &request{
			Name: new("s.1"), GroupName: new("g"), Description: new("größer"), KmsKeyArn: arn("kms", "key/k"),
			ScheduleExpression: new("cron(30 2 * * ? *)"), ScheduleExpressionTimezone: new("Europe/Berlin"),
			StartDate: new(time.UnixMilli(2e12 + 250).UTC()), EndDate: new(time.UnixMilli(3e12).UTC()),
			State: types.ScheduleStateDisabled, ActionAfterCompletion: types.ActionAfterCompletionDelete,
			FlexibleTimeWindow: &types.FlexibleTimeWindow{Mode: types.FlexibleTimeWindowModeFlexible, MaximumWindowInMinutes: aws.Int32(15)},
			Target: &types.Target{
				Arn: arn("sqs", "q.fifo"), RoleArn: new(roleARN), Input: new(strings.Repeat(`"`, state.MaxInputSize)),
				DeadLetterConfig: &types.DeadLetterConfig{Arn: arn("sqs", "q")}, SqsParameters: &types.SqsParameters{MessageGroupId: new("m")},
				RetryPolicy: &types.RetryPolicy{MaximumEventAgeInSeconds: aws.Int32(60), MaximumRetryAttempts: aws.Int32(0)},
			},
		}
		created, err := b.Scheduler.CreateSchedule(t.Context(), full)
		b.ok(created, err)
		first := b.wantDefinition(full)
		if want := *arn("scheduler", "schedule/g/s.1"); *created.ScheduleArn != want || *first.Arn != want {
			t.Errorf("got %s and %s, want %s", *created.ScheduleArn, *first.Arn, want)
		}

		time.Sleep(time.Second)
		plain := newRequest("s.1", "at(2030-01-01T00:00:00)")
		plain.GroupName, plain.Target.Arn, plain.Target.Input = full.GroupName, arn("events", "event-bus/default"), nil
		plain.Target.EventBridgeParameters = &types.EventBridgeParameters{DetailType: new("due"), Source: new("billing")}
		b.ok(b.update(plain))
		plain.ScheduleExpressionTimezone, plain.State, plain.ActionAfterCompletion = new("UTC"), types.ScheduleStateEnabled, types.ActionAfterCompletionNone
		plain.Target.RetryPolicy = &types.RetryPolicy{MaximumEventAgeInSeconds: aws.Int32(86_400), MaximumRetryAttempts: aws.Int32(185)}
		if got := b.wantDefinition(plain); !got.CreationDate.Equal(*first.CreationDate) || got.LastModificationDate.Sub(*got.CreationDate) != time.Second {
			t.Errorf("got the dates %v and %v", got.CreationDate, got.LastModificationDate)
		}

		b.ok(b.Scheduler.DeleteSchedule(t.Context(), &scheduler.DeleteScheduleInput{Name: plain.Name, GroupName: plain.GroupName}))
		b.fails(notFound, "Schedule s.1 does not exist.")(b.get(plain))
		b.fails(notFound, "Schedule s.1 does not exist.")(b.update(plain))
		plain.GroupName = new("missing")
		b.fails(notFound, "Schedule group missing does not exist.")(b.get(plain))
		b.fails(notFound, "Schedule group missing does not exist.")(b.create(plain))
	})
}

func TestSchedulesFire(t *testing.T) {
	withBroker(t, func(t *testing.T, b broker) {
		once := newRequest("once", time.Now().UTC().Add(90*time.Second).Format("at(2006-01-02T15:04:05)"))
		once.ActionAfterCompletion = types.ActionAfterCompletionDelete
		rate := newRequest("rate", "rate(1 minute)")
		b.ok(b.create(once))
		b.ok(b.create(rate))
		b.wantMessages(0, "rate")
		time.Sleep(30 * time.Second)
		rate.Target.Input = new("changed")
		b.ok(b.update(rate))
		b.wantMessages(29 * time.Second)
		b.wantMessages(time.Second, "changed")
		b.wantMessages(30*time.Second, "once")
		b.fails(notFound, "once")(b.get(once))
		b.ok(b.Scheduler.DeleteSchedule(t.Context(), &scheduler.DeleteScheduleInput{Name: rate.Name}))
		b.wantMessages(2 * time.Minute)
	})
}

func TestClientTokenIdentifiesARetry(t *testing.T) {
	withBroker(t, func(t *testing.T, b broker) {
		in := newRequest("s", "at(1999-01-01T00:00:00)")
		in.ClientToken, in.ActionAfterCompletion = new("t"), types.ActionAfterCompletionDelete
		for _, want := range [][]string{{"s"}, nil} {
			b.ok(b.create(in))
			b.wantMessages(time.Second, want...)
		}

		in = newRequest("kept", "at(2030-01-01T00:00:00)")
		in.ClientToken = new("t")
		b.ok(b.create(in))
		b.ok(b.create(in))
		b.fails(conflict, "Schedule kept already exists.")(b.create(newRequest("kept", *in.ScheduleExpression)))
		in.Target.Input = new("other")
		b.fails(conflict, "Schedule kept already exists.")(b.create(in))

		for range 2 {
			b.ok(b.Scheduler.DeleteSchedule(t.Context(), &scheduler.DeleteScheduleInput{Name: in.Name, ClientToken: new("t")}))
			b.ok(b.Scheduler.CreateScheduleGroup(t.Context(), &scheduler.CreateScheduleGroupInput{Name: new("g"), ClientToken: new("t")}))
		}
		b.fails(notFound, "kept")(b.Scheduler.DeleteSchedule(t.Context(), &scheduler.DeleteScheduleInput{Name: in.Name}))
		b.fails(conflict, "Schedule group g already exists.")(b.createGroup("g"))
	})
}

func TestInvalidSchedulesAreRejectedAndNotStored(t *testing.T) {
	target := func(service, resource string) func(*request) {
		return func(in *request) { in.Target.Arn = arn(service, resource) }
	}
	bus := func(source, input string) func(*request) {
		return func(in *request) {
			in.Target.Arn, in.Target.Input = arn("events", "event-bus/default"), &input
			in.Target.EventBridgeParameters = &types.EventBridgeParameters{DetailType: new("t"), Source: &source}
		}
	}
	cases := map[string]func(*request){
		"at 'name' failed to satisfy constraint: Member must satisfy regular": func(in *request) { in.Name = new("a/b") },
		"at 'name' failed to satisfy constraint: Member must have length":     func(in *request) { in.Name = new(strings.Repeat("n", 65)) },

		"at 'groupName'":             func(in *request) { in.GroupName = new("a@events") },
		"at 'clientToken'":           func(in *request) { in.ClientToken = new("a b") },
		"at 'description'":           func(in *request) { in.Description = new(strings.Repeat("d", 513)) },
		"at 'state'":                 func(in *request) { in.State = "ON" },
		"at 'actionAfterCompletion'": func(in *request) { in.ActionAfterCompletion = "KEEP" },
		"at 'kmsKeyArn'":             func(in *request) { in.KmsKeyArn = new("key") },
		"at 'startDate'":             func(in *request) { in.StartDate = new(time.Unix(-1, 0)) },
		"at 'target.roleArn'":        func(in *request) { in.Target.RoleArn = new("role") },
		"at 'target.input'":          func(in *request) { in.Target.Input = new("") },
		"at 'target.retryPolicy.maximumRetryAttempts'": func(in *request) {
			in.Target.RetryPolicy = &types.RetryPolicy{MaximumRetryAttempts: aws.Int32(186)}
		},
		"at 'target.retryPolicy.maximumEventAgeInSeconds'": func(in *request) {
			in.Target.RetryPolicy = &types.RetryPolicy{MaximumEventAgeInSeconds: aws.Int32(59)}
		},
		"Invalid timezone Mars/Olympus.":          func(in *request) { in.ScheduleExpressionTimezone = new("Mars/Olympus") },
		"must come before the EndDate":            func(in *request) { in.StartDate, in.EndDate = new(time.Unix(2e9, 0)), new(time.Unix(1e9, 0)) },
		"MaximumWindowInMinutes must be provided": func(in *request) { in.FlexibleTimeWindow.Mode = types.FlexibleTimeWindowModeFlexible },
		"must not exceed 262144 bytes":            func(in *request) { in.Target.Input = new(strings.Repeat("i", state.MaxInputSize+1)) },
		"not allowed in an SQS message":           func(in *request) { in.Target.Input = new("\x01") },
		"after its variables are replaced": func(in *request) {
			in.Name, in.GroupName = new(strings.Repeat("n", 64)), new(strings.Repeat("g", 64))
			in.Target.Input = new(strings.Repeat("<aws.scheduler.schedule-arn>", 9000))
		},
		"KinesisParameters is not supported by Holdfast.": func(in *request) {
			in.Target.KinesisParameters = &types.KinesisParameters{PartitionKey: new("k")}
		},
		"The universal target aws-sdk:sqs:purgeQueue is not supported by Holdfast.": func(in *request) {
			in.Target.Arn = new("arn:aws:scheduler:::aws-sdk:sqs:purgeQueue")
		},
		"A target in another account is not supported": func(in *request) { in.Target.Arn = new("arn:aws:sqs:us-east-1:222222222222:q") },
		"must be the ARN of a standard queue":          func(in *request) { in.Target.DeadLetterConfig = &types.DeadLetterConfig{Arn: arn("sqs", "d.fifo")} },
		"requires content-based deduplication": func(in *request) {
			in.Target.Arn, in.Target.SqsParameters = arn("sqs", "q.fifo"), &types.SqsParameters{MessageGroupId: new("m")}
		},
		"valid only for a target that is an event bus": func(in *request) {
			bus("s", "{}")(in)
			target("sqs", "q")(in)
		},
		"A target of the service states is not supported": target("states", "stateMachine:m"),
		"requires SqsParameters.MessageGroupId":           target("sqs", "q.fifo"),
		"must be valid JSON for a function":               target("lambda", "function:f"),
		"requires EventBridgeParameters":                  target("events", "event-bus/default"),
		"must be a JSON object for an event bus":          bus("s", "[]"),
		"must not begin with aws.":                        bus("aws.events", "{}"),
		"A JSON path as the Source is not supported":      bus("$.source", "{}"),
	}
	const localTime = "expected a valid local time as yyyy-mm-ddThh:mm:ss, without Z or an offset"
	for expression, reason := range map[string]string{
		"cron(0 1 * * *)":               "expected six fields",
		"cron(0 1 * * * *)":             `exactly one of day of month and day of week must be "?"`,
		"cron(0 24 * * ? *)":            "the hour must be from 0 to 23",
		"rate(10 seconds)":              "expected a whole number of minutes, hours or days",
		" rate(10 minutes)":             "expected at(), rate() or cron()",
		"at(2021-12-31)":                localTime,
		"at(2021-12-31T09:00:00Z)":      localTime,
		"at(2021-12-31T09:00:00+01:00)": localTime,
	} {
		cases["Invalid Schedule Expression "+expression+". Reason: "+reason] = func(in *request) { in.ScheduleExpression = &expression }
	}
	withBroker(t, func(t *testing.T, b broker) {
		b.ok(b.SQS.CreateQueue(t.Context(), &sqs.CreateQueueInput{QueueName: new("q.fifo"), Attributes: map[string]string{"FifoQueue": "true"}}))
		before := b.Machine.AppliedIndex()
		for want, change := range cases {
			in := newRequest("s", "rate(1 hour)")
			change(in)
			b.fails(invalid, want)(b.create(in))
			b.fails(invalid, want)(b.update(in))
		}
		if got := b.Machine.AppliedIndex() - before; got != 0 {
			t.Errorf("got %d log entries", got)
		}
	})
}

func (b broker) wantSchedules(in scheduler.ListSchedulesInput, want string) {
	b.t.Helper()
	var got []string
	in.MaxResults = aws.Int32(2)
	for pages := scheduler.NewListSchedulesPaginator(b.Scheduler, &in); pages.HasMorePages(); got = append(got, "|") {
		page, err := pages.NextPage(b.t.Context())
		b.ok(page, err)
		for _, s := range page.Schedules {
			if got = append(got, *s.GroupName+"/"+*s.Name); *s.Target.Arn != *arn("sqs", "q") {
				b.t.Errorf("got the target %s", *s.Target.Arn)
			}
		}
	}
	if strings.Join(got, " ") != want {
		b.t.Errorf("%s: got %q, want %q", toJSON(in), got, want)
	}
}

func TestSchedulesAreListedAndDeletedWithTheirGroup(t *testing.T) {
	withBroker(t, func(t *testing.T, b broker) {
		b.ok(b.createGroup("a"))
		b.ok(b.createGroup("z"))
		for _, id := range []string{"z/x1", "a/x1", "a/x2", "a/y", "default/y"} {
			group, name, _ := strings.Cut(id, "/")
			in := newRequest(name, "at(2030-01-01T00:00:00)")
			if in.GroupName = &group; name == "y" {
				in.State = types.ScheduleStateDisabled
			}
			b.ok(b.create(in))
		}
		type list = scheduler.ListSchedulesInput
		b.wantSchedules(list{}, "a/x1 a/x2 | a/y default/y | z/x1 |")
		b.wantSchedules(list{GroupName: new("a")}, "a/x1 a/x2 | a/y |")
		b.wantSchedules(list{NamePrefix: new("x")}, "a/x1 a/x2 | z/x1 |")
		b.wantSchedules(list{State: types.ScheduleStateDisabled}, "a/y default/y |")
		b.fails(notFound, "group b does not")(b.Scheduler.ListSchedules(t.Context(), &list{GroupName: new("b")}))
		b.fails(invalid, "at 'nextToken'")(b.Scheduler.ListSchedules(t.Context(), &list{NextToken: new("x")}))
		b.fails(invalid, "at 'maxResults'")(b.Scheduler.ListSchedules(t.Context(), &list{MaxResults: aws.Int32(101)}))

		b.ok(b.Scheduler.DeleteScheduleGroup(t.Context(), &scheduler.DeleteScheduleGroupInput{Name: new("a")}))
		b.wantSchedules(list{}, "default/y z/x1 |")
		b.fails(notFound, "group a does not")(b.Scheduler.GetScheduleGroup(t.Context(), &scheduler.GetScheduleGroupInput{Name: new("a")}))
		b.fails(invalid, "cannot be deleted")(b.Scheduler.DeleteScheduleGroup(t.Context(), &scheduler.DeleteScheduleGroupInput{Name: new("default")}))

		b.Scheduler = scheduler.NewFromConfig(b.SDKConfig(httpapi.Principal{Account: "222222222222"}))
		b.wantSchedules(list{}, "|")
	})
}

func TestGroupsAreListedUpToTheirLimit(t *testing.T) {
	withBroker(t, func(t *testing.T, b broker) {
		want := []string{"default"}
		for i := range state.MaxGroups - 1 {
			want = append(want, fmt.Sprintf("g%03d", i))
			b.ok(b.Machine.Execute(state.CreateGroup{GroupKey: state.GroupKey{Account: raftfsm.DefaultSettings().Account, Name: want[i+1]}}))
		}
		b.fails("402 ServiceQuotaExceededException", "at most 500 schedule groups")(b.createGroup("more"))
		for prefix, want := range map[*string][]string{nil: want, new("g00"): want[1:11]} {
			var got []string
			for pages := scheduler.NewListScheduleGroupsPaginator(b.Scheduler, &scheduler.ListScheduleGroupsInput{NamePrefix: prefix}); pages.HasMorePages(); {
				page, err := pages.NextPage(t.Context())
				b.ok(page, err)
				for _, g := range page.ScheduleGroups {
					got = append(got, *g.Name)
				}
			}
			if !slices.Equal(got, want) {
				t.Errorf("got %q, want %q", got, want)
			}
		}
		g, err := b.Scheduler.GetScheduleGroup(t.Context(), &scheduler.GetScheduleGroupInput{Name: new("g000")})
		if b.ok(g, err); *g.Arn != *arn("scheduler", "schedule-group/g000") || g.State != types.ScheduleGroupStateActive || g.CreationDate == nil {
			t.Errorf("got %s", toJSON(g))
		}
	})
}

func TestGroupsHaveTags(t *testing.T) {
	withBroker(t, func(t *testing.T, b broker) {
		tag := func(key string) types.Tag { return types.Tag{Key: &key, Value: new("v")} }
		set := func(resource string, tags ...types.Tag) (any, error) {
			return b.Scheduler.TagResource(t.Context(), &scheduler.TagResourceInput{ResourceArn: arn("scheduler", resource), Tags: tags})
		}
		b.ok(b.createGroup("g", tag("a b"), tag("c"), tag("d")))
		b.ok(set("schedule-group/g", tag("e")))
		b.ok(set("schedule-group/default", tag("f")))
		b.ok(b.Scheduler.UntagResource(t.Context(), &scheduler.UntagResourceInput{ResourceArn: arn("scheduler", "schedule-group/g"), TagKeys: []string{"a b", "d"}}))

		var many []types.Tag
		for i := range state.MaxTags {
			many = append(many, tag(fmt.Sprint(i)))
		}
		b.fails(invalid, "at most 50 tags")(set("schedule-group/g", many...))
		b.fails(invalid, "reserved")(set("schedule-group/g", tag("aws:a")))
		b.fails(invalid, "ARN of a schedule group")(set("schedule/g/s", tag("a")))
		b.fails(notFound, "group h does not")(set("schedule-group/h", tag("a")))
		b.fails(invalid, "another account")(b.Scheduler.ListTagsForResource(t.Context(),
			&scheduler.ListTagsForResourceInput{ResourceArn: new("arn:aws:scheduler:us-east-1:222222222222:schedule-group/g")}))

		for group, want := range map[string][]types.Tag{"g": {tag("c"), tag("e")}, "default": {tag("f")}} {
			got, err := b.Scheduler.ListTagsForResource(t.Context(), &scheduler.ListTagsForResourceInput{ResourceArn: arn("scheduler", "schedule-group/"+group)})
			if b.ok(got, err); toJSON(got.Tags) != toJSON(want) {
				t.Errorf("%s: got %s, want %s", group, toJSON(got.Tags), toJSON(want))
			}
		}
	})
}

func TestOfflineChecks(t *testing.T) {
	body := func(expression string) []byte {
		return []byte(`{"ScheduleExpression":"` + expression + `","FlexibleTimeWindow":{"Mode":"OFF"},` +
			`"Target":{"Arn":"` + *arn("lambda", "function:f") + `","RoleArn":"` + roleARN + `"}}`)
	}
	for want, err := range map[string]error{
		"<nil>":                       errors.Join(schedulerapi.CheckSchedule("s", body("rate(1 day)")), schedulerapi.CheckGroup("g", nil)),
		"Invalid Schedule Expression": schedulerapi.CheckSchedule("s", body("daily")),
		"3 validation errors":         schedulerapi.CheckSchedule("s", []byte("{}")),
		"not valid JSON":              schedulerapi.CheckSchedule("s", []byte("{")),
		"at 'name'":                   schedulerapi.CheckGroup("", nil),
		"reserved":                    schedulerapi.CheckGroup("g", []byte(`{"Tags":[{"Key":"aws:a","Value":"b"}]}`)),
	} {
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}
