package scenarios

import (
	"context"
	"math"
	"sync/atomic"
	"testing"
	"time"

	awssqs "github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/delivery"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/testutil/pollertest"
	"holdfast.internal/work"
)

// For ten minutes, the warehouse responds to every call with 429 and Retry-After: 60.
const (
	throttleTime = 10 * time.Minute
	retryAfter   = time.Minute
)

// throttle is the result of runThrottle. None of the orders in that run is a poison message.
type throttle struct {
	sent         []time.Duration // send time of each order, relative to the start of throttling
	picked, dead int
}

func (r throttle) sentWithin(d time.Duration) (n int) {
	for n < len(r.sent) && r.sent[n] < d {
		n++
	}
	return n
}

// runThrottle sends orders while the warehouse throttles, and waits until each is picked or dead-lettered. onThrottle
// returns the handler's result for a 429.
func runThrottle(t *testing.T, onThrottle func(*shop) error) (r throttle) {
	rate := ordersPerSecond(t)
	runShop(t, "orders", nil, func(_ *testing.T, s *shop) {
		began := time.Now()
		var picked atomic.Int64
		s.consume(slots, func(context.Context, *work.Message) error {
			if time.Since(began) < throttleTime {
				return onThrottle(s)
			}
			time.Sleep(pickTime)
			picked.Add(1)
			return nil
		})
		arrive(seeded(), rate, throttleTime, func() {
			r.sent = append(r.sent, time.Since(began))
			s.send("order", "")
		})
		s.awaitEmpty()
		r.picked, r.dead = int(picked.Load()), s.describe(s.dead).Visible
	})
	return r
}

func (s *shop) setPausedUntil(value string) {
	in := &awssqs.SetQueueAttributesInput{QueueUrl: &s.orders.Name, Attributes: map[string]string{"PausedUntil": value}}
	if _, err := s.SQS.SetQueueAttributes(s.t.Context(), in); err != nil {
		s.t.Error(err)
	}
}

// Orders sent in the first six minutes use up all five receives during throttling: 360 s × 15 = 5,400 dead letters
// (5,374 and 5,421 in the article's runs). The standard deviation is the square root of the count.
func TestPlainVisibilityChangesDeadLetterHealthyOrders(t *testing.T) {
	r := runThrottle(t, func(*shop) error { return work.RetryAfter(retryAfter, errWarehouse) })

	const doomed = throttleTime - (maxReceiveCount-1)*retryAfter
	expect(t, "dead letters", r.dead, r.sentWithin(throttleTime-(maxReceiveCount-1)*latestRedelivery(retryAfter)), r.sentWithin(doomed))
	expectExactly(t, "picked", r.picked, len(r.sent)-r.dead)
	predicted := doomed.Seconds() * ordersPerSecond(t)
	expect(t, "standard deviations from the prediction", (float64(r.dead)-predicted)/math.Sqrt(predicted), -3, 3)
}

// The article also avoids dead letters, by sending a delayed copy or by pausing its consumers. Unlike such a copy, a
// message deferred here keeps its ID and age.
func TestDeferralOrPauseOutlastsAThrottle(t *testing.T) {
	for name, onThrottle := range map[string]func(*shop) error{
		"defer":            func(*shop) error { return work.Defer(retryAfter, errWarehouse) },
		"pause the worker": func(*shop) error { return work.Throttled(retryAfter, errWarehouse) },
		// The one receive that gets the 429 still increments the receive count.
		"pause the queue": func(s *shop) error {
			s.setPausedUntil("forever")
			time.AfterFunc(throttleTime, func() { s.setPausedUntil("0") })
			return work.RetryAfter(retryAfter, errWarehouse)
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := runThrottle(t, onThrottle)
			expectExactly(t, "dead letters", r.dead, 0)
			expectExactly(t, "picked", r.picked, len(r.sent))
		})
	}
}

// The function only has to return the 429. On AWS, each throttled invocation would count as a receive.
func TestMappingOutlastsAThrottle(t *testing.T) {
	pollertest.Run(t, pollertest.Options{}, func(t *testing.T, l *pollertest.Leader) {
		began := time.Now()
		var picked atomic.Int64
		q := l.CreateQueue("orders", 60, maxReceiveCount)
		q.Map(l.AddFunction("pick", func(_ context.Context, call pollertest.Call) delivery.InvokeResult {
			if time.Since(began) < throttleTime {
				return delivery.InvokeResult{Outcome: delivery.Throttled, RetryAfter: retryAfter}
			}
			time.Sleep(time.Duration(len(call.Records)) * pickTime)
			picked.Add(int64(len(call.Records)))
			return pollertest.Success("")
		}), lambda.Config{})

		var sent int64
		arrive(seeded(), 15, throttleTime, func() {
			sent++
			q.Send("order")
		})
		time.Sleep(10 * time.Minute)
		expectExactly(t, "dead letters", q.DeadLetters.Len(), 0)
		expectExactly(t, "picked", picked.Load(), sent)
	})
}
