package resources

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"holdfast.internal/httpapi/words"
	"holdfast.internal/iam"
	"holdfast.internal/policy"
)

const maxRoleTags = 50

var roleKeys = []string{"trust", "attach", "inline", "tags"}

func (p *parser) parseRole(declaration entry) {
	if p.isUnderIndented(declaration, "role", slices.Concat(roleKeys, memberNames[roleSettings]())) {
		return
	}
	r := &role{name: declaration.key, resource: newResource("role "+declaration.key, declaration), settings: defaultRoleSettings}
	if other := p.roles[strings.ToLower(r.name)]; other != nil {
		p.failf(r.line, "%s: %s is already declared; the names of roles ignore case", r.label, other.label)
	}
	p.file.roles, p.roles[strings.ToLower(r.name)] = append(p.file.roles, r), r
	before := len(p.problems)
	members := p.entries(declaration.value, r.label, "{trust: [scheduler], attach: [AmazonSQSFullAccess]}")
	own := p.decodeMembers(members, r.label, &r.settings, roleKeys...)
	r.tags = p.parseRequestTags(own, r.label, maxRoleTags)
	if e, ok := own["attach"]; ok {
		p.decode(e, r.label, reflect.ValueOf(&r.attach).Elem())
	}
	if e, ok := own["inline"]; ok {
		p.parseInlinePolicies(e, r)
	}
	switch trust, short := own["trust"]; {
	case len(p.problems) > before:
	case short == (r.settings.AssumeRolePolicyDocument != ""):
		p.failf(r.line, "%s: set exactly one of trust and AssumeRolePolicyDocument, as in trust: [scheduler]", r.label)
	case short:
		p.parseTrusted(trust, r)
	}
	if len(p.problems) == before {
		p.checkRole(r)
	}
}

// parseTrusted reads a role's "trust" key, which is shorthand for a trust policy without conditions.
func (p *parser) parseTrusted(e entry, r *role) {
	var trusted []string
	before := len(p.problems)
	p.decode(e, r.label, reflect.ValueOf(&trusted).Elem())
	isUnknown := func(name string) bool {
		return !isAWSPrincipal(name) && !slices.Contains(trustable, strings.TrimSuffix(name, serviceSuffix))
	}
	if len(p.problems) == before && (len(trusted) == 0 || slices.ContainsFunc(trusted, isUnknown)) {
		p.failf(e.line, "%s: trust must list %s, account IDs, or ARNs of users or roles; for an OIDC provider, write AssumeRolePolicyDocument",
			r.label, strings.Join(trustable, ", "))
	}
	r.settings.AssumeRolePolicyDocument = trustPolicy(trusted)
}

func (p *parser) parseInlinePolicies(list entry, r *role) {
	r.inline = map[string]string{}
	for _, e := range p.entries(list.value, r.label+": inline", "{send: {Statement: [...]}}") {
		what := r.label + ": inline policy " + e.key
		text, ok := p.document(entry{policyAttribute, e.line, e.value}, what)
		if !ok {
			continue
		}
		parsed, err := policy.ParseNewIdentity(text, nil)
		if err != nil {
			p.failf(e.line, "%s: %s", what, explainValue(text, err))
		} else if hasFold(slices.Collect(maps.Keys(r.inline)), e.key) {
			p.failf(e.line, "%s is already declared; the names of policies ignore case", what)
		}
		for _, warning := range parsed.Warnings() {
			p.file.warnings = append(p.file.warnings, Problem{Line: e.line, Message: maskPasswords(what + ": " + warning)})
		}
		r.inline[e.key] = text
	}
}

// checkRole runs the API's validation.
func (p *parser) checkRole(r *role) {
	trust := string(r.settings.AssumeRolePolicyDocument)
	parsed, err := policy.ParseTrust(trust)
	if err != nil {
		p.failf(r.line, "%s: invalid trust policy: %s", r.label, explainValue(trust, err))
	} else if err := r.validate(r.inline); err != nil {
		p.failf(r.line, "%s: %s", r.label, words.IAM(err))
	}
	for _, warning := range parsed.Warnings() {
		p.file.warnings = append(p.file.warnings, Problem{Line: r.line, Message: maskPasswords(r.label + ": trust policy: " + warning)})
	}
}

// validate creates the role in an empty IAM state, to check its names and sizes.
func (r *role) validate(inline map[string]string) *iam.Error {
	s := r.settings
	create := iam.CreateRole{Account: anyAccount, Role: r.name, Path: s.Path, Description: s.Description, Trust: string(s.AssumeRolePolicyDocument)}
	for _, t := range tagList(r.tags) {
		create.Tags = append(create.Tags, iam.Tag(t))
	}
	changes := []iam.Change{create, iam.UpdateRole{Account: anyAccount, Role: r.name, MaxSessionSeconds: &s.MaxSessionDuration}}
	for _, name := range slices.Sorted(maps.Keys(inline)) {
		changes = append(changes, iam.PutRolePolicy{Account: anyAccount, Role: r.name, Policy: name, Document: inline[name]})
	}
	_, _, err := iam.New().Apply(iam.Moment{DefaultAccount: anyAccount}, iam.Update{Changes: changes})
	return err
}

// declaredRole returns the declared role that a "role" key names. If there is none, it records a problem and returns nil.
// longForm is the member that takes an ARN instead.
func (p *parser) declaredRole(e entry, what, longForm string) *role {
	name, ok := p.text(e, what)
	r := p.roles[strings.ToLower(name)]
	if ok && r == nil {
		p.failf(e.line, "%s: role %s is not declared; check the name, add it under roles, or set %s to the ARN of a role that is managed elsewhere",
			what, quote(name), longForm)
	}
	return r
}

func hasFold(names []string, name string) bool {
	return slices.ContainsFunc(names, func(n string) bool { return strings.EqualFold(n, name) })
}
