package jepsen_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"holdfast.internal/jepsen/fault"
)

// URL and ARN prefixes for resources in the default account and region.
const (
	queueURL = "http://holdfast.test/000000000000/"
	queueARN = "arn:aws:sqs:us-east-1:000000000000:"
	topicARN = "arn:aws:sns:us-east-1:000000000000:"

	functionARN = "arn:aws:lambda:us-east-1:000000000000:function:"
	busARN      = "arn:aws:events:us-east-1:000000000000:event-bus/"
	roleARN     = "arn:aws:iam::000000000000:role/any"
)

// request is a raw API request.
type request struct {
	Target string `json:"target,omitempty"` // X-Amz-Target header; empty in the Query protocol
	Route  string `json:"route,omitempty"`  // method and path of a REST request
	Body   string `json:"body"`
	// Invocation and Attempt are sent as the headers with which an SDK identifies retries.
	Invocation string `json:"invocation,omitempty"`
	Attempt    int    `json:"attempt,omitempty"`
}

// response is the HTTP status and body of an API response.
type response struct {
	Status int    `json:"status"`
	Body   string `json:"body"`
}

// object is a JSON object.
type object = map[string]any

// sqsRequest builds an SQS request in the JSON protocol.
func sqsRequest(action string, input object) request {
	return request{Target: "AmazonSQS." + action, Body: jsonText(input)}
}

func eventsRequest(action string, input object) request {
	return request{Target: "AWSEvents." + action, Body: jsonText(input)}
}

func cloudWatchRequest(action string, input object) request {
	return request{Target: "GraniteServiceVersion20100801." + action, Body: jsonText(input)}
}

// restRequest builds a Lambda or Scheduler request. If input is nil, the request has no body.
func restRequest(route string, input object) request {
	if input == nil {
		return request{Route: route}
	}
	return request{Route: route, Body: jsonText(input)}
}

func jsonText(input object) string {
	text, err := json.Marshal(input)
	if err != nil {
		panic(err)
	}
	return string(text)
}

// queueRequest builds an SQS request for a queue. The parameters are alternating names and values.
func queueRequest(action, queue string, parameters ...any) request {
	input := object{"QueueUrl": queueURL + queue}
	for i := 0; i < len(parameters); i += 2 {
		input[parameters[i].(string)] = parameters[i+1]
	}
	return sqsRequest(action, input)
}

// snsRequest builds an SNS request. The parameters are alternating names and values.
func snsRequest(action string, parameters ...string) request {
	values := url.Values{"Action": {action}, "Version": {"2010-03-31"}}
	for i := 0; i < len(parameters); i += 2 {
		values.Set(parameters[i], parameters[i+1])
	}
	return request{Body: values.Encode()}
}

// caller sends raw API requests to a broker endpoint.
type caller struct {
	endpoint string
	client   *http.Client
}

// callersOf returns a caller for each node. A caller is valid only until the node's process exits.
func callersOf(nodes ...*fault.Node) []caller {
	client := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 64}, Timeout: time.Minute}
	var callers []caller
	for _, n := range nodes {
		callers = append(callers, caller{n.Endpoint(), client})
	}
	return callers
}

// query calls an SNS action with the Query protocol.
func query(b caller, values url.Values) ([]byte, error) {
	values.Set("Version", "2010-03-31")
	return b.call(request{Body: values.Encode()})
}

// sqsCall calls an SQS action.
func sqsCall(b caller, action string, input object) ([]byte, error) {
	return b.call(sqsRequest(action, input))
}

// call sends a request and returns the response body. Any status other than 2xx is an error.
func (b caller) call(r request) ([]byte, error) {
	a, err := b.do(r)
	if err == nil && a.Status/100 != 2 {
		err = fmt.Errorf("%.200v: status %d: %s", r, a.Status, strings.TrimSpace(a.Body))
	}
	return []byte(a.Body), err
}

// refused sends a request, and returns an error unless the response is a 4xx whose body contains words.
func (b caller) refused(r request, words string) error {
	a, err := b.do(r)
	if err == nil && (a.Status/100 != 4 || !strings.Contains(a.Body, words)) {
		err = fmt.Errorf("%.200v: got %v, want a refusal with %q", r, a, words)
	}
	return err
}

// do sends a request. It returns an error only if no response arrives.
func (b caller) do(r request) (response, error) {
	method, path, _ := strings.Cut(cmp.Or(r.Route, http.MethodPost), " ")
	post, err := http.NewRequest(method, b.endpoint+path, strings.NewReader(r.Body))
	if err != nil {
		return response{}, err
	}
	post.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	post.Header.Set("Authorization", "AWS4-HMAC-SHA256 Credential=any/20260101/us-east-1/sns/aws4_request, SignedHeaders=host, Signature=0")
	if r.Target != "" {
		post.Header.Set("Content-Type", "application/x-amz-json-1.0")
		post.Header.Set("X-Amz-Target", r.Target)
	}
	if r.Route != "" {
		post.Header.Set("Content-Type", "application/json")
		post.Header.Del("Authorization")
	}
	if r.Invocation != "" {
		post.Header.Set("Amz-Sdk-Invocation-Id", r.Invocation)
		post.Header.Set("Amz-Sdk-Request", fmt.Sprint("attempt=", r.Attempt))
	}
	resp, err := b.client.Do(post)
	if err != nil {
		return response{}, err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	return response{resp.StatusCode, string(body)}, err
}

// between returns the text in body between the first occurrence of open and the next occurrence of end.
func between(body []byte, open, end string) string {
	_, rest, _ := strings.Cut(string(body), open)
	found, _, _ := strings.Cut(rest, end)
	return found
}
