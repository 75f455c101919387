package metricquery

import (
	"slices"
	"testing"

	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/pure/metricdata"
)

func TestStatisticsOverPeriods(t *testing.T) {
	h := historyOf("9 1 5 - 2 - - 4 8")
	r := h.request()
	r.Range.Start, r.Range.End = epoch+1, epoch+8 // the range ends in the middle of the last period
	for stat, want := range map[string]string{sum: "6 2 - 4", average: "3 2 - 4", minimum: "1 2 - 4", maximum: "5 2 - 4", sampleCount: "2 1 - 1"} {
		if got := evaluate(t, r, returned(statOf("m", "A", stat, 120)))[0]; format(got.Points) != want || got.Start(1) != epoch+3 {
			t.Errorf("%s: got %s, with the second period at %d; want %s", stat, format(got.Points), got.Start(1)-epoch, want)
		}
	}
	if got := formatAll(evaluate(t, r, returned(statOf("m", "A", sum, 10)))); got != "1 5 - 2 - - 4" {
		t.Errorf("a period of 10 seconds: got %s, want the minutes", got)
	}
}

func TestRetentionTiers(t *testing.T) {
	h := newHistory(1)
	for range 1600 {
		h.add(reading("q", 1))
	}
	for _, c := range []struct {
		start, end  metricstore.Minute // requested range, in minutes before now
		period      int
		first       metricstore.Minute // expected first datapoint, in minutes before now
		points, sum int
	}{
		{1440, 0, 60, metricstore.FineMinutes, metricstore.FineMinutes, metricstore.FineMinutes},
		{1440, 0, 300, 1440, 288, 1440},
		{1438, 0, 3600, 1440, 24, 1440},
		{1000, 993, 300, 1000, 2, 10},
		{1000, 993, 86400, 1000, 1, 10},
		{13, 1, 300, 13, 3, 12},
		{1000, 900, 60, 0, 0, 0},
		{1600, 1500, 300, 0, 0, 0},
		{-10, -20, 60, 0, 0, 0},
	} {
		metric := StoreMetric(account, statOf("", "A", sum, 0).MetricStat.Metric)
		got := Datapoints(h.store, metric, "", Range{h.now - c.start, h.now - c.end, h.now}, c.period)
		total := 0
		for _, d := range got {
			total += int(d.Stats.Sum)
		}
		if len(got) != c.points || total != c.sum || len(got) > 0 && got[0].Start != h.now-c.first {
			t.Errorf("%+v: got %d points with a sum of %d: %v", c, len(got), total, got[:min(len(got), 1)])
		}
	}
}

func TestPartlyKnownPeriod(t *testing.T) {
	h := historyOf("1 2 ? 4 ? - 7")
	q := returned(statOf("m", "A", sum, 120))
	r := h.request()
	r.Range.End += 10
	if got := evaluate(t, r, q)[0]; format(got.Points) != "3 4 ? 7" || !got.Incomplete {
		t.Errorf("for a client: got %s, %+v", format(got.Points), got.Notes)
	}
	r.Range.Start += 6
	if got := evaluate(t, r, q)[0]; format(got.Points) != "7" || got.Incomplete {
		t.Errorf("with only the minute in progress unknown: got %s, %+v", format(got.Points), got.Notes)
	}
	want := []Point{{Present, 3, 2}, {Unknown, 4, 1}, {Unknown, 0, 0}}
	if got := compileAlarm(t, q).Evaluate(h.store, account, epoch+6, 3); !slices.Equal(got, want) {
		t.Errorf("for an alarm: got %v, want %v", got, want)
	}
}

func TestUnits(t *testing.T) {
	h := newHistory(1)
	metric := metricdata.Metric{Namespace: "shop", Name: "Latency"}
	datum := func(unit string, x float64) metricstore.Datum {
		return metricstore.Datum{Metric: StoreMetric(account, metric), Unit: unit, Minute: epoch, Stats: metricstore.Stats{Count: 1, Sum: x, Min: x, Max: x}}
	}
	h.store.Put(1, epoch, []metricstore.Datum{datum("Seconds", 1), datum("Milliseconds", 2)})
	h.addSample(metricstore.Sample{Index: 1}, 0)
	for unit, want := range map[string]string{"": "2", "Seconds": "1", "Bytes": "-"} {
		q := metricdata.Query{ID: "m", ReturnData: true, MetricStat: &metricdata.MetricStat{Metric: metric, Period: 60, Stat: sum, Unit: unit}}
		got := evaluate(t, h.request(), q)[0]
		if format(got.Points) != want || slices.Equal(got.Units, []string{"Milliseconds", "Seconds"}) != (unit == "") {
			t.Errorf("unit %q: got %s, %+v; want %s", unit, format(got.Points), got.Notes, want)
		}
	}
}
