package timerworker

import (
	"errors"
	"strings"
	"testing"

	"holdfast.internal/internal/services/eventbridge/calendar"
	"holdfast.internal/internal/services/eventbridge/timer"
	"holdfast.internal/pure/clustertime"
)

const minute clustertime.Time = 60_000

func TestPlanReturnsTheFirstDueTime(t *testing.T) {
	const now = 100 * minute
	longARN := "arn:aws:scheduler:us-east-1:000000000000:schedule/default/" + strings.Repeat("n", 64)
	for name, c := range map[string]struct {
		d    timer.Definition
		want clustertime.Time
		err  error
	}{
		"rate":                      {d: timer.Definition{Expression: "rate(7 minutes)"}, want: now},
		"rate with a later start":   {d: timer.Definition{Expression: "rate(7 minutes)", Start: now + 5}, want: now + 5},
		"rate with a past start":    {d: timer.Definition{Expression: "rate(7 minutes)", Start: minute}, want: 106 * minute},
		"past start, due now":       {d: timer.Definition{Expression: "rate(7 minutes)", Start: 2 * minute}, want: now},
		"cron with a later start":   {d: timer.Definition{Expression: "cron(0 * * * ? *)", Start: 121 * minute}, want: 180 * minute},
		"cron after its end":        {d: timer.Definition{Expression: "cron(0 * * * ? *)", End: 119 * minute}, want: clustertime.Never},
		"at ignores the dates":      {d: timer.Definition{Expression: "at(1970-01-01T02:00:00)", Start: 200 * minute, End: 5}, want: 120 * minute},
		"at before 1970":            {d: timer.Definition{Expression: "at(1960-01-01T00:00:00)"}, want: 1},
		"at in a rule":              {d: timer.Definition{Expression: "at(2030-01-01T00:00:00)", Rule: true}, err: calendar.ErrExpression},
		"text for a bus":            {d: timer.Definition{Expression: "rate(1 day)", Source: "shop", Input: "text"}, err: ErrDetail},
		"variables beyond the size": {d: timer.Definition{Expression: "rate(1 day)", ARN: longARN, Input: strings.Repeat("<aws.scheduler.schedule-arn>", 9000)}, err: ErrPayloadTooLarge},
	} {
		if got, err := Plan(c.d, now); got != c.want || !errors.Is(err, c.err) {
			t.Errorf("%s: got %d, %v; want %d, %v", name, got, err, c.want, c.err)
		}
	}
}

func TestMissedOccurrencesEndAtTheEndDate(t *testing.T) {
	for _, expression := range []string{"rate(1 minute)", "cron(* * * * ? *)"} {
		times, _ := newTimetable(timer.Definition{Expression: expression, End: 70 * minute})
		if next, missed := times.advance(minute, 61*minute+5); next != 62*minute || missed != 60 {
			t.Errorf("%s: got %d after %d missed, want %d after 60", expression, next, missed, 62*minute)
		}
		if next, missed := times.advance(minute, 500*minute); next != clustertime.Never || missed != 69 {
			t.Errorf("%s: got %d after %d missed, want none after 69", expression, next, missed)
		}
	}
}
