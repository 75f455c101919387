package timerworker

import (
	"cmp"
	"time"

	"holdfast.internal/internal/services/eventbridge/calendar"
	"holdfast.internal/internal/services/eventbridge/timer"
	"holdfast.internal/pure/clustertime"
)

// Plan checks that a definition can be fired and returns its first due time, which is always positive, or
// clustertime.Never if there is no occurrence. An error wraps calendar.ErrExpression, calendar.ErrZone,
// ErrPayloadTooLarge, ErrDetail or universal.ErrInput.
func Plan(d timer.Definition, now clustertime.Time) (clustertime.Time, error) {
	times, err := newTimetable(d)
	if err != nil {
		return 0, err
	}
	if _, err := newPayload(d, now); err != nil { // one check suffices: all occurrences have payloads of the same size and shape
		return 0, err
	}
	return max(times.first(now), 1), nil
}

// Upcoming returns the first n occurrences of a timer that is due at due. If the timer is overdue, the first occurrence
// precedes now, and those that firing it would skip are left out.
func Upcoming(d timer.Definition, due, now clustertime.Time, n int) (occurrences []clustertime.Time, err error) {
	times, err := newTimetable(d)
	if err != nil {
		return nil, err
	}
	for at := times.first(due); at != clustertime.Never && len(occurrences) < n; at, _ = times.advance(at, max(at, now)) {
		occurrences = append(occurrences, at)
	}
	return occurrences, nil
}

// timetable computes the occurrences of a schedule expression between a start and an end date, inclusive.
type timetable struct {
	expression calendar.Schedule
	start, end clustertime.Time // 0 and Never, respectively, if unset
}

func newTimetable(d timer.Definition) (timetable, error) {
	dialect := calendar.Scheduler
	if d.Rule {
		dialect = calendar.Rule
	}
	expression, err := calendar.Parse(dialect, d.Expression, d.Zone)
	if expression.OneTime() { // AWS ignores the dates of a one-time schedule
		d.Start, d.End = 0, 0
	}
	return timetable{expression, d.Start, cmp.Or(d.End, clustertime.Never)}, err
}

// first returns the first occurrence at or after from. For at(), it returns the single occurrence even if that is
// earlier. A rate() counts from the start date if there is one, and otherwise from the argument.
func (t timetable) first(from clustertime.Time) clustertime.Time {
	if t.start != 0 && t.start < from {
		return t.bounded(t.expression.After(toTime(t.start), toTime(from-1)))
	}
	return t.bounded(t.expression.Next(toTime(max(from, t.start))))
}

// pending returns the first occurrence that a timer has not fired yet. The result can precede the timer's due time if
// the expression is at(), or if time zone data has changed.
func (t timetable) pending(of timer.Timer) clustertime.Time {
	if t.expression.Cron() && of.Earliest != 0 {
		return t.first(of.Earliest)
	}
	return t.first(of.Due)
}

// advance returns the first occurrence after now, and the number of occurrences missed between due and now.
func (t timetable) advance(due, now clustertime.Time) (next clustertime.Time, missed uint64) {
	return t.bounded(t.expression.After(toTime(due), toTime(now))), t.expression.Count(toTime(due), toTime(min(now, t.end)))
}

// bounded converts an occurrence to cluster time. It returns Never if there is none or it is after the end date.
func (t timetable) bounded(occurrence time.Time, exists bool) clustertime.Time {
	if at := clustertime.Time(occurrence.UnixMilli()); exists && at <= t.end {
		return at
	}
	return clustertime.Never
}

func toTime(t clustertime.Time) time.Time { return time.UnixMilli(int64(t)).UTC() }
