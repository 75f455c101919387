package metricstore

// Point is one period of a metric. It has data if Count is positive. It is missing if Count, Unknown
// and Expired are all zero.
type Point struct {
	Stats // statistics of the known minutes
	// Unknown counts the minutes that this node does not know completely, including those not yet closed.
	Unknown int
	// Expired counts the minutes that no node retains: those older than KeptMinutes, and those older than FineMinutes
	// if that part of the period is not aligned to whole blocks. In the latter case the point has no data.
	Expired int
	// Provisional is set if Stats includes a gauge from a late sample, which alarms must not rely on.
	Provisional bool
	// Timely is Stats without the minutes and blocks of late samples. Alarms use it for a provisional point.
	Timely Stats
}

// Series holds consecutive periods of a metric in one unit.
type Series struct {
	Unit    string
	Points  []Point
	Partial bool // some minutes are unknown for lack of space
}

// Read returns n periods of the given number of minutes, as one Series for each of the metric's units, sorted
// by unit. For a metric that does not exist it returns one without a unit, whose points are missing or unknown.
// Custom metrics can be read before their minute is closed.
func (s *Store) Read(m Metric, from Minute, period, n int) []Series {
	ref, key, declared := s.resolve(m)
	s.mu.RLock()
	defer s.mu.RUnlock()
	if !declared {
		return s.custom.read(customKey(m), s.first, s.last, from, period, n)
	}
	r := &columnReader{table: ref.table, series: ref.table.find(key), index: ref.column, first: s.first}
	points := readPeriods(r, s.last, s.last, from, period, n)
	result := Series{Points: points, Partial: r.partial}
	if r.series != nil && r.series.since != never && !has(r.series.omit, ref.column) {
		result.Unit = ref.table.Columns[ref.column].Unit
	}
	return []Series{result}
}

// reader adds single minutes and five-minute blocks of a metric to a Point.
type reader interface {
	addMinute(p *Point, m Minute)
	addBlock(p *Point, first Minute)
}

// readPeriods reads n periods starting at from. Retention counts back from last; minutes after newest are unknown.
func readPeriods(r reader, last, newest, from Minute, period, n int) []Point {
	oldest, oldestFine := blockBoundary(last-KeptMinutes+1), last-FineMinutes+1
	points := make([]Point, n)
	for i := range points {
		p, start := &points[i], from+Minute(i*period)
		end := start + Minute(period)
		m := min(max(start, oldest), end)
		p.Expired = int(m - start)
		if coarseEnd := min(end, oldestFine); m < coarseEnd && (blockBoundary(m) != m || blockBoundary(coarseEnd) > end) {
			p.Expired = int(coarseEnd - start)
			continue
		}
		for ; m < min(end, oldestFine); m += CoarsePeriod {
			r.addBlock(p, m)
		}
		for ; m < min(end, newest+1); m++ {
			r.addMinute(p, m)
		}
		p.Unknown += int(end - m)
	}
	return points
}

// blockBoundary returns the first minute from m on that begins a block.
func blockBoundary(m Minute) Minute { return Minute((m + CoarsePeriod - 1).block() * CoarsePeriod) }

// columnReader reads a metric that a schema declares.
type columnReader struct {
	table   *table
	series  *series // nil if the table does not track the series
	index   int
	first   Minute // minute in which the cluster was created
	partial bool
	late    bool // the minute or block that is being read has a gauge from a late sample
}

// addGauge adds s, the gauge samples of the minute or block just read, to p. Late samples make p provisional.
func (r *columnReader) addGauge(p *Point, s Stats) {
	switch {
	case r.late && !p.Provisional:
		p.Provisional, p.Timely = true, p.Stats
	case !r.late && p.Provisional:
		p.Timely = p.Timely.plus(s)
	}
	p.Stats, r.late = p.plus(s), false
}

// lostThrough returns the last minute that the history of the metric may lack.
func (r *columnReader) lostThrough() Minute {
	if r.series == nil {
		return r.table.forgottenThrough
	}
	of := func(index int) Minute {
		if c := r.series.column(index); c != nil {
			return c.lostThrough
		}
		return r.series.lostThrough
	}
	if c := r.table.Columns[r.index]; c.Kind.isSize() {
		return max(of(r.index), of(c.Count))
	}
	return of(r.index)
}

// hasData reports whether minute m has a value. If the minute is unknown, it increments p.Unknown.
func (r *columnReader) hasData(p *Point, m Minute, kept bool) bool {
	t, s := r.table, r.series
	info, kind := t.minutes.get(int64(m)), t.Columns[r.index].Kind
	existed := s != nil && s.existedIn(m)
	switch {
	case m < r.first:
		return false
	case !has(info.known, r.index):
	case s != nil && has(s.omit, r.index):
		return false
	case !kept:
		r.partial = true
	case !existed && !t.OnDemand:
		return false
	case existed && (!kind.cumulative() || !s.lostIn(m, t.last)):
		r.late = r.late || info.late && kind == Gauge
		return true
	}
	p.Unknown++
	return false
}

func (r *columnReader) addMinute(p *Point, m Minute) {
	s := r.series
	isLatest := s != nil && m == r.table.last && m == s.lastActive
	if !r.hasData(p, m, isLatest || m > r.lostThrough()) {
		return
	}
	value := func(index int) float64 {
		if isLatest {
			return float64(s.latest.unpack()[index])
		}
		return float64(s.valueIn(index, m))
	}
	switch c, v := r.table.Columns[r.index], value(r.index); {
	case c.Kind.isSize():
		p.Stats = p.plus(sizeStats(v, value(c.Count)))
	case c.Kind == Gauge:
		r.addGauge(p, Stats{1, v, v, v})
	case v == 0:
		p.Stats = p.plus(Stats{Count: 1})
	default:
		p.Stats = p.plus(Stats{v, v, 1, 1})
	}
}

func (r *columnReader) addBlock(p *Point, first Minute) {
	declared, lostThrough := r.table.Columns[r.index], r.lostThrough()
	if declared.Kind.isSize() {
		lostThrough = blockBoundary(lostThrough+1) - 1 // the sum and the count may begin at different minutes of the block
	}
	column := func(index int) *column {
		if r.series == nil || r.series.column(index) == nil {
			return &column{}
		}
		return r.series.column(index)
	}
	c, block := column(r.index), first.block()
	var zeros, others float64
	for m := first; m < first+CoarsePeriod; m++ {
		switch {
		case !r.hasData(p, m, m > lostThrough):
		case c.nonzero.contains(m):
			others++
		default:
			zeros++
		}
	}
	switch sum := float64(c.sums.get(block)); {
	case zeros+others == 0:
	case declared.Kind.isSize():
		p.Stats = p.plus(sizeStats(sum, float64(column(declared.Count).sums.get(block))))
	case declared.Kind == Gauge:
		r.addGauge(p, Stats{others, sum, float64(c.min.get(block)), float64(c.max.get(block))}.plus(Stats{Count: zeros}))
	default:
		p.Stats = p.plus(Stats{sum, sum, 1, 1}).plus(Stats{Count: zeros})
	}
}

func sizeStats(sum, count float64) Stats {
	if count == 0 {
		return Stats{}
	}
	return Stats{count, sum, sum / count, sum / count}
}

func (c *customMetrics) read(key string, first, last, from Minute, period, n int) (all []Series) {
	read := func(s *customSeries) {
		r := &customReader{metrics: c, series: s, first: first, last: last}
		points := readPeriods(r, c.now-1, c.now, from, period, n)
		all = append(all, Series{s.unit, points, r.partial})
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for i, _ := c.search(customID{key: key}); i < len(c.series) && c.series[i].key == key; i++ {
		if s := c.series[i]; s.newest >= c.now-KeptMinutes {
			read(s)
		}
	}
	if all == nil {
		read(&customSeries{lostThrough: c.forgottenThrough})
	}
	return all
}

type customReader struct {
	metrics     *customMetrics
	series      *customSeries
	first, last Minute
	partial     bool
}

func (r *customReader) countUnknown(p *Point, m Minute) {
	lost := m <= r.series.lostThrough
	r.partial = r.partial || lost
	unobserved := m >= r.first && !r.metrics.closed.contains(m) && !r.series.hasData.contains(m)
	if lost || unobserved || m > r.last || r.metrics.missed.contains(m) {
		p.Unknown++
	}
}

func (r *customReader) addMinute(p *Point, m Minute) {
	r.countUnknown(p, m)
	p.Stats = p.plus(r.series.minutes.get(int64(m)))
}

func (r *customReader) addBlock(p *Point, first Minute) {
	for m := first; m < first+CoarsePeriod; m++ {
		r.countUnknown(p, m)
	}
	p.Stats = p.plus(r.series.blocks.get(first.block()))
}
