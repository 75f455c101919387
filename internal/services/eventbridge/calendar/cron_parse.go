package calendar

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
)

// field describes the values of a cron field.
type field struct {
	name     string
	min, max int
	names    []string // names of the values, starting at min
	wraps    bool     // a range may wrap around past max, as in FRI-MON
	limit    int      // if not 0, values above max are accepted up to this limit, but never match
}

var (
	minuteField  = field{name: "minute", max: 59, wraps: true}
	hourField    = field{name: "hour", max: 23, wraps: true}
	dayField     = field{name: "day of month", min: 1, max: 31, wraps: true}
	monthField   = field{name: "month", min: 1, max: 12, wraps: true, names: strings.Fields("JAN FEB MAR APR MAY JUN JUL AUG SEP OCT NOV DEC")}
	weekdayField = field{name: "day of week", min: 1, max: 7, wraps: true, names: strings.Fields("SUN MON TUE WED THU FRI SAT")}
	yearField    = field{name: "year", min: 1970, max: 2199, limit: 9999}

	beforeLastField = field{name: "number after L-", max: 30}
	weekField       = field{name: "number after #", min: 1, max: 5}
)

// cronParser records the first parse error. Its results are meaningless after an error.
type cronParser struct {
	err     error
	lenient bool // see Schedule.lenient
}

func (s *Schedule) parseCron(d Dialect, text string, zone *time.Location) error {
	var p cronParser
	fields := p.fields(d, text)
	if len(fields) != 6 {
		return errors.New("expected six fields: minute, hour, day of month, month, day of week and year")
	}
	c := &cron{
		minutes: p.list(minuteField, fields[0]), hours: p.list(hourField, fields[1]),
		months: p.list(monthField, fields[3]), years: p.list(yearField, fields[5]), zone: zone,
	}
	switch day, weekday := fields[2], fields[4]; {
	case (day == "?") == (weekday == "?"):
		return errors.New(`exactly one of day of month and day of week must be "?"`)
	case weekday == "?":
		c.day = p.dayOfMonth(day)
	default:
		c.day = p.dayOfWeek(weekday)
	}
	s.cron, s.lenient = c, s.lenient || p.lenient
	return p.err
}

// fields splits an expression into fields. Like AWS, it ignores empty list items, so "5, 0, 1, *, ?, *" is valid.
func (p *cronParser) fields(d Dialect, text string) []string {
	fields := strings.Fields(strings.ToUpper(text))
	for i, given := range fields {
		fields[i] = strings.Join(strings.FieldsFunc(given, func(c rune) bool { return c == ',' }), ",")
		p.lenient = p.lenient || fields[i] != given
	}
	// Five fields without "?" are a Unix crontab line, for which the number of fields is the more helpful error.
	if d == Scheduler && len(fields) == 5 && (fields[2] == "?" || fields[4] == "?") {
		fields, p.lenient = append(fields, "*"), true
	}
	return fields
}

// dayOfMonth parses the day-of-month field: a list, L (the last day), L-2 (two days before the last), or a single day
// followed by W (the nearest weekday).
func (p *cronParser) dayOfMonth(text string) func(time.Time) bool {
	text, nearest := strings.CutSuffix(text, "W")
	var dayIn func(monthLength int) int
	switch offset, beforeLast := strings.CutPrefix(text, "L-"); {
	case text == "L":
		dayIn = func(length int) int { return length }
	case beforeLast:
		n := p.value(beforeLastField, offset)
		dayIn = func(length int) int { return length - n }
	case nearest:
		n := p.value(dayField, text)
		dayIn = func(int) int { return n }
	default:
		days := p.list(dayField, text)
		return func(date time.Time) bool { return slices.Contains(days, date.Day()) }
	}
	return func(date time.Time) bool {
		length := monthLength(date)
		day := dayIn(length)
		if nearest && day >= 1 && day <= length {
			day = nearestWeekday(day, date.AddDate(0, 0, day-date.Day()).Weekday(), length)
		}
		return date.Day() == day
	}
}

// nearestWeekday moves a day off the weekend, but never out of its month.
func nearestWeekday(day int, weekday time.Weekday, monthLength int) int {
	switch {
	case weekday == time.Saturday && day == 1:
		return day + 2
	case weekday == time.Saturday:
		return day - 1
	case weekday == time.Sunday && day == monthLength:
		return day - 2
	case weekday == time.Sunday:
		return day + 1
	}
	return day
}

// dayOfWeek parses a list, L (Saturday), 6L (the month's last Friday) or 6#3 (its third Friday).
func (p *cronParser) dayOfWeek(text string) func(time.Time) bool {
	if text == "L" {
		text = "SAT"
	}
	if name, ok := strings.CutSuffix(text, "L"); ok {
		day := p.value(weekdayField, name)
		return func(date time.Time) bool { return weekdayOf(date) == day && date.Day()+7 > monthLength(date) }
	}
	if name, number, ok := strings.Cut(text, "#"); ok {
		day, week := p.value(weekdayField, name), p.value(weekField, number)
		return func(date time.Time) bool { return weekdayOf(date) == day && (date.Day()+6)/7 == week }
	}
	days := p.list(weekdayField, text)
	return func(date time.Time) bool { return slices.Contains(days, weekdayOf(date)) }
}

func weekdayOf(date time.Time) int { return int(date.Weekday()) + 1 }

func monthLength(date time.Time) int {
	return time.Date(date.Year(), date.Month()+1, 0, 0, 0, 0, 0, time.UTC).Day()
}

// list parses comma-separated items, and returns their values in ascending order. An item is *, a
// value or a range, with an optional /step. A value with a step is a range up to the field's maximum.
func (p *cronParser) list(f field, text string) (values []int) {
	size := f.max - f.min + 1
	for item := range strings.SplitSeq(text, ",") {
		span, stepText, hasStep := strings.Cut(item, "/")
		first, last, step := f.min, f.max, 1
		if hasStep {
			step = p.step(f, span, stepText)
		}
		if from, to, isRange := strings.Cut(span, "-"); isRange {
			first, last = p.value(f, from), p.value(f, to)
		} else if span != "*" {
			if first = p.value(f, span); !hasStep || first > last {
				last = first
			}
		}
		switch {
		case last >= first:
			last = min(last, f.max)
		case f.wraps:
			last += size
		default:
			p.err = cmp.Or(p.err, fmt.Errorf("the %s range %s ends before it starts", f.name, span))
		}
		values = slices.Grow(values, max(0, last-first)/step+1)
		for v := first; v <= last; v += step {
			values = append(values, f.min+(v-f.min)%size)
		}
	}
	slices.Sort(values)
	return slices.Compact(values)
}

// step parses the step that follows span. As in AWS, a step beyond the field's range selects only the first value, and
// so does the step 0 after a single value.
func (p *cronParser) step(f field, span, text string) int {
	steps := field{name: f.name + " step", min: 1, max: f.max + 1, limit: math.MaxUint16}
	if !strings.ContainsAny(span, "*-") {
		steps.min = 0
	}
	n := p.value(steps, text)
	p.lenient = p.lenient || n == 0
	return cmp.Or(n, steps.limit)
}

// value parses a number or a name. Its result is valid for the field even after an error.
func (p *cronParser) value(f field, text string) int {
	if i := slices.Index(f.names, text); i >= 0 {
		return f.min + i
	}
	n, err := strconv.ParseUint(text, 10, 16)
	if err != nil || int(n) < f.min || int(n) > cmp.Or(f.limit, f.max) {
		p.err = cmp.Or(p.err, fmt.Errorf("the %s must be from %d to %d, not %q", f.name, f.min, f.max, text))
		return f.min
	}
	p.lenient = p.lenient || int(n) > f.max
	return int(n)
}
