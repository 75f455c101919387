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

// DefaultTimeout is how long a call may take beyond the wait of a receive.
const DefaultTimeout = 5 * time.Second

// Queue is a queue as its creator knows it.
type Queue struct {
	Name string
	URL  string
}

// Client is one client of a broker: a process of a history, that has one
// operation under way at a time.
type Client struct {
	Endpoint string
	Recorder *history.Recorder
	Process  int
	Phase    string        // of its operations
	Timeout  time.Duration // 0: DefaultTimeout
	HTTP     *http.Client  // nil: http.DefaultClient

	Credentials aws.CredentialsProvider // nil: requests are not signed
	Region      string                  // "": us-east-1

	router *router // chooses in place of Endpoint, if set
}

// response is what is known after a call.
type response struct {
	outcome history.Outcome
	status  int
	code    string // error code, or what went wrong
	index   uint64
	node    string
}

// noResponse judges a call without an answer: only one that never reached a
// connection certainly did nothing.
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

// RefusedError is the error of a call that is not recorded and that was not answered
// with success.
type RefusedError struct {
	Action  string
	Status  int    // of the HTTP answer; 0 if there was none
	Code    string // the AWS error code, or what went wrong on the way
	Outcome history.Outcome
}

func (r *RefusedError) Error() string {
	return fmt.Sprintf("%s: status %d, %s", r.Action, r.Status, cmp.Or(r.Code, http.StatusText(r.Status)))
}

// record invokes the operations, lets f make the call and set their results, and
// completes them.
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

// recordSQS records an operation that is one call of SQS. call sets its results.
func (c *Client) recordSQS(ctx context.Context, o history.Operation, call func(context.Context, *sqs.Client, *history.Operation) error) history.Operation {
	return c.record([]history.Operation{o}, func(invoked []history.Operation) {
		o := &invoked[0]
		c.doSQS(ctx, o.Wait, func(ctx context.Context, api *sqs.Client) error { return call(ctx, api, o) }).put(o)
	})[0]
}
