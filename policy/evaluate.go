package policy

import (
	"slices"
	"strings"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/unicode15"
)

// Decision is the result of evaluating one policy for a request.
type Decision byte

// The possible decisions. An explicit Deny overrides any Allow.
const (
	NoMatch Decision = iota // no statement applies; denied unless something else allows the request
	Allow
	Deny
)

// Context holds the values of a request's condition keys, such as aws:SourceArn. Keys are case-insensitive.
type Context []ContextValue

// ContextValue is one value of a condition key. A key with several values appears once for each.
type ContextValue struct{ Key, Value string }

// Values implements Facts.
func (c Context) Values(key string) []string {
	var values []string
	for i := range c {
		if unicode15.EqualFold(c[i].Key, key) {
			values = append(values, c[i].Value)
		}
	}
	return values
}

// Request is the input to the evaluation of one policy.
type Request struct {
	Principal Principal // an AWS principal is an account ID or an ARN; zero if anonymous
	Action    string    // such as sqs:SendMessage; case-insensitive
	Resource  string    // ARN of the resource
	Context   Context

	regional bool // Principal is a service that also matches its aliases; see isAlias
	legacy   bool // the document being evaluated is a legacy policy
	onlyDeny bool // Allow statements are skipped
	grouped  bool // aws:SourceArn has two values, which name one source: a schedule and its group
	budget   budget
	work     int   // cost estimate so far; see AllowsSend
	facts    Facts // if not nil, used instead of Context
}

// values returns the request's values for a condition key, or nil once the budget is exceeded.
func (r *Request) values(key string) (values []string) {
	switch {
	case !r.budget.spend(lookupSteps), r.legacy && unicode15.EqualFold(key, viaService):
		return nil
	case r.facts != nil:
		values = r.facts.Values(key)
	default:
		values = r.Context.Values(key)
	}
	if len(values) == 0 && hasPrefixFold(key, iamResourceTag) && isIAMResource(r.Resource) {
		return r.values(resourceTag + key[len(iamResourceTag):])
	}
	if !r.budget.admit(values) {
		return nil
	}
	return values
}

func isIAMResource(arn string) bool {
	a, _ := arns.Parse(arn)
	return a.Service == "iam"
}

// Evaluate decides a request using only this document. It returns Deny if evaluation exceeds the step limit.
func (d *Document) Evaluate(r Request) Decision {
	r.legacy = d.legacy
	return d.evaluate(&r)
}

func (d *Document) evaluate(r *Request) Decision {
	decision := NoMatch
	for i := range d.Statements {
		s := &d.Statements[i]
		if r.onlyDeny && !s.Deny {
			continue
		}
		switch applies := s.applies(r, d.variables); {
		case r.budget.exceeded(), applies && s.Deny:
			return Deny
		case applies:
			decision = Allow
		}
	}
	return decision
}

// isAbout reports whether the statement's principals and actions match the request.
func (s *Statement) isAbout(r *Request) bool {
	r.work += len(s.Principals)
	named := slices.ContainsFunc(s.Principals, func(p Principal) bool {
		return r.Principal.is(&r.budget, p) || r.regional && isAlias(p, r.Principal.Name, r.Resource)
	})
	return named != s.NotPrincipal && s.coversAction(r)
}

func (s *Statement) coversAction(r *Request) bool {
	return slices.ContainsFunc(s.Actions, func(a string) bool { return r.compare(likeFold, r.Action, a) }) != s.NotAction
}

func (s *Statement) applies(r *Request, variables bool) bool {
	if !s.isAbout(r) {
		return false
	}
	if len(s.Resources) > 0 {
		resources := s.Resources
		if variables {
			var known bool
			if resources, known = r.resolveAll(resources, true); !known {
				return s.Deny
			}
		}
		if slices.ContainsFunc(resources, func(p string) bool { return r.compare(like, r.Resource, p) }) == s.NotResource {
			return false
		}
	}
	for i := range s.Conditions {
		holds, known := s.Conditions[i].holds(r, variables)
		if !known {
			return s.Deny
		}
		if !holds {
			return false
		}
	}
	return true
}

// workUnit is the number of character comparisons that count as one unit of Request.work.
const workUnit = 1024

// compare runs test t and charges its cost to the request. It returns false if the budget is exceeded.
func (r *Request) compare(t test, given, wanted string) bool {
	if !r.budget.spend(compareSteps + len(given) + len(wanted)) {
		return false
	}
	r.work++
	if given != wanted {
		r.work += len(given) * len(wanted) / workUnit
	}
	return t(&r.budget, given, wanted)
}

// is reports whether p matches named, a principal in a statement. "*" matches everyone, an account matches all its
// principals, and a role matches all its sessions.
func (p Principal) is(b *budget, named Principal) bool {
	if named.Kind == AWS && named.Name == "*" {
		return true
	}
	if named.Kind != p.Kind {
		return false
	}
	if p.Kind != AWS {
		return unicode15.EqualFold(named.Name, p.Name)
	}
	if account := named.Account(); arns.IsAccountID(named.Name) || strings.HasSuffix(named.Name, ":root") {
		return account == p.Account()
	}
	return like(b, p.Name, named.Name) || like(b, p.role(), named.Name)
}

// role returns the role's ARN if p is an assumed-role session, and "" otherwise.
func (p Principal) role() string {
	parts := strings.SplitN(p.Name, ":", arnParts)
	if len(parts) != arnParts || parts[2] != "sts" {
		return ""
	}
	name, found := strings.CutPrefix(parts[5], "assumed-role/")
	if !found {
		return ""
	}
	name, _, _ = strings.Cut(name, "/")
	return strings.Join([]string{parts[0], parts[1], "iam", "", parts[4], "role/" + name}, ":")
}
