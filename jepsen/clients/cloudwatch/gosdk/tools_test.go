package gosdk

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/cloudwatch"
	"github.com/aws/aws-sdk-go-v2/service/cloudwatch/types"
	"github.com/aws/aws-sdk-go-v2/service/cloudwatchlogs"
)

// These tests send the requests that KEDA's aws-cloudwatch scaler and Grafana's CloudWatch data source build.

// awaitDepth waits until the queue's depth is recorded, and returns the end of that minute.
func (c *client) awaitDepth(queue string, depth float64) (end time.Time) {
	metric := queueMetric(queue, visible)
	waitFor(c.t, func() bool {
		points := must(c.GetMetricStatistics(c.t.Context(), &cloudwatch.GetMetricStatisticsInput{
			Namespace: metric.Namespace, MetricName: metric.MetricName, Dimensions: metric.Dimensions,
			StartTime: new(time.Now().Add(-60 * minute)), EndTime: new(time.Now()),
			Period: aws.Int32(60), Statistics: []types.Statistic{types.StatisticMaximum},
		}))(c.t).Datapoints
		if len(points) == 0 {
			return false
		}
		last := points[len(points)-1]
		end = last.Timestamp.Add(minute)
		return *last.Maximum == depth
	})
	return end
}

func TestKEDA(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	createQueue(t, "scaled", 3)
	end := c.awaitDepth("scaled", 3)
	for _, query := range []types.MetricDataQuery{
		{
			Id: new("c1"), ReturnData: new(true),
			MetricStat: &types.MetricStat{Metric: queueMetric("scaled", visible), Period: aws.Int32(60), Stat: new("Average")},
		},
		{
			Id: new("q1"), Period: aws.Int32(60),
			Expression: new(`SELECT MAX("` + visible + `") FROM "AWS/SQS" WHERE QueueName = 'scaled'`),
		},
	} {
		// The window is metricCollectionTime long and ends with the last full period. KEDA uses the first value.
		for _, collectionTime := range []time.Duration{minute, 5 * minute} {
			results := must(c.GetMetricData(t.Context(), &cloudwatch.GetMetricDataInput{
				StartTime: new(end.Add(-collectionTime)), EndTime: &end, ScanBy: types.ScanByTimestampDescending,
				MetricDataQueries: []types.MetricDataQuery{query},
			}))(t).MetricDataResults
			if len(results) != 1 || len(results[0].Values) == 0 {
				t.Fatalf("query %s over %v: got %+v, want one result with values", *query.Id, collectionTime, results)
			}
			equal(t, []any{results[0].Timestamps[0], results[0].Values[0]}, []any{end.Add(-minute), 3})
		}
	}
}

func TestGrafanaHealthCheck(t *testing.T) {
	t.Parallel()
	billing := &cloudwatch.ListMetricsInput{Namespace: new("AWS/Billing"), MetricName: new("EstimatedCharges")}
	metrics := must(newClient(t).ListMetrics(t.Context(), billing))(t)
	groups := must(cloudwatchlogs.NewFromConfig(config).DescribeLogGroups(t.Context(), &cloudwatchlogs.DescribeLogGroupsInput{Limit: aws.Int32(1)}))(t)
	equal(t, []any{len(metrics.Metrics), metrics.NextToken, len(groups.LogGroups)}, []any{0, nil, 0})
}

func TestGrafanaPanels(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	createQueue(t, "panel-idle", 0)
	createQueue(t, "panel-a", 1)
	createQueue(t, "panel-b", 2)
	end := c.awaitDepth("panel-b", 2)
	const exact, loose, name = `{"AWS/SQS","QueueName"}`, `Namespace="AWS/SQS"`, ` MetricName="` + visible + `"`
	all := map[string]float64{"panel-idle": 0, "panel-a": 1, "panel-b": 2}
	two := map[string]float64{"panel-a": 1, "panel-b": 2}
	for search, want := range map[string]map[string]float64{
		exact + name:                  all,
		loose + name + ` "QueueName"`: all,
		exact + name + ` "QueueName"=("panel-a" OR "panel-b")`: two,
		loose + name + ` "QueueName"=("panel-a" OR "panel-b")`: two,
		exact + name + ` "QueueName"=("absent" OR "gone")`:     {},
	} {
		results := must(c.GetMetricData(t.Context(), &cloudwatch.GetMetricDataInput{
			StartTime: new(end.Add(-60 * minute)), EndTime: &end, ScanBy: types.ScanByTimestampAscending,
			LabelOptions: &types.LabelOptions{Timezone: new("+0100")},
			MetricDataQueries: []types.MetricDataQuery{{
				Id: new("queryA"), ReturnData: new(true), Label: new("${LABEL}|&|${PROP('Dim.QueueName')}"),
				Expression: new("REMOVE_EMPTY(SEARCH('" + search + "', 'Maximum', 60))"),
			}},
		}))(t).MetricDataResults
		got := map[string]float64{}
		for _, result := range results {
			// Grafana uses the label's first part as the series name and its second part as the dimension value.
			if line, queue, _ := strings.Cut(*result.Label, "|&|"); strings.HasPrefix(queue, "panel-") {
				equal(t, []any{result.Id, line}, []any{"queryA", queue})
				got[queue] = result.Values[len(result.Values)-1]
			}
		}
		equal(t, []any{search, got}, []any{search, want})
	}
}

func TestGrafanaAnnotations(t *testing.T) {
	t.Parallel()
	c, ctx, start := newClient(t), t.Context(), time.Now().Add(-time.Hour)
	createQueue(t, "annotated", 1)
	put := depthAlarm("annotated", "arn:aws:sns:us-east-1:000000000000:annotations")
	must(c.PutMetricAlarm(ctx, put))(t)

	byPrefix := must(c.DescribeAlarms(ctx, &cloudwatch.DescribeAlarmsInput{
		MaxRecords: aws.Int32(100), ActionPrefix: new("arn:aws:sns:"), AlarmNamePrefix: new("annotated"),
	}))(t).MetricAlarms
	byMetric := must(c.DescribeAlarmsForMetric(ctx, &cloudwatch.DescribeAlarmsForMetricInput{
		Namespace: put.Namespace, MetricName: put.MetricName, Dimensions: put.Dimensions, Statistic: put.Statistic, Period: put.Period,
	}))(t).MetricAlarms
	if len(byPrefix) != 1 || len(byMetric) != 1 {
		t.Fatalf("found %d alarms by prefix and %d by metric, want one each", len(byPrefix), len(byMetric))
	}
	waitFor(t, func() bool {
		items := must(c.DescribeAlarmHistory(ctx, &cloudwatch.DescribeAlarmHistoryInput{
			AlarmName: byPrefix[0].AlarmName, StartDate: &start, EndDate: new(time.Now()), MaxRecords: aws.Int32(100),
		}))(t).AlarmHistoryItems
		return slices.ContainsFunc(items, func(item types.AlarmHistoryItem) bool {
			return item.Timestamp.After(start) && strings.HasSuffix(*item.HistorySummary, " to ALARM")
		})
	})
}
