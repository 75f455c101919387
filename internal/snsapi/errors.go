package httpapi

import (
	"context"
	"errors"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi/awsquery"
	"holdfast.internal/httpapi/words"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// The errors of the protocol itself, and of the service as a whole, beside those
// of sns.
const (
	snsAccessDenied       sns.Code = "AccessDenied"
	snsInvalidAction      sns.Code = "InvalidAction"
	snsMissingAction      sns.Code = "MissingAction"
	snsMissingToken       sns.Code = "MissingAuthenticationToken"
	snsMalformedQuery     sns.Code = "MalformedQueryString"
	snsServiceUnavailable sns.Code = "ServiceUnavailable"
	snsRequestTimeout     sns.Code = "RequestTimeout"
	snsTooLarge           sns.Code = "RequestEntityTooLarge"
	snsUnsupportedMedia   sns.Code = "UnsupportedMediaType"

	snsIncompleteSignature sns.Code = "IncompleteSignature"
	snsInvalidSignature    sns.Code = "SignatureDoesNotMatch"
	snsUnrecognizedClient  sns.Code = "InvalidClientTokenId"
	snsInvalidSecurity     sns.Code = "InvalidSecurity"
)

// unreadableCodes are the codes for requests that could not be read or verified, where they
// are not MalformedQueryString.
var unreadableCodes = map[sqs.Code]sns.Code{
	codeRequestTimeout:   snsRequestTimeout,
	codeTooLarge:         snsTooLarge,
	codeUnsupportedMedia: snsUnsupportedMedia,
	sqs.RequestThrottled: sns.Throttling,

	codeIncompleteSignature: snsIncompleteSignature,
	codeInvalidSignature:    snsInvalidSignature,
	codeUnrecognizedClient:  snsUnrecognizedClient,
	codeInvalidSecurity:     snsInvalidSecurity,
}

// snsStatuses has the codes whose HTTP status is not 400 (SNS API reference, the
// errors of each action).
var snsStatuses = map[sns.Code]int{
	sns.NotFound:                  404,
	sns.ResourceNotFound:          404,
	sns.AuthorizationError:        403,
	sns.SubscriptionLimitExceeded: 403,
	sns.FilterPolicyLimitExceeded: 403,
	sns.ReplayLimitExceeded:       403,
	sns.TopicLimitExceeded:        403,
	sns.OverLimit:                 403,
	snsAccessDenied:               403,
	snsMissingToken:               403,
	snsInvalidSignature:           403,
	snsUnrecognizedClient:         403,
	snsInvalidSecurity:            403,
	sns.InternalError:             500,
	snsServiceUnavailable:         503,
	snsRequestTimeout:             408,
	snsTooLarge:                   413,
	snsUnsupportedMedia:           415,
}

func snsStatus(code sns.Code) int {
	if status, ok := snsStatuses[code]; ok {
		return status
	}
	return 400
}

// snsWireError is sqsWireError for SNS.
type snsWireError struct {
	Code    sns.Code
	Message string
}

func (e *snsWireError) Error() string { return string(e.Code) + ": " + e.Message }

// snsAnswerTo is answerTo for SNS.
func snsAnswerTo(err error) (answer *snsWireError, done outcome, fault bool) {
	if refusal, ok := errors.AsType[*sns.Error](err); ok {
		err = &snsWireError{Code: refusal.Code, Message: words.SNS(refusal)}
	}
	if errors.As(err, &answer) {
		if snsStatus(answer.Code) >= 500 { // as in answerTo
			return answer, outcomeUnknown, false
		}
		return answer, outcomeDecided, false
	}
	if unreadable, ok := errors.AsType[*sqsWireError](err); ok { // of the reading of the request
		code, ok := unreadableCodes[unreadable.Code]
		if !ok {
			code = snsMalformedQuery
		}
		return &snsWireError{Code: code, Message: unreadable.Message}, outcomeDecided, false
	}
	if why, ok := errors.AsType[throttledError](err); ok {
		return &snsWireError{Code: sns.Throttling, Message: string(why)}, outcomeNotApplied, false
	}
	if why, ok := errors.AsType[notServedError](err); ok {
		return &snsWireError{Code: snsServiceUnavailable, Message: string(why)}, outcomeNotApplied, false
	}
	switch {
	case errors.Is(err, cluster.ErrNoLeader):
		return &snsWireError{Code: snsServiceUnavailable, Message: notAppliedText(err)}, outcomeNotApplied, false
	case errors.Is(err, cluster.ErrOverloaded):
		return &snsWireError{Code: sns.Throttling, Message: words.SNS(sns.Refuse(sns.Throttling, sns.ReasonThrottled))}, outcomeNotApplied, false
	case errors.Is(err, cluster.ErrOutcomeUnknown), errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
		return &snsWireError{Code: snsServiceUnavailable, Message: outcomeUnknownText}, outcomeUnknown, false
	}
	return &snsWireError{Code: sns.InternalError, Message: unknownError}, outcomeUnknown, !errors.Is(err, errPanicked)
}

// refuseSNS is refuse for SNS, IAM and STS.
func (r *request) refuseSNS(answer *snsWireError, done outcome) {
	status, namespace := r.faultForm(answer.Code)
	response := &r.http.Response
	r.trail = trail{code: string(answer.Code), message: answer.Message}
	if done != outcomeDecided {
		response.Header.Set("x-holdfast-outcome", string(done))
	}
	if r.link != nil {
		r.showPage(status, refusalPage(answer))
		return
	}
	setBody(response, r.appendFault(r.dropResponse(), namespace, awsquery.Fault{
		Code: string(answer.Code), Message: bounded(answer.Message), Sender: status < 500, RequestID: string(r.id[:]),
	}))
	response.SetStatusCode(status)
}

// exists returns an error if there is no such topic. AWS reports that before what
// is wrong with the content of a request.
func (r *request) exists(topic sns.TopicKey) error {
	_, err := do[any](r, sns.GetTopicAttributes{Topic: topic})
	return err
}

// refuseTo returns the error of a request about a topic, unless the topic does not
// exist.
func (r *request) refuseTo(topic sns.TopicKey, refusal error) error {
	if err := r.exists(topic); err != nil {
		return err
	}
	return refusal
}
