package metricstore

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
)

// cell is one minute of a metric in the model.
type cell struct {
	stats                Stats
	unknown, provisional bool
}

type modelQueue struct {
	Reading
	atLastSample []uint64 // values at the last sample; nil if the queue was created after it
}

// model applies random operations to a store, and tracks the expected value of every metric for every minute.
type model struct {
	*testing.T
	*rand.Rand
	disk   *disk
	store  *Store
	minute Minute
	index  uint64
	log    []func() // past calls of Put, kept for replay

	queues     map[string]*modelQueue
	deleted    map[string]bool            // queues that have ever been deleted
	cells      map[string]map[Minute]cell // keyed by metric name and queue; a minute without a cell is unknown
	custom     map[Minute]Stats
	onTime     map[Minute]bool
	continuous bool // whether this process sampled the previous minute on time
}

var modelQueues = []string{"pinned", "a", "b", "c", "d"}

func (m *model) changeQueues() {
	for i, name := range modelQueues {
		q := m.queues[name]
		if q == nil && m.IntN(20) == 0 || m.IntN(300) == 0 {
			m.index++
			q = &modelQueue{Reading: reading(name, make([]uint64, chartOnly+1)...)}
			q.Incarnation, m.queues[name] = m.index, q
			q.Values[sent], q.Values[size] = 1, 1
		} else if q == nil || m.IntN(200) == 0 {
			delete(m.queues, name)
			m.deleted[name] = m.deleted[name] || q != nil
			continue
		}
		q.Values[depth], q.Values[polls] = 0, 0
		if busy := (int(m.minute)/40+i)%3 == 0; busy && m.IntN(4) > 0 {
			q.Values[depth], q.Values[polls] = m.Uint64N(50), m.Uint64N(3)
			n := m.Uint64N(5)
			q.Values[sent] += n
			q.Values[size] += n * (1 << m.IntN(35))
		}
		if m.IntN(400) == 0 {
			q.Values[sent], q.Values[size] = 0, 0
		}
		q.Backlog = q.Values[depth]
	}
}

func counted(events uint64) Stats {
	if events == 0 {
		return one(0)
	}
	return Stats{float64(events), float64(events), 1, 1}
}

func (m *model) sample(late bool) {
	var readings []Reading
	pollsUnknown := m.IntN(30) == 0
	for _, name := range modelQueues {
		cells := map[string]cell{"Depth": {}, "Sent": {}, "Size": {}, "Polls": {}}
		if q := m.queues[name]; q != nil {
			readings = append(readings, q.Reading)
			before := append(q.atLastSample, 0, 0, 0)
			events, bytes := q.Values[sent]-before[sent], float64(q.Values[size]-before[size])
			decreased := q.Values[sent] < before[sent]
			cells = map[string]cell{
				"Depth": {stats: one(float64(q.Values[depth])), provisional: late},
				"Sent":  {stats: counted(events), unknown: decreased},
				"Size":  {stats: sizeStats(bytes, float64(events)), unknown: decreased},
				"Polls": {stats: counted(q.Values[polls])},
			}
			q.atLastSample = slices.Clone(q.Values)
		}
		for metric, c := range cells {
			if !c.unknown && (metric != "Polls" || !pollsUnknown) && (metric == "Depth" || metric == "Polls" || m.continuous && !late) {
				m.cells[metric+name][m.minute] = c
			}
		}
	}
	sample := sampleOf(m.store, m.minute, readings...)
	if sample.Late, sample.Index = late, m.index; pollsUnknown {
		sample.Batches[0].Unknown = 1 << polls
	}
	m.store.Pin([]Metric{queueMetric("Depth", "pinned"), queueMetric("Size", "pinned"), queueMetric("Polls", "pinned")})
	m.store.Add(sample)
	m.store.Save()
	m.onTime[m.minute], m.continuous = !late, !late || len(readings) == 0
}

func (m *model) put() {
	m.index++
	index, now, at, stats := m.index, m.minute, m.minute-Minute(m.IntN(2)*m.IntN(400)), one(float64(m.IntN(100)-20))
	m.custom[at] = m.custom[at].plus(stats)
	m.log = append(m.log, func() { m.store.Put(index, now, []Datum{{customNamed("m"), "", at, stats}}) })
	m.log[len(m.log)-1]()
}

func (m *model) restart() {
	m.store, m.continuous = m.disk.open(), false
	for _, put := range m.log {
		put()
	}
}

// want returns the expected aggregate for the period that starts at from, where last is the store's last closed minute.
func want(cellAt func(Minute) cell, last, from Minute, period int) (p Point) {
	end := from + Minute(period)
	expired := func(m Minute) bool { return m-m%CoarsePeriod <= last-KeptMinutes }
	for m := from; m < end; m++ {
		if block := m - m%CoarsePeriod; !expired(m) && m <= last-FineMinutes && (block < from || block+CoarsePeriod > end) {
			return Point{Expired: int(min(end, last-FineMinutes+1) - from)}
		}
	}
	for m := from; m < end; m++ {
		switch c := cellAt(m); {
		case expired(m):
			p.Expired++
		case c.unknown:
			p.Unknown++
		default:
			p.Stats, p.Provisional = p.plus(c.stats), p.Provisional || c.provisional
		}
	}
	return p
}

func (m *model) check(exact bool) {
	last, _ := m.store.Last()
	period := []int{1, 1, 3, 5, 5, 60}[m.IntN(6)]
	from := last + 2 - Minute(m.IntN([]int{10, 220, 1500}[m.IntN(3)]))
	if m.IntN(3) > 0 {
		from -= from % CoarsePeriod
	}
	compare := func(metric Metric, last Minute, cellAt func(Minute) cell, exact bool) {
		series := m.store.Read(metric, from, period, 4)[0]
		for i, got := range series.Points {
			want := want(cellAt, last, from+Minute(i*period), period)
			got.Timely = Stats{}                     // Timely is tested with alarms, in package metricquery
			if metric.Name == "Size" && period > 1 { // a coarse block stores only the mean of its minutes
				got.Min, got.Max = want.Min, want.Max
			}
			// A series that the store did not keep may have extra unknown minutes. A deleted queue's series loses its
			// zero values.
			explained := series.Partial && got.Unknown > want.Unknown && got.Sum <= want.Sum ||
				!exact && m.deleted[metric.Dimensions[0].Value] && got.Unknown == want.Unknown && got.Sum == want.Sum
			if got != want && (exact || !explained || got.Count > want.Count) {
				m.Fatalf("%v at minute %d, %d minutes from %d: got %+v, want %+v", metric, last-start, period, from+Minute(i*period)-start, got, want)
			}
		}
	}
	for _, name := range modelQueues {
		for _, metric := range []string{"Depth", "Sent", "Size", "Polls"} {
			compare(queueMetric(metric, name), last, func(at Minute) cell {
				c, known := m.cells[metric+name][at]
				c.unknown = !known
				return c
			}, exact || name == "pinned")
		}
	}
	compare(customNamed("m"), last, func(at Minute) cell {
		return cell{stats: m.custom[at], unknown: !m.onTime[at] && m.custom[at].Count == 0}
	}, true)
}

func TestStoreAgreesWithAModel(t *testing.T) {
	for seed, keep := range []int{len(modelQueues), len(modelQueues), 2, 1} {
		t.Run(fmt.Sprintf("seed %d keep %d", seed, keep), func(t *testing.T) {
			m := &model{
				T: t, Rand: rand.New(rand.NewPCG(uint64(seed), 0)), disk: newDisk(t, testSchema(keep)),
				queues: map[string]*modelQueue{}, cells: map[string]map[Minute]cell{}, custom: map[Minute]Stats{}, onTime: map[Minute]bool{},
				deleted: map[string]bool{},
			}
			for _, name := range modelQueues {
				for _, c := range m.disk.schemas[0].Columns {
					m.cells[c.Name+name] = map[Minute]cell{}
				}
			}
			m.restart()
			for m.minute = start; m.minute < start+2*KeptMinutes; m.minute++ {
				m.changeQueues()
				if m.IntN(3) == 0 {
					m.put()
				}
				switch m.IntN(300) {
				case 0, 1:
					m.restart()
				case 2, 3, 4:
					m.minute, m.continuous = m.minute+Minute(1+m.IntN(7)), false
				}
				m.sample(m.IntN(50) == 0)
				m.check(keep == len(modelQueues))
			}
		})
	}
}
