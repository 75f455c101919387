package httpapi

import (
	"errors"
	"strings"

	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

var snsRules = map[string]rule{
	"AddPermission":                      onTopic,
	"CheckIfPhoneNumberIsOptedOut":       onAccount,
	"ConfirmSubscription":                unlessLink(onConfirmation),
	"CreatePlatformApplication":          onAccount,
	"CreatePlatformEndpoint":             onAccount,
	"CreateSMSSandboxPhoneNumber":        onAccount,
	"CreateTopic":                        onNewTopic,
	"DeleteEndpoint":                     onAccount,
	"DeletePlatformApplication":          onAccount,
	"DeleteSMSSandboxPhoneNumber":        onAccount,
	"DeleteTopic":                        onTopic,
	"GetDataProtectionPolicy":            onResource,
	"GetEndpointAttributes":              onAccount,
	"GetPlatformApplicationAttributes":   onAccount,
	"GetSMSAttributes":                   onAccount,
	"GetSMSSandboxAccountStatus":         onAccount,
	"GetSubscriptionAttributes":          onSubscription,
	"GetTopicAttributes":                 onTopic,
	"ListEndpointsByPlatformApplication": onAccount,
	"ListOriginationNumbers":             onAccount,
	"ListPhoneNumbersOptedOut":           onAccount,
	"ListPlatformApplications":           onAccount,
	"ListSMSSandboxPhoneNumbers":         onAccount,
	"ListSubscriptions":                  onAccount,
	"ListSubscriptionsByTopic":           onTopic,
	"ListTagsForResource":                onResource,
	"ListTopics":                         onAccount,
	"OptInPhoneNumber":                   onAccount,
	"Publish":                            onTarget,
	"PublishBatch":                       onTopic,
	"PutDataProtectionPolicy":            onResource,
	"RemovePermission":                   onTopic,
	"SetEndpointAttributes":              onAccount,
	"SetPlatformApplicationAttributes":   onAccount,
	"SetSMSAttributes":                   onAccount,
	"SetSubscriptionAttributes":          onSubscription,
	"SetTopicAttributes":                 onTopic,
	"Subscribe":                          onTopic,
	"TagResource":                        onTopicTags,
	"Unsubscribe":                        unlessLink(onSubscription),
	"UntagResource":                      onTopicTagKeys,
	"VerifySMSSandboxPhoneNumber":        onAccount,
}

// namedTopic is the topic of a parameter, if that is the ARN of one.
func (r *request) namedTopic(parameter string) (sns.TopicKey, bool) {
	text, _ := r.in.Text(parameter)
	return r.topicOf(text)
}

// useTopic authorizes the topic of a parameter.
func (r *request) useTopic(action, parameter string) error {
	topic, ok := r.namedTopic(parameter)
	if !ok {
		return onNothing(r, action)
	}
	return r.authorizeTopic(action, topic)
}

func onTopic(r *request, action string) error    { return r.useTopic(action, "TopicArn") }
func onResource(r *request, action string) error { return r.useTopic(action, "ResourceArn") }

// onTarget authorizes one target of a Publish, which refuses to have several.
func onTarget(r *request, action string) error {
	if phone, ok := r.in.Text("PhoneNumber"); ok {
		return r.authorize(action, &policy.Resource{ARN: phone, Account: r.caller.account})
	}
	if _, ok := r.in.Bytes("TargetArn"); ok {
		return r.useTopic(action, "TargetArn")
	}
	return onTopic(r, action)
}

func onNewTopic(r *request, action string) error {
	name, _ := r.in.Text("Name")
	tags, err := r.readTags()
	if err != nil {
		return onNothing(r, action)
	}
	r.noteTags(policy.Tags(tags))
	topic := sns.TopicKey{Account: r.caller.account, Name: name}
	if err := r.authorizeTopic(action, topic); err != nil || len(tags) == 0 {
		return err
	}
	return r.authorizeTopic("sns:TagResource", topic)
}

func onTopicTags(r *request, action string) error {
	tags, err := r.readTags()
	if err != nil {
		return onNothing(r, action)
	}
	r.noteTags(policy.Tags(tags))
	return onResource(r, action)
}

func onTopicTagKeys(r *request, action string) error {
	r.decision.tagKeys, _ = r.in.Texts(topicTagKeys)
	return onResource(r, action)
}

// unlessLink lets an unsigned request pass: the token or subscription id in it is its proof.
func unlessLink(signed rule) rule {
	return func(r *request, action string) error {
		if r.caller.signed {
			return signed(r, action)
		}
		r.decision.byToken = true
		return nil
	}
}

// onConfirmation takes the token for the consent of another account's topic.
func onConfirmation(r *request, action string) error {
	topic, ok := r.namedTopic("TopicArn")
	if !ok {
		return onNothing(r, action)
	}
	return r.authorizeResource(action, raftfsm.TopicResource(topic), topic.Account != r.caller.account)
}

// onSubscription authorizes the topic. Of other accounts, only the subscription's owner gets in.
func onSubscription(r *request, action string) error {
	text, _ := r.in.Text("SubscriptionArn")
	i := strings.LastIndexByte(text, ':')
	topic, isTopic := r.topicOf(text[:max(i, 0)])
	id, isID := sns.ParseSubscriptionID(text[i+1:])
	switch {
	case !isTopic || !isID || !r.caller.signed:
		return onNothing(r, action)
	case topic.Account == r.caller.account:
		return r.authorizeTopic(action, topic)
	}
	done, err := r.send(sns.GetSubscriptionAttributes{Topic: topic, Subscription: id})
	if _, missing := errors.AsType[*sns.Error](err); err != nil && !missing {
		return err
	}
	found, _ := done.Result.(sns.GetSubscriptionAttributesResult)
	return r.authorizeResource(action, raftfsm.TopicResource(topic), found.Owner == r.caller.account)
}
