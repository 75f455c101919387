package admin

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"

	"holdfast.internal/iam"
	"holdfast.internal/internal/pure/semantics"
	"holdfast.internal/policy"
)

// Policy is an element of GET /accounts/{account}/policies.
type Policy struct {
	Name     string          `json:"name"`
	ARN      string          `json:"arn"`
	Version  int             `json:"version"`
	Users    int             `json:"users"` // number of users in this account to which the policy is attached
	Roles    int             `json:"roles"` // the same of roles
	Document json.RawMessage `json:"document"`
}

// StoredPolicy is the response to PUT /accounts/{account}/policies/{policy}, whose body is the policy document.
type StoredPolicy struct {
	Changed  bool     `json:"changed"`
	Warnings []string `json:"warnings,omitempty"`
}

func (s *server) newPolicy(state *iam.State, account string, p *iam.Policy) Policy {
	described := Policy{Name: p.Name, ARN: p.ARNIn(s.partition()), Version: p.Version, Document: json.RawMessage(p.Document)}
	for _, user := range state.Users(account) {
		if slices.Contains(user.Attached, p.Name) {
			described.Users++
		}
	}
	for _, role := range state.Roles(account) {
		if slices.Contains(role.Attached, p.Name) {
			described.Roles++
		}
	}
	return described
}

func (s *server) getPolicies(r *http.Request, state *iam.State) (any, error) {
	account := r.PathValue("account")
	all := slices.Concat(state.Policies(account), state.BuiltInFor(account, s.Node.Settings().Version))
	return each(all, func(p *iam.Policy) Policy { return s.newPolicy(state, account, p) }), nil
}

func (s *server) getPolicy(r *http.Request, state *iam.State) (any, error) {
	account, name := r.PathValue("account"), r.PathValue("policy")
	p := state.Policy(account, name)
	if p == nil || p.Account == iam.BuiltInAccount && !slices.Contains(state.BuiltInFor(account, s.Node.Settings().Version), p) {
		return nil, iam.Missing(iam.ReasonNoSuchPolicy, name)
	}
	return s.newPolicy(state, account, p), nil
}

func (s *server) putPolicy(r *http.Request, state *iam.State) (any, error) {
	body, err := readBody(r)
	if err != nil {
		return nil, err
	}
	text := strings.TrimSpace(strings.TrimPrefix(string(body), "\ufeff"))
	if tooLarge := iam.CheckPolicySize(text); tooLarge != nil {
		return nil, tooLarge
	}
	account, name := r.PathValue("account"), r.PathValue("policy")
	var old *iam.Policy
	if state.Reserves(account, name) {
		old = state.Policy(account, name)
	}
	document, err := policy.ParseNewIdentity(text, old)
	if err != nil {
		return nil, refusef(http.StatusBadRequest, "%v", err)
	}
	note(r, "policyDocument", text)
	at := policy.Placement{Scope: s.Node.Settings().ARNs()}
	stored := StoredPolicy{Changed: true, Warnings: append(document.Warnings(), document.WarningsAt(at)...)}
	switch {
	case old == nil:
		_, err = s.change(r, iam.CreatePolicy{Account: account, Policy: name, Document: text})
	case old.Document != text, old.Legacy && !semantics.IsLegacy(s.Node.Settings().Version):
		_, err = s.change(r, iam.UpdatePolicy{Account: account, Policy: name, Document: text})
	default:
		stored.Changed = false
	}
	return stored, err
}

func (s *server) deletePolicy(r *http.Request, _ *iam.State) (any, error) {
	return s.change(r, iam.DeletePolicy{Account: r.PathValue("account"), Policy: r.PathValue("policy")})
}

func (s *server) attachPolicy(r *http.Request, _ *iam.State) (any, error) {
	return s.change(r, iam.AttachPolicy{Account: r.PathValue("account"), User: r.PathValue("user"), Policy: r.PathValue("policy")})
}

func (s *server) detachPolicy(r *http.Request, _ *iam.State) (any, error) {
	return s.change(r, iam.DetachPolicy{Account: r.PathValue("account"), User: r.PathValue("user"), Policy: r.PathValue("policy")})
}
