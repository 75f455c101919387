package calendar

import (
	"fmt"
	"regexp"
	"sync"
	"time"
	_ "time/tzdata" // for hosts and images without zone files
)

// zoneSyntax rejects names that time.LoadLocation accepts only on some hosts, such as "localtime", "right/UTC" and
// "Europe//Berlin". This also bounds the size of the zones cache.
var zoneSyntax = regexp.MustCompile(`^[A-Z][\w+-]*(/[A-Z][\w+-]*)*$`)

// zones caches locations by name, because time.LoadLocation reads a file on every call.
var zones sync.Map

func loadZone(name string) (*time.Location, error) {
	if name == "" {
		return time.UTC, nil
	}
	if zone, ok := zones.Load(name); ok {
		return zone.(*time.Location), nil
	}
	if name != "Local" && zoneSyntax.MatchString(name) {
		if zone, err := time.LoadLocation(name); err == nil {
			zones.Store(name, zone)
			return zone, nil
		}
	}
	return nil, fmt.Errorf("%w %q", ErrZone, name)
}

// wallClock returns what clocks in a zone show at t, as a time in UTC.
func wallClock(t time.Time, zone *time.Location) time.Time { return t.UTC().Add(offset(t, zone)) }

// instant returns the first moment at which clocks in the zone show wall; time.Date leaves this unspecified around a
// clock change. If a clock change skips wall, instant returns the moment under the old offset, and false.
func instant(wall time.Time, zone *time.Location) (time.Time, bool) {
	before, after := offset(wall.Add(-24*time.Hour), zone), offset(wall.Add(24*time.Hour), zone)
	for _, o := range [...]time.Duration{before, after} {
		if t := wall.Add(-o); offset(t, zone) == o {
			return t, true
		}
	}
	return wall.Add(-before), false
}

func offset(t time.Time, zone *time.Location) time.Duration {
	_, seconds := t.In(zone).Zone()
	return time.Duration(seconds) * time.Second
}
