package metricstore

import (
	"fmt"
	"hash/fnv"
	"math"
	"math/bits"

	"holdfast.internal/pure/fields"
)

// Each walk function both encodes and decodes its value: fields.Walk.Reading selects the direction.

// fingerprint returns a hash of the schema, so that saved data is never decoded with a different layout.
func fingerprint(schema *Schema) uint64 {
	h := fnv.New64a()
	_, _ = fmt.Fprintf(h, "%+v", *schema) // writing to a hash never fails
	return h.Sum64()
}

// walkRing encodes or decodes the ring's values from position from onward. Decoding keeps earlier positions.
func walkRing[T comparable](f *fields.Walk, r *ring[T], size int, from int64, item func(*fields.Walk, T) T) {
	var zero T
	for from = max(from, r.head-int64(len(r.slots))+1); from <= r.head && r.get(from) == zero; {
		from++
	}
	n := f.Count(int(max(0, r.head-from+1)), size)
	if n == 0 {
		return
	}
	from = f.I64(from)
	for position := from; position < from+int64(n); position++ {
		if value := item(f, r.get(position)); f.Reading {
			r.set(position, value, size)
		}
	}
}

func (n *numbers) walk(f *fields.Walk, size int) {
	walkRing(f, &n.low, size, int64(never), (*fields.Walk).U32)
	if f.Bool(n.high != nil) {
		if f.Reading {
			n.high = &ring[uint32]{}
		}
		walkRing(f, n.high, size, int64(never), (*fields.Walk).U32)
	}
}

func (s *minuteSet) walk(f *fields.Walk) {
	walkRing(f, &s.words, minuteSetWords, int64(never), (*fields.Walk).U64)
}

// walkField assigns to the field only when decoding, because other goroutines read the store while it is saved.
func walkField[T any](f *fields.Walk, field *T, item func(*fields.Walk, T) T) {
	if value := item(f, *field); f.Reading {
		*field = value
	}
}

func walkMinutes(f *fields.Walk, minutes ...*Minute) {
	for _, m := range minutes {
		walkField(f, m, fields.Time)
	}
}

// walkFloat encodes or decodes a float with its bytes reversed, so that round numbers make short varints.
func walkFloat(f *fields.Walk, v float64) float64 {
	return math.Float64frombits(bits.ReverseBytes64(f.U64(bits.ReverseBytes64(math.Float64bits(v)))))
}

func walkPacked(f *fields.Walk, p packed) packed { return packed(f.Text(string(p))) }

func walkStats(f *fields.Walk, s Stats) Stats {
	return Stats{walkFloat(f, s.Count), walkFloat(f, s.Sum), walkFloat(f, s.Min), walkFloat(f, s.Max)}
}

func walkMinuteInfo(f *fields.Walk, i minuteInfo) minuteInfo {
	return minuteInfo{fields.Time(f, i.at), f.Duration(i.span), f.U32(i.known), f.Bool(i.sampled), f.Bool(i.late)}
}

func (u *update) walk(f *fields.Walk) {
	walkMinutes(f, &u.minute)
	u.info = walkMinuteInfo(f, u.info)
	u.changes = fields.Slice(f, u.changes, func(f *fields.Walk, c change) change {
		return change{
			key: f.Text(c.key), exists: f.Bool(c.exists), lost: f.Bool(c.lost), omit: f.U32(c.omit), pinned: f.U32(c.pinned),
			busy: f.U64(c.busy), values: walkPacked(f, c.values),
		}
	})
}

// walk encodes or decodes the table, except for its series.
func (t *table) walk(f *fields.Walk) {
	walkMinutes(f, &t.last, &t.forgottenThrough)
	walkRing(f, &t.minutes, KeptMinutes, int64(never), walkMinuteInfo)
}

func (s *series) walk(f *fields.Walk, columns int) {
	walkField(f, &s.key, (*fields.Walk).Text)
	walkMinutes(f, &s.since, &s.through, &s.lastActive, &s.lostThrough)
	walkField(f, &s.busy, walkFloat)
	walkField(f, &s.latest, walkPacked)
	walkField(f, &s.omit, (*fields.Walk).U32)
	walkField(f, &s.pinned, (*fields.Walk).U32)
	walkField(f, &s.exists, (*fields.Walk).Bool)
	walkField(f, &s.latestLost, (*fields.Walk).Bool)
	walkField(f, &s.kept, (*fields.Walk).Bool)
	if !f.Bool(s.history != nil) {
		return
	}
	if f.Reading {
		s.history = &history{columns: make([]*column, columns)}
	}
	s.history.absent.walk(f)
	s.history.lost.walk(f)
	for i, c := range s.history.columns {
		if !f.Bool(c != nil) {
			continue
		}
		if f.Reading {
			c = &column{}
			s.history.columns[i] = c
		}
		walkMinutes(f, &c.lostThrough)
		c.minutes.walk(f, FineMinutes)
		c.nonzero.walk(f)
		for _, blocks := range []*numbers{&c.sums, &c.min, &c.max} {
			blocks.walk(f, keptBlocks)
		}
	}
}

func walkCustomID(f *fields.Walk, id customID) customID {
	return customID{f.Text(id.key), f.Text(id.unit)}
}

// walk encodes or decodes the custom metrics. Unless all is set, it encodes only the changes since the last save.
func (c *customMetrics) walk(f *fields.Walk, all bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.index = f.U64(c.index)
	walkMinutes(f, &c.now, &c.forgottenThrough)
	c.closed.walk(f)
	c.missed.walk(f)
	for _, id := range fields.Slice(f, c.evicted, walkCustomID) {
		if f.Reading {
			c.remove(id)
		}
	}
	c.evicted = nil
	var changed []*customSeries
	for _, s := range c.series {
		if all {
			s.unsavedFrom = never
		}
		if s.unsavedFrom <= s.newest {
			changed = append(changed, s)
		}
	}
	fields.Slice(f, changed, func(f *fields.Walk, s *customSeries) *customSeries {
		if f.Reading {
			s = c.seriesFor(walkCustomID(f, customID{}))
		} else {
			walkCustomID(f, s.customID)
		}
		walkMinutes(f, &s.newest, &s.lostThrough)
		s.hasData.walk(f)
		walkRing(f, &s.minutes, customMinutes, int64(s.unsavedFrom), walkStats)
		walkRing(f, &s.blocks, customBlocks, s.unsavedFrom.block(), walkStats)
		s.saved, s.unsavedFrom = true, math.MaxInt64
		return s
	})
}
