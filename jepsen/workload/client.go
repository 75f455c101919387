package workload

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/jepsen/history"
)

// DefaultTimeout is how long a request may take, in addition to the wait time of a long poll.
const DefaultTimeout = 5 * time.Second

// Queue identifies a queue by name and URL.
type Queue struct {
	Name string
	URL  string
}

// Client is one client of a broker. It corresponds to one Process in the history and runs one operation at a time.
type Client struct {
	Endpoint string
	Recorder *history.Recorder
	Process  int
	Phase    string        // recorded as the Phase of the client's operations
	Timeout  time.Duration // request timeout; 0 means DefaultTimeout
	HTTP     *http.Client  // nil means http.DefaultClient

	Credentials aws.CredentialsProvider // if nil, requests are not signed
	Region      string                  // "" means us-east-1

	router *router // if set, picks the node for each request and overrides Endpoint
}

// response is the outcome of one request.
type response struct {
	outcome history.Outcome
	status  int
	code    string // AWS error code, or a description of the transport error
	index   uint64
	node    string
}

// noResponse classifies a request that got no response. It certainly had no effect only if dialing failed.
func noResponse(err error) response {
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "dial" {
		return response{outcome: history.Fail, code: err.Error()}
	}
	return response{outcome: history.Info, code: err.Error()}
}

func (a response) put(o *history.Operation) {
	o.Outcome, o.Status, o.Error, o.Index = a.outcome, a.status, a.code, a.index
	o.Node = a.node
}

// RefusedError is the error returned by an unrecorded request that did not succeed.
type RefusedError struct {
	Action  string
	Status  int    // HTTP status code; 0 if there was no response
	Code    string // AWS error code, or a description of the transport error
	Outcome history.Outcome
}

func (r *RefusedError) Error() string {
	return fmt.Sprintf("%s: status %d, %s", r.Action, r.Status, cmp.Or(r.Code, http.StatusText(r.Status)))
}

// record records the invocation of the operations, calls f to make the request and set their results, and then records
// their completion.
func (c *Client) record(operations []history.Operation, f func([]history.Operation)) []history.Operation {
	for i := range operations {
		operations[i].Process, operations[i].Phase = c.Process, c.Phase
		if c.router != nil {
			operations[i].Route = c.router.route
		}
	}
	invoked := c.Recorder.Invoke(operations...)
	f(invoked)
	c.Recorder.Complete(invoked...)
	return invoked
}

// recordSQS records an operation that consists of one SQS request. call makes the request and sets the results.
func (c *Client) recordSQS(ctx context.Context, o history.Operation, call func(context.Context, *sqs.Client, *history.Operation) error) history.Operation {
	return c.record([]history.Operation{o}, func(invoked []history.Operation) {
		o := &invoked[0]
		c.doSQS(ctx, o.Wait, func(ctx context.Context, api *sqs.Client) error { return call(ctx, api, o) }).put(o)
	})[0]
}
