package snsapi

import (
	"errors"
	"strings"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/sns"
)

// arnElements is the minimum number of colon-separated parts that AWS requires in an ARN.
const arnElements = 6

// arnParameter reads a parameter that must be an ARN of six parts or more.
func arnParameter(r *request, name string) (string, error) {
	text, ok := r.In.Text(name)
	if err := r.In.Err(); err != nil {
		return "", awsapi.Malformed(err)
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
func topicParameter(r *request, name string) (sns.TopicKey, error) {
	text, err := arnParameter(r, name)
	if err != nil {
		return sns.TopicKey{}, err
	}
	topic, ok := topicOf(r, text)
	if !ok {
		return sns.TopicKey{}, sns.Invalid(sns.ReasonBadParameter, name)
	}
	return topic, mayUse(r, topic)
}

// topicOf parses a topic ARN, and reports whether it is valid and in this cluster's region.
func topicOf(r *request, text string) (sns.TopicKey, bool) {
	a, ok := arns.Parse(text)
	if !ok || a.Service != "sns" || !r.IsOwnRegion(a.Region) || !arns.IsAccountID(a.Account) || a.Resource == "" || strings.Contains(a.Resource, ":") {
		return sns.TopicKey{}, false
	}
	return sns.TopicKey{Account: a.Account, Name: a.Resource}, true
}

// mayUse rejects a request for another account's topic unless the topic's policy allows it. While access is enforced,
// mayUse and mayManage check nothing, because the action's rule has already authorized the request.
func mayUse(r *request, topic sns.TopicKey) error {
	if r.Enforced() || r.Action.Open || r.Caller.Account == topic.Account || importsSubscription(r) {
		return nil
	}
	return checkPolicy(r, topic)
}

// subscriptionParameter reads SubscriptionArn, which consists of the topic's ARN, a colon and a UUID.
func subscriptionParameter(r *request) (sns.TopicKey, sns.SubscriptionID, error) {
	const name = "SubscriptionArn"
	text, err := arnParameter(r, name)
	if err != nil {
		return sns.TopicKey{}, sns.SubscriptionID{}, err
	}
	i := strings.LastIndexByte(text, ':')
	if strings.Count(text, ":")+1 == arnElements {
		return sns.TopicKey{}, sns.SubscriptionID{}, sns.Invalid(sns.ReasonBadParameter, "SubscriptionId")
	}
	topic, ok := topicOf(r, text[:i])
	if !ok {
		return sns.TopicKey{}, sns.SubscriptionID{}, sns.Invalid(sns.ReasonBadParameter, name)
	}
	id, ok := sns.ParseSubscriptionID(text[i+1:])
	if !ok {
		return topic, id, sns.Invalid(sns.ReasonBadParameter, "SubscriptionId")
	}
	if r.Action.Open && !r.Caller.Signed { // an unsubscribe link: knowing the subscription ID is sufficient
		return topic, id, nil
	}
	return topic, id, mayManage(r, topic, id, text)
}

// mayManage rejects a caller whose account owns neither the topic nor the subscription.
func mayManage(r *request, topic sns.TopicKey, id sns.SubscriptionID, arn string) error {
	if r.Enforced() || r.Caller.Account == topic.Account {
		return nil
	}
	found, err := awsapi.Do[sns.GetSubscriptionAttributesResult](r, sns.GetSubscriptionAttributes{Topic: topic, Subscription: id})
	if err == nil && found.Owner == r.Caller.Account {
		return nil
	}
	if response, ok := errors.AsType[*sns.Error](err); err != nil && (!ok || response.Code != sns.NotFound) {
		return err
	}
	return notAuthorized(r, arn) // do not reveal whether the subscription exists
}

// notAuthorized returns the error for a request that a policy does not allow. The text follows an AWS recording of an
// IAM denial, because clients look for "is not authorized to perform".
func notAuthorized(r *request, arn string) error {
	return sns.Refuse(sns.AuthorizationError, sns.ReasonNotAuthorized, r.Caller.ARN(r.Settings.Partition), r.Action.Name, arn)
}

// importsSubscription reports whether the request imports a subscription. An import skips the topic's policy, because a
// subscription outlives the permission under which it was created. This applies only while access is open, when the
// caller could equally sign as the topic's owner.
func importsSubscription(r *request) bool {
	return r.Importing() && r.Caller.Signed && r.Action.Name == "Subscribe"
}

func topicARN(r *request, topic sns.TopicKey) string { return r.Settings.ARNs().Topic(topic) }
