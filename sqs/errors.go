package sqs

import "fmt"

// Code is the name of an error in the AWS model of SQS, which is the local name of the JSON protocol's __type. Package
// sqsapi maps it to a Query protocol code and an HTTP status.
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
	// InternalFailure is returned for a command that panicked. The queue is then marked as damaged, and every later
	// call on it returns this error too, except DeleteQueue and read-only calls.
	InternalFailure Code = "InternalFailure"
)

// Failure reasons of move tasks. No API call returns these as errors.
const (
	// CouldNotDetermineMessageSource means that the task has no destination and a message has no source queue.
	CouldNotDetermineMessageSource Code = "CouldNotDetermineMessageSource"
	// MoveTaskTimedOut means that the task did not finish within MaxMoveTaskTime.
	MoveTaskTimedOut Code = "MoveTaskTimedOut"
	// MessagesCameBack means that StartCarefulMoveTask.StopOnReturn redriven messages were dead-lettered again.
	MessagesCameBack Code = "MessagesCameBack"
)

// Error is an error response to the client, not a fault in the broker. Like a Result, it is part of the replicated
// outcome of a command, so it holds structured data rather than message text.
type Error struct {
	Code   Code
	Reason Reason
	Args   []string // names, numbers and request values to insert into the error text
}

// Error formats the fields for logs. The text that clients see is in package httpapi/words.
func (e *Error) Error() string { return fmt.Sprintf("%s: %s %q", e.Code, e.Reason, e.Args) }

// ErrorCode returns the Code.
func (e *Error) ErrorCode() string { return string(e.Code) }

// Refuse returns a new Error. The arguments must be strings or integers.
func Refuse(code Code, reason Reason, args ...any) *Error {
	e := &Error{Code: code, Reason: reason}
	for _, arg := range args {
		e.Args = append(e.Args, boundArg(fmt.Sprint(arg)))
	}
	return e
}

// Invalid returns a new Error with the most common code, InvalidParameterValue.
func Invalid(reason Reason, args ...any) *Error {
	return Refuse(InvalidParameterValue, reason, args...)
}

// argEnd is the number of bytes kept from each end of a long error argument. No response shows more than that.
const argEnd = 4096

// boundArg cuts the middle out of a long argument, because errors are stored in sessions.
func boundArg(arg string) string {
	if len(arg) <= 2*argEnd {
		return arg
	}
	return arg[:argEnd] + arg[len(arg)-argEnd:]
}
