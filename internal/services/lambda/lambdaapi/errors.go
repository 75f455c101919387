package lambdaapi

import (
	"errors"
	"fmt"
	"net/http"

	"holdfast.internal/httpapi/awsjson"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/services/lambda"
)

var (
	errValidation       = awsapi.Error{Code: "ValidationException", Status: http.StatusBadRequest}
	errInvalidParameter = awsapi.Error{Code: "InvalidParameterValueException", Status: http.StatusBadRequest}
	errNotFound         = awsapi.Error{Code: "ResourceNotFoundException", Status: http.StatusNotFound}
	errInUse            = awsapi.Error{Code: "ResourceInUseException", Status: http.StatusBadRequest}
	errConflict         = awsapi.Error{Code: "ResourceConflictException", Status: http.StatusConflict}
	errPrecondition     = awsapi.Error{Code: "PreconditionFailedException", Status: http.StatusPreconditionFailed}
	errPolicyLength     = awsapi.Error{Code: "PolicyLengthExceededException", Status: http.StatusBadRequest}
	errAccessDenied     = awsapi.Error{Code: "AccessDeniedException", Status: http.StatusForbidden}
	errTooManyRequests  = awsapi.Error{Code: "TooManyRequestsException", Status: http.StatusTooManyRequests}
	errService          = awsapi.Error{Code: "ServiceException", Status: http.StatusInternalServerError}
)

// conditions maps the errors that all services share to Lambda's error codes.
var conditions = map[awsapi.Condition]awsapi.Error{
	awsapi.AccessDenied:        errAccessDenied,
	awsapi.Unsigned:            {Code: "MissingAuthenticationTokenException", Status: http.StatusForbidden},
	awsapi.IncompleteSignature: {Code: "IncompleteSignatureException", Status: http.StatusBadRequest},
	awsapi.InvalidSignature:    {Code: "InvalidSignatureException", Status: http.StatusForbidden},
	awsapi.UnknownKey:          {Code: "UnrecognizedClientException", Status: http.StatusForbidden},
	awsapi.ExpiredToken:        {Code: "ExpiredTokenException", Status: http.StatusForbidden},
	awsapi.MalformedRequest:    {Code: "InvalidRequestContentException", Status: http.StatusBadRequest},
	awsapi.UnknownOperation: {
		Code: "InvalidRequestContentException", Status: http.StatusBadRequest,
		Message: "Holdfast does not support this Lambda action. " + noCode,
	},
	awsapi.UnsupportedMedia: {Code: "UnsupportedMediaTypeException", Status: http.StatusUnsupportedMediaType},
	awsapi.TooLarge:         {Code: "RequestTooLargeException", Status: http.StatusRequestEntityTooLarge},
	awsapi.Throttled:        errTooManyRequests,
	awsapi.OverRate:         errTooManyRequests,
	awsapi.Overloaded:       errTooManyRequests,
	awsapi.Internal:         errService,
}

func errorOfCode(code string) awsapi.Error {
	switch code {
	case lambda.NotFound:
		return errNotFound
	case lambda.InUse:
		return errInUse
	case lambda.TooManyMappings, lambda.TooManyTags, lambda.TooManyFunctions:
		return errInvalidParameter
	case lambda.FunctionExists:
		return errConflict
	}
	return errService
}

// errorMessage returns the message for a state machine error. lambda.Conflict is handled by explainConflict.
func errorMessage(r *awsapi.Request, err awsapi.ServiceError) (string, bool) {
	switch err.ErrorCode() {
	case lambda.NotFound:
		return "The resource you requested does not exist.", true
	case lambda.InUse:
		return "Cannot change the event source mapping because it is in use.", true
	case lambda.TooManyMappings:
		return fmt.Sprintf("The cluster has reached its limit of %d event source mappings.", lambda.MaxMappings), true
	case lambda.TooManyFunctions:
		return fmt.Sprintf("The cluster has reached its limit of %d functions. Delete functions that are no longer needed.", lambda.MaxFunctions), true
	case lambda.FunctionExists:
		return functionExists + refOf(r).Name, true
	case lambda.TooManyTags:
		if callOf(r).function != nil {
			return fmt.Sprintf("A function can have at most %d tags.", lambda.MaxTags), true
		}
		return fmt.Sprintf("An event source mapping can have at most %d tags.", lambda.MaxTags), true
	}
	return "", false
}

// functionExists begins AWS's message for lambda.FunctionExists, including its grammar.
const functionExists = "Function already exist: "

func hasCode(err error, code string) bool {
	e, ok := errors.AsType[*lambda.Error](err)
	return ok && e.Code == code
}

// explainConflict converts lambda.Conflict to AWS's error, including its odd spacing. Other errors pass through.
func explainConflict(err error, queueARN, function string) error {
	if e, ok := errors.AsType[*lambda.Error](err); ok && e.Code == lambda.Conflict {
		return errConflict.With(`An event source mapping with SQS arn (" ` + queueARN + ` ") and function (" ` + function +
			` ") already exists. Please update or delete the existing mapping with UUID ` + e.UUID)
	}
	return err
}

// appendError appends the JSON error body. As in AWS's API model, its member names vary by error.
func appendError(r *awsapi.Request, buf []byte, e awsapi.Error) []byte {
	r.HTTP.Response.Header.Set("x-amzn-ErrorType", e.Code)
	start := `{"Type":"User","message":`
	switch {
	case e.Status >= http.StatusInternalServerError:
		start = `{"Type":"Service","Message":`
	case e.Code == errNotFound.Code, e.Code == errInUse.Code:
		start = `{"Type":"User","Message":`
	case e.Code == errAccessDenied.Code:
		start = `{"Message":`
	case e.Code == errValidation.Code:
		start = `{"message":`
	}
	return append(awsjson.AppendString(append(buf, start...), e.Message), '}')
}
