package jepsen_test

import (
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

// BenchmarkScrubCost compares the p99 latency of sends with and without a scrub, on a node that stores 5 GiB. The node
// is restarted for each run. The control is a second series of runs without a scrub.
func BenchmarkScrubCost(b *testing.B) {
	const rounds, turn = 5, 8 * time.Second
	data := b.TempDir()
	node := newNode(b, data)
	restart(b, node)
	storeBacklog(b, node, 5<<30)
	stop(b, node)
	for b.Loop() {
		intervals := []string{"0", "1s", "0"} // baseline, scrub, control
		p99s := make([][]time.Duration, len(intervals))
		for round := range rounds {
			for i := range intervals {
				i = (i + round) % len(intervals)
				node := newNode(b, data, "--scrub-interval", intervals[i])
				restart(b, node)
				sendP99(b, node, 2*time.Second) // warm up until the scrub has begun
				p99s[i] = append(p99s[i], sendP99(b, node, turn))
				stop(b, node)
			}
		}
		median := func(i int) float64 { return float64(slices.Sorted(slices.Values(p99s[i]))[rounds/2]) }
		b.Logf("p99 of baseline, scrub and control: %v", p99s)
		b.ReportMetric(0, "ns/op")
		b.ReportMetric(median(1)/median(0), "scrub/baseline")
		b.ReportMetric(median(2)/median(0), "control/baseline")
	}
}

// storeBacklog stores the given number of bytes as messages of 16 KiB.
func storeBacklog(t testing.TB, node *fault.Node, bytes int) {
	const senders, size = 8, 16 << 10
	client := newSQSClient(node)
	q, err := client.CreateQueue(t.Context(), &sqs.CreateQueueInput{QueueName: new("backlog")})
	testenv.Must(t, err)
	batch := &sqs.SendMessageBatchInput{QueueUrl: q.QueueUrl}
	for _, id := range "abcdefghij" {
		batch.Entries = append(batch.Entries, types.SendMessageBatchRequestEntry{Id: new(string(id)), MessageBody: new(strings.Repeat("x", size))})
	}
	var all sync.WaitGroup
	for range senders {
		all.Go(func() {
			for range bytes / senders / size / len(batch.Entries) {
				if out, err := client.SendMessageBatch(t.Context(), batch); err != nil || len(out.Failed) > 0 {
					t.Errorf("fill the queue: %v, %v", out, err)
					return
				}
			}
		})
	}
	all.Wait()
}

// sendP99 sends up to 1,000 messages a second, and returns the p99 of their latency.
func sendP99(t testing.TB, node *fault.Node, d time.Duration) time.Duration {
	const senders = 8
	client := newSQSClient(node)
	q, err := client.CreateQueue(t.Context(), &sqs.CreateQueueInput{QueueName: new("load")})
	testenv.Must(t, err)
	message := &sqs.SendMessageInput{QueueUrl: q.QueueUrl, MessageBody: new(strings.Repeat("x", 100))}
	latencies := make([][]time.Duration, senders)
	ticks, end := time.Tick(time.Millisecond), time.Now().Add(d)
	var all sync.WaitGroup
	for i := range senders {
		all.Go(func() {
			for (<-ticks).Before(end) {
				began := time.Now()
				if _, err := client.SendMessage(t.Context(), message); err != nil {
					t.Error(err)
					return
				}
				latencies[i] = append(latencies[i], time.Since(began))
			}
		})
	}
	all.Wait()
	sorted := slices.Sorted(slices.Values(slices.Concat(latencies...)))
	if len(sorted) == 0 {
		t.Fatal("no send succeeded")
	}
	return sorted[len(sorted)*99/100]
}
