package importer

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"

	"github.com/aws/aws-sdk-go-v2/aws/retry"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"
	"github.com/aws/smithy-go"
	smithyhttp "github.com/aws/smithy-go/transport/http"
)

// ErrUnknownKey is returned when a broker that verifies signatures does not know the access key.
var ErrUnknownKey = errors.New("InvalidClientTokenId")

// ErrBadSignature is returned when a request was signed with the wrong secret or for the wrong region.
var ErrBadSignature = errors.New("SignatureDoesNotMatch")

// isRefusal reports whether the broker rejected the content of a request, as opposed to being unavailable or rejecting
// the caller.
func isRefusal(err error) bool {
	apiErr, responded := errors.AsType[smithy.APIError](err)
	if _, retried := errors.AsType[*retry.MaxAttemptsError](err); !responded || retried || isMissingQueue(err) {
		return false
	}
	var response *smithyhttp.ResponseError
	if !errors.As(err, &response) { // the error is for one entry of a batch
		return apiErr.ErrorFault() == smithy.FaultClient
	}
	switch response.HTTPStatusCode() {
	case http.StatusBadRequest, http.StatusRequestEntityTooLarge:
		return true
	}
	return apiErr.ErrorCode() == "NotFound" || apiErr.ErrorCode() == "AuthorizationError" // Subscribe: topic missing or not accessible
}

func isMissingQueue(err error) bool {
	_, missing := errors.AsType[*types.QueueDoesNotExist](err)
	return missing
}

// failure adds the export's line number and the item's description to a request error, and strips the SDK's wrapping.
func failure(line int, what string, err error) error {
	if apiErr, ok := errors.AsType[smithy.APIError](err); ok && apiErr.ErrorCode() == "UnknownError" {
		err = fmt.Errorf("the response is not from an SQS or SNS API; check that the endpoint is the broker's API port: %w", err)
	} else if ok && apiErr.ErrorCode() == ErrUnknownKey.Error() {
		err = fmt.Errorf("%w: %s", ErrUnknownKey, apiErr.ErrorMessage())
	} else if ok && apiErr.ErrorCode() == ErrBadSignature.Error() {
		err = fmt.Errorf("%w: %s", ErrBadSignature, apiErr.ErrorMessage())
	} else if ok {
		err = fmt.Errorf("%s: %s", apiErr.ErrorCode(), apiErr.ErrorMessage())
	} else if unreached, ok := errors.AsType[*url.Error](err); ok {
		err = unreached
	}
	return fmt.Errorf("line %d: %s: %w", line, what, err)
}
