package calendar

import (
	"iter"
	"slices"
	"time"
)

// cron is a parsed cron expression. It is evaluated on local wall-clock times, represented as times in UTC, and each
// match is then mapped to the zone. So it never fires at a local time that a clock change skips, and fires only once at
// a local time that a clock change repeats.
type cron struct {
	minutes, hours, months, years []int // matching values, in ascending order
	day                           func(date time.Time) bool
	zone                          *time.Location
}

// next returns the first occurrence at or after from.
func (c *cron) next(from time.Time) (time.Time, bool) {
	wall := wallClock(from, c.zone)
	for date := range c.dates(wall) {
		for t := range c.occurrences(date, wall) {
			if !t.Before(from) {
				return t, true
			}
		}
	}
	return time.Time{}, false
}

// count returns the number of occurrences from one time to another, inclusive.
func (c *cron) count(from, to time.Time) (n uint64) {
	const lastMinute = 24*time.Hour - time.Minute
	wall := wallClock(from, c.zone)
	for date := range c.dates(wall) {
		first, firstExists := instant(date, c.zone)
		last, lastExists := instant(date.Add(lastMinute), c.zone)
		if firstExists && lastExists && last.Sub(first) == lastMinute && !first.Before(from) && !last.After(to) {
			n += uint64(len(c.hours) * len(c.minutes)) // a whole day without a clock change
			continue
		}
		for t := range c.occurrences(date, wall) {
			if t.After(to) {
				return n
			}
			if !t.Before(from) {
				n++
			}
		}
	}
	return n
}

// dates yields midnight of each matching date, starting with the date of wall.
func (c *cron) dates(wall time.Time) iter.Seq[time.Time] {
	return func(yield func(time.Time) bool) {
		today := wall.Truncate(24 * time.Hour)
		start, _ := slices.BinarySearch(c.years, wall.Year())
		for _, year := range c.years[start:] {
			for _, month := range c.months {
				date := time.Date(year, time.Month(month), 1, 0, 0, 0, 0, time.UTC)
				if date.Before(today) {
					date = today
				}
				for ; date.Month() == time.Month(month); date = date.Add(24 * time.Hour) {
					if c.day(date) && !yield(date) {
						return
					}
				}
			}
		}
	}
}

// occurrences yields the occurrences on a matching date whose wall-clock time is not before earliest.
func (c *cron) occurrences(date, earliest time.Time) iter.Seq[time.Time] {
	return func(yield func(time.Time) bool) {
		skip := earliest.Sub(date)
		for _, hour := range c.hours {
			for _, minute := range c.minutes {
				sinceMidnight := time.Duration(60*hour+minute) * time.Minute
				if sinceMidnight < skip {
					continue
				}
				if t, exists := instant(date.Add(sinceMidnight), c.zone); exists && !yield(t) {
					return
				}
			}
		}
	}
}
