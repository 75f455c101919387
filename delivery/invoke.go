package delivery

import (
	"context"
	"net/http"
)

// invoke posts an event in the format of an asynchronous Lambda Invoke call. An accepted event counts as delivered,
// even if the function then fails to process it.
func (s *sender) invoke(ctx context.Context, r *Request) Result {
	f := s.functions.find(r.Endpoint, r.Callee)
	if f == nil {
		result := unknownFunction(r.Endpoint)
		if r.UnknownIsPermanent {
			result.Class = Permanent
		}
		return result
	}
	result, _ := s.poolOf(f).post(ctx, f.url, invocationHeader("Event", r.TraceID), r.Body, nil)
	if f.isBusy(result) {
		result.Class, result.Detail = Retryable, "the runtime interface emulator is busy with another call"
	}
	return result
}

func unknownFunction(arn string) Result {
	return Result{Class: Retryable, Cause: NotConfigured, Detail: excerpt("the setting lambda has no URL for " + arn)}
}

func invocationHeader(invocationType, traceID string) http.Header {
	header := http.Header{
		"Content-Type":          {"application/json"},
		"User-Agent":            {userAgent},
		"X-Amz-Invocation-Type": {invocationType},
	}
	if traceID != "" && isPrintableASCII(traceID) {
		header.Set(traceHeader, traceID)
	}
	return header
}

// isBusy reports whether the emulator rejected a call because another one is running.
func (f *function) isBusy(r Result) bool {
	return f.isEmulator() && r.Status == http.StatusBadRequest && r.Detail == ""
}
