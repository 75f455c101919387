package policy

import (
	"slices"
	"strings"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/unicode15"
)

// Decision is what a policy says to a request.
type Decision byte

// The decisions. An explicit Deny counts more than any Allow.
const (
	NoMatch Decision = iota // nothing is said: denied unless something else allows
	Allow
	Deny
)

// Context has the values of a request's condition keys, as aws:SourceArn. Case
// does not count in the keys.
type Context []ContextValue

// ContextValue is a key with a value; a key that has several is there several
// times.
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

// Request is a question to a policy.
type Request struct {
	Principal Principal // an AWS one as an account id or an ARN; empty: nobody knows who it is
	Action    string    // such as sqs:SendMessage; case does not count
	Resource  string    // ARN
	Context   Context

	regional bool // the principal is a service, and goes by its other names too
	legacy   bool // the document at hand has the legacy semantics
	onlyDeny bool // Allow statements are skipped
	budget   budget
	work     int   // see AllowsSend
	facts    Facts // if there are any, they take the place of Context
}

// values are those of a condition key; none once the budget is exceeded.
func (r *Request) values(key string) (values []string) {
	switch {
	case !r.budget.spend(lookupSteps), r.legacy && unicode15.EqualFold(key, viaService):
		return nil
	case r.facts != nil:
		values = r.facts.Values(key)
	default:
		values = r.Context.Values(key)
	}
	if !r.budget.admit(values) {
		return nil
	}
	return values
}

// Evaluate decides by the statements of the document alone. It denies a request that takes too many steps.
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

// isAbout reports whether principal and action match.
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

// workUnit is how many pairs of characters are compared in the time of a simple test.
const workUnit = 1024

// compare is a test, and counts what it may take.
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

// is reports whether the principal is one that a statement names: everybody, an
// account for all in it, a role for all of its sessions, or itself.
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

// role returns the ARN of the role whose session the principal is; empty if it is
// none.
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
