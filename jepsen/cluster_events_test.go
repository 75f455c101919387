package jepsen_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/aws/ratelimit"
	"github.com/aws/aws-sdk-go-v2/aws/retry"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/service/eventbridge"
	eventtypes "github.com/aws/aws-sdk-go-v2/service/eventbridge/types"
	"github.com/aws/aws-sdk-go-v2/service/scheduler"
	schedulertypes "github.com/aws/aws-sdk-go-v2/service/scheduler/types"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	sqstypes "github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"holdfast.internal/internal/testutil/testenv"
)

// Many schedules are due in the same second, and some in the next. The leader is killed as soon as the first have
// fired, while events are being put. Each schedule and each acknowledged event reaches its queue exactly once, and
// no schedule is early.
func TestClusterKillWhileSchedulesFire(t *testing.T) {
	shareMachine(t)
	schedules := testenv.Size(t, 600, 600, 12_000)
	c := startTrio(t)
	config := aws.Config{
		BaseEndpoint: new("http://cluster"), HTTPClient: &http.Client{Transport: c.balanced(), Timeout: time.Minute},
		Region: "us-east-1", Credentials: credentials.NewStaticCredentialsProvider("any", "any", ""),
		Retryer: func() aws.Retryer {
			return retry.NewStandard(func(o *retry.StandardOptions) {
				o.MaxAttempts, o.MaxBackoff, o.RateLimiter = 1000, 200*time.Millisecond, ratelimit.None
			})
		},
	}
	queues := sqs.NewFromConfig(config)
	for _, name := range []string{"fired", "events"} {
		_, err := queues.CreateQueue(t.Context(), &sqs.CreateQueueInput{QueueName: &name, Attributes: map[string]string{"VisibilityTimeout": "30"}})
		testenv.Must(t, err)
	}
	timers, buses := scheduler.NewFromConfig(config), eventbridge.NewFromConfig(config)
	routeEvents(t, buses, "events")
	due := scheduleTogether(t, timers, "fired", schedules)

	time.Sleep(time.Until(due) - 200*time.Millisecond)
	stopPutting := putEvents(t, buses)
	leader, fired := c.leader(), 0
	awaitTrue(t, "the first schedule", func() bool { fired = queueLength(t, queues, "fired"); return fired > 0 })
	c.kill(leader)
	t.Logf("the leader was killed after at least %d of %d schedules", fired, schedules)
	c.restart(leader)
	eventIDs := stopPutting()

	// Schedules delete themselves, so nothing can fire after the last has gone.
	awaitTrue(t, "the completion of all schedules", func() bool {
		left, err := timers.ListSchedules(t.Context(), &scheduler.ListSchedulesInput{})
		testenv.Must(t, err)
		return len(left.Schedules) == 0
	})

	inputs := make([]string, schedules)
	for i := range inputs {
		inputs[i] = strconv.Itoa(i)
	}
	others := expectEachOnce(t, queues, "fired", inputs, func(m sqstypes.Message) string {
		i, _ := strconv.Atoi(*m.Body)
		if sent, _ := strconv.ParseInt(m.Attributes["SentTimestamp"], 10, 64); sent < dueTime(due, i).UnixMilli() {
			t.Errorf("schedule %d fired at %d, before %d", i, sent, dueTime(due, i).UnixMilli())
		}
		return *m.Body
	})
	if len(others) > 0 {
		t.Errorf("got messages that no schedule has as its input: %v", others)
	}
	// If the response to PutEvents is lost, the SDK's retry puts the same events again, with new IDs.
	others = expectEachOnce(t, queues, "events", eventIDs, func(m sqstypes.Message) string {
		var event struct{ ID string }
		_ = json.Unmarshal([]byte(*m.Body), &event) // on error the ID is empty, which counts as unexpected
		return event.ID
	})
	t.Logf("%d events were acknowledged, and %d more arrived", len(eventIDs), len(others))
	awaitEqualStates(t, c.Nodes()...)
}

// routeEvents sends the events of putEvents to a queue.
func routeEvents(t *testing.T, client *eventbridge.Client, queue string) {
	_, err := client.CreateEventBus(t.Context(), &eventbridge.CreateEventBusInput{Name: new("shop")})
	testenv.Must(t, err)
	_, err = client.PutRule(t.Context(), &eventbridge.PutRuleInput{
		EventBusName: new("shop"), Name: new("orders"), EventPattern: new(`{"source":["shop"]}`),
	})
	testenv.Must(t, err)
	_, err = client.PutTargets(t.Context(), &eventbridge.PutTargetsInput{
		EventBusName: new("shop"), Rule: new("orders"), Targets: []eventtypes.Target{{Id: new("queue"), Arn: new(queueARN + queue)}},
	})
	testenv.Must(t, err)
}

// putEvents puts events continuously in the background. stop ends that and returns the event IDs.
func putEvents(t *testing.T, client *eventbridge.Client) (stop func() []string) {
	var (
		mu      sync.Mutex
		ids     []string
		stopped atomic.Bool
		putting sync.WaitGroup
	)
	entry := eventtypes.PutEventsRequestEntry{EventBusName: new("shop"), Source: new("shop"), DetailType: new("order"), Detail: new("{}")}
	for range 4 {
		putting.Go(func() {
			for last := false; !last; time.Sleep(20 * time.Millisecond) {
				last = stopped.Load()
				out, err := client.PutEvents(t.Context(), &eventbridge.PutEventsInput{Entries: []eventtypes.PutEventsRequestEntry{entry, entry}})
				if err != nil || out.FailedEntryCount > 0 {
					t.Errorf("PutEvents: %+v, %v", out, err)
					return
				}
				mu.Lock()
				ids = append(ids, *out.Entries[0].EventId, *out.Entries[1].EventId)
				mu.Unlock()
			}
		})
	}
	t.Cleanup(putting.Wait)
	return func() []string {
		stopped.Store(true)
		putting.Wait()
		return ids
	}
}

// dueTime delays every sixth schedule by a second, so that the next leader always has some left to fire.
func dueTime(first time.Time, i int) time.Time {
	if i%6 == 5 {
		return first.Add(time.Second)
	}
	return first
}

// scheduleTogether creates n schedules, whose inputs count from 0, and returns when the first is due. If the machine
// slows down so much that this time passes, the remaining schedules fire as they are created.
func scheduleTogether(t *testing.T, client *scheduler.Client, queue string, n int) (due time.Time) {
	create := func(name string, due time.Time) error {
		_, err := client.CreateSchedule(t.Context(), &scheduler.CreateScheduleInput{
			Name: &name, ScheduleExpression: new(due.UTC().Format("at(2006-01-02T15:04:05)")),
			ActionAfterCompletion: schedulertypes.ActionAfterCompletionDelete,
			FlexibleTimeWindow:    &schedulertypes.FlexibleTimeWindow{Mode: schedulertypes.FlexibleTimeWindowModeOff},
			Target:                &schedulertypes.Target{Arn: new(queueARN + queue), RoleArn: new("arn:aws:iam::000000000000:role/any"), Input: &name},
		})
		return err
	}
	// Create a sample of the schedules first, to estimate how long creating all of them takes.
	const sampleShare = 40
	start := time.Now()
	inParallel(t, n/sampleShare, func(i int) error {
		name := fmt.Sprint("sample-", i)
		if err := create(name, start.Add(24*time.Hour)); err != nil {
			return err
		}
		_, err := client.DeleteSchedule(t.Context(), &scheduler.DeleteScheduleInput{Name: &name})
		return err
	})
	due = time.Now().Add(min(time.Since(start)*sampleShare*2/3, time.Minute) + time.Second).Truncate(time.Second)
	inParallel(t, n, func(i int) error { return create(strconv.Itoa(i), dueTime(due, i)) })
	t.Logf("the schedules are due in %v", time.Until(due))
	return due
}

func queueLength(t *testing.T, client *sqs.Client, queue string) int {
	const visible = sqstypes.QueueAttributeNameApproximateNumberOfMessages
	out, err := client.GetQueueAttributes(t.Context(), &sqs.GetQueueAttributesInput{
		QueueUrl: new(queueURL + queue), AttributeNames: []sqstypes.QueueAttributeName{visible},
	})
	testenv.Must(t, err)
	n, _ := strconv.Atoi(out.Attributes[string(visible)])
	return n
}

// expectEachOnce receives until the queue is empty and every key in want has been seen. Distinct messages must have
// distinct keys, but a message may be redelivered after a lost response. It returns the keys not in want.
func expectEachOnce(t *testing.T, client *sqs.Client, queue string, want []string, key func(sqstypes.Message) string) (others []string) {
	t.Helper()
	var mu sync.Mutex
	received := map[string]bool{}
	drain := func(int) error {
		for {
			out, err := client.ReceiveMessage(t.Context(), &sqs.ReceiveMessageInput{
				QueueUrl: new(queueURL + queue), MaxNumberOfMessages: 10,
				MessageSystemAttributeNames: []sqstypes.MessageSystemAttributeName{sqstypes.MessageSystemAttributeNameAll},
			})
			if err != nil || len(out.Messages) == 0 {
				return err
			}
			mu.Lock()
			for _, m := range out.Messages {
				k := key(m)
				if received[k] && m.Attributes["ApproximateReceiveCount"] == "1" {
					t.Errorf("queue %s has %s twice", queue, k)
				}
				received[k] = true
			}
			mu.Unlock()
		}
	}
	awaitTrue(t, "every message of queue "+queue, func() bool {
		inParallel(t, 16, drain)
		return !slices.ContainsFunc(want, func(k string) bool { return !received[k] })
	})
	for _, k := range want {
		delete(received, k)
	}
	return slices.Collect(maps.Keys(received))
}
