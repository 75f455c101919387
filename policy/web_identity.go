package policy

import (
	"slices"
	"strings"

	"holdfast.internal/internal/pure/unicode15"
)

const (
	assumeRoleWithWebIdentity = "sts:AssumeRoleWithWebIdentity"
	issuerScheme              = "https://"
)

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

// unsupportedClaim returns a condition key that names another claim than sub or aud of one of the document's providers,
// or "". That key would always be absent, so a Deny that depends on it would admit every token.
func (d *Document) unsupportedClaim() string {
	var providers, keys []string
	for _, s := range d.Statements {
		for _, p := range s.Principals {
			if p.Kind == Federated {
				providers = append(providers, p.Name)
			}
		}
		keys = append(keys, s.keys()...)
	}
	for _, key := range keys {
		bare := strings.TrimPrefix(key, issuerScheme)
		isSupported := func(provider string) bool { return isClaim(bare, provider, "sub") || isClaim(bare, provider, "aud") }
		isOfProvider := func(provider string) bool {
			_, name, _ := strings.Cut(unicode15.ToLower(strings.TrimSuffix(provider, "/")), ":oidc-provider/")
			rest, ok := strings.CutPrefix(unicode15.ToLower(bare), name)
			return ok && strings.HasPrefix(strings.TrimPrefix(rest, "/"), ":")
		}
		if slices.ContainsFunc(providers, isOfProvider) && !slices.ContainsFunc(providers, isSupported) {
			return key
		}
	}
	return ""
}

// keys returns the condition keys that the statement's conditions and variables name.
func (s *Statement) keys() (keys []string) {
	for _, c := range s.Conditions {
		keys = append(keys, c.Key)
	}
	for _, text := range s.texts() {
		for _, v := range variablesIn(text) {
			keys = append(keys, v.key)
		}
	}
	return keys
}

// misplacedClaims warns about PROVIDER:sub and PROVIDER:aud in a statement that cannot be about a token. Sessions lack
// these keys, because any account can store its own keys for any issuer, and so sign any subject.
func (*Document) misplacedClaims(s *Statement) (found []string) {
	aboutTokens := s.coversAction(&Request{Action: assumeRoleWithWebIdentity})
	if !aboutTokens && s.coversAction(&Request{Action: assumeRole}) && slices.ContainsFunc(s.Principals, func(p Principal) bool { return p.Kind == Federated }) {
		return []string{"a Federated principal needs the action " + assumeRoleWithWebIdentity}
	}
	for _, key := range s.keys() {
		switch {
		case !isClaimKey(key):
		case len(s.Resources) > 0 || !aboutTokens:
			found = append(found, "the condition key "+quote(key)+" exists only in a trust policy, for "+assumeRoleWithWebIdentity+"; name the role instead")
		case strings.HasPrefix(key, issuerScheme):
			found = append(found, "no token has the condition key "+quote(key)+"; remove "+issuerScheme)
		}
	}
	return found
}

// isClaimKey reports whether a condition key has the form of a claim of any provider.
func isClaimKey(key string) bool {
	key = unicode15.ToLower(key)
	return (strings.HasSuffix(key, ":sub") || strings.HasSuffix(key, ":aud")) && !strings.Contains(key, "tag/")
}

// foreignProviders warns about Federated principals that are not providers of the role's account, which alone verify its
// tokens.
func (at Placement) foreignProviders(_ *Document, s *Statement) (found []string) {
	own := at.Scope.Partition.IAM(at.Account, "oidc-provider/")
	for _, p := range s.Principals {
		switch name, isOwn := strings.CutPrefix(p.Name, own); {
		case p.Kind != Federated || strings.ContainsAny(p.Name, "*?"):
		case !isOwn:
			found = append(found, "the Federated principal "+quote(p.Name)+" must begin with "+own)
		case at.Identities != nil && at.Identities.OIDCProvider(at.Account, name) == nil:
			found = append(found, "the account has no OIDC provider "+quote(name))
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
		if strings.HasPrefix(c.Key, issuerScheme) { // no token has this key, so the condition may shut out all of them
			return c.holdsWithoutKey(c.Values) == s.Deny
		}
		matchesAll := c.pattern && slices.ContainsFunc(c.Values, func(v string) bool { return v != "" && strings.Trim(v, "*?") == "" })
		return c.test != nil && c.negated == s.Deny && !matchesAll && isClaim(c.Key, provider, "sub")
	})
}
