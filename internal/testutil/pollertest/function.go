package pollertest

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"sync"
	"time"

	"holdfast.internal/delivery"
	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/sqs"
)

// Call is one invocation of a Function.
type Call struct {
	delivery.Invocation
	Number  int // position among the function's calls, starting at 1
	At      sqs.Time
	Records []Record
}

// Record is a message in a Call.
type Record struct {
	MessageID, ReceiptHandle, Body string
	Attributes                     map[string]string
}

// Handler is the code of a function. It must return Failure when its context ends, which is at the
// call's timeout or when the node drains.
type Handler func(context.Context, Call) delivery.InvokeResult

// Function is a fake Lambda function that records its calls.
type Function struct {
	Name    string
	handler Handler

	mu            sync.Mutex
	calls         []Call
	running, peak int
}

// AddFunction creates a function and adds it to the cluster's lambda setting.
func (l *Leader) AddFunction(name string, handler Handler) *Function {
	l.t.Helper()
	f := &Function{Name: name, handler: handler}
	l.functions.Store(name, f)
	l.urls = append(l.urls, name+"=http://127.0.0.1/"+name)
	l.Set("lambda", strings.Join(l.urls, ","))
	return f
}

// Calls returns the calls that have started.
func (f *Function) Calls() []Call {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.calls)
}

// PeakConcurrency returns the most calls that have run at once.
func (f *Function) PeakConcurrency() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.peak
}

// Success is the result of a function that returns a response.
func Success(response string) delivery.InvokeResult {
	return delivery.InvokeResult{Outcome: delivery.Succeeded, Response: []byte(response)}
}

// Failure is the result of a function that throws.
func Failure() delivery.InvokeResult { return delivery.InvokeResult{Outcome: delivery.Failed} }

// ItemFailures is the result of a function that reports some of its records as failed.
func ItemFailures(records ...Record) delivery.InvokeResult {
	items := make([]string, len(records))
	for i, r := range records {
		items[i] = `{"itemIdentifier":"` + r.MessageID + `"}`
	}
	return Success(`{"batchItemFailures":[` + strings.Join(items, ",") + `]}`)
}

// Takes returns a handler that succeeds after d, or fails if its context ends first.
func Takes(d time.Duration) Handler {
	return func(ctx context.Context, _ Call) delivery.InvokeResult {
		if !ctxtime.Sleep(ctx, d) {
			return Failure()
		}
		return Success("")
	}
}

func (l *Leader) invoke(ctx context.Context, in delivery.Invocation) delivery.InvokeResult {
	_, name, _ := strings.Cut(in.Function, ":function:")
	found, _ := l.functions.Load(name)
	f := found.(*Function)
	var event struct{ Records []Record }
	if err := json.Unmarshal(in.Event, &event); err != nil {
		l.t.Errorf("invalid event: %v", err)
	}

	f.mu.Lock()
	call := Call{Invocation: in, Number: len(f.calls) + 1, At: Now(), Records: event.Records}
	f.calls = append(f.calls, call)
	f.running++
	f.peak = max(f.peak, f.running)
	f.mu.Unlock()
	defer func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.running--
	}()

	ctx, cancel := context.WithTimeout(ctx, in.Timeout)
	defer cancel()
	return f.handler(ctx, call)
}
