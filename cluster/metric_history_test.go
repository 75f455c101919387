package cluster

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/internal/cluster/metricrecorder"
	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/services/sqs/sqsmetrics"
)

const (
	visibleMetric = "ApproximateNumberOfMessagesVisible"
	sentMetric    = "NumberOfMessagesSent"
	emptyMetric   = "NumberOfEmptyReceives"
)

// recording is a test cluster that records queue metrics. Test times are relative to the start of the minute first, in
// which every node was ready.
type recording struct {
	*nodes
	first metricstore.Minute
}

func inRecordingCluster(t *testing.T, test func(t *testing.T, c recording)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		c := newNodes(t, 3)
		for i := range c.configs {
			c.configs[i].Metrics = []metricrecorder.Part{sqsmetrics.Part()}
			c.start(i)
		}
		c.awaitReady()
		leader := c.list[c.awaitLeader()]
		createQueue(t, leader)
		r := recording{c, metricstore.MinuteOf(leader.Now(), time.Minute) + 1}
		r.sleepUntil(time.Second)
		test(t, r)
	})
}

func (c recording) sleepUntil(d time.Duration) {
	time.Sleep(time.Until(time.UnixMilli(int64(c.first.Start(time.Minute))).Add(d)))
}

// expect checks a metric's sums in consecutive minutes. In want, ? means unknown and ~ marks a provisional value.
func (c recording) expect(node int, metric, want string) {
	c.t.Helper()
	m := metricstore.Metric{Account: queue.Account, Namespace: "AWS/SQS", Name: metric, Dimensions: []metricstore.Dimension{{Name: "QueueName", Value: queue.Name}}}
	var got []string
	for _, p := range c.list[node].MetricStore().Read(m, c.first, 1, len(strings.Fields(want)))[0].Points {
		switch {
		case p.Provisional:
			got = append(got, fmt.Sprint("~", p.Sum))
		case p.Unknown > 0:
			got = append(got, "?")
		case p.Count == 0:
			got = append(got, "missing")
		default:
			got = append(got, fmt.Sprint(p.Sum))
		}
	}
	if strings.Join(got, " ") != want {
		c.t.Errorf("%s on n%d: got %v, want [%s]", metric, node+1, got, want)
	}
}

func (c recording) expectOnAll(metric, want string) {
	c.t.Helper()
	for i, n := range c.list {
		if n != nil {
			c.expect(i, metric, want)
		}
	}
}

func (c recording) receiveNothing(times int) {
	for range times {
		receive(c.t, c.list[c.follower()], 0)
	}
}

func TestMembersRecordEqualMinutes(t *testing.T) {
	t.Parallel()
	inRecordingCluster(t, func(t *testing.T, c recording) {
		c.receiveNothing(3)
		send(t, c.list[c.follower()], "a", 0)
		c.sleepUntil(time.Minute - time.Second)
		send(t, c.list[c.leader()], "b", 0)
		c.expectOnAll(sentMetric, "?")

		c.sleepUntil(time.Minute + 2*time.Second)
		c.expectOnAll(visibleMetric, "2")
		c.expectOnAll(sentMetric, "2")
		c.expectOnAll(emptyMetric, "3")

		applied := c.list[c.leader()].machine.AppliedIndex()
		c.sleepUntil(2*time.Minute + 2*time.Second)
		c.expectOnAll(sentMetric, "2 0")
		c.expectOnAll(emptyMetric, "3 0")
		if got := c.list[c.leader()].machine.AppliedIndex(); got != applied {
			t.Errorf("an idle minute took %d log entries", got-applied)
		}
	})
}

func TestMinutesBeforeTheBootstrapAreMissing(t *testing.T) {
	inRecordingCluster(t, func(_ *testing.T, c recording) {
		c.first -= 10
		c.expectOnAll(sentMetric, "missing")
	})
}

// When the minute ends, the isolated follower still reports itself ready, but must not record its stale state.
func TestPartitionedMemberRecordsNothing(t *testing.T) {
	t.Parallel()
	inRecordingCluster(t, func(t *testing.T, c recording) {
		leader, follower := c.leader(), c.follower()
		c.sleepUntil(time.Minute - time.Second)
		c.isolate(follower)
		send(t, c.list[leader], "a", 0)
		c.sleepUntil(time.Minute + 15*time.Second)
		c.expect(leader, visibleMetric, "1")
		c.expect(leader, emptyMetric, "0")
		c.expect(follower, visibleMetric, "?")

		c.heal()
		c.awaitReady()
		time.Sleep(time.Second)
		c.expect(follower, visibleMetric, "~1")
		c.sleepUntil(3*time.Minute + 2*time.Second)
		c.expect(follower, visibleMetric, "~1 1 1")
		c.expect(follower, sentMetric, "? ? 0")
	})
}

func TestMinutesWithoutQuorumAreUnknown(t *testing.T) {
	t.Parallel()
	inRecordingCluster(t, func(t *testing.T, c recording) {
		send(t, c.list[c.leader()], "a", 0)
		c.sleepUntil(2*time.Minute - 50*time.Millisecond)
		c.isolate(0)
		c.isolate(1)
		c.sleepUntil(6*time.Minute + 20*time.Second)
		c.expectOnAll(visibleMetric, "1 ? ? ? ? ?")
		c.heal()
		c.sleepUntil(8*time.Minute + 2*time.Second)
		c.expectOnAll(visibleMetric, "1 ? ? ? ? ~1 1 1")
		c.expectOnAll(sentMetric, "1 ? ? ? ? ? ? 0")
	})
}

func TestElectionAtTheEndOfAMinuteLosesOnlyLocalCounts(t *testing.T) {
	inRecordingCluster(t, func(t *testing.T, c recording) {
		c.receiveNothing(5)
		send(t, c.list[c.leader()], "a", 0)
		c.sleepUntil(time.Minute - 50*time.Millisecond)
		c.kill(c.leader())
		c.sleepUntil(time.Minute + 15*time.Second)
		receive(t, c.list[c.leader()], 0) // makes the message invisible
		c.receiveNothing(2)
		c.sleepUntil(2*time.Minute + 2*time.Second)
		c.expectOnAll(sentMetric, "1 0")
		c.expectOnAll(emptyMetric, "? 2")
	})
}

func TestLocalCountsAreSummedOverLeaders(t *testing.T) {
	inRecordingCluster(t, func(_ *testing.T, c recording) {
		c.receiveNothing(5)
		old := c.leader()
		c.isolate(old)
		c.await("another leader", 10*time.Second, func() bool { return c.leader() >= 0 && c.leader() != old })
		c.heal()
		c.awaitReady()
		c.receiveNothing(2)
		c.sleepUntil(time.Minute + 2*time.Second)
		c.expectOnAll(emptyMetric, "7")
	})
}

func TestRestartOfTheLeaderMakesLocalCountsUnknown(t *testing.T) {
	t.Parallel()
	inRecordingCluster(t, func(_ *testing.T, c recording) {
		c.receiveNothing(5)
		old := c.leader()
		other, _ := c.others(old)
		c.stop(old)
		c.start(old)
		c.awaitReady()
		c.receiveNothing(2)
		c.sleepUntil(time.Minute + 5*time.Second)
		c.receiveNothing(1)
		c.sleepUntil(2*time.Minute + 2*time.Second)
		c.expect(other, emptyMetric, "? 1")
	})
}
