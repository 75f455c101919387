package snsapi

import (
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/sns"
)

func putDataProtectionPolicy(r *request) error {
	text, _ := r.In.Text("DataProtectionPolicy")
	topic, err := resourceParameter(r)
	if err != nil {
		return err
	}
	policy, refusal := sns.CanonicalDataProtectionPolicy(topic, text)
	if refusal != nil {
		return refuseTo(r, topic, refusal)
	}
	if _, err := awsapi.Do[any](r, sns.PutDataProtectionPolicy{Topic: topic, Policy: policy}); err != nil {
		return err
	}
	logProtection(r, topic, policy)
	return nil
}

// logProtection warns when a topic is given a data protection policy, because its author expects it to be enforced.
func logProtection(r *request, topic sns.TopicKey, policy string) {
	if policy != "" {
		r.Config.Logger.Warn("data protection policy is stored but not enforced", "account", topic.Account, "topic", topic.Name)
	}
}

func getDataProtectionPolicy(r *request) error {
	topic, err := resourceParameter(r)
	if err != nil {
		return err
	}
	found, err := awsapi.Do[sns.GetDataProtectionPolicyResult](r, sns.GetDataProtectionPolicy{Topic: topic})
	if err != nil {
		return err
	}
	r.Out.Text("DataProtectionPolicy", found.Policy)
	return nil
}
