package scenarios

import (
	"context"
	"math"
	"slices"
	"strconv"
	"testing"
	"time"

	"holdfast.internal/delivery"
	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/testutil/pollertest"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/internal/testutil/testmachine"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
	"holdfast.internal/work"
)

// latestRedelivery returns the longest time between two receives of a message. In the article this equals the
// visibility timeout. Holdfast pads the timeout by 0.1% so that clock drift cannot end it early, the long-poll queue
// checks the clock every 25 ms, and the receive must commit.
func latestRedelivery(visibility time.Duration) time.Duration {
	return visibility + visibility/1000 + time.Millisecond + 25*time.Millisecond + pollertest.CommitTime
}

func expectDeliveries(t *testing.T, f *pollertest.Function, during, visibility time.Duration) {
	t.Helper()
	expect(t, "deliveries", len(f.Calls()), 1+int(during/latestRedelivery(visibility)), int(during/visibility))
}

// failsAfter returns a handler that always fails after d. Its tests use an event source mapping, which, like the
// article's consumer, lets a failed message wait out its visibility timeout. Package work would back off.
func failsAfter(d time.Duration) pollertest.Handler {
	return func(ctx context.Context, _ pollertest.Call) delivery.InvokeResult {
		ctxtime.Sleep(ctx, d)
		return pollertest.Failure()
	}
}

// The article counts 4 days / 30 s = 11,520 deliveries. Here they are 30.05 s apart, which gives 11,501. The article's
// attempts also overlap by 10 s, whereas a mapping cancels a call before the visibility timeout.
func TestHangingHandlerIsRetriedUntilTheMessageExpires(t *testing.T) {
	const visibility = 30 * time.Second
	retention := testenv.Size(t, 4*time.Hour, 4*time.Hour, 4*day) // a day of long polling costs 3 million timer ticks
	pollertest.Run(t, pollertest.Options{}, func(t *testing.T, l *pollertest.Leader) {
		q := l.CreateQueue("orders", int(visibility.Seconds()), 0, sqs.Attribute{Name: sqs.MessageRetentionPeriod, Value: strconv.Itoa(int(retention.Seconds()))})
		f := l.AddFunction("pick", failsAfter(40*time.Second))
		q.Map(f, lambda.Config{})
		q.Send(badOrder)

		time.Sleep(retention - time.Second)
		d := describe(l.Machine, q.QueueKey)
		expectExactly(t, "visible to an alarm on ApproximateAgeOfOldestMessage", d.OldestSentAt != 0, false)
		expectExactly(t, "age of the oldest poison message", pollertest.Now().Sub(d.Poison.OldestSentAt), retention-time.Second)

		time.Sleep(10 * time.Minute)
		expectExactly(t, "expired", describe(l.Machine, q.QueueKey).Expired, 1)
		expectDeliveries(t, f, retention, visibility)
		expectExactly(t, "attempts at a time", f.PeakConcurrency(), 1)
	})
}

// The article counts 1,441 deliveries in 24 hours, the last of them at exactly 24:00:00. Here they
// are 60.075 s apart, which makes 1,439.
func TestFastFailureWaitsOutTheVisibilityTimeout(t *testing.T) {
	during := testenv.Size(t, 2*time.Hour, 2*time.Hour, day)
	pollertest.Run(t, pollertest.Options{}, func(t *testing.T, l *pollertest.Leader) {
		q, f := l.CreateQueue("orders", 60, 0), l.AddFunction("pick", failsAfter(failTime))
		q.Map(f, lambda.Config{})
		q.Send(badOrder)
		time.Sleep(during)
		expectDeliveries(t, f, during, time.Minute)
		expectExactly(t, "messages left", q.Len(), 1)
	})
}

// Five attempts of 5 s are followed by random waits of up to 10, 20, 40, 80 and 160 s. The article's
// 5,000 runs have a mean of 179.7 s, and 91.4 and 268.7 s as the 5th and 95th percentiles. A visibility
// timeout is in whole seconds and the worker rounds up, which adds half a second to each wait.
// The padding of the timeouts adds another 0.2 s in all.
//
// The worker's jitter cannot be seeded, so the tolerance is six standard errors of the difference between
// the two samples.
func TestJitteredBackoffDeadLettersAfterThreeMinutes(t *testing.T) {
	const (
		added     = maxReceiveCount*0.5 + 0.2
		deviation = 53.3 // sqrt((10² + 20² + 40² + 80² + 160²) / 12)
		// Standard deviation for either percentile: sqrt(0.05 × 0.95) / the density there (0.0026 per second).
		percentileDeviation = 84
	)
	n := testenv.Size(t, 1000, 1000, 5000)
	runShop(t, "orders", nil, func(t *testing.T, s *shop) {
		s.consume(n, func(context.Context, *work.Message) error { // concurrency n, so that no order waits for a slot
			time.Sleep(failTime)
			return errWarehouse
		})
		for range n {
			s.send(badOrder, "")
		}
		s.awaitEmpty()
		expectExactly(t, "deliveries", s.describe(s.orders).Received, uint64(n*maxReceiveCount))

		var seconds []float64
		var sum float64
		s.Machine.View(func(v raftfsm.View) {
			for m := range v.Queues().PeekAll(s.dead, testmachine.Now()) {
				seconds = append(seconds, m.ArrivedAt.Sub(m.SentAt).Seconds())
				sum += seconds[len(seconds)-1]
			}
		})
		if len(seconds) != n {
			t.Fatalf("got %d dead letters, want %d", len(seconds), n)
		}
		slices.Sort(seconds)
		near := func(what string, got, article, deviation float64) {
			t.Helper()
			tolerance := 6 * deviation * math.Sqrt(1/float64(n)+1/5000.0)
			expect(t, what, got, article+added-tolerance, article+added+tolerance)
		}
		near("mean seconds to the dead-letter queue", sum/float64(n), 179.7, deviation)
		near("5th percentile", seconds[n*5/100], 91.4, percentileDeviation)
		near("95th percentile", seconds[n*95/100], 268.7, percentileDeviation)
	})
}
