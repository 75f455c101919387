package awsclient

import (
	"cmp"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"
	"regexp"

	"github.com/aws/smithy-go"
	smithyhttp "github.com/aws/smithy-go/transport/http"
)

// OlderNode is the error message for a node that is too old to have the requested route.
const OlderNode = "the node runs an older version of Holdfast that does not support this command; upgrade it"

// OlderState is the API's error message for an action that needs a newer state version than the cluster has.
const OlderState = "The request needs a newer state version, so it was not applied. Try again once all nodes are upgraded."

// PortError is an error from the admin port or a proxy: the request has not reached the API.
type PortError struct {
	Status int
	Text   string
}

func (e *PortError) Error() string { return e.Text }

// RetryableError reports whether the SDK should retry the request.
func (e *PortError) RetryableError() bool { return e.Status == http.StatusServiceUnavailable }

// portErrorOf returns nil for a response from the API. It consumes any other response and returns a PortError.
func portErrorOf(response *http.Response) error {
	// Admin port errors and REST API responses are both application/json, but REST errors have an error type header.
	h := response.Header
	isPlainError := response.StatusCode >= http.StatusMultipleChoices && h.Get("Content-Type") == "application/json" && h.Get(errorTypeHeader) == ""
	if h.Get("X-Amzn-Requestid") != "" && !isPlainError {
		return nil
	}
	defer response.Body.Close() //nolint:errcheck // the error is already known
	var body struct{ Error string }
	_ = json.NewDecoder(io.LimitReader(response.Body, 64<<10)).Decode(&body) // a proxy may send anything
	if response.StatusCode == http.StatusNotFound && body.Error != "" {
		body.Error = OlderNode
	}
	return &PortError{response.StatusCode, cmp.Or(body.Error, "unexpected response: "+response.Status)}
}

// transportError stops the SDK from retrying anything but a network error.
type transportError struct{ error }

func (e *transportError) Unwrap() error { return e.error }

func (e *transportError) RetryableError() bool {
	_, network := errors.AsType[*url.Error](e.error)
	return network
}

// Cause removes the SDK's operation name, status and request ID from an error, for people to read.
// The result of an API error still matches errors.As for the SDK's error types.
func Cause(err error) error {
	if api, ok := errors.AsType[smithy.APIError](err); ok {
		return &apiError{api}
	}
	if send, ok := errors.AsType[*smithyhttp.RequestSendError](err); ok {
		return send.Err
	}
	if operation, ok := errors.AsType[*smithy.OperationError](err); ok {
		return operation.Err
	}
	return err
}

var jsonPosition = regexp.MustCompile(`\n at \[(Source|line): [^\]]*\]`)

// WithoutPosition removes the line and column that AWS's JSON parser appends to an error text. They are noise to users,
// and often refer to JSON that Holdfast generated.
func WithoutPosition(text string) string { return jsonPosition.ReplaceAllString(text, "") }

type apiError struct{ api smithy.APIError }

func (e *apiError) Error() string {
	return cmp.Or(WithoutPosition(e.api.ErrorMessage()), e.api.ErrorCode())
}

func (e *apiError) Unwrap() error { return e.api }
