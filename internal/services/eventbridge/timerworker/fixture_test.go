package timerworker_test

import (
	"context"
	"encoding/json"
	"slices"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/eventbridge"
	eventtypes "github.com/aws/aws-sdk-go-v2/service/eventbridge/types"
	"github.com/aws/aws-sdk-go-v2/service/scheduler"
	schedulertypes "github.com/aws/aws-sdk-go-v2/service/scheduler/types"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	sqstypes "github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"holdfast.internal/cluster"
	"holdfast.internal/internal/cluster/worker"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/services/eventbridge/timerworker"
	"holdfast.internal/internal/testutil/testbroker"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
)

const (
	queueName = "jobs"
	role      = "arn:aws:iam::000000000000:role/unused"

	// scheduledInput puts the scheduled time in the "time" field, as in a rule's Scheduled Event.
	scheduledInput = `{"time":"<aws.scheduler.scheduled-time>"}`
)

// fixture is a broker with one queue in a synctest bubble, where time starts at 2000-01-01T00:00:00Z.
type fixture struct {
	*testbroker.Broker
	t        *testing.T
	queueARN *string
	dataDir  string
	lowDisk  bool // simulate low disk space; takes effect when the node next starts
}

func utc(text string) time.Time { return testenv.Value(time.Parse(time.DateTime, text)) }

func sleepUntil(text string) { time.Sleep(time.Until(utc(text))) }

// interceptor runs in place of a worker's proposal. It calls propose to make the real proposal.
type interceptor func(bodies [][]byte, propose func() error) error

// withBroker runs a test on a broker without Raft. The interceptor may be nil.
func withBroker(t *testing.T, from string, intercept interceptor, test func(*fixture)) {
	synctest.Test(t, func(t *testing.T) {
		sleepUntil(from)
		b := testenv.Value(testbroker.Start(intercepted(target.Scheduler, intercept), intercepted(target.Events, intercept)))
		defer b.Close()
		f := &fixture{Broker: b, t: t}
		f.createQueue()
		test(f)
	})
}

func intercepted(service string, intercept interceptor) worker.Factory {
	return func(node worker.Node) worker.Worker {
		if propose := node.ProposeWithBodies; intercept != nil {
			node.ProposeWithBodies = func(ctx context.Context, c raftfsm.Command, bodies [][]byte) (outcome raftfsm.Outcome, _ error) {
				err := intercept(bodies, func() (err error) {
					outcome, err = propose(ctx, c, bodies)
					return err
				})
				return outcome, err
			}
		}
		return timerworker.For(service)(node)
	}
}

// withNode runs a test on a complete node with a data directory.
func withNode(t *testing.T, test func(*fixture)) {
	synctest.Test(t, func(t *testing.T) {
		f := &fixture{t: t, dataDir: t.TempDir()}
		f.startNode()
		defer func() { f.Close() }()
		f.createQueue()
		test(f)
	})
}

func (f *fixture) startNode() {
	began := time.Now()
	f.Broker = testenv.Value(testbroker.StartNode(func(c *cluster.Config) {
		c.InMemory, c.Ephemeral, c.DataDir, c.DiskReserve, c.Memory = nil, false, f.dataDir, 1, 1<<40
		c.Elapsed = func() time.Duration { return time.Since(began) }
		if f.lowDisk {
			c.DiskReserve = 1 << 60
		}
	}))
}

// downUntil stops the node, and starts it again at a later time.
func (f *fixture) downUntil(text string) {
	if err := f.Close(); err != nil {
		f.t.Fatal(err)
	}
	sleepUntil(text)
	f.startNode()
}

func (f *fixture) createQueue() {
	testenv.Value(f.SQS.CreateQueue(f.t.Context(), &sqs.CreateQueueInput{QueueName: aws.String(queueName)}))
	f.queueARN = aws.String(testenv.Value(f.SQS.GetQueueAttributes(f.t.Context(), &sqs.GetQueueAttributesInput{
		QueueUrl: aws.String(queueName), AttributeNames: []sqstypes.QueueAttributeName{"QueueArn"},
	})).Attributes["QueueArn"])
}

// createSchedule creates a schedule that sends scheduledInput to the queue. change, if not nil, edits the request.
func (f *fixture) createSchedule(name, expression string, change func(*scheduler.CreateScheduleInput)) {
	in := &scheduler.CreateScheduleInput{
		Name: &name, ScheduleExpression: &expression, FlexibleTimeWindow: &schedulertypes.FlexibleTimeWindow{Mode: "OFF"}, Target: f.target(scheduledInput),
	}
	if change != nil {
		change(in)
	}
	testenv.Value(f.Scheduler.CreateSchedule(f.t.Context(), in))
}

func (f *fixture) updateSchedule(name, expression, input string, state schedulertypes.ScheduleState) {
	testenv.Value(f.Scheduler.UpdateSchedule(f.t.Context(), &scheduler.UpdateScheduleInput{
		Name: &name, ScheduleExpression: &expression, FlexibleTimeWindow: &schedulertypes.FlexibleTimeWindow{Mode: "OFF"}, Target: f.target(input), State: state,
	}))
}

func (f *fixture) target(input string) *schedulertypes.Target {
	return &schedulertypes.Target{Arn: f.queueARN, RoleArn: aws.String(role), Input: &input}
}

// putRule creates or updates a scheduled rule whose target is the queue. input may be nil.
func (f *fixture) putRule(name, expression string, input *string) {
	testenv.Value(f.Events.PutRule(f.t.Context(), &eventbridge.PutRuleInput{Name: &name, ScheduleExpression: &expression}))
	testenv.Value(f.Events.PutTargets(f.t.Context(), &eventbridge.PutTargetsInput{
		Rule: &name, Targets: []eventtypes.Target{{Id: aws.String("queue"), Arn: f.queueARN, RoleArn: aws.String(role), Input: input}},
	}))
}

// timerKinds has a constructor for each kind of timer. The timers' messages contain their scheduled time.
var timerKinds = map[string]func(f *fixture, expression string){
	"schedule": func(f *fixture, expression string) { f.createSchedule("timer", expression, nil) },
	"rule":     func(f *fixture, expression string) { f.putRule("timer", expression, nil) },
}

type message struct {
	body string
	sent time.Time
}

// drain empties the queue, and returns its messages in the order in which they were sent.
func (f *fixture) drain() (messages []message) {
	for {
		received := testenv.Value(f.SQS.ReceiveMessage(f.t.Context(), &sqs.ReceiveMessageInput{
			QueueUrl: aws.String(queueName), MaxNumberOfMessages: 10, MessageSystemAttributeNames: []sqstypes.MessageSystemAttributeName{"SentTimestamp"},
		})).Messages
		if len(received) == 0 {
			slices.SortStableFunc(messages, func(a, b message) int { return a.sent.Compare(b.sent) })
			return messages
		}
		for _, m := range received {
			messages = append(messages, message{*m.Body, time.UnixMilli(testenv.Value(strconv.ParseInt(m.Attributes["SentTimestamp"], 10, 64))).UTC()})
			testenv.Value(f.SQS.DeleteMessage(f.t.Context(), &sqs.DeleteMessageInput{QueueUrl: aws.String(queueName), ReceiptHandle: m.ReceiptHandle}))
		}
	}
}

// expectOccurrences drains the queue and compares the messages' scheduled times with want. A time is followed by "late"
// or "early" if the message was not sent within the second after it.
func (f *fixture) expectOccurrences(want ...string) {
	f.t.Helper()
	var got []string
	for _, m := range f.drain() {
		var payload struct{ Time time.Time }
		if err := json.Unmarshal([]byte(m.body), &payload); err != nil {
			f.t.Fatalf("%s: %v", m.body, err)
		}
		text := payload.Time.Format(time.DateTime)
		if delay := m.sent.Sub(payload.Time); delay < 0 {
			text += " early"
		} else if delay >= time.Second {
			text += " late"
		}
		got = append(got, text)
	}
	if !slices.Equal(got, want) {
		f.t.Errorf("at %v: got the occurrences %q, want %q", time.Now().UTC(), got, want)
	}
}
