package lambdaworker_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"holdfast.internal/delivery"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/services/lambda/lambdaworker"
	"holdfast.internal/internal/testutil/pollertest"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

func TestPartialBatchResponses(t *testing.T) {
	const all, none = "a b | a#2 b#2", "a b"
	for response, want := range map[string]string{
		``: none, "null\n": none, `{}`: none, `{"batchItemFailures":[]}`: none, `{"batchItemFailures":null}`: none, `{"statusCode":200}`: none,

		`{"batchItemFailures":[{"itemIdentifier":"$B"}]}`:                         "a b | b#2",
		`{"batchItemFailures":[{"itemIdentifier":"$B"},{"itemIdentifier":"$B"}]}`: "a b | b#2",
		`{"BatchItemFailures":[{"ItemIdentifier":"$B"}]}`:                         "a b | b#2",
		`{"batchItemFailures":[{"itemIdentifier":"$B"}],"BatchItemFailures":[]}`:  "a b | b#2",

		`{"batchItemFailures":[{"foo":"x"}]}`:                                               all,
		`{"batchItemFailures":[{"itemIdentifier":""}]}`:                                     all,
		`{"batchItemFailures":[{"itemIdentifier":null}]}`:                                   all,
		`{"batchItemFailures":[{"itemIdentifier":1}]}`:                                      all,
		`{"batchItemFailures":[{"itemIdentifier":"00000000-0000-0000-0000-0000000000ff"}]}`: all,
		`{"batchItemFailures":[null]}`:                                                      all,
		`{"batchItemFailures":"$B"}`:                                                        all,
		`not JSON`:                                                                          all,
	} {
		for report, want := range map[bool]string{true: want, false: none} {
			run(t, func(t *testing.T, l *leader) {
				q := l.CreateQueue("q", 30, 0)
				f := l.AddFunction("f", func(_ context.Context, c call) result {
					if c.Number > 1 {
						return pollertest.Success("")
					}
					return pollertest.Success(strings.ReplaceAll(response, "$B", c.Records[1].MessageID))
				})
				q.Send("a", "b")
				q.Map(f, lambda.Config{ReportBatchItemFailures: report})
				time.Sleep(31 * time.Second)
				expect(t, "calls after "+response, history(f), want)
				expect(t, "messages left", q.Len(), 0)
			})
		}
	}
}

func TestReportedFailuresReachTheDeadLetterQueueAlone(t *testing.T) {
	run(t, func(t *testing.T, l *leader) {
		q := l.CreateQueue("q", 30, 2)
		f := l.AddFunction("f", func(_ context.Context, c call) result {
			if c.Number == 1 {
				return pollertest.ItemFailures(c.Records[1:]...)
			}
			return pollertest.ItemFailures(c.Records[2])
		})
		q.Send(numbers(4)...)
		m := q.Map(f, lambda.Config{ReportBatchItemFailures: true})
		time.Sleep(2 * time.Minute)
		expect(t, "calls", history(f), "1 2 3 4 | 2#2 3#2 4#2")
		expect(t, "dead letters", q.DeadLetters.Len(), 1)
		s := m.Stats()
		expect(t, "polled, invoked, failed, deleted", [4]uint64{s.Polled, s.Invoked, s.Failed, s.Deleted}, [4]uint64{7, 7, 4, 3})
		expect(t, "successful calls", l.Poller.Stats().Functions["f"].Calls["success"].Count, 2)
	})
}

func TestFailedBatchReturnsAfterTheVisibilityTimeout(t *testing.T) {
	for name, handler := range map[string]pollertest.Handler{"error": always(pollertest.Failure()), "timeout": pollertest.Takes(time.Hour)} {
		run(t, func(t *testing.T, l *leader) {
			q, f := l.CreateQueue("q", 30, 2), l.AddFunction("f", handler)
			q.Send("a", "b")
			q.Map(f, lambda.Config{})
			time.Sleep(2 * time.Minute)
			expect(t, name+": calls", history(f), "a b | a#2 b#2")
			expect(t, name+": dead letters", q.DeadLetters.Len(), 2)
			calls := f.Calls()
			expect(t, name+": time between calls", calls[1].At.Sub(calls[0].At).Truncate(time.Second), 30*time.Second)
			expect(t, name+": timeout of the call", calls[0].Timeout, 29*time.Second)
		})
	}
}

func TestThrottledBatchIsDeferredByRetryAfter(t *testing.T) {
	run(t, func(t *testing.T, l *leader) {
		q := l.CreateQueue("q", 30, 1)
		f := l.AddFunction("f", func(_ context.Context, c call) result {
			if c.Number <= 3 {
				return result{Outcome: delivery.Throttled, RetryAfter: 2 * time.Second}
			}
			return pollertest.Success("")
		})
		q.Send("a")
		q.Map(f, lambda.Config{})
		time.Sleep(time.Minute)
		expect(t, "calls", history(f), "a | a | a | a")
		for calls := f.Calls(); len(calls) > 1; calls = calls[1:] {
			expect(t, "time between calls", calls[1].At.Sub(calls[0].At).Truncate(100*time.Millisecond), 2*time.Second)
		}
	})
}

func TestOutageOfTheFunctionDeadLettersNothing(t *testing.T) {
	run(t, func(t *testing.T, l *leader) {
		q, began := l.CreateQueue("q", 30, 1), time.Now()
		f := l.AddFunction("f", func(context.Context, call) result {
			time.Sleep(10 * time.Millisecond)
			outcomes := []delivery.InvokeOutcome{delivery.Throttled, delivery.NotReached, delivery.Succeeded}
			return result{Outcome: outcomes[time.Since(began)/(2*time.Minute)]}
		})
		q.Send(numbers(200)...)
		m := q.Map(f, lambda.Config{})
		time.Sleep(2*time.Minute - time.Second)
		expect(t, "stall while throttled", m.Stats().Stall, "")
		time.Sleep(2 * time.Minute)
		expect(t, "stall", m.Stats().Stall, lambdaworker.StallUnreachable)
		expect(t, "stalled for over a minute", pollertest.Now().Sub(m.Stats().StalledSince) > time.Minute, true)
		if n := len(f.Calls()); n > 5+15 {
			t.Errorf("got %d calls during the outage, want the first 5 and then one for each step of the backoff", n)
		}
		time.Sleep(time.Minute)
		expect(t, "deleted", m.Stats().Deleted, 200)
		expect(t, "stall afterwards", m.Stats().Stall, "")
		expect(t, "dead letters", q.DeadLetters.Len(), 0)
	})
}

func TestDeleteIsRetriedWhileTheClusterIsUnavailable(t *testing.T) {
	failures := 3
	intercept := func(c raftfsm.Command) error {
		if _, ok := c.(sqs.DeleteMessageBatch); ok && failures > 0 {
			failures--
			return errors.New("no leader")
		}
		return nil
	}
	pollertest.Run(t, pollertest.Options{Intercept: intercept}, func(t *testing.T, l *leader) {
		q, f := l.CreateQueue("q", 30, 0), l.AddFunction("f", pollertest.Takes(0))
		q.Send("a")
		q.Map(f, lambda.Config{})
		time.Sleep(time.Minute)
		expect(t, "calls", history(f), "a")
		expect(t, "messages left", q.Len(), 0)
	})
}
