package delivery

import (
	"context"
	"net/http"
)

// invoke posts an event as Lambda's Invoke takes it. An event that was accepted is delivered,
// whatever the function makes of it.
func (s *sender) invoke(ctx context.Context, r *Request) Result {
	f := s.functions.find(r.Endpoint)
	if f == nil {
		result := unknownFunction(r.Endpoint)
		if r.UnknownIsPermanent {
			result.Class = Permanent
		}
		return result
	}
	result, _ := s.functionPool.post(ctx, f.url, invocationHeader("Event"), r.Body, nil)
	if f.isBusy(result) {
		result.Class, result.Detail = Retryable, "the runtime interface emulator is busy with another call"
	}
	return result
}

func unknownFunction(arn string) Result {
	return Result{Class: Retryable, Cause: NotConfigured, Detail: excerpt("the setting lambda has no URL for " + arn)}
}

func invocationHeader(invocationType string) http.Header {
	return http.Header{
		"Content-Type":          {"application/json"},
		"User-Agent":            {userAgent},
		"X-Amz-Invocation-Type": {invocationType},
	}
}

// isBusy reports whether the emulator rejected a call because another one is running.
func (f *function) isBusy(r Result) bool {
	return f.isEmulator() && r.Status == http.StatusBadRequest && r.Detail == ""
}
