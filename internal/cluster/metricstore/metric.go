package metricstore

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"holdfast.internal/pure/clustertime"
)

// Minute numbers the minutes of cluster time from the Unix epoch.
type Minute int64

// never is a sentinel earlier than every minute, but far enough from MinInt64 that arithmetic cannot overflow.
const never Minute = math.MinInt64 / 2

// MinuteOf returns the minute that contains t. Only tests use a length other than time.Minute.
func MinuteOf(t clustertime.Time, length time.Duration) Minute {
	return Minute(floorDiv(int64(t), length.Milliseconds()))
}

// Start returns the time at which the minute begins.
func (m Minute) Start(length time.Duration) clustertime.Time {
	return clustertime.Time(int64(m) * length.Milliseconds())
}

// block returns the number of the CoarsePeriod-minute block that contains m.
func (m Minute) block() int64 { return floorDiv(int64(m), CoarsePeriod) }

// Retention, in minutes. Alarms look a few periods further back than three hours or a day.
const (
	FineMinutes  = 185  // this many of the newest closed minutes are kept individually
	CoarsePeriod = 5    // older minutes are kept in aligned blocks of this length
	KeptMinutes  = 1450 // nothing older is kept

	keptBlocks = KeptMinutes/CoarsePeriod + 1
)

// Dimension is part of the identity of a metric.
type Dimension struct{ Name, Value string }

// Metric identifies a metric. The store accepts dimensions in any order, and returns them sorted by name.
type Metric struct {
	Account, Namespace, Name string
	Dimensions               []Dimension
}

// Size returns the number of bytes in all of the metric's strings.
func (m Metric) Size() int {
	size := len(m.Account) + len(m.Namespace) + len(m.Name)
	for _, d := range m.Dimensions {
		size += len(d.Name) + len(d.Value)
	}
	return size
}

func sortedDimensions(dimensions []Dimension) []Dimension {
	return slices.SortedFunc(slices.Values(dimensions), func(a, b Dimension) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Value, b.Value))
	})
}

// Stats summarizes a set of samples. The zero value is the empty set.
type Stats struct{ Count, Sum, Min, Max float64 }

func (s Stats) plus(other Stats) Stats {
	switch {
	case other.Count == 0:
		return s
	case s.Count == 0:
		return other
	}
	return Stats{s.Count + other.Count, s.Sum + other.Sum, min(s.Min, other.Min), max(s.Max, other.Max)}
}

// A key is a list of strings, each followed by a terminator. Keys sort by their first string, then by
// their second, and so on. Names cannot contain control characters.
const terminator = "\x00"

func seriesKey(account string, values []string) string {
	key := append(append(make([]byte, 0, 128), account...), terminator...)
	for _, value := range values {
		key = append(append(key, value...), terminator...)
	}
	return string(key)
}

func splitKey(key string) []string {
	return strings.Split(strings.TrimSuffix(key, terminator), terminator)
}
