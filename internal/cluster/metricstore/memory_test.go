package metricstore_test

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"holdfast.internal/internal/cluster/metricrecorder"
	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/services"
	"holdfast.internal/internal/testutil/testenv"
)

const (
	account = "000000000000"
	start   = metricstore.Minute(29_000_000)
)

func liveHeap() int64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}

func nameOf(schema *metricstore.Schema, i int) string {
	length := 80
	if schema.Name == "topics" {
		length = 256
	}
	return fmt.Sprintf("%0*d", length, i)
}

// fill adds two minutes of data for the production schemas, and returns the memory used. Two minutes suffice because a
// ring buffer reaches its full size with its first value. Every column is used, with millions of events per minute and
// sizes beyond 32 bits.
func fill(t *testing.T, count func(*metricstore.Schema) int, customSeries int) (mebibytes float64) {
	schemas, before := metricrecorder.Schemas(services.All().Metrics()), liveHeap()
	s := metricstore.New(schemas...)
	for minute := range uint64(2) {
		sample := metricstore.Sample{Minute: start + metricstore.Minute(minute)}
		var pins []metricstore.Metric
		for _, schema := range schemas {
			values := make([]uint64, len(schema.Columns))
			for i, c := range schema.Columns {
				values[i] = map[metricstore.Kind]uint64{
					metricstore.Gauge: 1e6, metricstore.Increment: 1e6, metricstore.SizeIncrement: 1e10,
					metricstore.Counter: 1e10 + minute*1e6, metricstore.Size: 1e13 + minute*1e10,
				}[c.Kind]
			}
			sample.Batches = append(sample.Batches, metricstore.Batch{Schema: schema, Readings: func(yield func(metricstore.Reading) bool) {
				for i := range count(schema) {
					yield(metricstore.Reading{Account: account, Dimensions: []string{nameOf(schema, i)}, Values: values})
				}
			}})
			for i, c := 0, schema.Columns[0]; schema.Name == "queues" && i < min(5000, count(schema)); i++ {
				dimensions := []metricstore.Dimension{{Name: "QueueName", Value: nameOf(schema, count(schema)-1-i)}}
				pins = append(pins, metricstore.Metric{Account: account, Namespace: c.Namespace, Name: c.Name, Dimensions: dimensions})
			}
		}
		s.Pin(pins)
		s.Add(sample)
	}
	for i := range customSeries {
		m := metricstore.Metric{Account: account, Namespace: "App", Name: fmt.Sprint(i)}
		m.Name += strings.Repeat("x", metricstore.MaxCustomNameBytes-m.Size())
		s.Put(uint64(i+1), start+3, []metricstore.Datum{{Metric: m, Minute: start, Stats: metricstore.Stats{Count: 1}}})
	}
	mebibytes = float64(liveHeap()-before) / (1 << 20)
	runtime.KeepAlive(s)
	t.Logf("%.1f MiB", mebibytes)
	return mebibytes
}

func TestFullStoreStaysWithin144MiB(t *testing.T) {
	perKept := testenv.Size(t, 51, 51, 500) // the store tracks 50 resources for each one that it keeps
	if used := fill(t, func(s *metricstore.Schema) int { return perKept * s.Keep }, 2*metricstore.MaxCustomSeries); used > 144 {
		t.Errorf("got %.1f MiB", used)
	}
}

func TestSmallClusterUsesLittleMemory(t *testing.T) {
	if used := fill(t, func(*metricstore.Schema) int { return 5 }, 5); used > 1.5 {
		t.Errorf("got %.1f MiB", used)
	}
}
