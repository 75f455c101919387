package metricquery

import "holdfast.internal/internal/cluster/metricstore"

// Range is the time range of a request, expressed in the metric store's minutes.
type Range struct {
	Start, End metricstore.Minute // End is exclusive
	Now        metricstore.Minute // the minute in progress
}

// grid is a sequence of n periods of equal length, except that end may truncate the last period.
type grid struct {
	from, end metricstore.Minute
	period    int // in minutes
	n         int
	now       metricstore.Minute // the minute in progress
}

// minutesOf converts a period from seconds to minutes. The minimum is one minute, the store's finest resolution.
func minutesOf(seconds int) int { return max(seconds/60, 1) }

// grid divides r into periods, counting from its start, and keeps only the periods that can have data. That leaves a
// few hundred at most, however long r is.
func (r Range) grid(period int) grid {
	g := grid{from: r.Start, end: min(r.End, r.Now+1), period: period, now: r.Now}
	oldest := r.Now - metricstore.FineMinutes
	if g.from < oldest && period%metricstore.CoarsePeriod == 0 {
		// Older data is kept only in five-minute blocks, so periods must be aligned to the blocks.
		g.from = floorToBlock(g.from)
		if g.end < oldest+metricstore.CoarsePeriod {
			g.end = floorToBlock(g.end + metricstore.CoarsePeriod - 1)
		}
		oldest = r.Now - metricstore.KeptMinutes
	}
	length := metricstore.Minute(period)
	if g.from < oldest {
		g.from += (oldest - g.from) / length * length
	}
	if g.end > max(g.from, oldest) {
		g.n = int((g.end - g.from + length - 1) / length)
	}
	return g
}

func floorToBlock(m metricstore.Minute) metricstore.Minute {
	const block = metricstore.CoarsePeriod
	return m - (m%block+block)%block
}

// start returns the first minute of period i.
func (g grid) start(i int) metricstore.Minute {
	return g.from + metricstore.Minute(i)*metricstore.Minute(g.period)
}

// read returns a metric's data on this grid, as one series per unit. It always returns at least one series.
func (g grid) read(store *metricstore.Store, m metricstore.Metric) []metricstore.Series {
	if g.n == 0 {
		return []metricstore.Series{{}}
	}
	all := store.Read(m, g.from, g.period, g.n)
	last := g.start(g.n - 1)
	if length := int(g.end - last); length < g.period {
		// Reread the truncated last period. Match by unit, because a concurrent Put may have changed the units.
		for _, short := range store.Read(m, last, length, 1) {
			for _, s := range all {
				if s.Unit == short.Unit {
					s.Points[g.n-1] = short.Points[0]
				}
			}
		}
	}
	return all
}

// hasGaps reports whether any minute of the period is unknown or expired on this node.
func hasGaps(p metricstore.Point) bool { return p.Unknown > 0 || p.Expired > 0 }

// isIncomplete reports whether period i has data but lacks some of its completed minutes.
func (g grid) isIncomplete(i int, p metricstore.Point) bool {
	inProgress := 0
	if i == g.n-1 && g.end > g.now {
		inProgress = 1
	}
	return p.Count > 0 && (p.Unknown > inProgress || p.Expired > 0)
}
