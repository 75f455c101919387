package httpapi

import (
	"errors"
	"strings"

	"holdfast.internal/internal/arns"
	"holdfast.internal/sns"
)

// arnElements is how many parts AWS asks of an ARN.
const arnElements = 6

// arnParameter reads a parameter that must be an ARN of six parts or more.
func (r *request) arnParameter(name string) (string, error) {
	text, ok := r.in.Text(name)
	if err := r.in.Err(); err != nil {
		return "", malformed(err)
	}
	if !ok {
		return "", sns.Invalid(sns.ReasonMissingParameter, name)
	}
	if n := strings.Count(text, ":") + 1; n < arnElements {
		return "", sns.Invalid(sns.ReasonShortARN, name, n)
	}
	return text, nil
}

// topicParameter reads a parameter that names a topic of this region.
func (r *request) topicParameter(name string) (sns.TopicKey, error) {
	text, err := r.arnParameter(name)
	if err != nil {
		return sns.TopicKey{}, err
	}
	topic, ok := r.topicOf(text)
	if !ok {
		return sns.TopicKey{}, sns.Invalid(sns.ReasonBadParameter, name)
	}
	return topic, r.mayUse(topic)
}

// topicOf reads the ARN of a topic of this region.
func (r *request) topicOf(text string) (sns.TopicKey, bool) {
	a, ok := arns.Parse(text)
	if !ok || a.Service != "sns" || !r.isOwnRegion(a.Region) || !arns.IsAccountID(a.Account) || a.Resource == "" || strings.Contains(a.Resource, ":") {
		return sns.TopicKey{}, false
	}
	return sns.TopicKey{Account: a.Account, Name: a.Resource}, true
}

// mayUse refuses who may not do what he asks for with the topic of another
// account. A topic's policy may allow it. While access is
// enforced, the action's rule has decided already, here and in mayManage.
func (r *request) mayUse(topic sns.TopicKey) error {
	if r.enforced() || r.action.open || r.caller.account == topic.Account || r.importsSubscription() {
		return nil
	}
	return r.checkPolicy(topic)
}

// subscriptionParameter reads the ARN of a subscription: that of its topic, a
// colon, and a UUID.
func (r *request) subscriptionParameter() (sns.TopicKey, sns.SubscriptionID, error) {
	const name = "SubscriptionArn"
	text, err := r.arnParameter(name)
	if err != nil {
		return sns.TopicKey{}, sns.SubscriptionID{}, err
	}
	i := strings.LastIndexByte(text, ':')
	if strings.Count(text, ":")+1 == arnElements {
		return sns.TopicKey{}, sns.SubscriptionID{}, sns.Invalid(sns.ReasonBadParameter, "SubscriptionId")
	}
	topic, ok := r.topicOf(text[:i])
	if !ok {
		return sns.TopicKey{}, sns.SubscriptionID{}, sns.Invalid(sns.ReasonBadParameter, name)
	}
	id, ok := sns.ParseSubscriptionID(text[i+1:])
	if !ok {
		return topic, id, sns.Invalid(sns.ReasonBadParameter, "SubscriptionId")
	}
	if r.action.open && !r.caller.signed { // a link, for which the ID suffices
		return topic, id, nil
	}
	return topic, id, r.mayManage(topic, id, text)
}

// mayManage refuses who may not manage a subscription: neither the topic nor the
// subscription belongs to his account.
func (r *request) mayManage(topic sns.TopicKey, id sns.SubscriptionID, arn string) error {
	if r.enforced() || r.caller.account == topic.Account {
		return nil
	}
	found, err := do[sns.GetSubscriptionAttributesResult](r, sns.GetSubscriptionAttributes{Topic: topic, Subscription: id})
	if err == nil && found.Owner == r.caller.account {
		return nil
	}
	if answer, ok := errors.AsType[*sns.Error](err); err != nil && (!ok || answer.Code != sns.NotFound) {
		return err
	}
	return r.notAuthorized(arn) // whether there is such a subscription is nobody's business
}

// errUnsigned refuses what nobody may do without saying who he is.
var errUnsigned = sns.Refuse(snsMissingToken, sns.ReasonUnsigned)

// notAuthorized is the refusal of a policy (AWS recording of an IAM denial; clients
// look for "is not authorized to perform").
func (r *request) notAuthorized(arn string) error {
	return sns.Refuse(sns.AuthorizationError, sns.ReasonNotAuthorized, r.caller.arn(r.settings.Partition), r.name, arn)
}
