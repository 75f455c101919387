package cloudwatch_test

import (
	"fmt"
	"testing"
	"time"

	"holdfast.internal/internal/pure/metricdata"
	"holdfast.internal/internal/services/cloudwatch"
)

// putSeries returns a command that adds a datum to each series in [first, end), with a retention of one hour.
func putSeries(account, unit string, first, end int) cloudwatch.PutMetricData {
	c := cloudwatch.PutMetricData{Batch: metricdata.Batch{Account: account}, Retention: time.Hour}
	for i := first; i < end; i++ {
		metric := metricdata.Metric{Namespace: "n", Name: "m", Dimensions: []metricdata.Dimension{{Name: "i", Value: fmt.Sprint(i)}}}
		c.Data = append(c.Data, metricdata.Datum{Metric: metric, Unit: unit, At: 1, Count: 2, Sum: 7, Min: 3, Max: 4})
	}
	return c
}

func TestSeriesLimitIsExactAndFreesItself(t *testing.T) {
	const limit = cloudwatch.MaxSeries
	m := newMachine(t)
	m.Must(putSeries(own, "None", 0, limit-1))
	before := string(m.Section())
	m.Expect(putSeries(own, "None", 0, limit+1), cloudwatch.TooManySeries)
	equal(t, string(m.Section()) == before, true)

	m.Now = m.Now.Add(time.Hour - time.Millisecond)
	m.Must(putSeries(own, "None", limit-2, limit)) // renews one series and creates another
	m.Expect(putSeries(own, "Count", 0, 1), cloudwatch.TooManySeries)
	m.Expect(putSeries(other, "None", 0, 1), cloudwatch.TooManySeries)

	m.Now = m.Now.Add(time.Millisecond)
	m.Expect(putSeries(other, "None", 0, limit-1), cloudwatch.TooManySeries)
	m.Must(putSeries(other, "None", 0, limit-2))
}
