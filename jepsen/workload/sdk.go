package workload

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/smithy-go"

	"holdfast.internal/jepsen/history"
)

// do runs call with an AWS SDK configuration for a single attempt, and classifies the outcome. wait is how long the
// broker may hold the request, and is added to the timeout.
func (c *Client) do(ctx context.Context, wait time.Duration, call func(context.Context, aws.Config) error) response {
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(c.Timeout, DefaultTimeout)+wait)
	defer cancel()
	endpoint := c.Endpoint
	if c.router != nil {
		endpoint = c.router.choose()
	}
	x := &exchange{client: cmp.Or(c.HTTP, http.DefaultClient)}
	a := x.judge(call(ctx, aws.Config{
		BaseEndpoint: &endpoint, Region: cmp.Or(c.Region, "us-east-1"), Credentials: c.Credentials, HTTPClient: x,
		Retryer: func() aws.Retryer { return aws.NopRetryer{} },
	}))
	if c.router != nil {
		a.node = c.router.responded(x.response)
	}
	return a
}

// doSQS is like do, but passes call an SQS client. The SDK's checksum validation is disabled, so that the checker sees
// wrong checksums.
func (c *Client) doSQS(ctx context.Context, wait time.Duration, call func(context.Context, *sqs.Client) error) response {
	return c.do(ctx, wait, func(ctx context.Context, config aws.Config) error {
		return call(ctx, sqs.NewFromConfig(config, func(o *sqs.Options) { o.DisableMessageChecksumValidation = true }))
	})
}

// exchange is the HTTP client for a single call. It keeps the response or transport error for judge.
type exchange struct {
	client   *http.Client
	response *http.Response
	err      error
}

// Do implements aws.HTTPClient.
func (x *exchange) Do(request *http.Request) (*http.Response, error) {
	// The SDK closes the request body when the response begins. A transport that has not yet read the body to EOF
	// treats that as a failure and breaks the connection, so give the transport a copy.
	body, err := io.ReadAll(request.Body)
	if err != nil {
		return nil, err
	}
	request.Body = io.NopCloser(bytes.NewReader(body))
	request.GetBody = func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(body)), nil }
	x.response, x.err = x.client.Do(request)
	if x.err == nil {
		// The SDK prefers the legacy error code in this header, which only some servers send.
		x.response.Header.Del("x-amzn-query-error")
	}
	return x.response, x.err
}

// judge classifies a call that ended with err as succeeded (OK), failed (Fail) or unknown (Info).
func (x *exchange) judge(err error) response {
	switch {
	case x.err != nil:
		return noResponse(x.err)
	case x.response == nil: // the request was never sent
		return response{outcome: history.Fail, code: err.Error()}
	}
	a := response{outcome: history.OK, status: x.response.StatusCode}
	a.index, _ = strconv.ParseUint(x.response.Header.Get("x-holdfast-index"), 10, 64)
	if err == nil {
		return a
	}
	a.outcome, a.code = history.Info, err.Error()
	if a.status < http.StatusBadRequest {
		return a
	}
	a.code = http.StatusText(a.status)
	if refusal, ok := errors.AsType[smithy.APIError](err); ok {
		a.code = strings.TrimPrefix(refusal.ErrorCode(), "UnknownError") // the SDK's placeholder for a missing code
	}
	if a.status < http.StatusInternalServerError || x.response.Header.Get("x-holdfast-outcome") == "not-applied" {
		a.outcome = history.Fail
	}
	return a
}

// err converts the response of an unrecorded call to nil or a *RefusedError.
func (a response) err(action string) error {
	if a.outcome == history.OK {
		return nil
	}
	return &RefusedError{Action: action, Status: a.status, Code: a.code, Outcome: a.outcome}
}
