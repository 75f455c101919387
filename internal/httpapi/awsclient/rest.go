package awsclient

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws/retry"
	"github.com/aws/smithy-go"
	smithyhttp "github.com/aws/smithy-go/transport/http"

	"holdfast.internal/internal/lib/ctxtime"
)

const (
	// RESTParameter is the query parameter of POST /aws/{account} that carries the method and target of a REST request,
	// separated by a space. A request's signature always covers the query.
	RESTParameter = "rest"

	errorTypeHeader  = "X-Amzn-Errortype"
	queryErrorHeader = "X-Amzn-Query-Error"

	json11 = "application/x-amz-json-1.1"
)

// REST calls an action of a REST-JSON API, such as Lambda's, whose SDK would add megabytes to the binary. target is an
// escaped path and query. in is encoded as the body and out receives the response; either may be nil. Retries and error
// types are the same as in the SDK clients.
func (c *Clients) REST(ctx context.Context, method, target string, in, out any) error {
	query := "?" + url.Values{RESTParameter: {method + " " + target}}.Encode()
	return c.call(ctx, query, http.Header{"Content-Type": {"application/json"}}, in, out)
}

// JSON is like REST for an API that speaks both AWS JSON 1.0 and Query. target is the value of X-Amz-Target. Errors
// carry the error codes of the Query protocol.
func (c *Clients) JSON(ctx context.Context, target string, in, out any) error {
	return c.call(ctx, "", http.Header{"Content-Type": {"application/x-amz-json-1.0"}, "X-Amz-Target": {target}}, in, out)
}

// EventBridge is like REST for an action of EventBridge, which speaks only AWS JSON 1.1.
func (c *Clients) EventBridge(ctx context.Context, action string, in, out any) error {
	return c.call(ctx, "", http.Header{"Content-Type": {json11}, "X-Amz-Target": {"AWSEvents." + action}}, in, out)
}

func (c *Clients) call(ctx context.Context, query string, header http.Header, in, out any) (err error) {
	var body []byte
	if in != nil {
		if body, err = json.Marshal(in); err != nil {
			return fmt.Errorf("encode request: %w", err)
		}
	}
	return c.post(ctx, query, header, body, out)
}

func (c *Clients) post(ctx context.Context, query string, header http.Header, body []byte, out any) (err error) {
	// IAM rejects a request whose role changed while it was being authorized.
	retryer := retry.AddWithErrorCodes(newRetryer(), "ConcurrentModification")
	for attempt := 1; ; attempt++ {
		err = c.http.post(ctx, query, header, body, out)
		if err == nil || attempt >= retryer.MaxAttempts() || !retryer.IsErrorRetryable(err) {
			return err
		}
		if delay, _ := retryer.RetryDelay(attempt, err); !ctxtime.Sleep(ctx, delay) {
			return ctx.Err()
		}
	}
}

func (c httpClient) post(ctx context.Context, query string, header http.Header, body []byte, out any) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, c.path+query, bytes.NewReader(body))
	if err != nil {
		return fmt.Errorf("build request: %w", err)
	}
	request.Header = header.Clone()
	request.Header.Set("Amz-Sdk-Invocation-Id", rand.Text())
	response, err := c.send(request)
	if err != nil {
		return err
	}
	defer response.Body.Close() //nolint:errcheck // an in-memory reader
	if response.StatusCode >= http.StatusMultipleChoices {
		return responseError(request, response)
	}
	switch {
	case out == nil:
	case header.Get("Content-Type") == formType:
		err = decodeResult(response, out)
	default:
		err = json.NewDecoder(response.Body).Decode(out)
	}
	if err != nil {
		return fmt.Errorf("decode response: %w", err)
	}
	return nil
}

func responseError(request *http.Request, response *http.Response) error {
	var document struct {
		Type    string `json:"__type"`
		Message string
	}
	isQuery := request.Header.Get("Content-Type") == formType
	if !isQuery {
		_ = json.NewDecoder(response.Body).Decode(&document) // a missing code is handled below
	}
	var code string
	switch {
	case isQuery:
		code, document.Message = queryError(response)
	case request.URL.Query().Has(RESTParameter):
		code = response.Header.Get(errorTypeHeader)
	case request.Header.Get("Content-Type") == json11:
		code = document.Type[strings.LastIndex(document.Type, "#")+1:]
	default:
		code, _, _ = strings.Cut(response.Header.Get(queryErrorHeader), ";")
	}
	// The node has ignored RESTParameter, or does not know the API or the action.
	if code == "" || code == "UnknownOperationException" || isQuery && code == "InvalidAction" {
		return &PortError{response.StatusCode, OlderNode}
	}
	return &smithyhttp.ResponseError{
		Response: &smithyhttp.Response{Response: response}, Err: &smithy.GenericAPIError{Code: code, Message: document.Message},
	}
}
