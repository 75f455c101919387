package metricstore

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

const (
	account = "000000000000"
	start   = Minute(29_000_000) // aligned to the start of a coarse block
)

// Column indexes in testSchema.
const (
	depth = iota
	sent
	size
	polls
	chartOnly
)

func testSchema(keep int) *Schema {
	return &Schema{Name: "queues", Dimensions: []string{"Queue"}, Keep: keep, Totals: true, Columns: []Column{
		depth:     {Namespace: "Q", Name: "Depth", Unit: "Count", Chart: "depth"},
		sent:      {Namespace: "Q", Name: "Sent", Unit: "Count", Kind: Counter, Chart: "sent"},
		size:      {Namespace: "Q", Name: "Size", Unit: "Bytes", Kind: Size, Count: sent},
		polls:     {Namespace: "Q", Name: "Polls", Unit: "Count", Kind: Increment},
		chartOnly: {Chart: "age", Max: true},
	}}
}

func queueMetric(name, queue string) Metric {
	return Metric{account, "Q", name, []Dimension{{"Queue", queue}}}
}

func customNamed(name string) Metric { return Metric{Account: account, Namespace: "App", Name: name} }

func one(value float64) Stats { return Stats{1, value, value, value} }

func reading(queue string, values ...uint64) Reading {
	r := Reading{Account: account, Dimensions: []string{queue}, Values: values}
	if len(values) > 0 {
		r.Backlog = values[depth]
	}
	return r
}

func sampleOf(s *Store, m Minute, readings ...Reading) Sample {
	return Sample{Minute: m, At: (m + 1).Start(time.Minute), Batches: []Batch{{Schema: s.tables[0].Schema, Readings: slices.Values(readings)}}}
}

func add(s *Store, m Minute, readings ...Reading) { s.Add(sampleOf(s, m, readings...)) }

// expect checks the per-minute sums of m, beginning at start. In want, "-" is missing, "?" unknown and "~" provisional.
func expect(t *testing.T, s *Store, m Metric, want string) {
	t.Helper()
	var got []string
	for _, p := range s.Read(m, start, 1, len(strings.Fields(want)))[0].Points {
		text := ""
		if p.Count > 0 {
			text = fmt.Sprint(p.Sum)
		}
		if p.Unknown > 0 {
			text += "?"
		}
		if p.Provisional {
			text += "~"
		}
		if text == "" {
			text = "-"
		}
		got = append(got, text)
	}
	if got := strings.Join(got, " "); got != want {
		t.Errorf("%s %v: got %q, want %q", m.Name, m.Dimensions, got, want)
	}
}

func TestStatisticsOfEachKind(t *testing.T) {
	s := New(testSchema(10))
	add(s, start-1, reading("q", 9, 10, 100))
	add(s, start, reading("q", 4, 13, 130, 2))
	add(s, start+1, reading("q", 0, 13, 130))
	add(s, start+2, reading("q", 7, 14, 1<<33+130))
	for name, want := range map[string]Stats{
		"Depth": {3, 11, 0, 7}, "Sent": {5, 4, 0, 1}, "Size": {4, 1<<33 + 30, 10, 1 << 33}, "Polls": {4, 2, 0, 1},
	} {
		if got := s.Read(queueMetric(name, "q"), start, 3, 1)[0].Points[0]; got != (Point{Stats: want}) {
			t.Errorf("%s: got %+v, want %+v", name, got, want)
		}
	}
	expect(t, s, queueMetric("Size", "q"), "30 - 8.589934592e+09 ?")
	expect(t, s, queueMetric("Depth", "other"), "- - - ?")
	expect(t, s, Metric{"other", "Q", "Depth", []Dimension{{"Queue", "q"}}}, "- - - ?")
	expect(t, s, Metric{account, "Q", "Depth", nil}, "- - - ?")
}

func TestCountersAreUnknownAroundALateSample(t *testing.T) {
	for sentBefore, want := range map[uint64]string{0: "? 5 1", 3: "? ? 1"} {
		s := New(testSchema(10))
		late := sampleOf(s, start, reading("q", 2, sentBefore))
		late.Late = true
		s.Add(late)
		add(s, start+1, reading("q", 3, 5))
		add(s, start+2, reading("q", 4, 6))
		expect(t, s, queueMetric("Depth", "q"), "2~ 3 4")
		expect(t, s, queueMetric("Sent", "q"), want)
	}
}

func TestSnapshotDuringASampleGivesNoSpike(t *testing.T) {
	s := New(testSchema(10))
	for i, step := range []struct{ index, sent uint64 }{{1, 1}, {2, 2}, {3, 3}, {100, 90}, {101, 91}} {
		sample := sampleOf(s, start+Minute(i), reading("q", 0, step.sent))
		if sample.Index = step.index; i == 2 {
			s.Restored(99, sample.Minute)
		}
		s.Add(sample)
	}
	expect(t, s, queueMetric("Sent", "q"), "? 1 ? ? 1")
}

func TestMinutesBeforeTheClusterAreMissing(t *testing.T) {
	s := New(testSchema(10))
	sample := sampleOf(s, start+3, reading("q", 1))
	sample.First = start + 2
	s.Add(sample)
	expect(t, s, queueMetric("Depth", "q"), "- - ? 1")
	expect(t, s, customNamed("m"), "- - ? -")
}

func TestOnDemandSeriesIsUnknownWithoutAReading(t *testing.T) {
	schema := testSchema(10)
	schema.OnDemand = true
	s := New(schema)
	s.Pin([]Metric{queueMetric("Depth", "q")})
	add(s, start)
	add(s, start+1, reading("q"))
	add(s, start+2)
	add(s, start+3, reading("q", 2))
	expect(t, s, queueMetric("Depth", "q"), "? 0 ? 2")
}

func TestQuietSeriesHasItsLastMinuteUntilItIsPinned(t *testing.T) {
	s := New(testSchema(1))
	quiet := queueMetric("Depth", "quiet")
	next := func(m Minute) { add(s, m, reading("busy", 100), reading("quiet", 1), reading("idle")) }
	next(start)
	next(start + 1)
	expect(t, s, quiet, "? 1")
	expect(t, s, queueMetric("Depth", "idle"), "0 0")
	if !s.Read(quiet, start, 1, 2)[0].Partial || s.Read(quiet, start+1, 1, 1)[0].Partial {
		t.Error("want a partial result for the minute that was not kept, and only for that")
	}
	s.Pin([]Metric{quiet})
	next(start + 2)
	next(start + 3)
	expect(t, s, quiet, "? ? 1 1")
	expect(t, s, queueMetric("Depth", "busy"), "100 100 100 100")
}

func TestByteBudgetKeepsTheBusiestAndThePinned(t *testing.T) {
	schema := testSchema(10)
	schema.MaxBytes = 2 * newTable(schema).bytesOf(1<<depth)
	s := New(schema)
	s.Pin([]Metric{queueMetric("Depth", "c")})
	for m := start; m < start+2; m++ {
		add(s, m, reading("a", 3), reading("b", 2), reading("c", 1))
	}
	expect(t, s, queueMetric("Depth", "a"), "3 3")
	expect(t, s, queueMetric("Depth", "b"), "? 2")
	expect(t, s, queueMetric("Depth", "c"), "1 1")
}

func TestBusySeriesIsFoundAmongTooManyToTrack(t *testing.T) {
	for busy := range 2 * trackedPerKept {
		s := New(testSchema(1))
		for m := start - 4; m < start+2; m++ {
			var readings []Reading
			for i := range 2 * trackedPerKept {
				readings = append(readings, reading(strconv.Itoa(i), 0, 7))
			}
			readings[busy].Values[sent] = 100 + 3*uint64(m-start+4)
			add(s, m, readings...)
		}
		expect(t, s, queueMetric("Sent", strconv.Itoa(busy)), "3 3")
	}
}

func TestClockThatWentBackStartsANewHistory(t *testing.T) {
	s := New(testSchema(10))
	add(s, start+1000, reading("q", 9))
	add(s, start, reading("q", 1))
	add(s, start+1, reading("q", 2))
	add(s, start, reading("q", 9)) // after a small step back, samples are ignored until the clock catches up
	s.Put(1, start+2, []Datum{{customNamed("m"), "", start + 1, one(4)}})
	expect(t, s, queueMetric("Depth", "q"), "1 2 ?")
	expect(t, s, customNamed("m"), "- 4 ?")
}

func TestCustomMetricHasASeriesPerUnit(t *testing.T) {
	s := New()
	a, b := Dimension{"a", "1"}, Dimension{"b", "2"}
	m, reordered := Metric{account, "App", "m", []Dimension{a, b}}, Metric{account, "App", "m", []Dimension{b, a}}
	s.Put(1, start, []Datum{
		{m, "Seconds", start, one(1)},
		{reordered, "Seconds", start + 9, one(5)},
		{m, "Count", start, one(2)},
		{m, "Bytes", start - KeptMinutes - 1, one(3)},
	})
	want := []Series{{Unit: "Count", Points: []Point{{Stats: one(2), Unknown: 1}}}, {Unit: "Seconds", Points: []Point{{Stats: Stats{2, 6, 1, 5}, Unknown: 1}}}}
	if got := s.Read(reordered, start, 1, 1); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if got, _ := s.List(Filter{Account: account}, "", 10); !reflect.DeepEqual(got, []Metric{m}) {
		t.Errorf("got %v, want the metric once", got)
	}
}

func TestCustomMetricIsUnknownWhereEntriesWereMissed(t *testing.T) {
	s := New()
	for m := start; m < start+7; m++ {
		index := uint64(m-start+1) * 10
		if m == start+5 {
			s.Restored(index-1, m)
		}
		s.Put(index, m, []Datum{{customNamed("m"), "", m, one(1)}})
		s.Add(Sample{Minute: m, Index: index})
	}
	s.Restored(70, start+6) // this snapshot skips no log entries, so it adds no unknown minutes
	expect(t, s, customNamed("m"), "1 1 1 1? 1? 1? 1")
	expect(t, s, customNamed("never put"), "- - - ? ? ? -")
}

func TestListFiltersAndPages(t *testing.T) {
	s := New(testSchema(10))
	fifo, foreign := reading("b"), reading("a")
	fifo.Omit, foreign.Account = 1<<polls, "111111111111"
	s.Pin([]Metric{queueMetric("Depth", "never created")})
	add(s, start, reading("a"), reading("ab"), fifo, foreign, reading("deleted", 1), reading("deleted idle"))
	add(s, start+1, reading("a"), reading("ab"), fifo, foreign)
	s.Put(1, start+1, []Datum{{Metric{account, "App", "Depth", []Dimension{{"Queue", "a"}, {"Host", "h"}}}, "", start, one(1)}})
	for want, f := range map[string]Filter{
		"Depth:a Depth:ab Depth:b Depth:deleted Depth:h": {Name: "Depth"},
		"Depth:a Depth:ab Depth:b":                       {Name: "Depth", ActiveSince: start + 1},
		"Depth:b Sent:b Size:b":                          {Dimensions: []Dimension{{"Queue", "b"}}},
		"Depth:a Depth:h":                                {Name: "Depth", Dimensions: []Dimension{{"Queue", "a"}}},
		"Depth:a":                                        {Name: "Depth", Dimensions: []Dimension{{"Queue", "a"}}, Exact: true},
		"Polls:a Polls:ab Polls:deleted":                 {Namespace: "Q", Name: "Polls", Dimensions: []Dimension{{Name: "Queue"}}},
		"Depth:h":                                        {Dimensions: []Dimension{{Name: "Host"}}},
		"":                                               {Namespace: "AWS/Billing"},
	} {
		f.Account = account
		for _, limit := range []int{1, 2, 100} {
			var got []string
			for page, next := s.List(f, "", limit); ; page, next = s.List(f, next, limit) {
				for _, m := range page {
					got = append(got, m.Name+":"+m.Dimensions[0].Value)
				}
				if next == "" {
					break
				}
			}
			if got := strings.Join(got, " "); got != want {
				t.Errorf("%+v in pages of %d: got %q, want %q", f, limit, got, want)
			}
		}
	}
}

func TestListContinuesAfterItsCursorWasDeleted(t *testing.T) {
	s := New(testSchema(10))
	f := Filter{Account: account, Name: "Depth"}
	add(s, start, reading("b"), reading("c"), reading("d"))
	_, next := s.List(f, "", 1)
	add(s, start+1, reading("a"), reading("d"))
	if got, _ := s.List(f, next, 5); !reflect.DeepEqual(got, []Metric{queueMetric("Depth", "d")}) {
		t.Errorf("got %v, want only d", got)
	}
}
