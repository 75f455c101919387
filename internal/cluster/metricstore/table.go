package metricstore

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"holdfast.internal/pure/clustertime"
)

const (
	// trackedPerKept is how many series a table tracks per history slot. A series without a slot has only its last
	// minute.
	trackedPerKept = 50
	// maxKeyBytes is longer than the series key of any real resource, so Pin ignores longer keys.
	maxKeyBytes = 400
)

// table holds all series of one schema.
type table struct {
	*Schema
	fingerprint          uint64 // identifies the schema in the file
	cumulative, inBlocks uint32 // bitmasks of the cumulative columns and of those kept in five-minute blocks
	totals               *table // nil unless Schema.Totals

	last    Minute
	minutes ring[minuteInfo]
	series  []*series // sorted by key
	// forgottenThrough is the last minute with data of a series that is no longer tracked.
	forgottenThrough Minute

	// The following fields are not saved to the file.
	pins      map[string]uint32 // bitmask of pinned columns, by series key
	baselines baselines
}

// minuteInfo holds the properties of a minute that all series share. The zero value means that there was no sample.
type minuteInfo struct {
	at      clustertime.Time
	span    time.Duration // interval that the cumulative columns cover; 0 if they had no baseline
	known   uint32        // bitmask of the columns whose values are known
	sampled bool
	late    bool
}

// update is the change that one sample makes to a table. Applying it is deterministic, so the file stores updates.
type update struct {
	minute  Minute
	info    minuteInfo
	changes []change // one for each series that was active or whose attributes changed
}

type change struct {
	key          string
	exists, lost bool
	omit, pinned uint32
	busy         uint64
	values       packed

	// The following fields are not saved to the file.
	incarnation uint64
	baseline    packed
}

func (c *change) active() bool { return c.values != "" || c.lost }

func newTable(schema *Schema) *table {
	t := &table{Schema: schema}
	t.fingerprint = fingerprint(schema)
	t.cumulative = schema.columnsWhere(func(c Column) bool { return c.Kind.cumulative() })
	for i, c := range schema.Columns {
		if c.Name != "" {
			t.inBlocks |= schema.inputs(i)
		}
	}
	if schema.Totals {
		t.totals = newTable(totalsSchema(schema))
	}
	t.clear()
	return t
}

func (t *table) clear() {
	t.last, t.minutes, t.series, t.forgottenThrough, t.baselines = never, ring[minuteInfo]{}, nil, never, baselines{}
	if t.totals != nil {
		t.totals.clear()
	}
}

func search(sorted []*series, key string) (int, bool) {
	return slices.BinarySearchFunc(sorted, key, func(s *series, key string) int { return strings.Compare(s.key, key) })
}

// find returns the series with the given key, or nil if it is not tracked.
func (t *table) find(key string) *series {
	if i, found := search(t.series, key); found {
		return t.series[i]
	}
	return nil
}

func (t *table) apply(u *update) {
	m, tracked := u.minute, len(t.series)
	fade := math.Pow(fading, float64(m-t.last))
	for _, s := range t.series {
		s.busy, s.latest, s.latestLost = s.busy*fade, "", false
	}
	for _, c := range u.changes {
		i, found := search(t.series[:tracked], c.key)
		if !found {
			i = len(t.series)
			t.series = append(t.series, &series{key: c.key, since: never, through: never, lastActive: never, lostThrough: t.forgottenThrough})
		}
		t.series[i].change(c, m)
	}
	if len(t.series) > tracked {
		slices.SortStableFunc(t.series, func(a, b *series) int { return strings.Compare(a.key, b.key) })
		t.series = slices.CompactFunc(t.series, func(a, b *series) bool { return a.key == b.key })
	}
	t.last = m
	t.minutes.set(int64(m), u.info, KeptMinutes)
	t.keepBusiest()
	for _, s := range t.series {
		t.record(s, u.info)
	}
	t.forget()
	if t.totals != nil {
		t.totals.apply(totalsOf(t.Schema, u))
	}
}

func (s *series) change(c change, m Minute) {
	switch {
	case !c.exists || s.exists:
	case s.history == nil || s.since == never:
		s.since = m
	default:
		s.history.absent.addRange(s.through+1, m-1)
		s.lastActive = m // if the history is dropped later, the gap must read as unknown, not as zeros
	}
	s.exists, s.omit, s.pinned, s.incarnation, s.baseline = c.exists, c.omit, c.pinned, c.incarnation, c.baseline
	if c.active() {
		s.lastActive, s.latest, s.latestLost, s.busy = m, c.values, c.lost, max(s.busy, float64(c.busy))
	}
}

// keepBusiest decides which series have a full history.
func (t *table) keepBusiest() {
	var candidates []*series
	free := cmp.Or(t.MaxBytes, math.MaxInt)
	for _, s := range t.series {
		free -= t.bytesOf(s.pinned)
		if s.lastActive == t.last || s.kept && s.lastActive > t.last-KeptMinutes {
			candidates = append(candidates, s)
		} else {
			s.kept = false
		}
	}
	slices.SortStableFunc(candidates, func(a, b *series) int { return cmp.Compare(b.claim(), a.claim()) })
	for rank, s := range candidates {
		if s.kept = rank < t.Keep; s.kept {
			free -= t.bytesOf(s.usedColumns()|s.pinned) - t.bytesOf(s.pinned)
			s.kept = free >= 0
		}
	}
}

// bytesOf returns the most memory that a history with these columns takes.
func (t *table) bytesOf(columns uint32) int {
	if columns == 0 {
		return 0
	}
	bytes := historyBytes + 8*len(t.Columns)
	for i, c := range t.Columns {
		if has(columns, i) {
			bytes += maxColumnBytes(c.Kind, has(t.inBlocks, i))
		}
	}
	return bytes
}

// record adds the last minute's values to the series' kept columns, and frees the columns that are no longer kept.
func (t *table) record(s *series, info minuteInfo) {
	m := t.last
	if s.exists {
		s.through = m
	}
	if !s.kept && s.pinned == 0 {
		s.history, s.lostThrough = nil, max(s.lostThrough, s.lastActive)
		return
	}
	if s.history == nil {
		s.history = &history{columns: make([]*column, len(t.Columns))}
	}
	known := info.known
	if s.latestLost {
		s.history.lost.add(m)
		known &^= t.cumulative
	}
	values := s.latest.unpack()
	for i, c := range s.history.columns {
		if pinned := has(s.pinned, i); !pinned && !s.kept {
			c = nil
		} else if c == nil && (pinned || values[i] != 0) {
			c = &column{lostThrough: s.lostThrough}
		}
		s.history.columns[i] = c
		if c == nil || values[i] == 0 {
			continue
		}
		c.minutes.set(int64(m), values[i], FineMinutes)
		if has(known&t.inBlocks, i) {
			c.addToBlock(m, values[i], t.Columns[i].Kind)
		}
	}
	if !s.kept {
		s.lostThrough = max(s.lostThrough, s.lastActive)
	}
}

// forget stops tracking the deleted series that have no history, and the least busy ones if there are too many.
func (t *table) forget() {
	var dispensable []*series
	forgotten := map[*series]bool{}
	for _, s := range t.series {
		switch {
		case s.history != nil:
		case !s.exists:
			forgotten[s] = true
			t.forgottenThrough = max(t.forgottenThrough, s.lostThrough)
		case len(t.series) > t.Keep*trackedPerKept:
			dispensable = append(dispensable, s)
		}
	}
	if excess := min(len(t.series)-len(forgotten)-t.Keep*trackedPerKept, len(dispensable)); excess > 0 {
		slices.SortStableFunc(dispensable, func(a, b *series) int {
			return cmp.Or(cmp.Compare(a.busy, b.busy), cmp.Compare(a.lastActive, b.lastActive))
		})
		for _, s := range dispensable[:excess] {
			forgotten[s] = true
		}
		t.forgottenThrough, t.baselines.incomplete = t.last, true
	}
	if len(forgotten) > 0 {
		t.series = slices.Clone(slices.DeleteFunc(t.series, func(s *series) bool { return forgotten[s] }))
	}
}
