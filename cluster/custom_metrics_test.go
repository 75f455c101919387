package cluster

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/internal/cluster/metricrecorder"
	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/pure/metricdata"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/internal/services/sqs/sqsmetrics"
	"holdfast.internal/raftfsm"
)

func TestCustomMetricsReachEveryMemberOnce(t *testing.T) {
	t.Parallel()
	registry, err := raftfsm.NewRegistry(raftfsm.SQS, raftfsm.SNS, raftfsm.IAM, cloudwatch.Service)
	if err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		c := newNodes(t, 3)
		for i := range c.configs {
			c.configs[i].Services, c.configs[i].Metrics = registry, []metricrecorder.Part{sqsmetrics.Part()}
			c.start(i)
		}
		c.awaitReady()
		leader, follower := c.awaitLeader(), c.follower()
		first := metricstore.MinuteOf(c.list[leader].Now(), time.Minute) + 1
		enter := func(minute metricstore.Minute) {
			time.Sleep((first + minute).Start(time.Minute).Sub(c.list[leader].Now()) + time.Second)
		}
		put := func(node int, value float64) {
			datum := metricdata.Datum{Metric: metricdata.Metric{Namespace: "n", Name: "m"}, Unit: "None", Count: 1, Sum: value, Min: value, Max: value}
			do(t, c.list[node], cloudwatch.PutMetricData{Batch: metricdata.Batch{Account: queue.Account, Data: []metricdata.Datum{datum}}, Retention: time.Hour})
		}
		expect := func(node int, minute metricstore.Minute, want string) {
			t.Helper()
			if err := c.list[node].Sync(t.Context()); err != nil {
				t.Fatal(err)
			}
			p := c.list[node].MetricStore().Read(metricstore.Metric{Account: queue.Account, Namespace: "n", Name: "m"}, first+minute, 1, 1)[0].Points[0]
			got := fmt.Sprint(p.Sum)
			if p.Count == 0 {
				got = map[bool]string{true: "unknown", false: "missing"}[p.Unknown > 0]
			}
			if got != want {
				t.Errorf("minute %d on n%d: got %s, want %s", minute, node+1, got, want)
			}
		}

		enter(0)
		put(leader, 1)
		put(follower, 2)
		for node := range c.list {
			expect(node, 0, "3")
		}

		enter(1) // in this phase the follower recovers from its own log and the leader's
		c.kill(follower)
		put(leader, 4)
		c.start(follower)
		c.awaitReady()
		expect(follower, 0, "3")
		expect(follower, 1, "4")

		enter(2) // in this phase the follower catches up from a snapshot
		c.kill(follower)
		put(leader, 5)
		enter(3)
		for range 3 {
			do(t, c.list[leader], raftfsm.Tick{})
		}
		c.snapshot()
		c.start(follower)
		c.awaitReady()
		enter(5)
		put(follower, 6)
		enter(7)
		expect(leader, 2, "5")
		expect(follower, 2, "unknown")
		for node := range c.list {
			expect(node, 5, "6")
			expect(node, 6, "missing")
		}
		c.sameState()
	})
}
