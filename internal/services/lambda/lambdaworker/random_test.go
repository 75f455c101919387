package lambdaworker_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strconv"
	"sync"
	"testing"
	"time"

	"holdfast.internal/delivery"
	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/testutil/pollertest"
)

// A healthy function processes each message of a FIFO queue once, in order and with a receive count
// of 1, whatever happens to the mapping and the leader.
func TestDisruptionsKeepOrderAndReceiveCounts(t *testing.T) {
	const groups, each = 6, 40
	for seed := range uint64(5) {
		// There is only enough memory for a few calls, so some batches are cut short.
		pollertest.Run(t, pollertest.Options{Memory: 2 << 20}, func(t *testing.T, l *leader) {
			var mu sync.Mutex
			processed := map[string]int{}
			f := l.AddFunction("f", func(ctx context.Context, c call) result {
				random := rand.New(rand.NewPCG(seed, uint64(c.Number)))
				if random.IntN(5) == 0 {
					return result{Outcome: delivery.Throttled}
				}
				if !ctxtime.Sleep(ctx, time.Duration(random.IntN(3000))*time.Millisecond) {
					return pollertest.Failure()
				}
				mu.Lock()
				defer mu.Unlock()
				for _, r := range c.Records {
					group := r.Attributes["MessageGroupId"]
					processed[group]++
					expect(t, fmt.Sprint("seed ", seed, ": body and count"), r.Body+"#"+r.Attributes["ApproximateReceiveCount"], fmt.Sprint(processed[group], "#1"))
				}
				return pollertest.Success("")
			})
			q := l.CreateQueue("q.fifo", 30, 1)
			for group := range groups {
				q.SendToGroup(strconv.Itoa(group), numbers(each)...)
			}
			m := q.Map(f, lambda.Config{BatchSize: 3})

			random := rand.New(rand.NewPCG(seed, 0))
			for step := 0; q.Len() > 0; step++ {
				if step == 2000 {
					t.Fatalf("seed %d: %d messages are left", seed, q.Len())
				}
				time.Sleep(time.Duration(10+random.IntN(2000)) * time.Millisecond)
				switch random.IntN(12) {
				case 0:
					l.Restart()
				case 1:
					l.TransferLeadership()
				case 2, 3, 4:
					m.Update(func(c *lambda.Config) { c.BatchSize, c.Enabled = 1+random.IntN(10), random.IntN(4) > 0 })
				}
			}
			for group := range groups {
				expect(t, "messages processed", processed[strconv.Itoa(group)], each)
			}
			expect(t, "dead letters", q.DeadLetters.Len(), 0)
		})
	}
}
