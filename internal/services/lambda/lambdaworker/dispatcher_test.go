package lambdaworker_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"holdfast.internal/internal/cluster/worker"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/services/lambda/lambdaworker"
	"holdfast.internal/internal/testutil/pollertest"
	"holdfast.internal/sqs"
)

func TestMaximumConcurrencyLimitsReceives(t *testing.T) {
	run(t, func(t *testing.T, l *leader) {
		q, f := l.CreateQueue("q", 30, 1), l.AddFunction("f", pollertest.Takes(time.Second))
		q.Send(numbers(30)...)
		m := q.Map(f, lambda.Config{BatchSize: 1, MaximumConcurrency: 2})
		for i := range 160 {
			time.Sleep(100 * time.Millisecond)
			if n := len(q.Messages(sqs.InFlight)); n > 2 {
				t.Fatalf("got %d messages in flight, want at most 2", n)
			}
			if i == 15 { // calls started before this update must still count toward the limit
				m.Update(func(c *lambda.Config) { c.ReportBatchItemFailures = true })
			}
		}
		expect(t, "concurrency", f.PeakConcurrency(), 2)
		expectEachOnce(t, f, 30)
	})
}

func TestMappingsTakeTurnsAtAFunction(t *testing.T) {
	run(t, func(t *testing.T, l *leader) {
		l.Set("lambda-concurrency", "1")
		f := l.AddFunction("f", pollertest.Takes(20*time.Second))
		idle, a, b := l.CreateQueue("idle", 30, 1), l.CreateQueue("a", 30, 1), l.CreateQueue("b", 30, 1)
		a.Send("a1", "a2", "a3", "a4")
		b.Send("b1", "b2")
		for _, q := range []*pollertest.Queue{idle, a, b} {
			q.Map(f, lambda.Config{BatchSize: 1})
			time.Sleep(time.Second)
		}
		time.Sleep(2 * time.Minute)
		expect(t, "calls", history(f), "a1 | b1 | a2 | b2 | a3 | a4")
		expect(t, "concurrency", f.PeakConcurrency(), 1)
	})
}

func TestConcurrencyRampsUpAndDown(t *testing.T) {
	run(t, func(t *testing.T, l *leader) {
		var fail atomic.Bool
		q := l.CreateQueue("q", 600, 0)
		f := l.AddFunction("f", func(ctx context.Context, c call) result {
			if fail.Load() {
				return pollertest.Failure()
			}
			return pollertest.Takes(10*time.Second)(ctx, c)
		})
		m := q.Map(f, lambda.Config{BatchSize: 1})
		time.Sleep(10 * time.Second)
		q.Send(numbers(64)...)
		time.Sleep(100 * time.Millisecond)
		expect(t, "calls at first", m.Stats().Running, 5)
		time.Sleep(2 * time.Second)
		expect(t, "calls after 2 seconds", m.Stats().Running, 15)
		time.Sleep(7 * time.Second)
		expect(t, "calls at the function's limit", m.Stats().Running, 32)
		time.Sleep(2 * time.Minute)
		expect(t, "limit when idle", m.Stats().Concurrency, 5)
		fail.Store(true)
		q.Send(numbers(10)...)
		time.Sleep(time.Second)
		expect(t, "limit after failures", m.Stats().Concurrency, 1)
	})
}

func TestFIFOGroupIsInOneCallAtATime(t *testing.T) {
	run(t, func(t *testing.T, l *leader) {
		q, f := l.CreateQueue("q.fifo", 30, 1), l.AddFunction("f", pollertest.Takes(time.Second))
		q.SendToGroup("g", numbers(5)...)
		q.Map(f, lambda.Config{BatchSize: 1})
		time.Sleep(6 * time.Second)
		expect(t, "calls", history(f), "1 | 2 | 3 | 4 | 5")
		expect(t, "concurrency with one group", f.PeakConcurrency(), 1)
		for _, group := range numbers(5) {
			q.SendToGroup(group, "a", "b")
		}
		time.Sleep(3 * time.Second)
		expect(t, "concurrency with five groups", f.PeakConcurrency(), 5)
		expectEachOnce(t, f, 15)
	})
}

// An SDK poller takes two commits for a batch: the receive and the delete.
func TestBacklogTakesTwoCommitsForEachConcurrentBatch(t *testing.T) {
	const concurrency, rounds = 5, 20
	run(t, func(t *testing.T, l *leader) {
		q, f := l.CreateQueue("q", 30, 0), l.AddFunction("f", pollertest.Takes(0))
		q.Send(numbers(concurrency * rounds * 10)...)
		q.Map(f, lambda.Config{MaximumConcurrency: concurrency})
		time.Sleep((2*rounds + 1) * pollertest.CommitTime)
		expect(t, "messages left", q.Len(), 0)
		expect(t, "calls", len(f.Calls()), concurrency*rounds)
	})
}

func TestIdleMappingsOnlyWait(t *testing.T) {
	for _, access := range []string{"open", "enforce"} {
		var checks atomic.Int64
		countChecks := func(node *worker.Node) {
			node.MayAct = func() bool { return checks.Add(1) > 0 }
		}
		pollertest.Run(t, pollertest.Options{Node: countChecks}, func(t *testing.T, l *leader) {
			l.Set("access", access)
			f := l.AddFunction("f", pollertest.Takes(0))
			var q *pollertest.Queue
			for i := range lambda.MaxMappings {
				q = l.CreateQueue(fmt.Sprint("q", i), 30, 0)
				q.Map(f, lambda.Config{})
			}
			time.Sleep(time.Second)
			index := l.Machine.AppliedIndex()
			checks.Store(0)
			time.Sleep(30 * time.Second)
			expect(t, "log entries", l.Machine.AppliedIndex()-index, 0)
			expect(t, "iterations of the dispatchers", checks.Load(), lambda.MaxMappings)
			q.Send("a")
			time.Sleep(2 * pollertest.CommitTime)
			expect(t, "calls", history(f), "a")
		})
	}
}

func TestStalledMappingResumes(t *testing.T) {
	run(t, func(t *testing.T, l *leader) {
		q := l.CreateQueue("q", 30, 1)
		q.Send("a")
		m := q.Map(&pollertest.Function{Name: "f"}, lambda.Config{})
		time.Sleep(time.Minute)
		expect(t, "status", m.Get().Status, lambda.Enabled)
		expect(t, "stall", m.Stats().Stall, lambdaworker.StallNoURL)
		f := l.AddFunction("f", pollertest.Takes(0))
		time.Sleep(time.Second)

		l.Do(sqs.DeleteQueue{Queue: q.QueueKey})
		time.Sleep(2 * time.Minute)
		expect(t, "stall", m.Stats().Stall, lambdaworker.StallNoQueue)
		l.CreateQueue("q", 30, 0).Send("b")
		time.Sleep(2 * time.Second)
		expect(t, "stall", m.Stats().Stall, "")
		expect(t, "calls", history(f), "a | b")
	})
}

func TestPausedQueueIsNotPolled(t *testing.T) {
	run(t, func(t *testing.T, l *leader) {
		until := sqs.Attribute{Name: sqs.PausedUntil, Value: fmt.Sprint(time.Now().Unix() + 10)}
		q, f := l.CreateQueue("q", 30, 1, until), l.AddFunction("f", pollertest.Takes(0))
		q.Send("a")
		q.Map(f, lambda.Config{})
		time.Sleep(9 * time.Second)
		expect(t, "calls during the pause", history(f), "")
		time.Sleep(2 * time.Second)
		expect(t, "calls", history(f), "a")
	})
}

func TestMessagesThatCannotBeReceivedCauseNoLogEntries(t *testing.T) {
	for name, attribute := range map[string]sqs.Attribute{
		"full":         {Name: sqs.InFlightLimit, Value: "3"},
		"full.fifo":    {Name: sqs.InFlightLimit, Value: "3"},
		"delayed":      {Name: sqs.DelaySeconds, Value: "900"},
		"delayed.fifo": {Name: sqs.DelaySeconds, Value: "900"},
		"parked.fifo":  {Name: sqs.ParkAfterReceives, Value: "1"},
	} {
		run(t, func(t *testing.T, l *leader) {
			q, f := l.CreateQueue(name, 100, 0, attribute), l.AddFunction("f", always(pollertest.Failure()))
			for _, group := range numbers(10) {
				q.SendToGroup(group, "a", "b")
			}
			q.Map(f, lambda.Config{BatchSize: 2})
			time.Sleep(110 * time.Second)
			index := l.Machine.AppliedIndex()
			time.Sleep(time.Minute)
			expect(t, name+": log entries", l.Machine.AppliedIndex()-index, 0)
		})
	}
}
