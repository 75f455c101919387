package resources

import (
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/scheduler"

	"holdfast.internal/internal/testutil/testbroker"
)

const (
	scheduleFile = `queues: {q: {}}
scheduleGroups:
  billing:
    schedules:
      s:
        `
	toQueue = "target: {queue: q, Input: due}\n        "
	hourly  = "ScheduleExpression: rate(1 hour)\n        "
)

func TestMistakesInSchedulesNameTheirLine(t *testing.T) {
	expectProblems(t, "scheduleGroups:\n  ", [][2]string{
		{"a b: {}", "line 2: schedule group a b: "},
		{"g:\n    report: {}", `line 3: schedule group g: unknown key "report"; valid keys are schedules, tags`},
	})
	const what = "schedule billing/s: "
	expectProblems(t, scheduleFile, [][2]string{
		{hourly, "line 5: schedule billing/s needs a target"},
		{toQueue, "line 5: " + what},
		{hourly + "Target: {queue: q}", "line 7: " + what + `unknown key "Target"; did you mean target?`},
		{toQueue + "ScheduleExpression: cron(0 9 * * *)", "line 7: " + what + "Invalid Schedule Expression cron(0 9 * * *). Reason: expected six fields"},
		{toQueue + hourly + "ScheduleExpressionTimezone: Europe/Bonn", "line 8: " + what},
		{toQueue + hourly + "StartDate: tomorrow", "line 8: " + what + `invalid StartDate "tomorrow": expected a time such as`},
		{toQueue + hourly + "ActionAfterCompletion: DELETE", "line 8: " + what + "ActionAfterCompletion DELETE cannot be declared"},
		{hourly + "target: {queue: typo}", "line 7: " + what + `target: queue "typo" is not declared`},
		{hourly + "target: {bus: default}", "line 7: " + what + "An event bus as a target requires EventBridgeParameters."},
		{hourly + "target:\n          queue: q\n          RetryPolicy: {MaximumEventAgeInSeconds: 1}", "line 9: " + what},
	})
}

func TestDatesAsPeopleWriteThem(t *testing.T) {
	for _, text := range []string{
		"2030-01-31", "'2030-01-31'", "2030-01-31T00:00:00", "2030-01-31 00:00:00", "2030-01-31T00:00:00.000Z", "2030-01-31T01:00:00+01:00",
	} {
		if file, problems := parseText(t, scheduleFile+toQueue+hourly+"EndDate: "+text); file == nil {
			t.Error(problems)
		} else if got := file.schedules[0].settings.EndDate.String(); got != "2030-01-31T00:00:00Z" {
			t.Errorf("%s: got %s", text, got)
		}
	}
}

func TestScheduleFollowsItsDeclaration(t *testing.T) {
	withBroker(t, func(t *testing.T, b *testbroker.Broker) {
		const weekdays = "ScheduleExpression: cron(0 9 ? * MON,FRI *)\n        "
		for _, step := range [][2]string{
			{weekdays + toQueue, "[create queue q create schedule group billing create schedule billing/s]"},
			{weekdays + toQueue + "ScheduleExpressionTimezone: UTC\n        FlexibleTimeWindow: {Mode: OFF}", "[]"},
			{weekdays + toQueue + "State: DISABLED\n        EndDate: 2100-01-01", `: EndDate "" -> "2100-01-01T00:00:00Z", State "ENABLED" -> "DISABLED"]`},
			{weekdays + "target: {queue: q, Input: {n: 1}}", `: EndDate "2100-01-01T00:00:00Z" -> "", Input]`}, // the schedule stays disabled
			{weekdays + "target: {queue: q, Input: '{\"n\":1}'}\n    tags: {team: a}", `[update schedule group billing: tags.team "" -> "a"]`},
			{weekdays + "target: {bus: default, EventBridgeParameters: {Source: a, DetailType: b}, RetryPolicy: {MaximumRetryAttempts: 0}}", "Input, RetryPolicy]"},
		} {
			expectChanges(t, b, scheduleFile+step[0], step[1])
		}
	})
}

func TestApplyingKeepsTheRhythmOfARate(t *testing.T) {
	withBroker(t, func(t *testing.T, b *testbroker.Broker) {
		file, _ := parseText(t, scheduleFile+hourly+toQueue)
		var nodes sync.WaitGroup
		for range 3 {
			nodes.Go(func() {
				if report, err := Apply(t.Context(), b.Clients, file, Options{}); err != nil || report.Remaining.Len() > 0 {
					t.Errorf("got %+v, %v", report, err)
				}
			})
		}
		nodes.Wait()
		expectBodies(t, b, "due")
		time.Sleep(40 * time.Minute)
		expectChanges(t, b, scheduleFile+hourly+toQueue, "[]")
		expectChanges(t, b, scheduleFile+hourly+"target: {queue: q, Input: changed}", "Input]")
		expectBodies(t, b)
		time.Sleep(21 * time.Minute)
		expectBodies(t, b, "changed")
	})
}

func TestOneTimeScheduleNeverFiresAgain(t *testing.T) {
	withBroker(t, func(t *testing.T, b *testbroker.Broker) {
		// One hour ago in UTC is still in the future in New York, which is at least four hours behind.
		once := scheduleFile + toQueue + "ScheduleExpressionTimezone: America/New_York\n        " +
			time.Now().UTC().Add(-time.Hour).Format("ScheduleExpression: at(2006-01-02T15:04:05)\n        ")
		expectChanges(t, b, once, "create schedule billing/s]")
		expectBodies(t, b)
		time.Sleep(5 * time.Hour)
		expectBodies(t, b, "due")

		apply := func(text string, warns bool) {
			t.Helper()
			if warnings := expectChanges(t, b, text, "[]"); strings.Contains(warnings, "its time has passed") != warns {
				t.Errorf("got the warnings %s", warnings)
			}
			expectBodies(t, b)
		}
		apply(once, false)
		apply(once+"StartDate: 2100-01-01", true)
		if _, err := b.Scheduler.DeleteSchedule(t.Context(), &scheduler.DeleteScheduleInput{GroupName: new("billing"), Name: new("s")}); err != nil {
			t.Fatal(err)
		}
		apply(once, true)
	})
}
