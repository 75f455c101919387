package jepsen_test

import (
	"bytes"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	awshttp "github.com/aws/aws-sdk-go-v2/aws/transport/http"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"holdfast.internal/internal/lib/sdkhttp"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/bench/turn"
	"holdfast.internal/jepsen/fault"
)

var drainMessages = flag.Int("drain-messages", 200_000, "the backlog of BenchmarkMappingDrain, in messages of 1 KiB")

const drainBatchSize = 10

// drainers are the ways to drain a backlog. The first is the baseline.
var drainers = []struct {
	name  string
	start func(*drainTurn)
}{
	{"sdk", (*drainTurn).startPollers},
	{"cold", (*drainTurn).startMapping},
	{"warm", (*drainTurn).startWarmMapping},
}

// BenchmarkMappingDrain compares how fast a backlog is drained by SDK pollers (sdk), by a new event
// source mapping, which first has to ramp up from five concurrent batches (cold), and by a mapping
// that has ramped up already (warm). Each iteration is a round in which they take turns, on new
// nodes. The results are medians, and the ratios are taken round by round.
func BenchmarkMappingDrain(b *testing.B) {
	for _, concurrency := range []int{5, 32} {
		b.Run(fmt.Sprint("concurrency=", concurrency), func(b *testing.B) {
			rates := map[string][]float64{}
			for round := 0; b.Loop(); round++ {
				for _, d := range turn.Order(drainers, round) {
					rates[d.name] = append(rates[d.name], measureDrain(b, *drainMessages, concurrency, d.start))
				}
			}
			b.ReportMetric(0, "ns/op")
			for _, d := range drainers {
				b.ReportMetric(turn.Median(rates[d.name]), d.name+"-messages/s")
			}
			for _, d := range drainers[1:] {
				ratios := slices.Clone(rates[d.name])
				for i := range ratios {
					ratios[i] /= rates["sdk"][i]
				}
				b.ReportMetric(turn.Median(ratios), d.name+"/sdk")
				b.Logf("%s/sdk by round: %.2f", d.name, ratios)
			}
		})
	}
}

// Each drainer of the benchmark consumes every message exactly once.
func TestDrainersEmptyTheQueue(t *testing.T) {
	requireAll(t)
	for _, d := range drainers {
		measureDrain(t, 200, 6, d.start)
	}
}

// drainTurn is one measurement of one drainer in BenchmarkMappingDrain.
type drainTurn struct {
	t           testing.TB
	ctx         context.Context
	node        *fault.Node
	client      *sqs.Client
	concurrency int
	pollers     sync.WaitGroup

	handled atomic.Int64 // messages handled so far
	calls   atomic.Int64 // invocations of the Lambda function
	gate    sync.RWMutex // while it is locked, the function does not respond

	began time.Time
	early int64 // messages handled before the measurement began
}

// measureDrain drains a backlog on a new node, and returns the messages per second up to the last delete.
func measureDrain(t testing.TB, messages, concurrency int, start func(*drainTurn)) float64 {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	d := &drainTurn{t: t, ctx: ctx, concurrency: concurrency}
	function := httptest.NewServer(d)
	defer function.Close()
	d.node = newNode(t, t.TempDir(), "--lambda", "f="+function.URL)
	defer os.RemoveAll(d.node.DataDir()) // remove the data now, or successive runs would fill the disk
	defer d.node.Kill()
	defer d.pollers.Wait()
	defer cancel()
	restart(t, d.node)
	d.client = newSQSClient(d.node)
	messages -= messages % drainBatchSize
	fillQueue(t, d.client, messages/drainBatchSize, slices.Repeat([]string{strings.Repeat("x", 1<<10)}, drainBatchSize))

	start(d)
	awaitTrue(t, "an empty queue", func() bool { return t.Failed() || d.handled.Load() >= int64(messages) && d.inFlight() == "0" })
	elapsed := time.Since(d.began)
	if got := d.handled.Load(); got != int64(messages) {
		t.Fatalf("%d messages were handled, want %d", got, messages)
	}
	return float64(int64(messages)-d.early) / elapsed.Seconds()
}

func (d *drainTurn) inFlight() string {
	const name = types.QueueAttributeNameApproximateNumberOfMessagesNotVisible
	out, err := d.client.GetQueueAttributes(d.ctx, &sqs.GetQueueAttributesInput{QueueUrl: new(queueURL + "q"), AttributeNames: []types.QueueAttributeName{name}})
	testenv.Must(d.t, err)
	return out.Attributes[string(name)]
}

// startPollers starts SDK pollers that fetch the same data as a Lambda event has. Their handler needs no HTTP call.
func (d *drainTurn) startPollers() {
	d.began = time.Now()
	for range d.concurrency {
		d.pollers.Go(func() {
			var err error
			for err == nil {
				err = d.poll()
			}
			if d.ctx.Err() == nil {
				d.t.Error(err)
			}
		})
	}
}

func (d *drainTurn) poll() error {
	url := new(queueURL + "q")
	out, err := d.client.ReceiveMessage(d.ctx, &sqs.ReceiveMessageInput{
		QueueUrl: url, MaxNumberOfMessages: drainBatchSize, WaitTimeSeconds: 20,
		MessageAttributeNames: []string{"All"}, MessageSystemAttributeNames: []types.MessageSystemAttributeName{"All"},
	})
	if err != nil || len(out.Messages) == 0 {
		return err
	}
	d.handled.Add(int64(len(out.Messages)))
	in := &sqs.DeleteMessageBatchInput{QueueUrl: url}
	for _, m := range out.Messages {
		in.Entries = append(in.Entries, types.DeleteMessageBatchRequestEntry{Id: m.MessageId, ReceiptHandle: m.ReceiptHandle})
	}
	_, err = d.client.DeleteMessageBatch(d.ctx, in)
	return err
}

func (d *drainTurn) startMapping() {
	d.began = time.Now()
	createMapping(d.t, d.node, object{"BatchSize": drainBatchSize, "ScalingConfig": object{"MaximumConcurrency": d.concurrency}})
}

// startWarmMapping starts a mapping, and blocks its invocations until it reaches its maximum concurrency.
func (d *drainTurn) startWarmMapping() {
	d.gate.Lock()
	defer d.gate.Unlock()
	d.startMapping()
	awaitTrue(d.t, "the end of the ramp-up", func() bool { return d.calls.Load() >= int64(d.concurrency) })
	d.began, d.early = time.Now(), d.handled.Load()
}

var eventBuffers = sync.Pool{New: func() any { return new(bytes.Buffer) }}

// ServeHTTP implements the Lambda function. It only counts the records, without parsing them.
func (d *drainTurn) ServeHTTP(_ http.ResponseWriter, r *http.Request) {
	event := eventBuffers.Get().(*bytes.Buffer)
	defer eventBuffers.Put(event)
	event.Reset()
	event.ReadFrom(r.Body)
	d.handled.Add(int64(bytes.Count(event.Bytes(), []byte(`{"messageId":`))))
	d.calls.Add(1)
	d.gate.RLock()
	defer d.gate.RUnlock()
}

// newSQSClient returns a default SDK client, except that it keeps a connection per poller and loses no responses.
func newSQSClient(n *fault.Node) *sqs.Client {
	return sqs.New(sqs.Options{
		BaseEndpoint: new(n.Endpoint()), Region: "us-east-1", Credentials: credentials.NewStaticCredentialsProvider("test", "test", ""),
		HTTPClient: sdkhttp.PlainBodies{
			Client: awshttp.NewBuildableClient().WithTransportOptions(func(t *http.Transport) { t.MaxIdleConnsPerHost = 64 }),
		},
	})
}

// fillQueue creates the queue q, and sends it the same batch of bodies many times.
func fillQueue(t testing.TB, client *sqs.Client, batches int, bodies []string) {
	t.Helper()
	q, err := client.CreateQueue(t.Context(), &sqs.CreateQueueInput{QueueName: new("q"), Attributes: map[string]string{"VisibilityTimeout": "3600"}})
	testenv.Must(t, err)
	in := &sqs.SendMessageBatchInput{QueueUrl: q.QueueUrl}
	for i, body := range bodies {
		in.Entries = append(in.Entries, types.SendMessageBatchRequestEntry{Id: new(fmt.Sprint(i)), MessageBody: &body})
	}
	var sent atomic.Int64
	var senders sync.WaitGroup
	for range 8 {
		senders.Go(func() {
			for !t.Failed() && sent.Add(1) <= int64(batches) {
				if out, err := client.SendMessageBatch(t.Context(), in); err != nil || len(out.Failed) > 0 {
					t.Errorf("send: %v, %+v", err, out)
				}
			}
		})
	}
	senders.Wait()
}

// createMapping maps the queue q to the function f.
func createMapping(t testing.TB, n *fault.Node, parameters object) {
	t.Helper()
	parameters["EventSourceArn"], parameters["FunctionName"] = queueARN+"q", "f"
	body, err := json.Marshal(parameters)
	testenv.Must(t, err)
	response, err := http.Post(n.Endpoint()+"/2015-03-31/event-source-mappings", "application/json", bytes.NewReader(body))
	testenv.Must(t, err)
	defer response.Body.Close()
	if text, _ := io.ReadAll(response.Body); response.StatusCode != http.StatusAccepted {
		t.Fatalf("create mapping: status %d: %s", response.StatusCode, text)
	}
}
