package metricstore

import (
	"cmp"
	"slices"
	"strings"
	"sync"
)

// The limits of custom metrics, which the caller of [Store.Put] enforces.
const (
	MaxCustomSeries    = 2000 // distinct (metric, unit) pairs across all accounts
	MaxCustomNameBytes = 2048 // maximum [Metric.Size] of one metric
)

// backdating is how many minutes before a skipped log entry its data is assumed to reach back.
const backdating = 2

// Datum adds samples to one minute of a custom metric.
type Datum struct {
	Metric Metric
	Unit   string
	Minute Minute
	Stats  Stats
}

type customMetrics struct {
	mu     sync.Mutex
	series []*customSeries // sorted by key and unit

	index uint64 // last log index seen
	now   Minute // minute of the entry at index
	// closed holds the minutes closed on time and without interruption. Only there is absent data missing, not unknown.
	closed           minuteSet
	missed           minuteSet // minutes that may have data in log entries that this node skipped
	forgottenThrough Minute    // the last minute with data of an evicted series

	evicted []customID // evicted series that are still in the file
}

type customID struct{ key, unit string }

type customSeries struct {
	customID
	newest      Minute // newest minute with data
	lostThrough Minute
	hasData     minuteSet
	minutes     ring[Stats]
	blocks      ring[Stats]

	saved       bool   // the series has been written to the file
	unsavedFrom Minute // oldest minute changed since the last save; greater than newest if none
}

// Ring sizes for custom metrics, with one extra slot for the current, still open minute.
const (
	customMinutes = FineMinutes + 1
	customBlocks  = keptBlocks + 1
)

func customKey(m Metric) string {
	parts := []string{m.Namespace, m.Name}
	for _, d := range sortedDimensions(m.Dimensions) {
		parts = append(parts, d.Name, d.Value)
	}
	return seriesKey(m.Account, parts)
}

func customMetric(key string) Metric {
	parts := splitKey(key)
	m := Metric{Account: parts[0], Namespace: parts[1], Name: parts[2]}
	for i := 3; i+1 < len(parts); i += 2 {
		m.Dimensions = append(m.Dimensions, Dimension{parts[i], parts[i+1]})
	}
	return m
}

func (c *customMetrics) search(id customID) (int, bool) {
	return slices.BinarySearchFunc(c.series, id, func(s *customSeries, id customID) int {
		return cmp.Or(strings.Compare(s.key, id.key), strings.Compare(s.unit, id.unit))
	})
}

// Put adds the custom metric data of a log entry, unless the store has already seen that index. Entries must come in
// log order. Data later than now is recorded at now, and data older than the retention is dropped. Beyond
// MaxCustomSeries, a new series evicts the least recently updated one. Put does no I/O and does not wait for Add.
func (s *Store) Put(index uint64, now Minute, data []Datum) {
	c := &s.custom
	c.mu.Lock()
	defer c.mu.Unlock()
	if index <= c.index {
		return
	}
	c.index, c.now = index, max(c.now, now)
	for _, d := range data {
		if m := min(d.Minute, now); m >= c.now-KeptMinutes && d.Stats.Count > 0 {
			c.seriesFor(customID{customKey(d.Metric), d.Unit}).add(m, d.Stats)
		}
	}
}

func (c *customMetrics) seriesFor(id customID) *customSeries {
	if i, found := c.search(id); found {
		return c.series[i]
	}
	if len(c.series) >= MaxCustomSeries {
		oldest := slices.MinFunc(c.series, func(a, b *customSeries) int { return cmp.Compare(a.newest, b.newest) })
		c.remove(oldest.customID)
		c.forgottenThrough = max(c.forgottenThrough, oldest.newest)
		if oldest.saved {
			c.evicted = append(c.evicted, oldest.customID)
		}
	}
	id.unit = strings.Clone(id.unit) // do not retain the large request that the string may point into
	i, _ := c.search(id)
	c.series = slices.Insert(c.series, i, &customSeries{customID: id, newest: never, lostThrough: c.forgottenThrough, unsavedFrom: never})
	return c.series[i]
}

func (c *customMetrics) remove(id customID) {
	if i, found := c.search(id); found {
		c.series = slices.Delete(c.series, i, i+1)
	}
}

func (s *customSeries) add(m Minute, stats Stats) {
	s.newest, s.unsavedFrom = max(s.newest, m), min(s.unsavedFrom, m)
	s.hasData.add(m)
	s.minutes.set(int64(m), s.minutes.get(int64(m)).plus(stats), customMinutes)
	s.blocks.set(m.block(), s.blocks.get(m.block()).plus(stats), customBlocks)
}

func (c *customMetrics) closeMinute(sample *Sample) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.index, c.now = max(c.index, sample.Index), max(c.now, sample.Minute+1)
	if !sample.Late && !sample.Interrupted {
		c.closed.add(sample.Minute)
	}
}

func (c *customMetrics) reopenMinutes() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.now, c.closed = never, minuteSet{}
}

func (c *customMetrics) skipTo(index uint64, at Minute) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if index > c.index {
		c.missed.addRange(min(c.now, at)-backdating, at)
		c.index, c.now = index, max(c.now, at)
	}
}
