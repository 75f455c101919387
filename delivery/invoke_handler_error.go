package delivery

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptrace"
	"sync/atomic"
	"time"
)

// postEvent posts an event to a function, and recognizes the errors of its handler. Unlike Invoke, it needs evidence of
// an error: a 2xx response whose body is cut short, encoded or too long still means that the event was accepted.
func (f *function) postEvent(ctx context.Context, p *pool, r *Request) Result {
	var connected atomic.Bool
	call, cancel := context.WithCancel(httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GotConn: func(httptrace.GotConnInfo) { connected.Store(true) },
	}))
	defer cancel()
	header := invocationHeader("Event", r.TraceID)
	header.Set("Accept-Encoding", "identity")
	body, failed := responseScanner{limit: minKeptResponse}, false
	result, _ := p.post(call, f.url, header, r.Body, func(response *http.Response) {
		defer time.AfterFunc(bodyTimeout, cancel).Stop()
		_, _ = io.Copy(&body, io.LimitReader(response.Body, maxFunctionResponse))
		failed = f.reportsError(response, &body)
	})
	switch {
	case failed:
		if r.ErrorResponse != nil {
			*r.ErrorResponse = body.head
		}
		return Result{Class: Retryable, Cause: HandlerFailed, Status: result.Status, Detail: excerpt(body.errorDetail())}
	case r.Callee.Created && result.Cause != Answered && connected.Load() && errors.Is(ctx.Err(), context.DeadlineExceeded):
		return Result{Class: Retryable, Cause: HandlerFailed, Detail: "the handler did not finish within the function's timeout"}
	}
	return result
}

// reportsError reports whether a 2xx response says that the handler threw or timed out.
func (f *function) reportsError(response *http.Response, body *responseScanner) bool {
	return response.Header["X-Amz-Function-Error"] != nil || body.isError(f.isEmulator()) || emulatorTimeout.Match(body.head)
}

func (s *responseScanner) errorDetail() string {
	return "function error " + string(s.head[:min(len(s.head), 2*MaxDetail)])
}
