package workload

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"holdfast.internal/jepsen/history"
)

// function is the HTTP server that event source mappings invoke. It records each invocation, and misbehaves according
// to the seed until relent is called.
type function struct {
	env     *Env
	url     string
	server  *http.Server
	partial map[string]bool // queues whose mapping has ReportBatchItemFailures

	hostile context.Context
	relent  context.CancelFunc

	mu     sync.Mutex
	random *rand.Rand
}

// functionResponse describes how the function responds to one invocation.
type functionResponse struct {
	behavior  string
	delay     time.Duration
	status    int // HTTP status code; 0 closes the connection instead
	header    http.Header
	body      string
	processed []string // IDs of the messages that the response reports as processed
}

// failedResponses are the responses that fail every message in the batch.
var failedResponses = []functionResponse{
	{behavior: "fails", status: http.StatusInternalServerError},
	{behavior: "sets X-Amz-Function-Error", status: http.StatusOK, header: http.Header{"X-Amz-Function-Error": {"Unhandled"}}, body: "{}"},
	{behavior: "returns an error object", status: http.StatusOK, body: `{"errorType":"Error","errorMessage":"failed"}`},
	{behavior: "breaks off its response", status: http.StatusOK, header: http.Header{"Content-Length": {"100"}}, body: "{}"},
	{behavior: "closes the connection"},
}

// invalidResponses fail the whole batch if the mapping has ReportBatchItemFailures.
var invalidResponses = []functionResponse{
	{behavior: "returns invalid JSON", status: http.StatusOK, body: `{"batchItemFailures":[`},
	{behavior: "reports an unknown message", status: http.StatusOK, body: `{"batchItemFailures":[{"itemIdentifier":"unknown"}]}`},
}

func startFunction(env *Env, partial map[string]bool) (*function, error) {
	listener, err := env.Listen()
	if err != nil {
		return nil, fmt.Errorf("listen for invocations: %w", err)
	}
	f := &function{env: env, url: "http://" + listener.Addr().String(), partial: partial, random: env.Random("function", 0)}
	f.hostile, f.relent = context.WithCancel(context.Background())
	f.server = &http.Server{Handler: f, ReadHeaderTimeout: time.Minute}
	go func() { _ = f.server.Serve(listener) }() // Serve returns when close is called
	return f, nil
}

func (f *function) close() error {
	f.relent()
	return f.server.Close()
}

func (f *function) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	queue, messages := readEvent(http.MaxBytesReader(w, r.Body, maxResponse))
	if !strings.HasPrefix(queue, f.env.Prefix) {
		panic(http.ErrAbortHandler)
	}
	response := f.choose(f.partial[queue], messages)
	o := f.env.Recorder.Invoke(history.Operation{Kind: history.Invocation, Queue: queue, Messages: messages, Text: response.behavior})[0]
	select {
	case <-time.After(response.delay):
	case <-f.hostile.Done():
	case <-r.Context().Done():
		response = functionResponse{}
	}
	o.Outcome, o.Status, o.Names = history.OK, response.status, response.processed
	f.env.Recorder.Complete(o) // record before the broker can act on the response
	if response.status == 0 {
		panic(http.ErrAbortHandler)
	}
	maps.Copy(w.Header(), response.header)
	w.WriteHeader(response.status)
	_, _ = io.WriteString(w, response.body) // the broker may have hung up
}

// readEvent returns the source queue and the messages of a Lambda SQS event. queue is "" if the event is incomplete.
func readEvent(body io.Reader) (queue string, messages []history.Delivery) {
	var event struct {
		Records []struct {
			types.Message
			MessageAttributes any // Lambda events encode this differently from the SQS API
			EventSourceARN    string
		}
	}
	if text, err := io.ReadAll(body); err != nil || json.Unmarshal(text, &event) != nil {
		return "", nil
	}
	for _, record := range event.Records {
		queue, messages = nameIn(record.EventSourceARN), append(messages, deliveryOf(record.Message))
	}
	return queue, messages
}

func (f *function) choose(partial bool, messages []history.Delivery) functionResponse {
	success := functionResponse{behavior: "succeeds", status: http.StatusOK, processed: idsOf(messages)}
	if f.hostile.Err() != nil {
		return success
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	switch n := f.random.IntN(100); {
	case n < 7:
		return functionResponse{behavior: "throttles", status: http.StatusTooManyRequests, header: http.Header{"Retry-After": {"1"}}}
	case n < 14:
		return functionResponse{behavior: "hangs", delay: time.Minute}
	case n < 28:
		return failedResponses[f.random.IntN(len(failedResponses))]
	case n < 34 && partial:
		return invalidResponses[f.random.IntN(len(invalidResponses))]
	case n < 55 && partial:
		return partialResponse(messages, f.random.IntN(len(messages)))
	case n < 75: // respond slowly, so that faults hit invocations in progress
		success.behavior, success.delay = "succeeds slowly", time.Duration(f.random.Int64N(int64(functionTimeout)))
	}
	return success
}

// partialResponse fails one message and, as the handler of a FIFO queue must, the rest of its group.
func partialResponse(messages []history.Delivery, failing int) functionResponse {
	response := functionResponse{behavior: "reports a partial batch failure", status: http.StatusOK}
	var failures []string
	for i, m := range messages {
		if i == failing || i > failing && m.Group != "" && m.Group == messages[failing].Group {
			failures = append(failures, fmt.Sprintf(`{"itemIdentifier":%q}`, m.MessageID))
		} else {
			response.processed = append(response.processed, m.MessageID)
		}
	}
	response.body = `{"batchItemFailures":[` + strings.Join(failures, ",") + "]}"
	return response
}

func idsOf(messages []history.Delivery) (ids []string) {
	for _, m := range messages {
		ids = append(ids, m.MessageID)
	}
	return ids
}
