package scheduleradmin_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	sdk "github.com/aws/aws-sdk-go-v2/service/scheduler"
	"github.com/aws/aws-sdk-go-v2/service/scheduler/types"
	"github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/internal/services/eventbridge/scheduler"
	"holdfast.internal/internal/services/eventbridge/scheduleradmin"
	"holdfast.internal/internal/testutil/admintest"
)

const (
	queueARN = "arn:aws:sqs:us-east-1:000000000000:"
	now      = "at(1999-01-01T00:00:00)"
	later    = "at(2100-01-01T00:00:00)"
)

type node struct{ *admintest.Node }

func run(t *testing.T, test func(node)) { admintest.Run(t, func(n *admintest.Node) { test(node{n}) }) }

func (n node) createQueues(names ...string) {
	for _, name := range names {
		n.Must(n.SQS.CreateQueue(n.T.Context(), &sqs.CreateQueueInput{QueueName: &name}))
	}
}

// create creates the schedule GROUP/SCHEDULE. queues names the target queue and an optional dead-letter queue.
func (n node) create(path, expression string, queues ...string) {
	n.T.Helper()
	group, name, _ := strings.Cut(path, "/")
	target := &types.Target{Arn: new(queueARN + queues[0]), RoleArn: new("arn:aws:iam::000000000000:role/any"), Input: new("hunter2")}
	if len(queues) > 1 {
		target.DeadLetterConfig = &types.DeadLetterConfig{Arn: new(queueARN + queues[1])}
	}
	n.Must(n.Scheduler.CreateSchedule(n.T.Context(), &sdk.CreateScheduleInput{
		GroupName: &group, Name: &name, ScheduleExpression: &expression, Target: target,
		FlexibleTimeWindow: &types.FlexibleTimeWindow{Mode: types.FlexibleTimeWindowModeOff},
	}))
}

func (n node) createGroup(name string) {
	n.Must(n.Scheduler.CreateScheduleGroup(n.T.Context(), &sdk.CreateScheduleGroupInput{Name: &name}))
}

func TestListShowsNextTimeAndLastOutcome(t *testing.T) {
	run(t, func(n node) {
		n.createQueues("orders", "dead")
		n.create("default/done", now, "orders")
		n.create("default/failed", now, "missing", "dead")
		n.create("default/waiting", later, "orders")
		time.Sleep(2 * time.Second)
		n.Expect("GET /schedules?prefix=done", `"state":"completed"`, `"result":"delivered"`, "!next_ms|subscription|hunter2")
		n.Expect("GET /schedules?prefix=failed", `"result":"dead-lettered","cause":"\w`, `"subscription":"arn:`)
		n.Expect("GET /schedules?prefix=waiting", `"state":"enabled"`, `"next_ms":4102444800000`, "!last_outcome")
		n.Expect("GET /metrics", `fired_total{account="000000000000"} 2\n`, `scheduler_failed_total{account="000000000000"} 1\n`,
			"holdfast_scheduler_schedules 3\n", `kind="schedule-failed",resource="default/failed"} 1\n`, "!@scheduler")
		n.ExpectFindings("dead-letters queue dead", "schedule-failed schedule default/failed")
		if got := scheduleradmin.Sample(n.Node.Node, scheduler.GroupKey{Account: n.Account, Name: "default"}, 1); !slices.Equal(got, []string{"done", "failed"}) {
			n.T.Errorf("examined %q, want the first schedule and the one with dead letters", got)
		}
	})
}

func TestScheduleWithoutOccurrencesIsNotListedAsCompleted(t *testing.T) {
	run(t, func(n node) {
		n.createQueues("orders")
		n.create("default/february-30", "cron(0 9 30 2 ? *)", "orders")
		time.Sleep(2 * time.Second)
		n.Expect("GET /schedules", `"state":"never-fires"`, "!next_ms|last_outcome")
	})
}

func TestPagesSpanGroups(t *testing.T) {
	run(t, func(n node) {
		n.createGroup("a")
		n.createGroup("z")
		for path := range strings.FieldsSeq("a/x1 a/x2 a/y default/w z/x3") {
			n.create(path, later, "orders")
		}
		for query, want := range map[string]string{
			"": "x1 x2 y w x3", "prefix=x": "x1 x2 x3", "group=a": "x1 x2 y", "group=z&prefix=y": "", "account=111122223333": "",
		} {
			var got []string
			for after, more := "", true; more; more = after != "" {
				var page scheduleradmin.ScheduleList
				n.Decode(fmt.Sprintf("GET /schedules?limit=2&after=%s&%s", after, query), &page)
				for _, s := range page.Items {
					got = append(got, s.Name)
				}
				after = page.Next
			}
			if strings.Join(got, " ") != want {
				n.T.Errorf("?%s: got %q, want %s", query, got, want)
			}
		}
		n.Expect("GET /schedules?group=typo", "^404 .*does not exist")
		n.Expect("GET /schedules?limit=0", "^400 ")
		n.ExpectFindings("target-gone schedule a/x1", "target-gone schedule default/w", "target-gone schedule z/x3")
	})
}

func TestUsersSeeOnlyTheirSchedules(t *testing.T) {
	run(t, func(n node) {
		const arn = "arn:aws:scheduler:us-east-1:000000000000:"
		n.createGroup("team")
		n.create("default/other", later, "orders")
		n.create("team/open", later, "orders")
		n.create("team/secret", later, "payroll")
		user := n.User("member", admintest.Statement("Allow", "holdfast:Read", arn+"*/team*"), admintest.Statement("Deny", "*", arn+"schedule/team/secret"))
		user.Expect("GET /schedules?group=team", ":orders", `"name":"secret","withheld":true}`, "!payroll|other")
		for _, query := range []string{"", "group=default", "group=team&account=111122223333"} {
			user.Expect("GET /schedules?"+query, "^403 ")
		}
	})
}

func TestThrottledScheduleIsOverdueAndThenHasMissedOccurrences(t *testing.T) {
	run(t, func(n node) {
		n.createQueues("orders")
		n.Expect(`PATCH /accounts/000000000000 {"max_queue_messages":1}`, "^200 ")
		n.Must(n.SQS.SendMessage(n.T.Context(), &sqs.SendMessageInput{QueueUrl: new("orders"), MessageBody: new("fills the queue")}))
		n.create("default/minutely", "rate(1 minute)", "orders")
		n.ExpectFindings("storage-quota-reached queue orders")
		time.Sleep(65 * time.Second)
		n.ExpectFindings("storage-quota-reached queue orders", "schedule-overdue schedule default/minutely")
		n.Expect("GET /trouble?only=trouble", `Its target queue \\"orders\\" has reached`, "!holdfast status")
		n.Expect("GET /schedules", `"result":"throttled"`)
		n.Expect(`PATCH /accounts/000000000000 {"max_queue_messages":0}`, "^200 ")
		time.Sleep(45 * time.Second)
		n.ExpectFindings("schedules-missed account 000000000000")
		n.Expect("GET /metrics", `missed_total{account="000000000000"} 1\n`)
	})
}

func TestDocsMetrics(t *testing.T) {
	run(t, func(n node) {
		n.create("default/lost", now, "missing")
		time.Sleep(2 * time.Second)
		n.CheckMetricsTable("holdfast_scheduler")
	})
}
