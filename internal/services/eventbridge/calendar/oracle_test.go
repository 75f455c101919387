package calendar

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
)

// generator makes random cron fields together with predicates for them, so the oracle needs no parser.
type generator struct{ *rand.Rand }

func (g generator) between(low, high int) int { return low + g.IntN(high-low+1) }

func (g generator) list(f field) (string, func(int) bool) {
	name := func(v int) string {
		if f.names != nil && g.IntN(2) == 0 {
			return f.names[v-f.min]
		}
		return fmt.Sprint(v)
	}
	var items []string
	values := map[int]bool{}
	for range g.between(1, 3) {
		first, last, step := g.between(f.min, f.max), g.between(f.min, f.max), g.between(1, 7)
		switch g.IntN(5) {
		case 0:
			items, last = append(items, name(first)), first
		case 1:
			items, step = append(items, name(first)+"-"+name(last)), 1
		case 2:
			items = append(items, fmt.Sprintf("%s-%s/%d", name(first), name(last), step))
		case 3:
			items, last = append(items, fmt.Sprintf("%s/%d", name(first), step)), f.max
		case 4:
			items, first, last = append(items, fmt.Sprint("*/", step)), f.min, f.max
		}
		for v, i := first, 0; ; v, i = v+1, i+1 {
			if v > f.max {
				v = f.min
			}
			values[v] = values[v] || i%step == 0
			if v == last {
				break
			}
		}
	}
	return strings.Join(items, ","), func(v int) bool { return values[v] }
}

// days returns random day-of-month and day-of-week fields, and a predicate for the dates that they match.
func (g generator) days() (day, weekday string, matches func(time.Time) bool) {
	inMonth := func(date time.Time, days int) bool { return date.AddDate(0, 0, days).Month() == date.Month() }
	nearest := func(isTarget func(time.Time) bool) func(time.Time) bool {
		return func(date time.Time) bool {
			for target := date.AddDate(0, 0, 1-date.Day()); target.Month() == date.Month(); target = target.AddDate(0, 0, 1) {
				for _, distance := range []int{0, -1, 1, -2, 2} {
					if d := target.AddDate(0, 0, distance); isTarget(target) && inMonth(target, distance) && d.Weekday()%6 != 0 {
						return d.Equal(date)
					}
				}
			}
			return false
		}
	}
	n, w, week := g.between(1, 31), time.Weekday(g.IntN(7)), g.between(1, 5)
	switch g.IntN(10) {
	case 0:
		return fmt.Sprint("L-", n-1), "?", func(d time.Time) bool { return inMonth(d, n-1) && !inMonth(d, n) }
	case 1:
		return fmt.Sprint(n, "W"), "?", nearest(func(d time.Time) bool { return d.Day() == n })
	case 2:
		return "LW", "?", nearest(func(d time.Time) bool { return !inMonth(d, 1) })
	case 3:
		return "?", fmt.Sprintf("%dL", w+1), func(d time.Time) bool { return d.Weekday() == w && !inMonth(d, 7) }
	case 4:
		return "?", fmt.Sprintf("%d#%d", w+1, week), func(d time.Time) bool { return d.Weekday() == w && inMonth(d, 7-7*week) && !inMonth(d, -7*week) }
	case 5:
		text, has := g.list(weekdayField)
		return "?", text, func(d time.Time) bool { return has(int(d.Weekday()) + 1) }
	case 6:
		text, has := g.list(dayField)
		return text, "?", func(d time.Time) bool { return has(d.Day()) }
	}
	return "*", "?", func(time.Time) bool { return true }
}

// bruteForce steps through the range minute by minute, and returns the first instant of each matching local time.
func bruteForce(from, to time.Time, zone *time.Location, onDate func(time.Time) bool, atTime func(hour, minute int) bool) (found []time.Time) {
	var latest, date time.Time
	var dateMatches bool
	for t := from.Truncate(time.Minute).Add(-48 * time.Hour); !t.After(to); t = t.Add(time.Minute) {
		local := t.In(zone)
		year, month, day := local.Date()
		hour, minute, _ := local.Clock()
		wall := time.Date(year, month, day, hour, minute, 0, 0, time.UTC)
		if !wall.After(latest) {
			continue
		}
		if latest = wall; date.IsZero() || date.Day() != day {
			date = time.Date(year, month, day, 0, 0, 0, 0, time.UTC)
			dateMatches = onDate(date)
		}
		if dateMatches && atTime(hour, minute) && !t.Before(from) {
			found = append(found, t)
		}
	}
	return found
}

func TestCronAgreesWithBruteForce(t *testing.T) {
	changes := []struct{ zone, at string }{
		{"UTC", "2028-02-29T00:00"},
		{"Europe/Berlin", "2027-03-28T01:00"},
		{"Europe/Berlin", "2027-10-31T01:00"},
		{"America/New_York", "2040-12-31T00:00"},    // the end of a leap year, beyond the zone's transition table
		{"America/Havana", "2027-03-14T05:00"},      // midnight is skipped
		{"America/Santiago", "2027-04-04T03:00"},    // the last hour of a day repeats
		{"America/St_Johns", "2006-10-29T02:31"},    // the clock goes back from 00:01 to the previous day
		{"Australia/Lord_Howe", "2027-04-03T15:00"}, // the clock shifts by 30 minutes
		{"Australia/Lord_Howe", "2027-10-02T15:30"},
		{"Antarctica/Troll", "2027-10-31T01:00"}, // the clock shifts by two hours
		{"Pacific/Apia", "2011-12-30T10:00"},     // a whole day is skipped
	}
	occurrences := 0
	for seed := range testenv.Size(t, 150, 500, 20_000) {
		g := generator{rand.New(rand.NewPCG(uint64(seed), 0))}
		change := changes[seed%len(changes)]
		minutes, hasMinute := g.list(minuteField)
		hours, hasHour := g.list(hourField)
		months, hasMonth := "*", func(int) bool { return true }
		if g.IntN(4) == 0 {
			months, hasMonth = g.list(monthField)
		}
		day, weekday, hasDay := g.days()
		expression := fmt.Sprintf("cron(%s %s %s %s %s *)", minutes, hours, day, months, weekday)
		s := mustParse(t, expression, change.zone)
		from := utc(t, change.at).Add(time.Hour - time.Duration(g.Int64N(int64(time.Hour<<g.between(1, 8)))))
		to := from.Add(time.Duration(g.Int64N(int64(40 * 24 * time.Hour))))

		want := bruteForce(from, to, s.cron.zone,
			func(date time.Time) bool { return hasMonth(int(date.Month())) && hasDay(date) },
			func(hour, minute int) bool { return hasHour(hour) && hasMinute(minute) })
		var got []time.Time
		for next, ok := s.Next(from); ok && !next.After(to); next, ok = s.After(from, next) {
			got = append(got, next)
		}
		if !slices.EqualFunc(got, want, time.Time.Equal) {
			t.Fatalf("seed %d: %s in %s from %v to %v: got %d occurrences, which differ from the oracle's %d", seed, expression, change.zone, from, to, len(got), len(want))
		}
		if len(want) > 0 && s.Count(want[0], to) != uint64(len(want)-1) {
			t.Fatalf("seed %d: %s in %s from %v to %v: got a count of %d, want %d", seed, expression, change.zone, want[0], to, s.Count(want[0], to), len(want)-1)
		}
		occurrences += len(want)
	}
	if occurrences < 10_000 {
		t.Errorf("only %d occurrences were compared", occurrences)
	}
}
