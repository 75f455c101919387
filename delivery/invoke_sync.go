package delivery

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptrace"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"holdfast.internal/internal/pure/binding"
)

// maxRetryAfter bounds the delay that a throttled function can ask for.
const maxRetryAfter = 15 * time.Minute

// Invocation is a synchronous call of a function.
type Invocation struct {
	Function string         // ARN of a function listed in Rules.Functions
	Callee   binding.Callee // optional, as in Request
	// Event must not be modified, even after Invoke returns: a function can respond while it is still being sent.
	Event   []byte
	TraceID string        // optional
	Timeout time.Duration // if positive, used instead of FunctionLimits.InvokeTimeout when it is shorter
}

// InvokeOutcome classifies the result of an Invocation.
type InvokeOutcome uint8

// The outcomes of an Invocation.
const (
	NotReached InvokeOutcome = iota + 1 // nothing was sent
	Throttled                           // the function declined the event for now
	Failed                              // the function may have run, and did not report success in time
	Succeeded
)

// InvokeResult is the result of an Invocation.
type InvokeResult struct {
	Outcome    InvokeOutcome
	RetryAfter time.Duration // delay requested by a Throttled function; 0 if it gave none
	Detail     string        // like Result.Detail, prefixed with the HTTP status if there is one
	// Response is the response body if Outcome is Succeeded. A body longer than 32 KiB plus a quarter of the event's
	// size is shortened: a JSON object is reduced to its batchItemFailures member, and that member, or any other kind
	// of body, is truncated to that length.
	Response []byte
	// MisspelledKey is the name of a response member that holds a non-empty list and differs from batchItemFailures
	// only in separators or plurals. It is detected regardless of the size of the response.
	MisspelledKey string
}

// Invoke calls a function and waits for its response, until ctx is done or the timeout expires.
//
// The runtime interface emulator keeps a handler running if its caller hangs up, and crashes on the
// next call. A call to it also fails at the timeout, but Invoke returns only when the emulator has
// responded, when ctx is done, or after 900 s. So a timeout does not make two handlers overlap.
func (c *Client) Invoke(ctx context.Context, in Invocation) InvokeResult {
	s, unusable := c.sender()
	if s == nil {
		return InvokeResult{Outcome: NotReached, Detail: unusable.Detail}
	}
	f := s.functions.find(in.Function, in.Callee)
	if f == nil {
		return InvokeResult{Outcome: NotReached, Detail: unknownFunction(in.Function).Detail}
	}
	timeout := f.InvokeTimeout
	if in.Timeout > 0 {
		timeout = min(timeout, in.Timeout)
	}
	inTime, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	call := inTime
	if f.isEmulator() {
		call, cancel = context.WithTimeout(ctx, maxFunctionTimeout)
		defer cancel()
	}
	deadline, _ := inTime.Deadline()
	result := s.invokeSync(call, f, &in, deadline)
	late := inTime.Err() != nil && ctx.Err() == nil
	if late && (result.Outcome == Failed || result.Outcome == Succeeded) {
		return InvokeResult{Outcome: Failed, Detail: fmt.Sprintf("no response within %v", timeout)}
	}
	return result
}

func (s *sender) invokeSync(ctx context.Context, f *function, in *Invocation, deadline time.Time) InvokeResult {
	header := invocationHeader("RequestResponse", in.TraceID)
	header.Set("Accept-Encoding", "identity")
	header["x-holdfast-deadline"] = []string{strconv.FormatInt(deadline.UnixMilli(), 10)}
	// The pool may send the request twice. If the first attempt crashes the function and the second cannot connect, the
	// event must not be reported as NotReached, so record whether any attempt connected.
	var connected atomic.Bool
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { connected.Store(true) }})
	var accepted InvokeResult
	result, header := s.poolOf(f).post(ctx, f.url, header, in.Event, func(response *http.Response) {
		accepted = f.readResponse(response, len(in.Event))
	})
	switch {
	case result.Class == Delivered:
		return accepted
	case !connected.Load():
		return InvokeResult{Outcome: NotReached, Detail: result.Detail}
	case result.Cause != Answered:
		return InvokeResult{Outcome: Failed, Detail: result.Detail}
	}
	detail, retryAfter := statusDetail(result.Status, result.Detail), header.Get("Retry-After")
	if result.Status == http.StatusTooManyRequests || result.Status == http.StatusServiceUnavailable && retryAfter != "" || f.isBusy(result) {
		return InvokeResult{Outcome: Throttled, RetryAfter: parseRetryAfter(retryAfter, header.Get("Date")), Detail: detail}
	}
	return InvokeResult{Outcome: Failed, Detail: detail}
}

func statusDetail(status int, text string) string {
	return excerpt(strings.TrimSuffix(fmt.Sprintf("status %d: %s", status, text), ": "))
}

// parseRetryAfter parses a Retry-After header: either seconds, or a date that is compared with the Date header.
func parseRetryAfter(value, date string) time.Duration {
	if seconds, err := strconv.ParseUint(value, 10, 64); err == nil {
		return time.Duration(min(seconds, uint64(maxRetryAfter/time.Second))) * time.Second
	}
	then, err := http.ParseTime(value)
	if err != nil {
		return 0
	}
	now, err := http.ParseTime(date)
	if err != nil {
		return 0
	}
	return min(max(then.Sub(now), 0), maxRetryAfter)
}
