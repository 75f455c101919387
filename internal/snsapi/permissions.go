package httpapi

import (
	"holdfast.internal/httpapi/wire"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

var (
	topicAccounts = wire.List{Query: "AWSAccountId", Member: "member"}
	topicActions  = wire.List{Query: "ActionName", Member: "member"}
)

// checkPolicy asks the topic's access policy whether the caller may do what he
// asks for.
func (r *request) checkPolicy(topic sns.TopicKey) error {
	text, err := r.topicPolicy(topic)
	if err != nil {
		return err
	}
	by := policy.Caller{Account: r.caller.account, Address: r.http.RemoteIP().String(), Secure: r.secure()}
	if r.call != nil {
		by.Address = r.call.SourceIP
	}
	arn := r.topicARN(topic)
	legacy := r.server.broker.Resource(raftfsm.TopicResource(topic)).LegacyPolicy
	if policy.ParseStored(text, legacy).AllowsCaller(arn, r.name, by) {
		return nil
	}
	return r.notAuthorized(arn)
}

// topicPolicy returns the access policy that a topic has.
func (r *request) topicPolicy(topic sns.TopicKey) (string, error) {
	found, err := do[sns.GetTopicAttributesResult](r, sns.GetTopicAttributes{Topic: topic})
	if err != nil {
		return "", err
	}
	return r.policyOr(storedPolicy(found.Attributes), topic), nil
}

func storedPolicy(attributes []sns.Attribute) string {
	for _, a := range attributes {
		if a.Name == sns.Policy {
			return a.Value
		}
	}
	return ""
}

// policyOr is the policy, or the default one if there is none.
func (r *request) policyOr(text string, topic sns.TopicKey) string {
	if text == "" {
		return sns.DefaultPolicyIn(r.settings.ARNs(), topic)
	}
	return text
}

// addTopicPermission adds a statement to a topic's policy (AWS recordings
// test_topic_add_permission, test_topic_add_multiple_permissions,
// test_add_permission_errors).
func addTopicPermission(r *request) error {
	topic, err := r.topicParameter("TopicArn")
	if err != nil {
		return err
	}
	var p policy.Permission
	p.Label, _ = r.in.Text("Label")
	p.Accounts, _ = r.in.Texts(topicAccounts)
	p.Actions, _ = r.in.Texts(topicActions)
	if err := r.in.Err(); err != nil {
		return malformed(err)
	}
	if refusal := p.CheckForTopic(); refusal != nil {
		return r.refuseTo(topic, refusal)
	}
	arn := r.topicARN(topic)
	return r.changeTopicPolicy(topic, func(old string) (string, *sns.Error) { return policy.AddToTopic(old, arn, p) })
}

func removeTopicPermission(r *request) error {
	topic, err := r.topicParameter("TopicArn")
	if err != nil {
		return err
	}
	label, _ := r.in.Text("Label")
	if err := r.in.Err(); err != nil {
		return malformed(err)
	}
	return r.changeTopicPolicy(topic, func(old string) (string, *sns.Error) { return policy.RemoveFromTopic(old, label) })
}

// changeTopicPolicy replaces the topic's policy by what change makes of it. The
// new one counts only if nobody has changed the old one meanwhile; else it is made
// again.
func (r *request) changeTopicPolicy(topic sns.TopicKey, change func(string) (string, *sns.Error)) error {
	found, err := do[sns.GetTopicAttributesResult](r, sns.GetTopicAttributes{Topic: topic})
	if err != nil {
		return err
	}
	old := storedPolicy(found.Attributes)
	for range policyTries {
		changed, refusal := change(r.policyOr(old, topic))
		if refusal != nil {
			return refusal
		}
		done, err := do[sns.ReplaceTopicPolicyResult](r, sns.ReplaceTopicPolicy{Topic: topic, Old: old, New: changed})
		if err != nil || done.Replaced {
			return err
		}
		old = done.Policy
	}
	return sns.Refuse(sns.Throttling, sns.ReasonThrottled)
}
