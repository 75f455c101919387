package awsapi

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi/awsquery"
	"holdfast.internal/internal/httpapi/awsclient"
	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/raftfsm"
)

// ServiceError is a rejection in a service's own terms: an *sqs.Error, *sns.Error or *iam.Error, for example.
type ServiceError interface {
	error
	ErrorCode() string
}

// Error is an API error as it is sent to the client.
type Error struct {
	Code    string // error code for the Query protocol, the x-amzn-query-error header and the audit log
	Type    string // the __type of the JSON protocol, if that differs from Code
	Status  int
	Message string
	Atomic  bool // nothing was changed, even though the Status may be 500
}

func (e *Error) Error() string { return e.Code + ": " + e.Message }

// With returns a copy of the error with the given message.
func (e Error) With(message string) *Error {
	e.Message = message
	return &e
}

// Condition is an error that can occur in every service. Each service may map it to its own error code.
type Condition uint8

// The error conditions common to all services.
const (
	AccessDenied Condition = iota
	Unsigned
	IncompleteSignature
	InvalidSignature
	UnknownKey
	ExpiredToken
	OldSignature
	MalformedRequest
	UnknownOperation
	UnsupportedMedia
	TooLarge
	Timeout
	Throttled  // a limit of this node was reached
	OverRate   // the account exceeded its request rate
	Overloaded // the cluster is overloaded
	Unavailable
	OutcomeUnknown
	Internal
)

// GenericTypes is the prefix of Error.Type for errors that are not in a service's API model.
const GenericTypes = "com.amazon.coral.service#"

// Values of the x-holdfast-outcome header, which reports whether a failed request was applied. If the header is absent,
// the error code implies the outcome.
const (
	notApplied = "not-applied"
	unknown    = "unknown"
)

// conditions maps each Condition to the default error that AWS APIs return for it.
var conditions = [...]struct {
	code, localType  string
	status           int
	outcome, message string
}{
	AccessDenied:        {"AccessDenied", "AccessDeniedException", 403, "", ""},
	Unsigned:            {"MissingAuthenticationToken", "MissingAuthenticationTokenException", 403, "", "Request is missing Authentication Token"},
	IncompleteSignature: {"IncompleteSignature", "IncompleteSignatureException", 400, "", ""},
	InvalidSignature:    {"SignatureDoesNotMatch", "InvalidSignatureException", 403, "", ""},
	UnknownKey:          {"InvalidClientTokenId", "UnrecognizedClientException", 403, "", "The security token included in the request is invalid."},
	ExpiredToken:        {"ExpiredToken", "ExpiredTokenException", 403, "", "The security token included in the request is expired"},
	OldSignature:        {"InvalidSecurity", "InvalidSecurity", 403, "", "Requests must be signed with SigV4."},
	MalformedRequest:    {"MalformedQueryString", "SerializationException", 400, "", ""},
	UnknownOperation:    {"InvalidAction", "UnknownOperationException", 400, "", ""},
	UnsupportedMedia:    {"UnsupportedMediaType", "UnsupportedMediaTypeException", 415, "", "Content-Encoding is not supported."},
	TooLarge:            {"RequestEntityTooLarge", "RequestEntityTooLargeException", 413, "", ""},
	Timeout:             {"RequestTimeout", "RequestTimeout", 408, notApplied, "The server timed out waiting for the request."},
	Throttled:           {"Throttling", "ThrottlingException", 400, notApplied, ""},
	OverRate:            {"Throttling", "ThrottlingException", 400, notApplied, "Rate exceeded"},
	Overloaded:          {"Throttling", "ThrottlingException", 400, notApplied, "Rate exceeded: the cluster is overloaded or low on memory or disk space."},
	Unavailable:         {"ServiceUnavailable", "ServiceUnavailableException", 503, notApplied, "No leader is available, so the request was not applied. Try again."},
	OutcomeUnknown:      {"ServiceUnavailable", "ServiceUnavailableException", 503, unknown, "The outcome of the request is unknown. It may or may not have been applied."},
	Internal:            {"InternalError", "InternalFailure", 500, unknown, "The request failed because of an unknown error."},
}

// With returns the condition as an error. If message is empty, the service's default message is used.
func (c Condition) With(message string) error { return conditionError{c, message} }

// Malformed returns the error for a request that cannot be parsed. The text of err is sent to the client.
func Malformed(err error) error { return MalformedRequest.With(err.Error()) }

type conditionError struct {
	condition Condition
	message   string
}

func (e conditionError) Error() string { return cmp.Or(e.message, conditions[e.condition].code) }

// Is lets the cluster recognize throttling in an error that passes through it.
func (e conditionError) Is(target error) bool {
	return e.condition == Throttled && target == cluster.ErrOverloaded
}

// conditionOf maps the errors of the cluster to conditions. It reports false for an unexpected error.
func conditionOf(err error) (conditionError, bool) {
	if e, ok := errors.AsType[conditionError](err); ok {
		return e, true
	}
	if e, ok := errors.AsType[usage.ShareError](err); ok {
		return conditionError{Overloaded, e.Error()}, true
	}
	switch {
	case errors.Is(err, cluster.ErrNoLeader) && errors.Is(err, raftfsm.ErrNotInForce):
		return conditionError{Unavailable, awsclient.OlderState}, true
	case errors.Is(err, cluster.ErrSuperseded):
		return conditionError{Unavailable, "This cluster was superseded in a failover, so the request was not applied. Send it to the new cluster."}, true
	case errors.Is(err, cluster.ErrNoLeader):
		return conditionError{condition: Unavailable}, true
	case errors.Is(err, cluster.ErrOverloaded):
		return conditionError{condition: Overloaded}, true
	case errors.Is(err, cluster.ErrOutcomeUnknown), errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
		return conditionError{condition: OutcomeUnknown}, true
	}
	return conditionError{condition: Internal}, false
}

// errorOf returns the service's error for a condition.
func (s *Service) errorOf(c Condition) Error {
	common := &conditions[c]
	e := cmp.Or(s.Conditions[c], Error{Code: common.code, Type: GenericTypes + common.localType, Status: common.status})
	e.Message = cmp.Or(e.Message, common.message)
	return e
}

// wireError converts err to the API error and x-holdfast-outcome value for the client. It logs unexpected errors.
func (r *Request) wireError(err error) (e Error, outcome string) {
	if rejection, ok := errors.AsType[ServiceError](err); ok && r.Service.Message != nil {
		if message, ok := r.Service.Message(r, rejection); ok {
			err = r.Service.Code(rejection.ErrorCode()).With(message)
		}
	}
	if e, ok := errors.AsType[*Error](err); ok {
		if e.Status >= 500 && !e.Atomic { // a command that has panicked may be half done
			outcome = unknown
		}
		return *e, outcome
	}
	c, expected := conditionOf(err)
	e = r.Service.errorOf(c.condition)
	e.Message = cmp.Or(c.message, e.Message)
	switch {
	case !expected:
		r.Config.Logger.Error("request failed", "action", r.Action.Name, "err", err)
	case c.condition == OverRate:
		r.ObserveQuota(r.Caller.Account, "rate")
	case c.condition == InvalidSignature:
		e.Message = r.ExplainRegion(e.Message)
	}
	return e, conditions[c.condition].outcome
}

// EntryError converts err to the API error for individual batch entries. It is used when the request has already had an
// effect, and so must not be restarted.
func (r *Request) EntryError(err error) Error {
	if errors.Is(err, raftfsm.ErrOutdated) {
		err = Overloaded.With("Permissions changed during the request. Try again.")
	}
	e, _ := r.wireError(err)
	return e
}

// fail writes err as the response, discarding any output written so far.
func (r *Request) fail(err error) {
	if service := r.unsupportedService(); service != "" {
		r.failUnsupported(service)
		return
	}
	e, outcome := r.wireError(err)
	r.trail = trail{code: e.Code, message: e.Message}
	e.Message = Bounded(e.Message)
	response, buf := &r.HTTP.Response, r.dropResponse()
	response.SetStatusCode(e.Status)
	if r.Service.QueryCompatible && !r.IsQuery() {
		response.Header.Set("x-amzn-query-error", e.Code+";"+awsquery.Party(e.Status < 500))
	}
	if outcome != "" {
		response.Header.Set("x-holdfast-outcome", outcome)
	}
	appendError := (*Request).AppendError
	if r.Service.AppendError != nil {
		appendError = r.Service.AppendError
	}
	setBody(response, appendError(r, buf, e))
}

// AppendError appends the usual error document of the request's protocol.
func (r *Request) AppendError(buf []byte, e Error) []byte {
	switch {
	case r.IsQuery():
		return r.AppendQueryError(buf, e, false)
	case r.Format == rpcCBOR{}:
		return appendCBORError(buf, e)
	}
	return AppendJSONError(buf, e)
}

// maxErrorText is the maximum length of an error message in bytes. Many messages quote input of any length.
const maxErrorText = 4096

// Bounded shortens text to maxErrorText by cutting out the middle, because error messages put their explanation before
// or after the quoted value.
func Bounded(text string) string {
	const behind = maxErrorText / 4
	if len(text) <= maxErrorText {
		return text
	}
	const ellipsis = "…"
	head, tail := text[:maxErrorText-behind-len(ellipsis)], text[len(text)-behind:]
	return strings.ToValidUTF8(head, "") + ellipsis + strings.ToValidUTF8(tail, "")
}
