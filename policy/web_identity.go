package policy

import (
	"slices"
	"strings"

	"holdfast.internal/internal/pure/unicode15"
)

const assumeRoleWithWebIdentity = "sts:AssumeRoleWithWebIdentity"

// DecideWebIdentity decides whether a role's trust policy admits a verified token of the OIDC provider with the given
// ARN. Only an Allow that names the provider does; a Deny also applies through a wildcard. The policy may write the
// provider with or without a trailing slash, in its principal and in the keys PROVIDER:sub and PROVIDER:aud.
func (r *Resource) DecideWebIdentity(provider, subject string, audiences []string, common Facts) Verdict {
	q := inquiry{Query: Query{Caller: &Identity{}, Resource: r, Facts: tokenFacts{provider, subject, audiences, common}}}
	request := &Request{Action: assumeRoleWithWebIdentity, facts: &q}
	n, s := q.deciding(r.Policy, request, func(s *Statement) bool { return s.namesProvider(&request.budget, provider) })
	switch {
	case request.budget.exceeded():
		return Verdict{OverLimit: true}
	case s == nil:
		return Verdict{Reason: NoResourceAllow}
	case s.Deny:
		return Verdict{Reason: ResourceDeny, Statement: n, Sid: s.Sid}
	}
	return Verdict{Reason: ResourceAllow, Statement: n, Sid: s.Sid}
}

func (s *Statement) namesProvider(b *budget, provider string) bool {
	provider = strings.TrimSuffix(provider, "/")
	return slices.ContainsFunc(s.Principals, func(p Principal) bool {
		name := strings.TrimSuffix(p.Name, "/")
		return p.Kind == Federated && (name == provider || s.Deny && like(b, provider, name)) || s.Deny && p == Principal{AWS, "*"}
	})
}

type tokenFacts struct {
	provider, subject string
	audiences         []string
	common            Facts // may be nil
}

// Values implements Facts.
func (f tokenFacts) Values(key string) []string {
	switch {
	case isClaim(key, f.provider, "sub"):
		return []string{f.subject}
	case isClaim(key, f.provider, "aud"):
		return f.audiences
	case key == "aws:federatedprovider":
		return []string{f.provider}
	case f.common == nil:
		return nil
	}
	return f.common.Values(key)
}

// isClaim reports whether a condition key names a claim of the provider with the given ARN.
func isClaim(key, provider, claim string) bool {
	_, name, _ := strings.Cut(strings.TrimSuffix(provider, "/"), ":oidc-provider/")
	return unicode15.EqualFold(key, name+":"+claim) || unicode15.EqualFold(key, name+"/:"+claim)
}

// misplacedClaims warns about PROVIDER:sub and PROVIDER:aud in a statement that cannot be about a token. Sessions lack
// these keys, because any account can store its own keys for any issuer, and so sign any subject.
func (*Document) misplacedClaims(s *Statement) (found []string) {
	var keys []string
	for _, c := range s.Conditions {
		keys = append(keys, c.Key)
	}
	for _, text := range s.texts() {
		for _, v := range variablesIn(text) {
			keys = append(keys, v.key)
		}
	}
	for _, key := range keys {
		lower := unicode15.ToLower(key)
		if (strings.HasSuffix(lower, ":sub") || strings.HasSuffix(lower, ":aud")) && !strings.Contains(lower, "tag/") &&
			(len(s.Resources) > 0 || !s.coversAction(&Request{Action: assumeRoleWithWebIdentity})) {
			found = append(found, "the condition key "+quote(key)+" exists only in a trust policy, for "+assumeRoleWithWebIdentity+"; name the role instead")
		}
	}
	return found
}

// ProvidersOfAnySubject returns the Federated principals that a trust policy admits without limiting the subject.
func (d *Document) ProvidersOfAnySubject() (providers []string) {
	statements := slices.DeleteFunc(slices.Clone(d.statements()), func(s Statement) bool {
		return !s.coversAction(&Request{Action: assumeRoleWithWebIdentity})
	})
	for _, s := range statements {
		for _, p := range s.Principals {
			deniesOthers := func(other Statement) bool {
				return other.Deny && other.listsSubjects(p.Name) && other.namesProvider(new(budget), p.Name)
			}
			if !s.Deny && p.Kind == Federated && !s.listsSubjects(p.Name) && !slices.ContainsFunc(statements, deniesOthers) {
				providers = append(providers, p.Name)
			}
		}
	}
	return providers
}

// listsSubjects reports whether the statement allows only certain subjects of a provider, or denies all others.
func (s *Statement) listsSubjects(provider string) bool {
	return slices.ContainsFunc(s.Conditions, func(c Condition) bool {
		matchesAll := c.pattern && slices.ContainsFunc(c.Values, func(v string) bool { return v != "" && strings.Trim(v, "*?") == "" })
		return c.test != nil && c.negated == s.Deny && !matchesAll && isClaim(c.Key, provider, "sub")
	})
}
