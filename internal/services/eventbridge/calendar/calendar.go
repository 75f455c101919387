// Package calendar evaluates the at, rate and cron expressions of EventBridge Scheduler and of
// scheduled rules. Its results depend on time zone data, so no state machine may use it.
//
// Cron is implemented here because these libraries differ from AWS. None of them supports a range that
// wraps, such as FRI-MON.
//   - go-quartz v0.15.2 fires "0 0 29 2 ? *" on March 1, fires at a local time that a clock change
//     skips, and hangs on "0 0 ? 2 MON#5 2027".
//   - hashicorp/cronexpr v1.1.3 numbers Sunday 0, rejects L-2, and fires twice at a repeated local time.
//   - gronx v1.20.4 numbers Sunday 0, and rejects L-2 and LW.
package calendar

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// Dialect is the syntax that a service accepts.
type Dialect uint8

// The dialects. The Rule dialect has no at(), and its rate() requires a singular unit if and only if the value is 1.
// The Scheduler dialect ignores case, and lets cron() omit the year.
const (
	Scheduler Dialect = iota
	Rule
)

// Every error returned by Parse wraps one of these errors.
var (
	ErrExpression = errors.New("invalid schedule expression")
	ErrZone       = errors.New("unknown time zone")
)

// Reason returns the message of an error that wraps ErrExpression, without the ErrExpression prefix.
func Reason(err error) string { return strings.TrimPrefix(err.Error(), ErrExpression.Error()+": ") }

// Schedule is a parsed expression. It is safe for concurrent use.
type Schedule struct {
	// Exactly one of these fields is set.
	at     time.Time
	period time.Duration
	cron   *cron

	lenient bool // the expression has a spelling that needs lenientVersion
}

// lenientVersion is the state version from which all nodes can parse AWS's undocumented spellings.
const lenientVersion = 6

var (
	expressionSyntax = regexp.MustCompile(`^(at|rate|cron)\((.*)\)$`)
	rateSyntax       = regexp.MustCompile(`^([0-9]+) *(minute|hour|day)(s?)$`)
	rateUnits        = map[string]time.Duration{"minute": time.Minute, "hour": time.Hour, "day": 24 * time.Hour}
)

// Parse parses an expression whose times are local to an IANA time zone, or to UTC if zone is empty.
func Parse(d Dialect, expression, zone string) (s Schedule, err error) {
	location, err := loadZone(zone)
	if err != nil {
		return s, err
	}
	if name, _, _ := strings.Cut(expression, "("); d == Scheduler && name != strings.ToLower(name) {
		expression, s.lenient = strings.ToLower(name)+expression[len(name):], true
	}
	switch m := expressionSyntax.FindStringSubmatch(expression); {
	case m == nil:
		err = errors.New("expected at(), rate() or cron()")
	case m[1] == "cron":
		err = s.parseCron(d, m[2], location)
	case m[1] == "rate":
		err = s.parseRate(d, m[2])
	case d == Rule:
		err = errors.New("a rule cannot use at()")
	default:
		err = s.parseAt(m[2], location)
	}
	if err != nil {
		return Schedule{}, fmt.Errorf("%w: %w", ErrExpression, err)
	}
	return s, nil
}

// parseAt parses the argument of at(). It accepts a local time that a clock change skips: unlike cron, at() has no
// other occurrence, so it fires as if the clock had not changed yet.
func (s *Schedule) parseAt(text string, zone *time.Location) error {
	const layout = "2006-01-02T15:04:05"
	if len(text) == len(layout)-len(":05") {
		text, s.lenient = text+":00", true
	}
	days := 0
	if date, endOfDay := strings.CutSuffix(text, "T24:00:00"); endOfDay {
		text, days, s.lenient = date+"T00:00:00", 1, true
	}
	wall, err := time.Parse(layout, text)
	if err != nil || wall.Format(layout) != text { // time.Parse also accepts fractions of a second
		return errors.New("expected a valid local time as yyyy-mm-ddThh:mm:ss, without Z or an offset; ScheduleExpressionTimezone sets the time zone")
	}
	s.at, _ = instant(wall.AddDate(0, 0, days), zone)
	return nil
}

func (s *Schedule) parseRate(d Dialect, text string) error {
	lower := strings.ToLower(text)
	lenient := lower != text || !strings.Contains(text, " ")
	m := rateSyntax.FindStringSubmatch(lower)
	if m == nil || lenient && d == Rule {
		return errors.New("expected a whole number of minutes, hours or days")
	}
	unit := rateUnits[m[2]]
	n, err := strconv.ParseInt(m[1], 10, 64)
	if limit := int64(math.MaxInt64 / unit); err != nil || n < 1 || n > limit {
		return fmt.Errorf("the value must be from 1 to %d", limit)
	}
	if singular := m[3] == ""; d == Rule && singular != (n == 1) {
		return errors.New("the unit must be singular for 1, and plural otherwise")
	}
	s.period, s.lenient = time.Duration(n)*unit, s.lenient || lenient
	return nil
}

// Since returns the state version from which all nodes can parse the expression, or 0 if every release can.
func (s Schedule) Since() uint32 {
	if s.lenient {
		return lenientVersion
	}
	return 0
}

// OneTime reports whether the expression is at().
func (s Schedule) OneTime() bool { return s.period == 0 && s.cron == nil }

// Cron reports whether the expression is cron().
func (s Schedule) Cron() bool { return s.cron != nil }

// Next returns the first occurrence of a schedule that starts at from, or false if there is none. For rate(), the
// result is from itself. For at(), it is the expression's time, even if that is before from.
func (s Schedule) Next(from time.Time) (time.Time, bool) {
	switch {
	case s.cron != nil:
		return s.cron.next(from)
	case s.period > 0:
		return from, true
	}
	return s.at, true
}

// After returns the first occurrence after t of a schedule that started at start, or false if there
// is none. The time t must not be before start.
func (s Schedule) After(start, t time.Time) (time.Time, bool) {
	switch {
	case s.cron != nil:
		return s.cron.next(t.Add(time.Nanosecond))
	case s.period > 0:
		return time.UnixMilli(start.UnixMilli() + int64(s.Count(start, t)+1)*s.period.Milliseconds()), true
	}
	return s.at, s.at.After(t)
}

// Count returns the number of occurrences after first, up to and including last. first must be an occurrence, and last
// must not precede it. The cost is proportional to the days between them, not to the result.
func (s Schedule) Count(first, last time.Time) uint64 {
	switch {
	case s.cron != nil:
		return s.cron.count(first.Add(time.Nanosecond), last)
	case s.period > 0:
		return uint64((last.UnixMilli() - first.UnixMilli()) / s.period.Milliseconds())
	}
	return 0
}
