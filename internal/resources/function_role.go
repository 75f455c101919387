package resources

// A function's role must be allowed to consume the queues of its mappings, and to send to its failure destinations.
// A declared role gets one inline policy for each of these: a grant.

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/policy"
)

const (
	grantPrefix   = "holdfast-grant-"
	consumeVerb   = "consume"
	ownRolePrefix = "holdfast-function-"
	maxRoleName   = 64
)

// grant allows a role to consume a declared queue, or to send to a declared queue or topic.
type grant struct {
	on       destination
	consumes bool
}

// ownRole returns the role of a function that names none.
func ownRole(f *function) *role {
	name := ownRolePrefix + f.name
	if len(name) > maxRoleName {
		name = fmt.Sprintf("%.*s-%.4x", maxRoleName-9, name, sha256.Sum256([]byte(f.name)))
	}
	r := &role{name: name, resource: resource{label: maskPasswords("role " + name), line: f.line}, settings: defaultRoleSettings}
	r.settings.AssumeRolePolicyDocument = trustPolicy([]string{"lambda"})
	return r
}

// grant gives the function's role a grant. A role with policies of its own gets only those for failed events, which
// would be lost while these policies and the function disagree. Messages in a queue just wait.
func (f *function) grant(g grant) {
	if r := f.role; r != nil && g.on.kind != "" && (!g.consumes || r.inline == nil && r.attach == nil) {
		r.grants = append(r.grants, g)
	}
}

// inlinePolicies returns the documents of a role's declared inline policies and of its grants, by name.
func (a *applier) inlinePolicies(r *role) map[string]string {
	policies := map[string]string{}
	maps.Copy(policies, r.inline)
	for _, g := range r.grants {
		verb, actions := "send", []string{"sqs:SendMessage"}
		switch {
		case g.consumes:
			verb, actions = consumeVerb, lambda.QueueActions
		case g.on.kind == "topic":
			verb, actions = "publish", []string{"sns:Publish"}
		}
		// The hash keeps names apart that are cut off, or that differ only in case.
		name := fmt.Sprintf("%s%s-%.80s-%.4x", grantPrefix, verb, g.on.name, sha256.Sum256([]byte(g.on.name)))
		statement, _ := json.Marshal(map[string]any{"Effect": "Allow", "Action": actions, "Resource": g.on.arn(a.Scope, a.Account)}) // only strings
		policies[name] = `{"Statement":` + string(statement) + `}`
	}
	return policies
}

// mayServeFunctions reports whether a function may still act as the role once it has its declared trust policy. If not,
// old grants would only benefit the newly trusted principals.
func (r *role) mayServeFunctions(have *existingRole) bool {
	trust := string(r.settings.AssumeRolePolicyDocument)
	return slices.Contains(policy.Trusted(trust), "lambda"+serviceSuffix) || policy.Equal(trust, unescapeDocument(string(have.AssumeRolePolicyDocument)))
}

// keepOldGrants splits the removals of the grants that keeps selects from the other differences of inline policies, and
// adds those grants to policies.
func keepOldGrants(found []Difference, policies map[string]string, keeps func(grant string) bool) (others, removals []Difference) {
	for _, d := range found {
		if name := strings.TrimPrefix(d.Name, inlinePrefix); d.To == "" && strings.HasPrefix(name, grantPrefix) && keeps(name) {
			policies[name], removals = d.From, append(removals, d)
		} else {
			others = append(others, d)
		}
	}
	return others, removals
}

// removeOldGrants waits until all functions have changed, because until then any of them may have the role, and send to
// its old destinations.
func (a *applier) removeOldGrants(ctx context.Context, r *role, o *outcome) error {
	if len(o.oldGrants) == 0 {
		return nil
	}
	if err := a.requireAllFunctions(); err != nil {
		return err
	}
	for ; len(o.oldGrants) > 0; o.oldGrants = o.oldGrants[1:] {
		in := r.parameters("PolicyName", strings.TrimPrefix(o.oldGrants[0].Name, inlinePrefix))
		if err := a.write(o, o.oldGrants[:1], func() error { return ignoreNoSuchEntity(a.IAM(ctx, "DeleteRolePolicy", in, nil)) }); err != nil {
			return err
		}
	}
	o.done = true
	return nil
}
