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

// ErrUnknownKey is the answer of a broker that verifies signatures to a key that it does not have.
var ErrUnknownKey = errors.New("InvalidClientTokenId")

// ErrBadSignature is the response to a request that is signed with the wrong secret or for the wrong region.
var ErrBadSignature = errors.New("SignatureDoesNotMatch")

// isRefusal reports whether the broker will not take what a request carries, as opposed to
// not taking requests now, or from this caller.
func isRefusal(err error) bool {
	apiErr, responded := errors.AsType[smithy.APIError](err)
	if _, retried := errors.AsType[*retry.MaxAttemptsError](err); !responded || retried || isMissingQueue(err) {
		return false
	}
	var response *smithyhttp.ResponseError
	if !errors.As(err, &response) { // one entry of a batch
		return apiErr.ErrorFault() == smithy.FaultClient
	}
	switch response.HTTPStatusCode() {
	case http.StatusBadRequest, http.StatusRequestEntityTooLarge:
		return true
	}
	return apiErr.ErrorCode() == "NotFound" || apiErr.ErrorCode() == "AuthorizationError" // the topic of a subscription
}

func isMissingQueue(err error) bool {
	_, missing := errors.AsType[*types.QueueDoesNotExist](err)
	return missing
}

// failure says which line a request was for, and what stopped it, without the SDK's layers.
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
