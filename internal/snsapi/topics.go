package httpapi

import (
	"errors"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/policy"
	"holdfast.internal/sns"
)

var (
	topicAttributes = wire.Map{Query: "Attributes", Entry: "entry", Key: "key", Value: "value"}
	topicList       = wire.List{Query: "Topics", Member: "member"}
)

func createTopic(r *request) error {
	name, _ := r.in.Text("Name")
	pairs, _ := r.in.TextMap(topicAttributes)
	protection, _ := r.in.Text("DataProtectionPolicy")
	tags, err := r.readTags()
	if err != nil {
		return err
	}
	c := sns.CreateTopic{Topic: sns.TopicKey{Account: r.caller.account, Name: name}, Tags: tags}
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
		if err := r.checkNewTopicPolicy(c.Topic, text, true); err != nil {
			return err
		}
	}
	c.Attributes = attributes
	if c.DataProtectionPolicy, refusal = sns.CanonicalDataProtectionPolicy(c.Topic, protection); refusal != nil {
		return refusal
	}
	if err := r.checkTagCharacters(c.Topic, tags); err != nil {
		return err
	}
	if _, err := do[any](r, c); err != nil {
		return err
	}
	r.logProtection(c.Topic, c.DataProtectionPolicy)
	r.out.Text("TopicArn", r.topicARN(c.Topic))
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
	topic, err := r.topicParameter("TopicArn")
	if answer, ok := errors.AsType[*sns.Error](err); ok && answer.Code == sns.NotFound {
		return r.notAuthorized(r.topicARN(topic)) // of somebody else, and without a policy that permits it
	}
	if err != nil {
		return err
	}
	_, err = do[any](r, sns.DeleteTopic{Topic: topic})
	return err
}

func listTopics(r *request) error {
	after, err := r.readToken(topicsScope)
	if err != nil {
		return err
	}
	listed, err := do[sns.ListTopicsResult](r, sns.ListTopics{Account: r.caller.account, After: after, Limit: sns.MaxPage})
	if err != nil {
		return err
	}
	r.out.OpenList(topicList)
	for _, name := range listed.Names {
		r.out.OpenStruct(topicList)
		r.out.Text("TopicArn", r.topicARN(sns.TopicKey{Account: r.caller.account, Name: name}))
		r.out.CloseStruct(topicList)
	}
	r.out.CloseList(topicList)
	if listed.More {
		r.out.Text("NextToken", pageToken(topicsScope, listed.Names[len(listed.Names)-1]))
	}
	return nil
}

// The lists that a NextToken may be of.
const (
	topicsScope        = "topics"
	subscriptionsScope = "subscriptions"
)

// readToken reads what a list goes on behind; empty for the start. Some clients
// send an empty token for the first page.
func (r *request) readToken(scope string) (string, error) {
	token, _ := r.in.Text("NextToken")
	if err := r.in.Err(); err != nil {
		return "", malformed(err)
	}
	if token == "" {
		return "", nil
	}
	last, ok := readPageToken(token, scope)
	if !ok {
		return "", sns.Invalid(sns.ReasonBadParameter, "NextToken")
	}
	return last, nil
}

func getTopicAttributes(r *request) error {
	topic, err := r.topicParameter("TopicArn")
	if err != nil {
		return err
	}
	found, err := do[sns.GetTopicAttributesResult](r, sns.GetTopicAttributes{Topic: topic})
	if err != nil {
		return err
	}
	r.writeSNSAttributes(sns.TopicAttributesIn(r.settings.ARNs(), r.settings.HTTPPolicy, topic, found))
	return nil
}

func (r *request) writeSNSAttributes(attributes []sns.Attribute) {
	r.out.OpenMap(topicAttributes)
	for _, a := range attributes {
		r.out.Pair(topicAttributes, string(a.Name), a.Value)
	}
	r.out.CloseMap(topicAttributes)
}

func setTopicAttributes(r *request) error {
	topic, err := r.topicParameter("TopicArn")
	if err != nil {
		return err
	}
	a, _, err := r.readAttribute() // without a value it is reset, as with an empty one
	if err != nil {
		return err
	}
	canonical, refusal := sns.CanonicalTopicAttribute(topic, a)
	if refusal != nil {
		return r.refuseTo(topic, refusal)
	}
	if canonical.Name == sns.Policy {
		if refusal := policy.CheckTopic(canonical.Value); refusal != nil && !r.importsEmptyPolicy(canonical.Value) {
			return r.refuseTo(topic, refusal)
		}
		if err := r.checkNewTopicPolicy(topic, canonical.Value, false); err != nil {
			return err
		}
	}
	_, err = do[any](r, sns.SetTopicAttributes{Topic: topic, Attribute: canonical})
	return err
}

// readAttribute reads the attribute that a Set action is about, and whether a value
// was given.
func (r *request) readAttribute() (a sns.Attribute, given bool, err error) {
	name, _ := r.in.Text("AttributeName")
	value, given := r.in.Text("AttributeValue")
	if err := r.in.Err(); err != nil {
		return a, false, malformed(err)
	}
	return sns.Attribute{Name: sns.AttributeName(name), Value: value}, given, nil
}
