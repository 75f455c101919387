package httpapi

import "holdfast.internal/sns"

func putDataProtectionPolicy(r *request) error {
	text, _ := r.in.Text("DataProtectionPolicy")
	topic, err := r.resource()
	if err != nil {
		return err
	}
	policy, refusal := sns.CanonicalDataProtectionPolicy(topic, text)
	if refusal != nil {
		return r.refuseTo(topic, refusal)
	}
	if _, err := do[any](r, sns.PutDataProtectionPolicy{Topic: topic, Policy: policy}); err != nil {
		return err
	}
	r.logProtection(topic, policy)
	return nil
}

// logProtection warns of a data protection policy that a topic was given: somebody
// expects what it says to happen.
func (r *request) logProtection(topic sns.TopicKey, policy string) {
	if policy != "" {
		r.server.config.Logger.Warn("data protection policy is stored but not enforced", "account", topic.Account, "topic", topic.Name)
	}
}

func getDataProtectionPolicy(r *request) error {
	topic, err := r.resource()
	if err != nil {
		return err
	}
	found, err := do[sns.GetDataProtectionPolicyResult](r, sns.GetDataProtectionPolicy{Topic: topic})
	if err != nil {
		return err
	}
	r.out.Text("DataProtectionPolicy", found.Policy)
	return nil
}
