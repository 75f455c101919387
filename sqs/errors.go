package sqs

import "fmt"

// Code names an error as the AWS model of SQS does: the local name of the JSON
// protocol's __type. sqsapi knows its Query code and HTTP status.
type Code string

// The errors of the SQS API (SQS API reference, "Common errors" and the errors of each action).
const (
	QueueDoesNotExist            Code = "QueueDoesNotExist"
	QueueDeletedRecently         Code = "QueueDeletedRecently"
	QueueNameExists              Code = "QueueNameExists"
	InvalidAttributeName         Code = "InvalidAttributeName"
	InvalidAttributeValue        Code = "InvalidAttributeValue"
	InvalidMessageContents       Code = "InvalidMessageContents"
	ReceiptHandleIsInvalid       Code = "ReceiptHandleIsInvalid"
	PurgeQueueInProgress         Code = "PurgeQueueInProgress"
	OverLimit                    Code = "OverLimit"
	EmptyBatchRequest            Code = "EmptyBatchRequest"
	TooManyEntriesInBatchRequest Code = "TooManyEntriesInBatchRequest"
	BatchEntryIdsNotDistinct     Code = "BatchEntryIdsNotDistinct"
	InvalidBatchEntryId          Code = "InvalidBatchEntryId" //nolint:revive // AWS spells it so
	BatchRequestTooLong          Code = "BatchRequestTooLong"
	UnsupportedOperation         Code = "UnsupportedOperation"
	ResourceNotFoundException    Code = "ResourceNotFoundException"
	RequestThrottled             Code = "RequestThrottled"
	MissingParameter             Code = "MissingRequiredParameterException"
	InvalidParameterValue        Code = "InvalidParameterValueException"
	// InternalFailure answers a command that has panicked, and then every call on the
	// queue, which is damaged, but for DeleteQueue and those that only look at it.
	InternalFailure Code = "InternalFailure"
)

// The reasons of failed move tasks that are no errors of calls.
const (
	// CouldNotDetermineMessageSource says that a message has no queue that it
	// came from as a dead letter, and the task has no destination.
	CouldNotDetermineMessageSource Code = "CouldNotDetermineMessageSource"
	// MoveTaskTimedOut says that the task has not ended in MaxMoveTaskTime.
	MoveTaskTimedOut Code = "MoveTaskTimedOut"
	// MessagesCameBack says that StartCarefulMoveTask.StopOnReturn was reached.
	MessagesCameBack Code = "MessagesCameBack"
)

// Error is a refusal: an answer to the client, not a fault of the broker. It is as much
// a part of the replicated outcome as a Result is, so it holds facts and no words.
type Error struct {
	Code   Code
	Reason Reason
	Args   []string // names, numbers and values of the request
}

// Error shows the facts, for logs. Package httpapi/words has what clients read.
func (e *Error) Error() string { return fmt.Sprintf("%s: %s %q", e.Code, e.Reason, e.Args) }

// ErrorCode returns the Code.
func (e *Error) ErrorCode() string { return string(e.Code) }

// Refuse makes a refusal. Arguments are strings and integers.
func Refuse(code Code, reason Reason, args ...any) *Error {
	e := &Error{Code: code, Reason: reason}
	for _, arg := range args {
		e.Args = append(e.Args, boundArg(fmt.Sprint(arg)))
	}
	return e
}

// Invalid is Refuse with the most common code.
func Invalid(reason Reason, args ...any) *Error {
	return Refuse(InvalidParameterValue, reason, args...)
}

// argEnd is how many bytes of each end of an argument are kept: no answer shows more.
const argEnd = 4096

// boundArg cuts the middle out of a long argument, for sessions keep refusals.
func boundArg(arg string) string {
	if len(arg) <= 2*argEnd {
		return arg
	}
	return arg[:argEnd] + arg[len(arg)-argEnd:]
}
