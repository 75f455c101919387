package cloudwatchapi

import (
	"net/http"

	"holdfast.internal/internal/httpapi/awsapi"
)

// modelTypes is the type name prefix of errors that are specific to CloudWatch.
const modelTypes = "com.amazonaws.cloudwatch.v2010_08_01#"

var (
	errValidation         = awsapi.Error{Code: "ValidationError", Type: "com.amazon.coral.validate#ValidationException", Status: http.StatusBadRequest}
	errInvalidParameter   = awsapi.Error{Code: "InvalidParameterValue", Type: awsapi.GenericTypes + "InvalidParameterValueException", Status: http.StatusBadRequest}
	errInvalidCombination = awsapi.Error{Code: "InvalidParameterCombination", Type: awsapi.GenericTypes + "InvalidParameterCombinationException", Status: http.StatusBadRequest}
	errMissingParameter   = awsapi.Error{Code: "MissingParameter", Type: awsapi.GenericTypes + "MissingRequiredParameterException", Status: http.StatusBadRequest}

	errInvalidNextToken          = awsapi.Error{Code: "InvalidNextToken", Type: modelTypes + "InvalidNextToken", Status: http.StatusBadRequest}
	errInvalidFormat             = awsapi.Error{Code: "InvalidFormat", Type: modelTypes + "InvalidFormatFault", Status: http.StatusBadRequest}
	errThrottling                = awsapi.Error{Code: "Throttling", Type: awsapi.GenericTypes + "ThrottlingException", Status: http.StatusBadRequest}
	errLimitExceeded             = awsapi.Error{Code: "LimitExceeded", Type: modelTypes + "LimitExceededFault", Status: http.StatusBadRequest}
	errNotFound                  = awsapi.Error{Code: "ResourceNotFound", Type: modelTypes + "ResourceNotFound", Status: http.StatusNotFound}
	errResourceNotFoundException = awsapi.Error{Code: "ResourceNotFoundException", Type: modelTypes + "ResourceNotFoundException", Status: http.StatusNotFound}
)

// appendError encodes e. As in AWS, ResourceNotFound is a 404 only for clients that use or emulate the Query protocol.
func appendError(r *awsapi.Request, buf []byte, e awsapi.Error) []byte {
	if e.Code == errNotFound.Code && !r.IsQuery() && string(r.HTTP.Request.Header.Peek("x-amzn-query-mode")) != "true" {
		r.HTTP.Response.SetStatusCode(http.StatusBadRequest)
	}
	return r.AppendError(buf, e)
}
