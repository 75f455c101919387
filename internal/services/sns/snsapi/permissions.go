package snsapi

import (
	"encoding/json"
	"errors"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

var (
	topicAccounts = wire.List{Query: "AWSAccountId", Member: "member"}
	topicActions  = wire.List{Query: "ActionName", Member: "member"}
)

// checkPolicy returns an error unless the topic's access policy allows the caller to perform the requested action.
func checkPolicy(r *request, topic sns.TopicKey) error {
	text, err := topicPolicy(r, topic)
	if err != nil {
		return err
	}
	by := policy.Caller{Account: r.Caller.Account, Address: r.HTTP.RemoteIP().String(), Secure: r.Secure()}
	if r.InProcess() {
		by.Address = r.SourceIP()
	}
	arn := topicARN(r, topic)
	legacy := r.State.Resource(raftfsm.TopicResource(topic)).LegacyPolicy
	if policy.ParseStored(text, legacy).AllowsCaller(arn, r.Action.Name, by) {
		return nil
	}
	return notAuthorized(r, arn)
}

// topicPolicy returns a topic's access policy, or the default policy if none is stored.
func topicPolicy(r *request, topic sns.TopicKey) (string, error) {
	found, err := awsapi.Do[sns.GetTopicAttributesResult](r, sns.GetTopicAttributes{Topic: topic})
	if err != nil {
		return "", err
	}
	return policyOr(r, storedPolicy(found.Attributes), topic), nil
}

func storedPolicy(attributes []sns.Attribute) string {
	for _, a := range attributes {
		if a.Name == sns.Policy {
			return a.Value
		}
	}
	return ""
}

// policyOr returns text, or the topic's default policy if text is empty.
func policyOr(r *request, text string, topic sns.TopicKey) string {
	if text == "" {
		return sns.DefaultPolicyIn(r.Settings.ARNs(), topic)
	}
	return text
}

// addTopicPermission adds a statement to a topic's policy (AWS recordings
// test_topic_add_permission, test_topic_add_multiple_permissions,
// test_add_permission_errors).
func addTopicPermission(r *request) error {
	topic, err := topicParameter(r, "TopicArn")
	if err != nil {
		return err
	}
	var p policy.Permission
	p.Label, _ = r.In.Text("Label")
	p.Accounts, _ = r.In.Texts(topicAccounts)
	p.Actions, _ = r.In.Texts(topicActions)
	if err := r.In.Err(); err != nil {
		return awsapi.Malformed(err)
	}
	if refusal := p.CheckForTopic(); refusal != nil {
		return refuseTo(r, topic, refusal)
	}
	arn := topicARN(r, topic)
	return changeTopicPolicy(r, topic, func(old string) (string, *sns.Error) { return policy.AddToTopic(old, arn, p) })
}

func removeTopicPermission(r *request) error {
	topic, err := topicParameter(r, "TopicArn")
	if err != nil {
		return err
	}
	label, _ := r.In.Text("Label")
	if err := r.In.Err(); err != nil {
		return awsapi.Malformed(err)
	}
	return changeTopicPolicy(r, topic, func(old string) (string, *sns.Error) { return policy.RemoveFromTopic(old, label) })
}

// changeTopicPolicy replaces the topic's policy with the result of change. The write is a compare-and-swap: if the
// policy was modified concurrently, change is called again with the new policy.
func changeTopicPolicy(r *request, topic sns.TopicKey, change func(string) (string, *sns.Error)) error {
	found, err := awsapi.Do[sns.GetTopicAttributesResult](r, sns.GetTopicAttributes{Topic: topic})
	if err != nil {
		return err
	}
	old := storedPolicy(found.Attributes)
	for range awsapi.PolicyTries {
		changed, refusal := change(policyOr(r, old, topic))
		if refusal != nil {
			return refusal
		}
		done, err := awsapi.Do[sns.ReplaceTopicPolicyResult](r, sns.ReplaceTopicPolicy{Topic: topic, Old: old, New: changed})
		if err != nil || done.Replaced {
			return err
		}
		old = done.Policy
	}
	return sns.Refuse(sns.Throttling, sns.ReasonThrottled)
}

// checkNewTopicPolicy rejects a policy that AWS would not accept, unless the topic already has that policy.
func checkNewTopicPolicy(r *request, topic sns.TopicKey, text string, creating bool) error {
	document := policy.ParseStored(text, false)
	refusal := policy.CheckNewForTopic(text, r.Enforced())
	if refusal == nil && document.CheckValues(nil) == nil || r.ImportsAnyPolicy() {
		return nil
	}
	stored, err := topicPolicy(r, topic)
	if _, missing := errors.AsType[*sns.Error](err); err != nil && (!missing || !creating) {
		return err
	}
	if err := document.CheckValues(policy.ParseStored(stored, false)); err != nil && refusal == nil {
		refusal = sns.Invalid(sns.ReasonPolicyValue, err)
	}
	switch {
	case refusal == nil, policy.Equal(stored, text):
		return nil
	case creating:
		return refusal.InAttributes()
	}
	return refusal
}

// importsEmptyPolicy reports whether the request imports a topic policy whose last statement was removed.
func importsEmptyPolicy(r *request, text string) bool {
	var document struct{ Statement []json.RawMessage }
	return r.Importing() && json.Unmarshal([]byte(text), &document) == nil && document.Statement != nil && len(document.Statement) == 0
}
