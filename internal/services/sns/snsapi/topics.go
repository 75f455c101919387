package snsapi

import (
	"errors"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/policy"
	"holdfast.internal/sns"
)

var (
	topicAttributes = wire.Map{Query: "Attributes", Entry: "entry", Key: "key", Value: "value"}
	topicList       = wire.List{Query: "Topics", Member: "member"}
)

func createTopic(r *request) error {
	name, _ := r.In.Text("Name")
	pairs, _ := r.In.TextMap(topicAttributes)
	protection, _ := r.In.Text("DataProtectionPolicy")
	tags, err := readTags(r)
	if err != nil {
		return err
	}
	c := sns.CreateTopic{Topic: sns.TopicKey{Account: r.Caller.Account, Name: name}, Tags: tags}
	given := asAttributes(pairs)
	if err := sns.ValidateTopicName(name, sns.WantsFIFO(given)); err != nil {
		return err
	}
	attributes, refusal := sns.CanonicalTopicAttributes(given)
	if refusal != nil {
		return refusal
	}
	if text := storedPolicy(attributes); text != "" {
		if refusal := policy.CheckTopic(text); refusal != nil {
			return refusal.InAttributes()
		}
		if err := checkNewTopicPolicy(r, c.Topic, text, true); err != nil {
			return err
		}
	}
	c.Attributes = attributes
	if c.DataProtectionPolicy, refusal = sns.CanonicalDataProtectionPolicy(c.Topic, protection); refusal != nil {
		return refusal
	}
	if err := checkTagCharacters(r, c.Topic, tags); err != nil {
		return err
	}
	if _, err := awsapi.Do[any](r, c); err != nil {
		return err
	}
	logProtection(r, c.Topic, c.DataProtectionPolicy)
	r.Out.Text("TopicArn", topicARN(r, c.Topic))
	return nil
}

func asAttributes(pairs []wire.Pair) []sns.Attribute {
	var attributes []sns.Attribute
	for _, p := range pairs {
		attributes = append(attributes, sns.Attribute{Name: sns.AttributeName(p.Key), Value: p.Value})
	}
	return attributes
}

func deleteTopic(r *request) error {
	topic, err := topicParameter(r, "TopicArn")
	if response, ok := errors.AsType[*sns.Error](err); ok && response.Code == sns.NotFound {
		return notAuthorized(r, topicARN(r, topic)) // another account's topic, and no policy allows deleting it
	}
	if err != nil {
		return err
	}
	_, err = awsapi.Do[any](r, sns.DeleteTopic{Topic: topic})
	return err
}

func listTopics(r *request) error {
	after, err := readToken(r, topicsScope)
	if err != nil {
		return err
	}
	listed, err := awsapi.Do[sns.ListTopicsResult](r, sns.ListTopics{Account: r.Caller.Account, After: after, Limit: sns.MaxPage})
	if err != nil {
		return err
	}
	r.Out.OpenList(topicList)
	for _, name := range listed.Names {
		r.Out.OpenStruct(topicList)
		r.Out.Text("TopicArn", topicARN(r, sns.TopicKey{Account: r.Caller.Account, Name: name}))
		r.Out.CloseStruct(topicList)
	}
	r.Out.CloseList(topicList)
	if listed.More {
		r.Out.Text("NextToken", awsapi.PageToken(topicsScope, listed.Names[len(listed.Names)-1]))
	}
	return nil
}

// Page token scopes. A NextToken is valid only for the listing that issued it.
const (
	topicsScope        = "topics"
	subscriptionsScope = "subscriptions"
)

// readToken decodes NextToken into the position after which a listing resumes, or "" for the first page. Some clients
// send an empty token for the first page.
func readToken(r *request, scope string) (string, error) {
	token, _ := r.In.Text("NextToken")
	if err := r.In.Err(); err != nil {
		return "", awsapi.Malformed(err)
	}
	if token == "" {
		return "", nil
	}
	last, ok := awsapi.ReadPageToken(token, scope)
	if !ok {
		return "", sns.Invalid(sns.ReasonBadParameter, "NextToken")
	}
	return last, nil
}

func getTopicAttributes(r *request) error {
	topic, err := topicParameter(r, "TopicArn")
	if err != nil {
		return err
	}
	found, err := awsapi.Do[sns.GetTopicAttributesResult](r, sns.GetTopicAttributes{Topic: topic})
	if err != nil {
		return err
	}
	writeSNSAttributes(r, sns.TopicAttributesIn(r.Settings.ARNs(), r.Settings.HTTPPolicy, topic, found))
	return nil
}

func writeSNSAttributes(r *request, attributes []sns.Attribute) {
	r.Out.OpenMap(topicAttributes)
	for _, a := range attributes {
		r.Out.Pair(topicAttributes, string(a.Name), a.Value)
	}
	r.Out.CloseMap(topicAttributes)
}

func setTopicAttributes(r *request) error {
	topic, err := topicParameter(r, "TopicArn")
	if err != nil {
		return err
	}
	a, _, err := readAttribute(r) // a missing value resets the attribute, like an empty value
	if err != nil {
		return err
	}
	canonical, refusal := sns.CanonicalTopicAttribute(topic, a)
	if refusal != nil {
		return refuseTo(r, topic, refusal)
	}
	if canonical.Name == sns.Policy {
		if refusal := policy.CheckTopic(canonical.Value); refusal != nil && !importsEmptyPolicy(r, canonical.Value) {
			return refuseTo(r, topic, refusal)
		}
		if err := checkNewTopicPolicy(r, topic, canonical.Value, false); err != nil {
			return err
		}
	}
	_, err = awsapi.Do[any](r, sns.SetTopicAttributes{Topic: topic, Attribute: canonical})
	return err
}

// readAttribute reads AttributeName and AttributeValue, and reports whether the request has a value.
func readAttribute(r *request) (a sns.Attribute, given bool, err error) {
	name, _ := r.In.Text("AttributeName")
	value, given := r.In.Text("AttributeValue")
	if err := r.In.Err(); err != nil {
		return a, false, awsapi.Malformed(err)
	}
	return sns.Attribute{Name: sns.AttributeName(name), Value: value}, given, nil
}
