package metricstore

import (
	"cmp"
	"slices"
	"strings"
	"sync"
)

// The limits of custom metrics, which the caller of [Store.Put] enforces.
const (
	MaxCustomSeries    = 2000 // pairs of a metric and a unit, of all accounts
	MaxCustomNameBytes = 2048 // the [Metric.Size] of each
)

// backdating is how many minutes older than its log entry a datum is assumed to be, if the entry was missed.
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

	index uint64 // the log has been seen up to here
	now   Minute // of that index
	// Only in a minute that was closed on time and without interruption does no data mean missing data.
	closed           minuteSet
	missed           minuteSet // may have data in entries that were not seen
	forgottenThrough Minute    // the last minute with data of an evicted series

	evicted []customID // those that the file still has
}

type customID struct{ key, unit string }

type customSeries struct {
	customID
	newest      Minute // with data
	lostThrough Minute
	hasData     minuteSet
	minutes     ring[Stats]
	blocks      ring[Stats]

	saved       bool   // the file has it
	unsavedFrom Minute // the oldest minute that has changed since; unchanged if after newest
}

// The rings also hold the open minute.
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

// Put adds the data of a log entry, unless the store has seen that index. Entries must come in log order.
// Data ahead of now counts as now, and data older than the retention is dropped. A series beyond
// MaxCustomSeries evicts the one with the oldest data. Put does no I/O and does not wait for Add.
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
	id.unit = strings.Clone(id.unit) // it may be part of a large request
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
