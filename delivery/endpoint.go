package delivery

import (
	"context"
	"net/http"
	"strings"
)

const (
	userAgent = "Amazon Simple Notification Service Agent" // firewalls and frameworks check for this exact value
	plainText = "text/plain; charset=UTF-8"
)

// notify posts a request to the URL of an HTTP or HTTPS subscription.
func (s *sender) notify(ctx context.Context, r *Request) Result {
	endpoint, err := parseURL(r.Endpoint, "http", "https")
	if err != nil {
		return Result{Class: Permanent, Cause: BadEndpoint, Detail: err.Error()}
	}
	if s.proxy != nil {
		if err := s.subscribers.checkProxied(ctx, endpoint); err != nil {
			return failure(err)
		}
	}
	result, _ := s.endpointPool.post(ctx, endpoint, endpointHeader(r), r.Body, nil)
	if s.proxy != nil && (result.Status == http.StatusProxyAuthRequired || result.Cause == AddressRefused) {
		result.Class = Retryable // the proxy setting is at fault, not the endpoint
	}
	return result
}

// endpointHeader returns the HTTP headers that Amazon SNS sends with a delivery, with the same capitalization.
func endpointHeader(r *Request) http.Header {
	header := make(http.Header, 10)
	set := func(name, value string) {
		if value != "" && isPrintableASCII(value) {
			header[name] = []string{value}
		}
	}
	set("x-amz-sns-message-type", r.Type)
	set("x-amz-sns-message-id", r.MessageID)
	set("x-amz-sns-topic-arn", r.TopicARN)
	set("x-amz-sns-subscription-arn", r.toldSubscription())
	set(traceHeader, r.TraceID)
	if r.Raw {
		set("x-amz-sns-rawdelivery", "true")
	}
	set("Content-Type", plainText)
	set("Content-Type", r.ContentType) // overrides the default, unless empty or not printable ASCII
	set("Connection", "Keep-Alive")
	set("User-Agent", userAgent)
	set("Accept-Encoding", "gzip,deflate")
	return header
}

func isPrintableASCII(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r < ' ' || r > '~' })
}
