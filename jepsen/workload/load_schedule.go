package workload

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"

	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
)

const (
	// recurringSchedules is how many recurring schedules each client creates. They fire for the rest of the run.
	recurringSchedules = 10
	// recurringLead puts StartDate far enough ahead that it is still in the future when the call returns.
	recurringLead = 2 * DefaultTimeout
)

// scheduleLoad creates schedules that send to the queue of its only subscriber.
type scheduleLoad struct{ topicLoad }

func newScheduleLoad(env *Env) Load {
	l := &scheduleLoad{newTopicLoad(env, "schedules", checker.Topic{})}
	l.addSubscriber("scheduled", history.Filter{}, 0.3)
	l.addRole(2, 0.5, l.create)
	l.require(10, checker.Occurrences)
	l.requireWithFaults(1, checker.SchedulesAcrossFaults)
	return l
}

func (l *scheduleLoad) Setup(ctx context.Context, _ *checker.Options) ([]checker.Minimum, error) {
	return l.createQueues(ctx)
}

func (l *scheduleLoad) create(ctx context.Context, a *actor) {
	c, queue, body := a.client, l.subscribers[0].queue, a.drafts()[0].Body
	text, _ := json.Marshal(body) // marshaling a string cannot fail
	in := map[string]any{
		"FlexibleTimeWindow": map[string]string{"Mode": "OFF"},
		"Target": map[string]string{
			"Arn": queue.arn, "RoleArn": targetRole,
			"Input": fmt.Sprintf(`{"MessageId":"<aws.scheduler.scheduled-time>","Message":%s}`, text), // mimics an SNS envelope
		},
	}
	o := history.Operation{Kind: history.CreateSchedule, Queue: queue.Name, Body: body}
	began := time.Now()
	if a.sends <= 2*recurringSchedules && a.sends%2 == 0 {
		o.Level, o.Wait = int(began.Add(recurringLead).Unix()), time.Minute
		in["ScheduleExpression"], in["StartDate"] = "rate(1 minute)", o.Level
	} else {
		due := began.Add(time.Duration(a.random.IntN(5)) * time.Second)
		o.Level = int(due.Unix())
		in["ScheduleExpression"], in["ActionAfterCompletion"] = due.UTC().Format("at(2006-01-02T15:04:05)"), "DELETE"
	}
	path := fmt.Sprintf("/schedules/%s-%d-%d", l.env.Prefix, c.Process, a.sends)
	c.record([]history.Operation{o}, func(invoked []history.Operation) {
		result := c.do(ctx, 0, func(ctx context.Context, config aws.Config) error {
			return callREST(ctx, config.HTTPClient, http.MethodPost, *config.BaseEndpoint+path, in, nil)
		})
		if o.Wait > 0 && result.outcome == history.OK && time.Since(began) > DefaultTimeout {
			// The client was stalled, so StartDate may have passed. If the outcome is unknown, the checker does not
			// require the first occurrence, but still checks all occurrences that arrive.
			result.outcome, result.code = history.Info, "acknowledged too late"
		}
		result.put(&invoked[0])
	})
}

func (l *scheduleLoad) Drain(ctx context.Context) error {
	return l.awaitDeliveries(ctx, checker.Unfired)
}

// Remove deletes the queue but not the recurring schedules, because this workload runs only on nodes that the harness
// started.
func (l *scheduleLoad) Remove(ctx context.Context) error { return l.queueLoad.Remove(ctx) }
