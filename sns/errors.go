package sns

import (
	"fmt"
	"strings"

	"holdfast.internal/internal/pure/jsonscan"
)

// Code is an error code as it appears on the wire. Package snsapi maps it to an HTTP status.
type Code string

// The SNS error codes that State and the validators return (SNS API reference, "Common error types" and the errors of
// each action).
const (
	InvalidParameter             Code = "InvalidParameter"
	ParameterValueInvalid        Code = "ParameterValueInvalid"
	ValidationError              Code = "ValidationError"
	NotFound                     Code = "NotFound"
	ResourceNotFound             Code = "ResourceNotFound"
	AuthorizationError           Code = "AuthorizationError"
	InternalError                Code = "InternalError"
	Throttling                   Code = "Throttling"
	FilterPolicyLimitExceeded    Code = "FilterPolicyLimitExceeded"
	SubscriptionLimitExceeded    Code = "SubscriptionLimitExceeded"
	TopicLimitExceeded           Code = "TopicLimitExceeded"
	ReplayLimitExceeded          Code = "ReplayLimitExceeded"
	InvalidState                 Code = "InvalidState"
	TagLimitExceeded             Code = "TagLimitExceeded"
	BatchEntryIDsNotDistinct     Code = "BatchEntryIdsNotDistinct"
	BatchRequestTooLong          Code = "BatchRequestTooLong"
	EmptyBatchRequest            Code = "EmptyBatchRequest"
	InvalidBatchEntryID          Code = "InvalidBatchEntryId"
	TooManyEntriesInBatchRequest Code = "TooManyEntriesInBatchRequest"
)

// OverLimit rejects a publish because of a storage quota. SNS has no such error, so the code is borrowed from SQS.
const OverLimit Code = "OverLimit"

// Error is an error response to the client, not a fault of the broker. Like a Result, it is part of the replicated
// outcome, so it holds structured data instead of a message text.
type Error struct {
	Code    Code
	Reason  Reason
	Args    []string // names, numbers and values from the request
	Where   Where
	Bounded bool // each of Args is truncated to MaxArg bytes, as in all errors from State
}

// Error formats the error for logs. Package httpapi/words has the texts that clients see.
func (e *Error) Error() string { return fmt.Sprintf("%s: %s %q", e.Code, e.Reason, e.Args) }

// ErrorCode returns the Code.
func (e *Error) ErrorCode() string { return string(e.Code) }

// Refuse returns a new Error. The arguments must be strings or integers.
func Refuse(code Code, reason Reason, args ...any) *Error {
	e := &Error{Code: code, Reason: reason}
	for _, arg := range args {
		e.Args = append(e.Args, fmt.Sprint(arg))
	}
	return e
}

// Invalid returns a new Error with the code InvalidParameter.
func Invalid(reason Reason, args ...any) *Error { return Refuse(InvalidParameter, reason, args...) }

// Where locates an error within its request.
type Where struct {
	Attributes   bool          // the error is in the attribute map of a CreateTopic or Subscribe
	Document     AttributeName // the attribute whose JSON text Line and Column refer to
	Line, Column int           // 1-based; 0 if AWS reports no position for this error
}

// InAttributes returns a copy of e that is marked as an error in the request's attribute map.
func (e *Error) InAttributes() *Error {
	placed := *e
	placed.Where.Attributes = true
	return &placed
}

// at returns a copy of e with the line and column of an offset in the text of a JSON attribute.
func (e *Error) at(document AttributeName, text string, offset int) *Error {
	placed := *e
	placed.Where.Document = document
	placed.Where.Line, placed.Where.Column = jsonscan.Position(text, offset)
	return &placed
}

// syntaxError returns the error for an attribute that is not valid JSON.
func syntaxError(e *jsonscan.Error, document AttributeName, text string) *Error {
	return Invalid(Reason(e.Reason), e.Args...).at(document, text, e.Offset)
}

// MaxArg is the maximum length in bytes of each argument of an error from State. The limit is needed because an
// argument may echo a value from the command, and sessions cache errors.
const MaxArg = 4096

// bounded returns a copy of e with each argument truncated to MaxArg bytes, or nil if e is nil.
func (e *Error) bounded() *Error {
	if e == nil {
		return nil
	}
	short := *e
	short.Args, short.Bounded = nil, true
	for _, arg := range e.Args {
		short.Args = append(short.Args, strings.Clone(arg[:min(len(arg), MaxArg)]))
	}
	return &short
}

// NoSuchTopic returns the error for a topic that does not exist.
func NoSuchTopic() *Error { return Refuse(NotFound, ReasonNoSuchTopic) }

// NoSuchSubscription returns the error for a subscription that does not exist.
func NoSuchSubscription() *Error {
	return Refuse(NotFound, ReasonNoSuchSubscription)
}

// noSuchResource returns the error that the tagging actions use instead of NoSuchTopic.
func noSuchResource() *Error {
	return Refuse(ResourceNotFound, ReasonNoSuchResource)
}

func damagedTopic() *Error {
	return Refuse(InternalError, ReasonTopicDamaged)
}

func throttled() *Error { return Refuse(Throttling, ReasonThrottled) }
