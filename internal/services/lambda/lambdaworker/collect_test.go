package lambdaworker_test

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"holdfast.internal/internal/cluster/worker"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/testutil/pollertest"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

func TestBatchingWindow(t *testing.T) {
	run(t, func(t *testing.T, l *leader) {
		q, f := l.CreateQueue("q", 30, 1), l.AddFunction("f", pollertest.Takes(25*time.Second))
		q.Map(f, lambda.Config{BatchSize: 15, BatchingWindow: 20 * time.Second})
		time.Sleep(time.Minute)
		began := pollertest.Now()
		for _, body := range numbers(17) {
			q.Send(body)
			time.Sleep(time.Second)
		}
		time.Sleep(2 * time.Minute)
		expect(t, "calls", history(f), "1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 | 16 17")
		expect(t, "start of the full batch", f.Calls()[0].At.Sub(began).Truncate(time.Second), 14*time.Second)
		expect(t, "start of the partial batch", f.Calls()[1].At.Sub(began).Truncate(time.Second), 35*time.Second)
		expect(t, "messages left, although window and call exceed the queue's visibility timeout", q.Len()+q.DeadLetters.Len(), 0)
	})
}

func TestBatchingWindowEndsWhenAnotherCallerNeedsTheSlot(t *testing.T) {
	run(t, func(t *testing.T, l *leader) {
		l.Set("lambda-concurrency", "1")
		slow, urgent, f := l.CreateQueue("slow", 30, 1), l.CreateQueue("urgent", 30, 1), l.AddFunction("f", pollertest.Takes(0))
		slow.Map(f, lambda.Config{BatchSize: 100, BatchingWindow: 300 * time.Second})
		urgent.Map(f, lambda.Config{})
		slow.Send("a")
		time.Sleep(time.Minute)
		expect(t, "calls while nobody else waits", history(f), "")
		urgent.Send("b")
		time.Sleep(time.Second)
		expect(t, "calls", history(f), "a | b")

		slow.Send(numbers(200)...)
		urgent.Send(numbers(20)...)
		time.Sleep(time.Second)
		expect(t, "calls, with full batches of the backlog", len(f.Calls()), 2+2+2)
	})
}

func TestBacklogThatMatchesNoFilterDoesNotKeepTheSlot(t *testing.T) {
	run(t, func(t *testing.T, l *leader) {
		l.Set("lambda-concurrency", "1")
		noisy, urgent, f := l.CreateQueue("noisy", 30, 1), l.CreateQueue("urgent", 30, 1), l.AddFunction("f", pollertest.Takes(0))
		noisy.Send("a")
		noisy.Send(numbers(1000)...)
		noisy.Map(f, lambda.Config{BatchingWindow: 300 * time.Second, Filters: []string{`{"body":["a"]}`}})
		time.Sleep(10 * pollertest.CommitTime)
		urgent.Send("b")
		urgent.Map(f, lambda.Config{})
		time.Sleep(10 * pollertest.CommitTime)
		expect(t, "calls", history(f), "a | b")
		time.Sleep(time.Second)
		expect(t, "messages left", noisy.Len()+noisy.DeadLetters.Len(), 0)
	})
}

func TestLargeBatchIsReceivedConcurrently(t *testing.T) {
	run(t, func(t *testing.T, l *leader) {
		q, f := l.CreateQueue("q", 30, 1), l.AddFunction("f", pollertest.Takes(0))
		q.Send(numbers(1000)...)
		q.Map(f, lambda.Config{BatchSize: 1000, BatchingWindow: time.Minute})
		time.Sleep(15 * pollertest.CommitTime)
		expect(t, "calls", len(f.Calls()), 1)
		expectEachOnce(t, f, 1000)
		expect(t, "messages left", q.Len(), 0)
	})
}

func TestLargeBatchesLeaveRoomInTheSession(t *testing.T) {
	var deletes atomic.Int64
	delayDeletes := func(c raftfsm.Command) error {
		if _, ok := c.(sqs.DeleteMessageBatch); ok {
			deletes.Add(1)
			time.Sleep(5 * time.Second)
		}
		return nil
	}
	pollertest.Run(t, pollertest.Options{Intercept: delayDeletes}, func(t *testing.T, l *leader) {
		q, f := l.CreateQueue("q", 60, 1), l.AddFunction("f", pollertest.Takes(2*time.Second))
		q.Send(numbers(22_000)...)
		m := q.Map(f, lambda.Config{BatchSize: 10_000, BatchingWindow: time.Second})
		time.Sleep(4 * time.Second)
		expect(t, "deletes in progress", deletes.Load(), 2048)
		time.Sleep(10 * time.Second)
		expect(t, "deleted", m.Stats().Deleted, 22_000)
	})
}

func TestMessagesBeyondTheEventSizeKeepOrderAndReceiveCount(t *testing.T) {
	for name, group := range map[string]string{"q": "", "q.fifo": "g"} {
		run(t, func(t *testing.T, l *leader) {
			q, f := l.CreateQueue(name, 30, 1), l.AddFunction("f", pollertest.Takes(time.Second))
			q.SendToGroup(group, large("1"), large("2"), large("3"), large("4"), large("5"), large("6"), "7")
			q.Map(f, lambda.Config{})
			time.Sleep(3 * time.Second)
			expect(t, name+": calls", history(f), "1 2 3 4 5 | 6 7")
			expect(t, name+": calls overlap", f.PeakConcurrency() > 1, group == "")
		})
	}
}

func TestFiltersDeleteWhatDoesNotMatch(t *testing.T) {
	run(t, func(t *testing.T, l *leader) {
		q, f := l.CreateQueue("q.fifo", 30, 1), l.AddFunction("f", pollertest.Takes(time.Second))
		q.SendToGroup("g", `{"k":"w"}`, `plain`, `{"k":"v"}`, `{"n":99}`, `{"n":100}`, `{"n":199}`, `{"n":200}`)
		m := q.Map(f, lambda.Config{BatchSize: 2, Filters: []string{`{"body":{"k":["v"]}}`, `{"body":{"n":[{"numeric":[">=",100,"<",200]}]}}`}})
		time.Sleep(3 * time.Second)
		expect(t, "calls", history(f), `{"k":"v"} | {"n":100} {"n":199}`)
		expect(t, "concurrency", f.PeakConcurrency(), 1)
		expect(t, "filtered", m.Stats().Filtered, 4)
		expect(t, "messages left", q.Len(), 0)
	})
}

func TestReplacedFilterDeletesNothing(t *testing.T) {
	var receives atomic.Int64
	delayFirstReceive := func(c raftfsm.Command) error {
		if _, ok := c.(sqs.ReceiveMessage); ok && receives.Add(1) == 1 {
			time.Sleep(2 * time.Second)
		}
		return nil
	}
	pollertest.Run(t, pollertest.Options{Intercept: delayFirstReceive}, func(t *testing.T, l *leader) {
		q, f := l.CreateQueue("q", 30, 1), l.AddFunction("f", pollertest.Takes(0))
		q.Send("a")
		m := q.Map(f, lambda.Config{Filters: []string{`{"body":["a"]}`}})
		time.Sleep(time.Second)
		m.Update(func(c *lambda.Config) { c.Filters = nil })
		time.Sleep(100 * time.Millisecond)
		expect(t, "status", m.Get().Status, lambda.Enabled)
		q.Send("b")
		time.Sleep(2 * time.Second)
		expectEachOnce(t, f, 2)
	})
}

func TestUnreadableMessageOfAStandardQueueIsDeadLettered(t *testing.T) {
	breakFirstBody := func(node *worker.Node) {
		do := node.Do
		node.Do = func(ctx context.Context, c raftfsm.Command) (raftfsm.Outcome, error) {
			o, err := do(ctx, c)
			received, _ := o.Result.(sqs.ReceiveMessageResult)
			for i, m := range received.Messages {
				if m.Body == 1 {
					o.Bodies[i] = func() ([]byte, error) { return nil, errors.New("damaged") }
				}
			}
			return o, err
		}
	}
	pollertest.Run(t, pollertest.Options{Node: breakFirstBody}, func(t *testing.T, l *leader) {
		q, f := l.CreateQueue("q", 30, 1), l.AddFunction("f", pollertest.Takes(0))
		q.Send("a")
		q.Send("b")
		q.Map(f, lambda.Config{})
		time.Sleep(5 * time.Minute)
		expect(t, "calls", history(f), "b")
		expect(t, "dead letters", q.DeadLetters.Len(), 1)
	})
}

func TestUnreadableMessageIsNeitherDeletedNorOvertaken(t *testing.T) {
	var reported int
	breakSecondBody := func(node *worker.Node) {
		do := node.Do
		node.ReportUnreadable = func(context.Context, sqs.QueueKey, sqs.Received, error) { reported++ }
		node.Do = func(ctx context.Context, c raftfsm.Command) (raftfsm.Outcome, error) {
			o, err := do(ctx, c)
			received, _ := o.Result.(sqs.ReceiveMessageResult)
			for i, m := range received.Messages {
				if m.Body == 2 {
					o.Bodies[i] = func() ([]byte, error) { return nil, errors.New("damaged") }
				}
			}
			return o, err
		}
	}
	pollertest.Run(t, pollertest.Options{Node: breakSecondBody}, func(t *testing.T, l *leader) {
		q, f := l.CreateQueue("q.fifo", 30, 2), l.AddFunction("f", pollertest.Takes(0))
		q.SendToGroup("g", "a", "b", "c")
		q.SendToGroup("other", "x")
		q.Map(f, lambda.Config{Filters: []string{`{"body":["a","c","x"]}`}})
		time.Sleep(59 * time.Second)
		expect(t, "calls while it blocks its group", history(f), "a | x")
		time.Sleep(2 * time.Second)
		expect(t, "calls", history(f), "a | x | c")
		expect(t, "dead letters", q.DeadLetters.Len(), 1)
		expect(t, "reports", reported, 2)
	})
}

func TestMessageIsNotPassedOnLateInItsVisibilityTimeout(t *testing.T) {
	for _, delay := range []time.Duration{20 * time.Second, 31 * time.Second} {
		var slept atomic.Bool
		delayFirstReceive := func(node *worker.Node) {
			do := node.Do
			node.Do = func(ctx context.Context, c raftfsm.Command) (raftfsm.Outcome, error) {
				first := !slept.Swap(true)
				if _, receive := c.(sqs.ReceiveMessage); receive && !first {
					time.Sleep(2 * time.Second) // let the late batch release the message first
				}
				o, err := do(ctx, c)
				if first {
					time.Sleep(delay)
				}
				return o, err
			}
		}
		pollertest.Run(t, pollertest.Options{Node: delayFirstReceive}, func(t *testing.T, l *leader) {
			q, f := l.CreateQueue("q", 30, 0), l.AddFunction("f", pollertest.Takes(15*time.Second))
			q.Send("a")
			q.Map(f, lambda.Config{})
			time.Sleep(2 * time.Minute)
			expect(t, fmt.Sprint("calls after a delay of ", delay), history(f), "a")
		})
	}
}

func TestHangingFunctionsStayWithinTheMemoryBudget(t *testing.T) {
	const nodeMemory = 64 << 20 // the minimum value of --memory
	pollertest.Run(t, pollertest.Options{Memory: nodeMemory}, func(t *testing.T, l *leader) {
		l.Set("lambda-timeout", "900s")
		var hanging []*pollertest.Function
		var queues []*pollertest.Queue
		for _, name := range []string{"h1", "h2"} {
			q, f := l.CreateQueue(name, 900, 1), l.AddFunction(name, pollertest.Takes(5*time.Minute))
			for _, body := range numbers(12) {
				q.Send(large(body))
			}
			q.Map(f, lambda.Config{BatchSize: 2})
			hanging, queues = append(hanging, f), append(queues, q)
			time.Sleep(time.Second)
		}
		healthy, f := l.CreateQueue("healthy", 900, 1), l.AddFunction("healthy", pollertest.Takes(time.Second))
		healthy.Send(large("1"), large("2"), large("3"), large("4"))
		healthy.Map(f, lambda.Config{})
		time.Sleep(10 * time.Second)
		expectEachOnce(t, f, 4)

		var held int
		for _, c := range append(hanging[0].Calls(), hanging[1].Calls()...) {
			held += len(c.Event)
		}
		if held > nodeMemory/4*3/4 {
			t.Errorf("got %d bytes in hanging calls, want at most %d", held, nodeMemory/4*3/4)
		}
		index := l.Machine.AppliedIndex()
		time.Sleep(time.Minute)
		expect(t, "log entries while waiting for memory", l.Machine.AppliedIndex()-index, 0)

		time.Sleep(30 * time.Minute)
		for i, f := range hanging {
			expectEachOnce(t, f, 12)
			expect(t, "messages left", queues[i].Len()+queues[i].DeadLetters.Len(), 0)
		}
	})
}
