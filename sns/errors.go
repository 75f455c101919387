package sns

import (
	"fmt"
	"strings"

	"holdfast.internal/internal/pure/jsonscan"
)

// Code names an error as it stands on the wire. snsapi knows its HTTP status.
type Code string

// The errors of the SNS API that State and the validators answer with (SNS API
// reference, "Common error types" and the errors of each action).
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

// OverLimit rejects a publish because of a storage quota. SNS has no such error, so this is that of SQS.
const OverLimit Code = "OverLimit"

// Error is a refusal: an answer to the client, not a fault of the broker. It is as much
// a part of the replicated outcome as a Result is, so it holds facts and no words.
type Error struct {
	Code    Code
	Reason  Reason
	Args    []string // names, numbers and values of the request
	Where   Where
	Bounded bool // Args end after MaxArg bytes each, as in all refusals of State
}

// Error shows the facts, for logs. Package httpapi/words has what clients read.
func (e *Error) Error() string { return fmt.Sprintf("%s: %s %q", e.Code, e.Reason, e.Args) }

// ErrorCode returns the Code.
func (e *Error) ErrorCode() string { return string(e.Code) }

// Refuse makes a refusal. Arguments are strings and integers.
func Refuse(code Code, reason Reason, args ...any) *Error {
	e := &Error{Code: code, Reason: reason}
	for _, arg := range args {
		e.Args = append(e.Args, fmt.Sprint(arg))
	}
	return e
}

// Invalid is Refuse with the most common code.
func Invalid(reason Reason, args ...any) *Error { return Refuse(InvalidParameter, reason, args...) }

// Where places a fault in its request.
type Where struct {
	Attributes   bool          // in the map of attributes of a CreateTopic or Subscribe
	Document     AttributeName // whose JSON text Line and Column are in
	Line, Column int           // from 1; 0 where AWS does not tell them
}

// InAttributes is the same refusal of a member of a map of attributes.
func (e *Error) InAttributes() *Error {
	placed := *e
	placed.Where.Attributes = true
	return &placed
}

// at is the same refusal at an offset in the text of a document.
func (e *Error) at(document AttributeName, text string, offset int) *Error {
	placed := *e
	placed.Where.Document = document
	placed.Where.Line, placed.Where.Column = jsonscan.Position(text, offset)
	return &placed
}

// syntaxError is the error of a document that is not JSON.
func syntaxError(e *jsonscan.Error, document AttributeName, text string) *Error {
	return Invalid(Reason(e.Reason), e.Args...).at(document, text, e.Offset)
}

// MaxArg bounds each argument of a refusal of State, in bytes. It may repeat a value of
// the command, and sessions keep it.
const MaxArg = 4096

// bounded cuts off the end of arguments that are too long. Nil stays nil.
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

// NoSuchTopic answers what needs a topic that is not there.
func NoSuchTopic() *Error { return Refuse(NotFound, ReasonNoSuchTopic) }

// NoSuchSubscription answers what needs a subscription that is not there.
func NoSuchSubscription() *Error {
	return Refuse(NotFound, ReasonNoSuchSubscription)
}

// noSuchResource is NoSuchTopic in the actions about tags.
func noSuchResource() *Error {
	return Refuse(ResourceNotFound, ReasonNoSuchResource)
}

func damagedTopic() *Error {
	return Refuse(InternalError, ReasonTopicDamaged)
}

func throttled() *Error { return Refuse(Throttling, ReasonThrottled) }
