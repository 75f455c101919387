package cluster

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/cluster/worker"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/internal/services/cloudwatch/cloudwatchworker"
	"holdfast.internal/internal/services/cloudwatch/metricquery"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
)

// alarmMinute is the shortened minute of the alarm tests. It is long enough for an election and a restart.
const alarmMinute = 12 * time.Second

// withAlarm runs test on three nodes with an alarm on the test queue's depth. The test starts in mid-minute.
func withAlarm(t *testing.T, treatment cloudwatch.MissingData, test func(t *testing.T, c *nodes)) {
	synctest.Test(t, func(t *testing.T) {
		c := newNodes(t, 3)
		for i := range c.configs {
			config := &c.configs[i]
			config.Services, config.Workers, config.Metrics = simServices, []worker.Factory{cloudwatchworker.New}, simMetricParts()
			config.Seed = raftfsm.DefaultSettings()
			config.Seed.TestMode, config.Seed.Minute = true, alarmMinute
			c.start(i)
		}
		c.awaitReady()
		n := c.list[c.awaitLeader()]
		createQueue(t, n)
		for _, command := range simAlarmResources() {
			do(t, n, command)
		}
		sleepToMidMinute(1)
		do(t, n, simAlarm(simQueueMetric(queue.Name, simGauge.Metric.Name, "Maximum"), 1, treatment))
		test(t, c)
	})
}

// sleepToMidMinute sleeps until the middle of a later minute.
func sleepToMidMinute(later time.Duration) {
	time.Sleep(time.Until(time.Now().Truncate(alarmMinute).Add(later*alarmMinute + alarmMinute/2)))
}

// expectTransitions checks the alarm's notified transitions. want has the first letter of each new state.
func (c *nodes) expectTransitions(want string) {
	c.t.Helper()
	var transitions []cloudwatch.HistoryItem
	var err error
	c.list[c.awaitLeader()].machine.View(func(v raftfsm.View) { transitions, err = simTransitions(v) })
	got := ""
	for _, item := range transitions {
		got += fmt.Sprintf("%.1s", item.New.Value)
	}
	if got != want || err != nil {
		c.t.Errorf("got transitions %s, %v; want %s", got, err, want)
	}
}

func TestAlarmNotifiesOnceWhenLeadersDieAtTheEndOfMinutes(t *testing.T) {
	t.Parallel()
	minutes := testenv.Size(t, 12, 48, 48) // the history keeps only the last 100 items of an alarm
	withAlarm(t, cloudwatch.TreatAsMissing, func(t *testing.T, c *nodes) {
		r, want := rand.New(rand.NewPCG(1, 0)), ""
		for i := range minutes {
			if n := c.list[c.awaitLeader()]; i%2 == 0 {
				send(t, n, fmt.Sprint("message ", i), 0)
				want += "A"
			} else {
				do(t, n, receiveOne(time.Hour))
				want += "O"
			}
			end, spread := time.Now().Truncate(alarmMinute).Add(alarmMinute), oneOf(r, 2*time.Second, 5*time.Millisecond)
			time.Sleep(time.Until(end.Add(between(r, -spread, spread))))
			leader := c.awaitLeader()
			c.kill(leader)
			time.Sleep(time.Until(end.Add(alarmMinute / 2)))
			c.start(leader)
			c.awaitReady()
			// A restarted node has no data for the first minute that it closes. Wait for that minute to close now,
			// because the node may have to evaluate the next one.
			c.list[leader].AwaitMinute(t.Context(), 0)
		}
		c.expectTransitions(want)
	})
}

func TestAlarmKeepsItsStateInARollingRestart(t *testing.T) {
	withAlarm(t, cloudwatch.TreatAsNotBreaching, func(t *testing.T, c *nodes) {
		send(t, c.list[0], "stuck", 0)
		for i := range c.list {
			sleepToMidMinute(1)
			c.stop(i)
			c.start(i)
			c.awaitReady()
		}
		sleepToMidMinute(1)
		c.expectTransitions("A")
		do(t, c.list[0], receiveOne(time.Hour))
		sleepToMidMinute(1)
		c.expectTransitions("AO")
	})
}

func TestAlarmKeepsItsStateAfterQuorumLoss(t *testing.T) {
	withAlarm(t, cloudwatch.TreatAsNotBreaching, func(t *testing.T, c *nodes) {
		send(t, c.list[0], "stuck", 0)
		sleepToMidMinute(1)
		c.isolate(0)
		c.isolate(1)
		first := metricstore.MinuteOf(c.list[0].Now(), alarmMinute)
		sleepToMidMinute(8) // longer than the evaluation range
		c.heal()
		c.awaitReady()
		sleepToMidMinute(2)
		c.expectTransitions("A")
		metric := metricquery.StoreMetric(simAccount, simQueueMetric(queue.Name, simGauge.Metric.Name, "").Metric)
		for _, n := range c.list {
			if p := n.MetricStore().Read(metric, first, 7, 1)[0].Points[0]; p.Count > 0 || p.Unknown != 7 {
				t.Errorf("%s: got %+v without a quorum, want 7 unknown minutes", n.config.NodeName, p)
			}
		}
	})
}
