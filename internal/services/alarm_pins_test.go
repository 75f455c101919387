package services_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/internal/pure/metricdata"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/internal/services/cloudwatch/cloudwatchworker"
	"holdfast.internal/internal/testutil/testbroker"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
)

func TestAlarmOnTheQuietestOfManyQueuesFires(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, err := testbroker.Start(cloudwatchworker.New)
		testenv.Must(t, err)
		defer b.Close()
		r := &recorded{Broker: b, t: t}
		for i := range 1100 { // more queues than the metric history tracks
			name := fmt.Sprint("busy", i)
			r.createQueue(name, nil)
			r.send(name)
			r.send(name)
		}
		r.createQueue("quiet", nil)
		r.send("quiet")
		key := cloudwatch.Key{Account: raftfsm.DefaultSettings().Account, Name: "stuck"}
		_, err = b.Machine.Execute(cloudwatch.PutAlarm{Key: key, Config: cloudwatch.Config{
			EvaluationPeriods: 3, Comparison: cloudwatch.GreaterThan,
			Stat: metricdata.MetricStat{Period: 60, Stat: "Minimum", Metric: metricdata.Metric{
				Namespace: "AWS/SQS", Name: "ApproximateNumberOfMessagesVisible", Dimensions: []metricdata.Dimension{{Name: "QueueName", Value: "quiet"}},
			}},
		}})
		testenv.Must(t, err)
		time.Sleep(3*time.Minute + 10*time.Second)
		b.Machine.View(func(v raftfsm.View) {
			if a, _ := cloudwatch.Lookup(v, key); a.Status.Value != cloudwatch.StateAlarm {
				t.Errorf("got %+v after three minutes, want ALARM", a.Status)
			}
		})
	})
}
