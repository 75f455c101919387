package lambdaworker_test

import (
	"context"
	"testing"
	"time"

	"holdfast.internal/internal/cluster/worker"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/testutil/pollertest"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

func enable(c *lambda.Config)  { c.Enabled = true }
func disable(c *lambda.Config) { c.Enabled = false }

func TestDisabledMeansThatNoCallIsRunning(t *testing.T) {
	run(t, func(t *testing.T, l *leader) {
		q, f := l.CreateQueue("q", 30, 1), l.AddFunction("f", pollertest.Takes(3*time.Second))
		q.Send("a")
		m := q.Map(f, lambda.Config{})
		time.Sleep(100 * time.Millisecond)
		expect(t, "status", m.Get().Status, lambda.Enabled)

		m.Update(disable)
		q.Send(numbers(5)...)
		time.Sleep(2800 * time.Millisecond)
		expect(t, "status during the call", m.Get().Status, lambda.Disabling)
		time.Sleep(300 * time.Millisecond)
		expect(t, "status after the call", m.Get().Status, lambda.Disabled)
		time.Sleep(time.Minute)
		expect(t, "calls while disabled", history(f), "a")

		m.Update(enable)
		time.Sleep(100 * time.Millisecond)
		expect(t, "status", m.Get().Status, lambda.Enabled)
		expect(t, "calls", history(f), "a | 1 2 3 4 5")

		l.Do(lambda.DeleteMapping{Key: m.Key})
		time.Sleep(2800 * time.Millisecond)
		expect(t, "status during the call", m.Get().Status, lambda.Deleting)
		time.Sleep(300 * time.Millisecond)
		expect(t, "status after the call", m.Get().Status, "")
		expect(t, "messages left", q.Len(), 0)
		expect(t, "statistics left", len(l.Poller.Stats().Mappings)+len(l.Poller.Stats().Functions), 0)
	})
}

func TestInterruptedBatchIsDeferred(t *testing.T) {
	for name, interrupt := range map[string]func(*leader, pollertest.Mapping){
		"update":   func(_ *leader, m pollertest.Mapping) { m.Update(func(c *lambda.Config) { c.BatchSize = 5 }) },
		"setting":  func(l *leader, _ pollertest.Mapping) { l.Set("lambda-timeout", "10s") },
		"transfer": func(l *leader, _ pollertest.Mapping) { l.TransferLeadership() },
		"disable": func(_ *leader, m pollertest.Mapping) {
			m.Update(disable)
			time.Sleep(time.Second)
			m.Update(enable)
		},
		"lost lease": func(l *leader, _ pollertest.Mapping) {
			l.NoLease.Store(true)
			time.Sleep(10 * time.Second)
			l.NoLease.Store(false)
		},
	} {
		run(t, func(t *testing.T, l *leader) {
			q, f := l.CreateQueue("q", 60, 1), l.AddFunction("f", pollertest.Takes(0))
			q.Send("a", "b")
			m := q.Map(f, lambda.Config{BatchingWindow: 5 * time.Second})
			time.Sleep(time.Second)
			interrupt(l, m)
			time.Sleep(4500 * time.Millisecond)
			expect(t, name+": calls before the new window ends", history(f), "")
			time.Sleep(time.Second)
			expect(t, name+": calls", history(f), "a b")
		})
	}
}

func TestNoCallStartsAfterAnUpdateThatThePollerHasNotAdopted(t *testing.T) {
	delayServe := func(node *worker.Node) {
		propose := node.Propose
		node.Propose = func(ctx context.Context, c raftfsm.Command) (raftfsm.Outcome, error) {
			defer time.Sleep(2 * time.Second)
			return propose(ctx, c)
		}
	}
	pollertest.Run(t, pollertest.Options{Node: delayServe}, func(t *testing.T, l *leader) {
		q, f := l.CreateQueue("q", 30, 1), l.AddFunction("f", pollertest.Takes(0))
		m := q.Map(f, lambda.Config{})
		time.Sleep(time.Second)
		m.Update(disable)
		q.Send("a")
		index := l.Machine.AppliedIndex()
		time.Sleep(10 * time.Second)
		expect(t, "calls", history(f), "")
		expect(t, "status", m.Get().Status, lambda.Disabled)
		expect(t, "log entries", l.Machine.AppliedIndex()-index, 1)
	})
}

func TestNoCallStartsAfterAnUpdateThatOverlapsTheReceive(t *testing.T) {
	var onReceive func()
	options := pollertest.Options{Intercept: func(c raftfsm.Command) error {
		if _, ok := c.(sqs.ReceiveMessage); ok {
			onReceive()
		}
		return nil
	}}
	pollertest.Run(t, options, func(t *testing.T, l *leader) {
		q, f := l.CreateQueue("q", 30, 1), l.AddFunction("f", pollertest.Takes(0))
		m := q.Map(f, lambda.Config{})
		onReceive = func() { m.Update(disable) }
		time.Sleep(time.Second)
		q.Send("a")
		time.Sleep(time.Second)
		expect(t, "calls", history(f), "")
		expect(t, "status", m.Get().Status, lambda.Disabled)
		expect(t, "receive count", q.Messages(sqs.AnyState)[0].ReceiveCount, 0)
	})
}

func TestCallOfThePreviousLeaderFinishes(t *testing.T) {
	run(t, func(t *testing.T, l *leader) {
		q, f := l.CreateQueue("q", 30, 1), l.AddFunction("f", pollertest.Takes(10*time.Second))
		q.Send("a")
		m := q.Map(f, lambda.Config{})
		time.Sleep(time.Second)
		l.TransferLeadership()
		m.Update(disable)
		time.Sleep(8 * time.Second)
		expect(t, "status during the call", m.Get().Status, lambda.Disabling)
		time.Sleep(2 * time.Second)
		expect(t, "status after the call", m.Get().Status, lambda.Disabled)
		expect(t, "calls", history(f), "a")
		expect(t, "messages left", q.Len(), 0)
	})
}

func TestMessagesOfOtherConsumersDelayDisablingByOneTimeoutAtMost(t *testing.T) {
	run(t, func(t *testing.T, l *leader) {
		q, f := l.CreateQueue("q", 600, 0), l.AddFunction("f", pollertest.Takes(0))
		q.Send("a")
		l.Do(sqs.ReceiveMessage{Queue: q.QueueKey, MaxMessages: 1, VisibilityTimeout: sqs.QueueDefault})
		m := q.Map(f, lambda.Config{})
		time.Sleep(time.Second)
		l.TransferLeadership()
		m.Update(disable)
		time.Sleep(31 * time.Second)
		expect(t, "status", m.Get().Status, lambda.Disabled)
	})
}

func TestSingleCallFunctionIsNotCalledByTwoLeaders(t *testing.T) {
	run(t, func(t *testing.T, l *leader) {
		l.Set("lambda-concurrency", "1")
		q, f := l.CreateQueue("q", 30, 1), l.AddFunction("f", pollertest.Takes(5*time.Second))
		q.Send("a", "b")
		q.Map(f, lambda.Config{BatchSize: 1})
		time.Sleep(time.Second)
		l.TransferLeadership()
		time.Sleep(5 * time.Second)
		expect(t, "calls", history(f), "a | b")
		expect(t, "concurrency", f.PeakConcurrency(), 1)
	})
}

func TestRestartDefersCallsByTheRestOfTheirTimeout(t *testing.T) {
	run(t, func(t *testing.T, l *leader) {
		q, f := l.CreateQueue("q.fifo", 120, 1), l.AddFunction("f", pollertest.Takes(20*time.Second))
		q.SendToGroup("g", "a", "b", "c")
		q.Map(f, lambda.Config{BatchSize: 2})
		time.Sleep(10 * time.Second)
		l.Restart()
		time.Sleep(2 * time.Minute)
		expect(t, "calls", history(f), "a b | a b | c")
		expect(t, "time between calls", f.Calls()[1].At.Sub(f.Calls()[0].At).Truncate(time.Second), 30*time.Second)
		expect(t, "messages left", q.Len()+q.DeadLetters.Len(), 0)
	})
}
