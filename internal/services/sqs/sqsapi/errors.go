package sqsapi

import (
	"cmp"
	"errors"
	"strings"

	"holdfast.internal/httpapi/awsquery"
	"holdfast.internal/httpapi/words"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/sqs"
)

const codeAccessDenied sqs.Code = "AccessDeniedException"

// errorShapes maps sqs.Error codes to API errors, following the SQS Smithy model. HTTP statuses also come from AWS
// recordings, because the SQS API reference wrongly lists 400 for some errors.
var errorShapes = map[sqs.Code]awsapi.Error{
	sqs.QueueDoesNotExist:            modeled("QueueDoesNotExist", "AWS.SimpleQueueService.NonExistentQueue", 400),
	sqs.QueueDeletedRecently:         modeled("QueueDeletedRecently", "AWS.SimpleQueueService.QueueDeletedRecently", 400),
	sqs.QueueNameExists:              modeled("QueueNameExists", "QueueAlreadyExists", 400),
	sqs.InvalidAttributeName:         modeled("InvalidAttributeName", "InvalidAttributeName", 400),
	sqs.InvalidAttributeValue:        modeled("InvalidAttributeValue", "InvalidAttributeValue", 400),
	sqs.InvalidMessageContents:       modeled("InvalidMessageContents", "InvalidMessageContents", 400),
	sqs.ReceiptHandleIsInvalid:       modeled("ReceiptHandleIsInvalid", "ReceiptHandleIsInvalid", 404),
	sqs.PurgeQueueInProgress:         modeled("PurgeQueueInProgress", "AWS.SimpleQueueService.PurgeQueueInProgress", 403),
	sqs.OverLimit:                    modeled("OverLimit", "OverLimit", 403),
	sqs.EmptyBatchRequest:            modeled("EmptyBatchRequest", "AWS.SimpleQueueService.EmptyBatchRequest", 400),
	sqs.TooManyEntriesInBatchRequest: modeled("TooManyEntriesInBatchRequest", "AWS.SimpleQueueService.TooManyEntriesInBatchRequest", 400),
	sqs.BatchEntryIdsNotDistinct:     modeled("BatchEntryIdsNotDistinct", "AWS.SimpleQueueService.BatchEntryIdsNotDistinct", 400),
	sqs.InvalidBatchEntryId:          modeled("InvalidBatchEntryId", "AWS.SimpleQueueService.InvalidBatchEntryId", 400),
	sqs.BatchRequestTooLong:          modeled("BatchRequestTooLong", "AWS.SimpleQueueService.BatchRequestTooLong", 400),
	sqs.UnsupportedOperation:         modeled("UnsupportedOperation", "AWS.SimpleQueueService.UnsupportedOperation", 400),
	sqs.ResourceNotFoundException:    modeled("ResourceNotFoundException", "ResourceNotFoundException", 404),
	sqs.RequestThrottled:             modeled("RequestThrottled", "RequestThrottled", 403),
	sqs.MissingParameter:             generic("MissingRequiredParameterException", "MissingParameter", 400),
	sqs.InvalidParameterValue:        generic("InvalidParameterValueException", "InvalidParameterValue", 400),
	codeAccessDenied:                 generic("AccessDeniedException", "AccessDenied", 403),
	sqs.InternalFailure:              generic("InternalFailure", "InternalFailure", 500),
}

var conditions = map[awsapi.Condition]awsapi.Error{
	awsapi.MalformedRequest: generic("SerializationException", "MalformedInput", 400),
	awsapi.OldSignature:     *modeled("InvalidSecurity", "InvalidSecurity", 403).With("All requests to this queue must use HTTPS and SigV4."),
	awsapi.Throttled:        errorShapes[sqs.RequestThrottled],
	awsapi.OverRate:         *errorShapes[sqs.RequestThrottled].With("The account has exceeded its request rate quota. Try again."),
	awsapi.Overloaded:       *errorShapes[sqs.RequestThrottled].With("The request was throttled because the cluster is overloaded or low on memory or disk space. Try again."),
	awsapi.Internal:         errorShapes[sqs.InternalFailure],
}

// errNoAction is the response to a Query request without an Action.
var errNoAction = awsapi.Error{Code: "InvalidAction", Status: 404}

func modeled(local, query string, status int) awsapi.Error {
	return awsapi.Error{Type: "com.amazonaws.sqs#" + local, Code: query, Status: status}
}

func generic(local, query string, status int) awsapi.Error {
	return awsapi.Error{Type: awsapi.GenericTypes + local, Code: query, Status: status}
}

// shapeOf returns the API error for a code, or InternalFailure if the code is not in errorShapes.
func shapeOf(code sqs.Code) awsapi.Error {
	return cmp.Or(errorShapes[code], errorShapes[sqs.InternalFailure])
}

func errorMessage(r *request, err awsapi.ServiceError) (string, bool) {
	e, ok := errors.AsType[*sqs.Error](err)
	if !ok {
		return "", false
	}
	switch e.Reason {
	case sqs.ReasonTooManyQueues:
		r.ObserveQuota(r.Caller.Account, "queues")
	case sqs.ReasonQueueFull, sqs.ReasonAccountFull:
		r.ObserveQuota(e.Args[0], "storage")
	case sqs.ReasonRedriveNotAllowed: // the cause may be another region's ARN in a stored RedriveAllowPolicy
		r.NoteSignedRegion()
	}
	var call words.Call
	if r.IsQuery() {
		call.Form = words.Query
	}
	if r.In != nil {
		call.Handle, _ = r.In.Text("ReceiptHandle")
	}
	code, message := call.Answer(e)
	if code == sqs.InvalidParameterValue || code == sqs.ResourceNotFoundException {
		message = r.ExplainRegion(message)
	}
	return message, true
}

func deny(r *request, d awsapi.Denial) error {
	if !r.Caller.Signed {
		return accessDenied(r)
	}
	return awsapi.AccessDenied.With(d.Message(strings.ToLower(d.Action)))
}

// accessDenied returns an access error that reveals nothing about another account's queues.
func accessDenied(r *request) *sqs.Error {
	return sqs.Refuse(codeAccessDenied, sqs.ReasonAccessDenied, r.BaseURL())
}

func appendError(r *request, buf []byte, e awsapi.Error) []byte {
	switch {
	case e == errNoAction:
		r.HTTP.SetContentType(awsquery.ContentType)
		return append(buf, "<UnknownOperationException/>"...)
	case r.IsQuery():
		return r.AppendQueryError(buf, e, true)
	}
	return awsapi.AppendJSONError(buf, e)
}
