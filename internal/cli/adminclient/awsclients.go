package adminclient

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/httpapi/awsclient"
)

// awsTimeout is the timeout of one SQS or SNS request. It covers waiting for a leader plus the longest long poll.
const awsTimeout = QueueTimeout + 20*time.Second

// AWSClients returns SQS and SNS clients that go through the admin port at address. If account is empty, they use the
// caller's account.
func AWSClients(out *cmdutil.Console, address, account string) (*awsclient.Clients, error) {
	var caller admin.Caller
	if err := Call(out.Ctx, http.MethodGet, URL(address)+"/caller", nil, ReadTimeout, &caller); err != nil {
		return nil, err
	}
	if account == "" {
		account = caller.Account
	}
	clients := awsclient.New(caller.ARNs(), account, !caller.QueuePoliciesEnforced, adminTransport(address))
	clients.AccessEnforced = caller.AccessEnforced
	listSenders := clients.Senders
	clients.Senders = func(ctx context.Context, queue string) (topicARNs []string, err error) { // tries a single admin request before falling back to listSenders
		var senders admin.QueueTopics
		target := QueueURL(address, account, queue) + "/topics?current=true" // not a stale read: a topic missing from the list would be denied by the resulting queue policy
		if err := Call(ctx, http.MethodGet, target, nil, ReadTimeout, &senders); err != nil {
			return nil, err
		}
		if senders.Incomplete || senders.Withheld > 0 {
			return listSenders(ctx, queue)
		}
		for _, t := range senders.Topics {
			if t.Account == account {
				topicARNs = append(topicARNs, clients.TopicARN(t.Name))
			}
		}
		return topicARNs, nil
	}
	return clients, nil
}

func adminTransport(address string) awsclient.Transport {
	return func(request *http.Request) (*http.Response, error) {
		ctx, cancel := context.WithTimeout(request.Context(), awsTimeout)
		defer cancel()
		target, err := url.Parse(URL(address) + request.URL.RequestURI())
		if err != nil {
			return nil, fmt.Errorf("address %s: %w", address, err)
		}
		request = request.WithContext(ctx)
		request.URL, request.Host = target, target.Host
		response, err := Send(request)
		if err != nil {
			return nil, err
		}
		defer response.Body.Close() //nolint:errcheck // the body is only read
		body, err := io.ReadAll(io.LimitReader(response.Body, MaxResponseSize))
		if err != nil {
			return nil, unreached(request, err)
		}
		buffered := *response
		buffered.Body = io.NopCloser(bytes.NewReader(body))
		return &buffered, nil
	}
}
