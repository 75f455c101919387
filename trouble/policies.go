package trouble

import (
	"fmt"
	"slices"

	"holdfast.internal/iam"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/semantics"
	"holdfast.internal/policy"
	"holdfast.internal/sns"
)

// storedPolicy is a policy's text and the context that affects its evaluation. It is the key of the review cache.
type storedPolicy struct {
	of      SubjectType
	account string // owning account; set only for identity policies
	text    string
	legacy  bool
}

// trustPolicy is the storedPolicy.of of a trust policy, which is parsed as a resource policy.
const trustPolicy SubjectType = "trust policy"

// review is the result of parsing and analyzing a stored policy. It is cached from one report to the next.
type review struct {
	document           *policy.Document // parsed policy; nil allows nothing
	mistakes           []string
	mayDeny, mayPermit []string // how a legacy policy's behavior may change when it is set again
	anySubject         []string // for a trust policy, the OIDC providers whose subjects it does not limit
}

// reviewOf returns the cached review of p, computing it if needed. It modifies the report, so only Examine may call it.
func (r *Report) reviewOf(p storedPolicy) *review {
	v := r.policies[p]
	if v == nil && r.previous.facts.scope() == r.facts.scope() {
		v = r.previous.policies[p]
	}
	if v == nil {
		v = r.review(p)
	}
	r.policies[p] = v
	return v
}

func (r *Report) review(p storedPolicy) *review {
	parse, use := policy.Parse, policy.Use{Deliveries: p.of == QueueSubject}
	if p.of == PolicySubject {
		parse, use.AccountActions = policy.ParseIdentity, policy.AccountRequests(r.facts.scope(), p.account)
	}
	document, _ := parse(p.text)
	v := &review{document: document, mistakes: document.Warnings()}
	if p.of == trustPolicy {
		v.anySubject = document.ProvidersOfAnySubject()
	}
	if !p.legacy {
		return v
	}
	v.document = document.Legacy()
	for _, change := range document.Changes(use) {
		if change.MayDeny {
			v.mayDeny = append(v.mayDeny, change.Text)
		} else {
			v.mayPermit = append(v.mayPermit, change.Text)
		}
	}
	return v
}

// examineStoredPolicy reports parts of a policy that can never match, and how setting a legacy policy again changes it.
func (r *Report) examineStoredPolicy(subject Subject, p storedPolicy, show func(shell) string) {
	if p.text == "" {
		return
	}
	note := func(k kind, details []string, format string) {
		if len(details) == 0 {
			return
		}
		r.seen(k, subject, "", func(sh shell) (string, string) {
			detail := details[0]
			if len(details) > 1 {
				detail += ", and " + count(len(details)-1, "other")
			}
			text := fmt.Sprintf(format, detail)
			if k != policyMistake && semantics.IsLegacy(r.facts.StateVersion) {
				text += fmt.Sprintf(" That takes effect only once the cluster is at state version %d.", semantics.Version)
			}
			return text, show(sh)
		})
	}
	const kept = "The policy keeps the meaning it had in earlier releases. "
	v := r.reviewOf(p)
	note(policyMistake, slices.Concat(v.mistakes, v.document.WarningsAt(r.placement(subject))), "Part of the policy cannot match, so it may allow or deny other requests than intended (%s). Correct the policy.")
	if len(v.mayDeny) > 0 {
		note(legacyPolicyMayDeny, slices.Concat(v.mayDeny, v.mayPermit),
			kept+"As written, it may deny requests or drop deliveries that it now allows (%s). Review the policy, then set it again.")
	} else {
		note(legacyPolicy, v.mayPermit, kept+"As written, it may allow more (%s). Review the policy, then set it again.")
	}
}

func (r *Report) placement(subject Subject) policy.Placement {
	at := policy.Placement{Scope: r.facts.scope(), Account: subject.Account, Identities: r.facts.Identities}
	if key := (arns.Key{Account: subject.Account, Name: subject.Name}); subject.Type == QueueSubject {
		at.Resource = at.Scope.Queue(key)
	} else if subject.Type == TopicSubject {
		at.Resource = at.Scope.Topic(key)
	}
	return at
}

func (r *Report) examineTopicPolicy(t *sns.Checkup) {
	r.examineStoredPolicy(topicSubject(t), storedPolicy{of: TopicSubject, text: t.Policy, legacy: t.LegacyPolicy}, func(shell) string { return "" })
}

func (r *Report) examineIdentityPolicies() {
	state := r.facts.Identities
	if state == nil {
		return
	}
	examine := func(account, name string, p *iam.Policy, show func(shell) string) {
		r.examineStoredPolicy(Subject{PolicySubject, account, name}, storedPolicy{PolicySubject, account, p.Document, p.Legacy}, show)
	}
	for _, a := range state.Accounts() {
		r.examineWebIdentityTrust(state, a.ID)
		for _, p := range state.Policies(a.ID) {
			examine(a.ID, p.Name, p, func(sh shell) string { return sh.on("policy", "show", p.Name) })
		}
		for _, u := range state.Users(a.ID) {
			for _, p := range u.Inline {
				examine(a.ID, u.Name+"/"+p.Name, p, func(sh shell) string { return sh.on("user", "show", u.Name) })
			}
		}
		for _, role := range state.Roles(a.ID) {
			name, show := "role/"+role.Name, func(sh shell) string { return sh.on("role", "show", role.Name) }
			r.examineStoredPolicy(Subject{PolicySubject, a.ID, name}, storedPolicy{of: trustPolicy, text: role.Trust}, show)
			for _, p := range role.Inline {
				examine(a.ID, name+"/"+p.Name, p, show)
			}
		}
	}
}
