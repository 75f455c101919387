// Package awsclient builds AWS SDK clients whose requests go to POST /aws/{account} on the admin
// port, or to the API server in the same process. The caller's transport supplies the credentials,
// so the clients sign nothing and read no AWS configuration.
package awsclient

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"sync/atomic"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/aws/ratelimit"
	"github.com/aws/aws-sdk-go-v2/aws/retry"
	"github.com/aws/aws-sdk-go-v2/service/sns"
	"github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/internal/pure/arns"
)

// Transport sends a request. Its URL has only a path and a query.
type Transport func(*http.Request) (*http.Response, error)

// Clients holds the SDK clients for one account. They accept a bare queue name as QueueUrl.
type Clients struct {
	SQS *sqs.Client
	SNS *sns.Client

	Scope   arns.Scope
	Account string

	// OpenQueues is true if a queue without a policy accepts messages from every topic of its account.
	OpenQueues bool
	// AccessEnforced is true if the access setting is known to be enforce.
	AccessEnforced bool
	// Senders returns the ARNs of the account's topics that send to a queue. The default calls
	// ListSenders each time; a caller may set a cheaper source.
	Senders func(ctx context.Context, queue string) ([]string, error)

	http httpClient
	// noEventBridge caches that EventBridge failed with OlderState, which takes seconds. Copies of Clients share it.
	noEventBridge *atomic.Bool
}

// New returns clients for an account. scope must be the cluster's partition and region.
func New(scope arns.Scope, account string, openQueues bool, transport Transport) *Clients {
	client := httpClient{path: "/aws/" + url.PathEscape(account), transport: transport}
	config := aws.Config{
		Region:       "local", // a placeholder: nothing is signed, and the SDK rejects some valid cluster region names
		BaseEndpoint: aws.String("http://holdfast.invalid"),
		HTTPClient:   client,
		Retryer:      newRetryer,
	}
	c := &Clients{SQS: sqs.NewFromConfig(config), SNS: sns.NewFromConfig(config), Scope: scope, Account: account, OpenQueues: openQueues, http: client}
	c.noEventBridge = new(atomic.Bool)
	c.Senders = func(ctx context.Context, queue string) ([]string, error) {
		senders, err := c.ListSenders(ctx)
		return senders[c.QueueARN(queue)], err
	}
	return c
}

func newRetryer() aws.Retryer {
	return retry.NewStandard(func(o *retry.StandardOptions) {
		o.RateLimiter, o.Backoff = ratelimit.None, retry.NewExponentialJitterBackoff(time.Second)
	})
}

// QueueARN returns the ARN of the account's queue with that name.
func (c *Clients) QueueARN(name string) string { return c.Scope.Queue(c.key(name)) }

// TopicARN returns the ARN of the account's topic with that name.
func (c *Clients) TopicARN(name string) string { return c.Scope.Topic(c.key(name)) }

// IsQueue reports whether an ARN, in any partition, refers to the account's queue with that name.
func (c *Clients) IsQueue(arn, name string) bool {
	return c.Scope.Partition.Normalize(arn) == c.QueueARN(name)
}

func (c *Clients) key(name string) arns.Key { return arns.Key{Account: c.Account, Name: name} }

type httpClient struct {
	path      string
	transport Transport
}

// Do implements aws.HTTPClient.
func (c httpClient) Do(in *http.Request) (*http.Response, error) {
	body, err := io.ReadAll(in.Body)
	if err != nil {
		return nil, fmt.Errorf("read request body: %w", err)
	}
	// A new request has GetBody, which the transport needs to sign and to resend it.
	request, err := http.NewRequestWithContext(in.Context(), http.MethodPost, c.path, bytes.NewReader(body))
	if err != nil {
		return nil, fmt.Errorf("build request: %w", err)
	}
	request.Header = in.Header.Clone()
	return c.send(request)
}

// send performs a request. A response from the admin port or a proxy, rather than the API, becomes an error.
func (c httpClient) send(request *http.Request) (*http.Response, error) {
	response, err := c.transport(request)
	if err != nil {
		return nil, &transportError{err}
	}
	if err := portErrorOf(response); err != nil {
		return nil, err
	}
	return response, nil
}
