package scenarios

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	awssqs "github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/sqs"
	"holdfast.internal/work"
)

const (
	blockedCustomer = "c-19"
	// fixTime is when the warehouse's bug is fixed. Five attempts and their backoffs take at most 335 s.
	fixTime = 6 * time.Minute
)

// One customer sends the bad order, a change to it, and another order, while 5,000 others keep ordering. The results
// match the article's, which parks messages in the consumer's database; here the queue parks them.
func TestFailingHeadOfAMessageGroup(t *testing.T) {
	const inOrder = badOrder + " slot-change o-7802"
	for name, c := range map[string]struct {
		attributes map[string]string
		afterFix   func(*shop)
		// Expected outcome for the blocked customer's messages:
		minAttempts, maxAttempts int // attempts at the bad order before the fix
		picked                   string
	}{
		"block": {
			attributes: map[string]string{"RedrivePolicy": ""},
			afterFix:   func(*shop) {},
			// The sixth attempt comes before the fix, and no backoff is shorter than a second.
			minAttempts: maxReceiveCount + 1, maxAttempts: int(fixTime / (failTime + time.Second)), picked: inOrder,
		},
		"dead-letter": {
			afterFix: func(s *shop) {
				testenv.Value(s.SQS.StartMessageMoveTask(s.t.Context(), &awssqs.StartMessageMoveTaskInput{SourceArn: aws.String(s.QueueARN(s.dead.Name))}))
			},
			minAttempts: maxReceiveCount, maxAttempts: maxReceiveCount, picked: "slot-change o-7802 " + badOrder,
		},
		"park": {
			attributes: map[string]string{"ParkAfterReceives": strconv.Itoa(maxReceiveCount)},
			afterFix: func(s *shop) {
				testenv.Value(s.Machine.Execute(sqs.UnparkGroup{Queue: s.orders, GroupID: blockedCustomer}))
			},
			minAttempts: maxReceiveCount, maxAttempts: maxReceiveCount, picked: inOrder,
		},
	} {
		t.Run(name, func(t *testing.T) {
			rate := ordersPerSecond(t)
			runShop(t, "orders.fifo", c.attributes, func(t *testing.T, s *shop) {
				w := &fifoWarehouse{fixedAt: time.Now().Add(fixTime)}
				s.consume(slots, w.pick)
				s.send(badOrder, blockedCustomer)
				time.AfterFunc(33*time.Second, func() { s.send("slot-change", blockedCustomer) })
				time.AfterFunc(58*time.Second, func() { s.send("o-7802", blockedCustomer) })
				random, others := seeded(), 0
				arrive(random, rate, fixTime, func() {
					others++
					s.send(strconv.Itoa(others), fmt.Sprint("other-", random.IntN(5000)))
				})
				c.afterFix(s)
				time.Sleep(time.Minute) // wait for the redrive
				s.awaitEmpty()

				w.mu.Lock()
				defer w.mu.Unlock()
				expectExactly(t, "order of picks", strings.Join(w.picked, " "), c.picked)
				expect(t, "failed attempts", w.failures, c.minAttempts, c.maxAttempts)
				expectExactly(t, "other customers' orders picked", w.others, others)
				// An order waits only for earlier ones of its own customer.
				expect(t, "their longest wait", w.longestWait, 0, 2*pickTime)
			})
		})
	}
}

// fifoWarehouse records which of the blocked customer's orders are picked, and how long other customers wait.
type fifoWarehouse struct {
	fixedAt time.Time

	mu               sync.Mutex
	picked           []string
	failures, others int
	longestWait      time.Duration
}

func (w *fifoWarehouse) pick(_ context.Context, m *work.Message) error {
	if w.record(m) {
		time.Sleep(pickTime)
		return nil
	}
	time.Sleep(failTime)
	return errWarehouse
}

func (w *fifoWarehouse) record(m *work.Message) (succeeds bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case m.Body == badOrder && time.Now().Before(w.fixedAt):
		w.failures++
		return false
	case m.GroupID == blockedCustomer:
		w.picked = append(w.picked, m.Body)
	default:
		w.others++
		w.longestWait = max(w.longestWait, time.Since(m.SentAt))
	}
	return true
}
