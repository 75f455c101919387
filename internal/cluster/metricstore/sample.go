package metricstore

import (
	"maps"
	"slices"
	"time"

	"holdfast.internal/pure/clustertime"
)

// baselines describes the last sample, whose cumulative values are subtracted from the next to get increments.
type baselines struct {
	taken      bool
	at         clustertime.Time
	aligned    uint32 // bitmask of the columns whose baseline is exact as of the end of the table's last minute
	incomplete bool   // an untracked series may have existed at the last sample
}

// span returns the time since the baselines were taken, or 0 if there are none.
func (b baselines) span(at clustertime.Time) time.Duration {
	if !b.taken {
		return 0
	}
	return max(0, at.Sub(b.at))
}

// increments replaces the cumulative values of a reading with their growth since the last sample. If the growth is
// unknown, it sets them to 0 and returns true. s is nil for an untracked series.
func (t *table) increments(s *series, incarnation uint64, values []uint64) (lost bool) {
	var baseline row
	if s != nil && s.incarnation == incarnation {
		baseline = s.baseline.unpack()
	}
	for i, value := range values {
		if has(t.cumulative, i) {
			lost = lost || value < baseline[i] || value > 0 && s == nil && t.baselines.incomplete
			values[i] -= baseline[i]
		}
	}
	if lost || !t.baselines.taken {
		clearColumns(values, t.cumulative)
	}
	return lost && t.baselines.taken
}

func clearColumns(values []uint64, columns uint32) {
	for i := range values {
		if has(columns, i) {
			values[i] = 0
		}
	}
}

// prepare turns a batch into an update, and makes the batch's readings the new baselines. jumped is true if a snapshot
// has replaced the state since the last sample.
func (t *table) prepare(sample *Sample, batch Batch, jumped bool) *update {
	u := &update{minute: sample.Minute, info: t.infoOf(sample, batch, jumped)}
	var nonzero uint32
	seen, pinsLeft, values := make([]bool, len(t.series)), maps.Clone(t.pins), make([]uint64, len(t.Columns))
	for r := range batch.Readings {
		key := seriesKey(r.Account, r.Dimensions)
		clear(values[copy(values, r.Values):])
		for i, value := range values {
			if value != 0 {
				nonzero |= 1 << i
			}
		}
		c := change{key: key, exists: true, omit: r.Omit, pinned: t.pins[key], incarnation: r.Incarnation}
		delete(pinsLeft, key)
		var s *series
		if i, found := search(t.series, key); found {
			s, seen[i] = t.series[i], true
			c.key, c.baseline = s.key, s.baseline
		}
		c.baseline = pack(values, t.cumulative, c.baseline)
		c.lost = t.increments(s, r.Incarnation, values)
		clearColumns(values, r.Omit|batch.Unknown)
		c.values, c.busy = pack(values, allColumns, ""), r.Backlog+t.events(values)
		if s == nil || c.active() || !s.exists || s.omit != c.omit || s.pinned != c.pinned {
			u.changes = append(u.changes, c)
		} else {
			s.incarnation, s.baseline = c.incarnation, c.baseline
		}
	}
	u.changes = t.appendAbsent(u.changes, seen, pinsLeft)
	t.baselines = baselines{taken: true, at: sample.At, aligned: t.cumulative &^ batch.Unknown}
	if sample.Late {
		t.baselines.aligned &^= nonzero // a counter that is still zero was zero when the minute ended
	}
	return u
}

// appendAbsent appends the changes of the series without a reading: deleted ones, and pinned ones that do not exist.
func (t *table) appendAbsent(changes []change, seen []bool, pins map[string]uint32) []change {
	for i, s := range t.series {
		if !seen[i] && (s.exists || s.pinned != pins[s.key]) {
			changes = append(changes, change{key: s.key, omit: s.omit, pinned: pins[s.key]})
		}
		delete(pins, s.key)
	}
	for _, key := range slices.Sorted(maps.Keys(pins)) {
		changes = append(changes, change{key: key, pinned: pins[key]})
	}
	return changes
}

func (t *table) infoOf(sample *Sample, batch Batch, jumped bool) minuteInfo {
	unknown := batch.Unknown | t.cumulative&^t.baselines.aligned
	if sample.Late || jumped || sample.Minute != t.last+1 {
		unknown |= t.cumulative
	}
	for i := range t.Columns {
		if inputs := t.inputs(i); unknown&inputs != 0 {
			unknown |= inputs // a size and its count must cover the same minutes
		}
	}
	return minuteInfo{at: sample.At, span: t.baselines.span(sample.At), known: ^unknown, sampled: true, late: sample.Late}
}

func (t *table) events(values []uint64) (events uint64) {
	for i, c := range t.Columns {
		if c.Kind == Counter || c.Kind == Increment {
			events += values[i]
		}
	}
	return events
}
