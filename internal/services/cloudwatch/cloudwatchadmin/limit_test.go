package cloudwatchadmin_test

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/pure/metricdata"
	"holdfast.internal/internal/pure/share"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/internal/testutil/admintest"
)

func TestFindingNamesTheAccountThatHasReachedALimit(t *testing.T) {
	admintest.Run(t, func(n *admintest.Node) {
		put := func(account string, series int) {
			c := cloudwatch.PutMetricData{Batch: metricdata.Batch{Account: account}, Retention: time.Minute}
			for i := range series {
				c.Data = append(c.Data, metricdata.Datum{Metric: metricdata.Metric{Namespace: "n", Name: strconv.Itoa(i)}, Count: 1})
			}
			n.Must(n.Node.Do(n.T.Context(), c))
		}
		put(n.Account, cloudwatch.MaxSeries-1)
		n.ExpectFindings()
		put(n.Account, cloudwatch.MaxSeries)
		put("222222222222", 1)
		if f := n.ExpectFindings("custom-metric-limit account " + n.Account)[0]; !strings.Contains(f.Text, "custom metrics") {
			t.Errorf("got %q", f.Text)
		}
		time.Sleep(time.Minute + time.Second) // the series expire in cluster time, which can differ from this clock by milliseconds
		n.ExpectFindings()
	})
}

func TestMetricHistoryHoldsTheSeriesOfAllAccounts(t *testing.T) {
	if want := share.OverallFactor * cloudwatch.MaxSeries; metricstore.MaxCustomSeries < want {
		t.Errorf("got space for %d series, want %d", metricstore.MaxCustomSeries, want)
	}
}
