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
		return Result{Class: Retryable, Cause: NotConfigured, Detail: excerpt("the setting lambda has no URL for " + r.Endpoint)}
	}
	header := http.Header{
		"Content-Type":          {"application/json"},
		"User-Agent":            {userAgent},
		"X-Amz-Invocation-Type": {"Event"},
	}
	result := s.functionPool.post(ctx, f.url, header, r.Body)
	if f.isEmulator() && result.Status == http.StatusBadRequest && result.Detail == "" {
		result.Class, result.Detail = Retryable, "the runtime interface emulator is busy with another call"
	}
	return result
}
