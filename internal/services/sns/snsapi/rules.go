package snsapi

import (
	"errors"
	"strings"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

// namedTopic returns the topic that a parameter names, and whether the parameter is a valid topic ARN.
func namedTopic(r *request, parameter string) (sns.TopicKey, bool) {
	text, _ := r.In.Text(parameter)
	return topicOf(r, text)
}

// useTopic authorizes an action on the topic that a parameter names.
func useTopic(r *request, action, parameter string) error {
	topic, ok := namedTopic(r, parameter)
	if !ok {
		return awsapi.OnNothing(r, action)
	}
	return authorizeTopic(r, action, topic)
}

func onTopic(r *request, action string) error    { return useTopic(r, action, "TopicArn") }
func onResource(r *request, action string) error { return useTopic(r, action, "ResourceArn") }

// maySubscribe authorizes Subscribe. It also applies a Deny on any equivalent spelling of the endpoint, and on the
// Lambda function being subscribed.
func maySubscribe(r *request, action string) error {
	name, _ := r.In.Text("Protocol")
	endpoint, _ := r.In.Text("Endpoint")
	protocol := sns.ParseProtocol(name)
	r.NoteList(policy.NormalEndpoints, normalForms(&r.Settings, r.Caller.Account, protocol, endpoint))
	if err := onTopic(r, action); err != nil || protocol != sns.Lambda {
		return err
	}
	return awsapi.MayReachFunction(r, endpoint)
}

// onTarget authorizes Publish for its target. Checking one target suffices, because Publish rejects several.
func onTarget(r *request, action string) error {
	if phone, ok := r.In.Text("PhoneNumber"); ok {
		return r.Authorize(action, &policy.Resource{ARN: phone, Account: r.Caller.Account}, nil)
	}
	if _, ok := r.In.Bytes("TargetArn"); ok {
		return useTopic(r, action, "TargetArn")
	}
	return onTopic(r, action)
}

func onNewTopic(r *request, action string) error {
	name, _ := r.In.Text("Name")
	tags, err := readTags(r)
	if err != nil {
		return awsapi.OnNothing(r, action)
	}
	r.NoteTags(policy.Tags(tags))
	topic := sns.TopicKey{Account: r.Caller.Account, Name: name}
	if err := authorizeTopic(r, action, topic); err != nil || len(tags) == 0 {
		return err
	}
	return authorizeTopic(r, "sns:TagResource", topic)
}

func onTopicTags(r *request, action string) error {
	tags, err := readTags(r)
	if err != nil {
		return awsapi.OnNothing(r, action)
	}
	r.NoteTags(policy.Tags(tags))
	return onResource(r, action)
}

func onTopicTagKeys(r *request, action string) error {
	keys, _ := r.In.Texts(topicTagKeys)
	r.NoteTagKeys(keys)
	return onResource(r, action)
}

// unlessLink applies a rule only to signed requests. An unsigned one is authorized by its token or subscription ID.
func unlessLink(signed awsapi.Rule) awsapi.Rule {
	return func(r *request, action string) error {
		if r.Caller.Signed {
			return signed(r, action)
		}
		r.AllowByToken()
		return nil
	}
}

// onConfirmation authorizes ConfirmSubscription. For another account's topic, the token counts as the owner's consent.
func onConfirmation(r *request, action string) error {
	topic, ok := namedTopic(r, "TopicArn")
	if !ok {
		return awsapi.OnNothing(r, action)
	}
	return r.AuthorizeResource(action, raftfsm.TopicResource(topic), topic.Account != r.Caller.Account)
}

// onSubscription authorizes an action on a subscription's topic. A caller from another account must own the
// subscription.
func onSubscription(r *request, action string) error {
	text, _ := r.In.Text("SubscriptionArn")
	i := strings.LastIndexByte(text, ':')
	topic, isTopic := topicOf(r, text[:max(i, 0)])
	id, isID := sns.ParseSubscriptionID(text[i+1:])
	switch {
	case !isTopic || !isID || !r.Caller.Signed:
		return awsapi.OnNothing(r, action)
	case topic.Account == r.Caller.Account:
		return authorizeTopic(r, action, topic)
	}
	done, err := r.Inspect(sns.GetSubscriptionAttributes{Topic: topic, Subscription: id})
	if _, missing := errors.AsType[*sns.Error](err); err != nil && !missing {
		return err
	}
	found, _ := done.Result.(sns.GetSubscriptionAttributesResult)
	return r.AuthorizeResource(action, raftfsm.TopicResource(topic), found.Owner == r.Caller.Account)
}

func authorizeTopic(r *request, action string, topic sns.TopicKey) error {
	return r.AuthorizeResource(action, raftfsm.TopicResource(topic), false)
}

// conditionKey returns the condition keys of Subscribe. Other actions ignore the Protocol and Endpoint parameters, so
// there the parameters must not satisfy a condition.
func conditionKey(r *request, key string) (value string) {
	switch {
	case r.Action.Name != "Subscribe":
	case key == "sns:protocol":
		text, _ := r.In.Text("Protocol")
		if protocol := sns.ParseProtocol(text); protocol != 0 {
			value = protocol.String()
		}
	case key == "sns:endpoint":
		value, _ = r.In.Text("Endpoint")
	}
	return value
}
