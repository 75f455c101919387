package snsapi

import (
	"cmp"
	"errors"
	"strings"

	"holdfast.internal/httpapi/words"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/sns"
)

// Error codes that only the API returns, in addition to those of package sns.
const (
	snsInvalidAction sns.Code = "InvalidAction"
	snsMissingToken  sns.Code = "MissingAuthenticationToken"
)

// snsStatuses lists the error codes whose HTTP status is not 400 (SNS API reference, errors of each action).
var snsStatuses = map[sns.Code]int{
	sns.NotFound:                  404,
	sns.ResourceNotFound:          404,
	sns.AuthorizationError:        403,
	sns.SubscriptionLimitExceeded: 403,
	sns.FilterPolicyLimitExceeded: 403,
	sns.ReplayLimitExceeded:       403,
	sns.TopicLimitExceeded:        403,
	sns.OverLimit:                 403,
	snsMissingToken:               403,
	sns.InternalError:             500,
}

func shapeOf(code sns.Code) awsapi.Error {
	return awsapi.Error{Code: string(code), Status: cmp.Or(snsStatuses[code], 400)}
}

func errorMessage(r *request, err awsapi.ServiceError) (string, bool) {
	e, ok := errors.AsType[*sns.Error](err)
	switch {
	case !ok:
		return "", false
	case e.Reason == sns.ReasonTooManyTopics:
		r.ObserveQuota(r.Caller.Account, "topics")
	case e.Code == sns.OverLimit:
		r.ObserveQuota(e.Args[0], "storage")
		if e.Reason == sns.ReasonQueueFull && e.Args[0] != r.Caller.Account { // do not reveal another account's queue name
			e = sns.Refuse(sns.OverLimit, sns.ReasonForeignQueueFull, r.Caller.Account)
		}
	case e.Code == sns.InvalidParameter:
		return r.ExplainRegion(words.SNS(e)), true
	}
	return words.SNS(e), true
}

func deny(r *request, d awsapi.Denial) error {
	if !r.Caller.Signed {
		return sns.Refuse(snsMissingToken, sns.ReasonUnsigned)
	}
	return shapeOf(sns.AuthorizationError).With(d.Message(strings.Replace(d.Action, "sns:", "SNS:", 1)))
}

func appendError(r *request, buf []byte, e awsapi.Error) []byte {
	if linkOf(r) != nil {
		return appendPage(r, buf, refusalPage(e))
	}
	return r.AppendQueryError(buf, e, false)
}

// topicExists returns an error if the topic does not exist. AWS reports that before any error in a request's content.
func topicExists(r *request, topic sns.TopicKey) error {
	_, err := awsapi.Do[any](r, sns.GetTopicAttributes{Topic: topic})
	return err
}

// refuseTo returns the given validation error, unless the topic does not exist, which AWS reports first.
func refuseTo(r *request, topic sns.TopicKey, refusal error) error {
	if err := topicExists(r, topic); err != nil {
		return err
	}
	return refusal
}
