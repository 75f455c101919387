package httpapi

import (
	"context"
	"errors"
	"strings"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi/words"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// The errors of the protocols themselves, beside those of sqs.
const (
	codeAccessDenied       sqs.Code = "AccessDeniedException"
	codeSerialization      sqs.Code = "SerializationException"
	codeUnknownOperation   sqs.Code = "UnknownOperationException"
	codeServiceUnavailable sqs.Code = "ServiceUnavailableException"
	codeRequestTimeout     sqs.Code = "RequestTimeout"
	codeTooLarge           sqs.Code = "RequestEntityTooLargeException"
	codeUnsupportedMedia   sqs.Code = "UnsupportedMediaTypeException"

	codeIncompleteSignature sqs.Code = "IncompleteSignatureException"
	codeInvalidSignature    sqs.Code = "InvalidSignatureException"
	codeUnrecognizedClient  sqs.Code = "UnrecognizedClientException"
	codeInvalidSecurity     sqs.Code = "InvalidSecurity"
)

const (
	modeledShapes = "com.amazonaws.sqs#"
	genericShapes = "com.amazon.coral.service#"
)

// errorShape is how a code is said in both protocols.
type errorShape struct {
	kind   string // the JSON protocol's __type
	query  string // the Query protocol's Code, also in x-amzn-query-error
	status int
}

// errorShapes has every code that is answered (Smithy model of SQS; status codes
// also from recordings: the SQS API reference says 400 for some that are not).
var errorShapes = map[sqs.Code]errorShape{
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
	sqs.InternalFailure:              generic("InternalFailure", "InternalFailure", 500),
	codeAccessDenied:                 generic("AccessDeniedException", "AccessDenied", 403),
	codeSerialization:                generic("SerializationException", "MalformedInput", 400),
	codeUnknownOperation:             generic("UnknownOperationException", "InvalidAction", 400),
	codeServiceUnavailable:           generic("ServiceUnavailableException", "ServiceUnavailable", 503),
	codeRequestTimeout:               generic("RequestTimeout", "RequestTimeout", 408),
	codeTooLarge:                     generic("RequestEntityTooLargeException", "RequestEntityTooLarge", 413),
	codeUnsupportedMedia:             generic("UnsupportedMediaTypeException", "UnsupportedMediaType", 415),
	codeIncompleteSignature:          generic("IncompleteSignatureException", "IncompleteSignature", 400),
	codeInvalidSignature:             generic("InvalidSignatureException", "SignatureDoesNotMatch", 403),
	codeUnrecognizedClient:           generic("UnrecognizedClientException", "InvalidClientTokenId", 403),
	codeInvalidSecurity:              modeled("InvalidSecurity", "InvalidSecurity", 403),
}

func modeled(local, query string, status int) errorShape {
	return errorShape{modeledShapes + local, query, status}
}

func generic(local, query string, status int) errorShape {
	return errorShape{genericShapes + local, query, status}
}

// shapeOf returns the shape of a code; of one that is not in the table, that
// of InternalFailure.
func shapeOf(code sqs.Code) errorShape {
	if shape, ok := errorShapes[code]; ok {
		return shape
	}
	return errorShapes[sqs.InternalFailure]
}

// outcome says in a header whether a request that did not succeed was carried
// out.
type outcome string

const (
	outcomeDecided    outcome = "" // a 4xx: the answer says it
	outcomeNotApplied outcome = "not-applied"
	outcomeUnknown    outcome = "unknown"
)

// sqsWireError is an error as the client of SQS reads it. The refusals of the service
// get their text from package words; those of HTTP and of the protocols, which SNS
// shares, are made with theirs.
type sqsWireError struct {
	Code    sqs.Code
	Message string
}

func (e *sqsWireError) Error() string { return string(e.Code) + ": " + e.Message }

// answerTo returns what the client is told about err, and whether err is a
// fault that the log must have.
func answerTo(err error, call words.Call) (answer *sqsWireError, done outcome, fault bool) {
	if refusal, ok := errors.AsType[*sqs.Error](err); ok {
		code, message := call.Answer(refusal)
		err = &sqsWireError{Code: code, Message: message}
	}
	if why, ok := errors.AsType[notServedError](err); ok {
		return unavailable(string(why)), outcomeNotApplied, false
	}
	if why, ok := errors.AsType[throttledError](err); ok {
		return &sqsWireError{Code: sqs.RequestThrottled, Message: string(why)}, outcomeNotApplied, false
	}
	switch {
	case errors.As(err, &answer):
		if shapeOf(answer.Code).status >= 500 { // a command that has panicked may be half done
			return answer, outcomeUnknown, false
		}
		return answer, outcomeDecided, false
	case errors.Is(err, cluster.ErrNoLeader):
		return unavailable(notAppliedText(err)), outcomeNotApplied, false
	case errors.Is(err, errOverRate):
		return &sqsWireError{Code: sqs.RequestThrottled, Message: "The account has exceeded its request rate quota. Try again."}, outcomeNotApplied, false
	case errors.Is(err, cluster.ErrOverloaded):
		return &sqsWireError{Code: sqs.RequestThrottled, Message: "The request was throttled because the cluster is overloaded or low on memory or disk space. Try again."}, outcomeNotApplied, false
	case errors.Is(err, cluster.ErrOutcomeUnknown), errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
		return unavailable(outcomeUnknownText), outcomeUnknown, false
	}
	return &sqsWireError{Code: sqs.InternalFailure, Message: unknownError}, outcomeUnknown, !errors.Is(err, errPanicked)
}

// maxErrorText is the longest text of an error, in bytes. Many repeat what was
// wrong in the request, however long that is.
const maxErrorText = 4096

// bounded cuts the middle out of a text that is too long: what is wrong with a
// value is said before or behind it.
func bounded(text string) string {
	const behind = maxErrorText / 4
	if len(text) <= maxErrorText {
		return text
	}
	const ellipsis = "…"
	head, tail := text[:maxErrorText-behind-len(ellipsis)], text[len(text)-behind:]
	return strings.ToValidUTF8(head, "") + ellipsis + strings.ToValidUTF8(tail, "")
}

// unknownError is what clients are told of faults.
const unknownError = "The request failed because of an unknown error."

// Messages that SQS and SNS share.
const (
	noLeaderText       = "No leader is available, so the request was not applied. Try again."
	outcomeUnknownText = "The outcome of the request is unknown. It may or may not have been applied."
)

// notAppliedText is the message for an error that matches cluster.ErrNoLeader.
func notAppliedText(err error) string {
	if errors.Is(err, raftfsm.ErrNotInForce) {
		return "The request needs a newer state version, so it was not applied. Try again once all nodes are upgraded."
	}
	return noLeaderText
}

// errPanicked stands for a panic, which the log has already.
var errPanicked = errors.New("request panicked")

// notServedError tells a client why this node has not begun its request, which another one may serve.
type notServedError string

func (e notServedError) Error() string { return string(e) }

func unavailable(message string) *sqsWireError {
	return &sqsWireError{Code: codeServiceUnavailable, Message: message}
}

// malformed is the answer to a request that cannot be read; err's text is for
// the client.
func malformed(err error) *sqsWireError {
	return &sqsWireError{Code: codeSerialization, Message: err.Error()}
}

// accessDenied refuses to tell an account about the queues of another.
func (r *request) accessDenied() *sqs.Error {
	return sqs.Refuse(codeAccessDenied, sqs.ReasonAccessDenied, r.baseURL())
}
