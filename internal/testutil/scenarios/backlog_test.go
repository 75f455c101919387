package scenarios

import (
	"strconv"
	"sync"
	"testing"
	"time"

	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/testutil/pollertest"
	"holdfast.internal/internal/testutil/testenv"
)

// A sale sends 100 orders per second for ten minutes, then 15 per second, to consumers that finish 79 per second. The
// article computes a backlog of 21 × 600 = 12,600. The oldest order is then 126 s old, and the age keeps rising to 160
// s at second 760. The article's own run peaks at 166 s.
//
// The real capacity is 40 / 0.508 s = 78.7, which adds 160 orders. The mapping's ramp-up to 40 calls adds up to 280.
// Arrivals vary by sqrt(60,000) = 245. The tolerance is therefore 10%: those 440 orders plus three standard deviations.
// The ages are proportional to the backlog.
func TestBacklogKeepsAgingAfterABurst(t *testing.T) {
	testenv.RequireAll(t)
	pollertest.Run(t, pollertest.Options{}, func(t *testing.T, l *pollertest.Leader) {
		const burst, after = 10 * time.Minute, 5 * time.Minute
		l.Set("lambda-concurrency", strconv.Itoa(2*slots))
		// The receive and delete commits also occupy a concurrency slot, so subtract them from pickTime.
		q, f := l.CreateQueue("orders", 60, maxReceiveCount), l.AddFunction("pick", pollertest.Takes(pickTime-2*pollertest.CommitTime))
		q.Map(f, lambda.Config{BatchSize: 1, MaximumConcurrency: slots})
		var producer sync.WaitGroup
		defer producer.Wait()
		producer.Go(func() {
			random, send := seeded(), func() { q.Send("order") }
			arrive(random, 100, burst, send)
			arrive(random, 15, after, send)
		})

		var backlog int
		var ageAtEnd, peakAge, peakAt time.Duration
		for at := time.Second; at <= burst+after; at += time.Second {
			time.Sleep(time.Second)
			d := describe(l.Machine, q.QueueKey)
			if d.OldestSentAt == 0 {
				continue
			}
			age := pollertest.Now().Sub(d.OldestSentAt)
			if age > peakAge {
				peakAge, peakAt = age, at
			}
			if at == burst {
				backlog, ageAtEnd = d.Visible, age
			}
		}

		near := func(what string, got, article float64) {
			t.Helper()
			expect(t, what, got, 0.9*article, 1.1*article)
		}
		near("backlog at the end of the burst", float64(backlog), 12_600)
		near("oldest age then, in seconds", ageAtEnd.Seconds(), 126)
		near("peak of the oldest age", peakAge.Seconds(), 160)
		near("seconds from the end of the burst to the peak", (peakAt - burst).Seconds(), 160)
		expectExactly(t, "calls at a time", f.PeakConcurrency(), slots)
		expectExactly(t, "backlog five minutes later", describe(l.Machine, q.QueueKey).Visible, 0)
		expectExactly(t, "dead letters", q.DeadLetters.Len(), 0)
	})
}
