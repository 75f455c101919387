package scenarios

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	awssqs "github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/internal/testutil/testbroker"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/internal/testutil/testmachine"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
	"holdfast.internal/work"
)

// Parameters of the shop in the article "Queues & Delivery Semantics". The shop's consumers call a warehouse system to
// pick each order.
const (
	slots           = 40                     // orders that the consumers process concurrently
	pickTime        = 508 * time.Millisecond // time to pick a healthy order
	failTime        = 5 * time.Second        // time until the call for the bad order times out
	maxReceiveCount = 5
	badOrder        = "o-7731"
	day             = 24 * time.Hour
)

var errWarehouse = errors.New("the warehouse call failed")

// ordersPerSecond returns the shop's normal load, 15. The faster test tiers send fewer, because each order costs
// several SDK calls, and the results depend on the rate at most proportionally.
func ordersPerSecond(t *testing.T) float64 { return float64(testenv.Size(t, 1, 2, 15)) }

func seeded() *rand.Rand { return rand.New(rand.NewPCG(1, 0)) }

// arrive calls send for each order of a Poisson process, and returns after d.
func arrive(random *rand.Rand, perSecond float64, d time.Duration, send func()) {
	end := time.Now().Add(d)
	for {
		gap := time.Duration(random.ExpFloat64() / perSecond * float64(time.Second))
		if gap >= time.Until(end) {
			time.Sleep(time.Until(end))
			return
		}
		time.Sleep(gap)
		send()
	}
}

func describe(m *raftfsm.Machine, queue sqs.QueueKey) (d sqs.QueueDescription) {
	m.View(func(v raftfsm.View) { d, _ = v.Queues().Describe(queue, testmachine.Now()) })
	return d
}

// expect logs a result and checks that it is in the range [low, high].
func expect[T ~int | ~int64 | ~uint64 | ~float64](t *testing.T, what string, got, low, high T) {
	t.Helper()
	if got < low || got > high {
		t.Errorf("%s: got %v, want %v to %v", what, got, low, high)
	} else {
		t.Logf("%s: %v", what, got)
	}
}

func expectExactly[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %v, want %v", what, got, want)
	} else {
		t.Logf("%s: %v", what, got)
	}
}

// shop is a broker with an order queue, which package work consumes through the AWS SDK.
type shop struct {
	*testbroker.Broker
	t            *testing.T
	orders, dead sqs.QueueKey
	stop         context.CancelFunc
	workers      sync.WaitGroup
}

// runShop runs a test in virtual time. The queue has a dead-letter queue and the given attributes.
func runShop(t *testing.T, queue string, attributes map[string]string, test func(*testing.T, *shop)) {
	synctest.Test(t, func(t *testing.T) {
		s := &shop{Broker: testenv.Value(testbroker.Start()), t: t, stop: func() {}}
		defer func() {
			s.stop()
			s.workers.Wait()
			s.Close()
		}()
		s.orders, s.dead = sqs.QueueKey{Account: s.Account, Name: queue}, sqs.QueueKey{Account: s.Account, Name: "dead-" + queue}
		all := map[string]string{}
		if strings.HasSuffix(queue, ".fifo") {
			all["FifoQueue"], all["ContentBasedDeduplication"] = "true", "true"
		}
		testenv.Value(s.SQS.CreateQueue(t.Context(), &awssqs.CreateQueueInput{QueueName: &s.dead.Name, Attributes: all}))
		all["RedrivePolicy"] = fmt.Sprintf(`{"deadLetterTargetArn":%q,"maxReceiveCount":%d}`, s.QueueARN(s.dead.Name), maxReceiveCount)
		maps.Copy(all, attributes)
		testenv.Value(s.SQS.CreateQueue(t.Context(), &awssqs.CreateQueueInput{QueueName: &queue, Attributes: all}))
		test(t, s)
	})
}

// consume starts a worker. Its defaults match the article: a 60-second visibility timeout with heartbeats, and an
// exponential backoff that starts at 10 seconds.
func (s *shop) consume(concurrency int, handler work.Handler) {
	var ctx context.Context
	ctx, s.stop = context.WithCancel(s.t.Context())
	worker := work.New(s.SQS, s.orders.Name, handler, work.Options{Concurrency: concurrency, Logger: slog.New(slog.DiscardHandler)})
	s.workers.Go(func() {
		if err := worker.Run(ctx); err != nil {
			s.t.Errorf("worker: %v", err)
		}
	})
}

// send sends an order. customer is the message group ID, which only a FIFO queue needs.
func (s *shop) send(order, customer string) {
	in := &awssqs.SendMessageInput{QueueUrl: &s.orders.Name, MessageBody: &order}
	if customer != "" {
		in.MessageGroupId = &customer
	}
	testenv.Value(s.SQS.SendMessage(s.t.Context(), in))
}

func (s *shop) describe(queue sqs.QueueKey) sqs.QueueDescription {
	return describe(s.Machine.Machine, queue)
}

// awaitEmpty waits until no order is left in the queue.
func (s *shop) awaitEmpty() {
	s.t.Helper()
	for began := time.Now(); ; time.Sleep(time.Second) {
		d := s.describe(s.orders)
		left := d.Visible + d.InFlight + d.Delayed
		if left == 0 {
			return
		}
		if time.Since(began) > time.Hour {
			s.t.Fatalf("%d orders are left after an hour", left)
		}
	}
}
