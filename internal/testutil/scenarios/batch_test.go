package scenarios

import (
	"context"
	"strconv"
	"testing"
	"time"

	"holdfast.internal/delivery"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/testutil/pollertest"
)

const batchSize = 10

// onError is how a function handles a record that fails.
type onError int

const (
	throw   onError = iota // fail the invocation and skip the remaining records
	swallow                // continue, and return an empty batchItemFailures
	report                 // continue, and return the record's ID in batchItemFailures
)

// batchResult counts the orders that were dead-lettered or lost.
type batchResult struct{ Dead, Lost int }

// runBatch delivers one batch with the bad order at the given position. repeats is the number of times that healthy
// orders were processed again.
func runBatch(t *testing.T, style onError, position int) (r batchResult, repeats int) {
	pollertest.Run(t, pollertest.Options{}, func(t *testing.T, l *pollertest.Leader) {
		l.Set("lambda-timeout", "15s")
		q := l.CreateQueue("orders", 6*15, maxReceiveCount)
		for i := range batchSize {
			if i == position {
				q.Send(badOrder)
			} else {
				q.Send(strconv.Itoa(i))
			}
		}
		picks := make(chan string, batchSize*maxReceiveCount)
		q.Map(l.AddFunction("pick", func(_ context.Context, call pollertest.Call) delivery.InvokeResult {
			var failed []pollertest.Record
			for _, record := range call.Records {
				if record.Body != badOrder {
					time.Sleep(pickTime)
					picks <- record.Body
					continue
				}
				time.Sleep(failTime)
				switch style {
				case throw:
					return pollertest.Failure()
				case report:
					failed = append(failed, record)
				case swallow:
				}
			}
			return pollertest.ItemFailures(failed...)
		}), lambda.Config{BatchSize: batchSize, ReportBatchItemFailures: true})
		time.Sleep(8 * time.Minute)
		if q.Len() != 0 {
			t.Errorf("%d orders are left", q.Len())
		}

		picked := map[string]bool{}
		for len(picks) > 0 {
			order := <-picks
			if picked[order] {
				repeats++
			}
			picked[order] = true
		}
		r.Dead = q.DeadLetters.Len()
		r.Lost = max(0, batchSize-r.Dead-len(picked)) // with throw, orders that were processed are also dead-lettered
	})
	return r, repeats
}

// The results match the article's for every position of the bad order. A function that throws processes the orders
// before the bad one five times, which is 4 × 4.5 = 18 repeats on average.
func TestOneBadRecordInABatchOfTen(t *testing.T) {
	for name, c := range map[string]struct {
		style   onError
		want    batchResult
		repeats float64
	}{
		"throw":   {throw, batchResult{Dead: 10}, 18},
		"swallow": {swallow, batchResult{Lost: 1}, 0},
		"report":  {report, batchResult{Dead: 1}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			total := 0
			for position := range batchSize {
				got, repeats := runBatch(t, c.style, position)
				if got != c.want {
					t.Errorf("bad order at position %d: got %+v, want %+v", position, got, c.want)
				}
				total += repeats
			}
			t.Logf("%+v", c.want)
			expectExactly(t, "mean repeats", float64(total)/batchSize, c.repeats)
		})
	}
}
