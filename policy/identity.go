package policy

import (
	"fmt"
	"strings"

	"holdfast.internal/iam"
	"holdfast.internal/internal/pure/arns"
)

// Identity is a caller: a user, a session of a role, or the root of an account. The zero value is an anonymous caller.
type Identity struct {
	Account  string
	ARN      string // for a session, the ARN of its role
	ID       string
	Name     string // user name; empty for root and sessions
	Tags     []Tag
	Policies []Named
	Session  string // ARN of the session; empty for other callers
}

// Tag is a tag on a user, queue or topic.
type Tag struct{ Key, Value string }

// Tags converts a slice of a service's own tag type to []Tag.
func Tags[T ~struct{ Key, Value string }](tags []T) []Tag {
	converted := make([]Tag, len(tags))
	for i, t := range tags {
		converted[i] = Tag(t)
	}
	return converted
}

// Named is an identity policy with its name.
type Named struct {
	Name     string
	Document *Document
}

// Root calls RootIn with the default partition, "aws".
func Root(account string) *Identity { return RootIn(arns.Default, account) }

// RootIn returns the identity of an account's root user.
func RootIn(partition arns.Partition, account string) *Identity {
	return &Identity{Account: account, ARN: partition.Root(account), ID: account}
}

// denyAll replaces an identity policy that cannot be parsed, because that policy may have contained a Deny.
var denyAll = &Document{Statements: []Statement{{Deny: true, Actions: []string{"*"}}}}

// User calls UserIn with the default partition, "aws".
func User(state *iam.State, u *iam.User) *Identity { return UserIn(arns.Default, state, u) }

// UserIn returns the identity of u, with its policies from state parsed.
func UserIn(partition arns.Partition, state *iam.State, u *iam.User) *Identity {
	return &Identity{Account: u.Account, ARN: u.ARNIn(partition), ID: u.ID, Name: u.Name, Tags: Tags(u.Tags), Policies: parseAll(state.PoliciesOf(u))}
}

// RoleIn returns the identity of the sessions of r, with its policies from state parsed. InSession completes it.
func RoleIn(partition arns.Partition, state *iam.State, r *iam.Role) *Identity {
	return &Identity{
		Account: r.Account, ARN: r.ARNIn(partition), ID: r.ID, Tags: Tags(r.Tags), Policies: parseAll(state.PoliciesOfRole(r)),
		Session: partition.Session(r.Account, r.Name, ""),
	}
}

// InSession returns the identity of the session with the given name. i must come from RoleIn.
func (i *Identity) InSession(name string) *Identity {
	session := *i
	session.ID, session.Session = i.ID+":"+name, i.Session+name
	return &session
}

func parseAll(policies []*iam.Policy) (parsed []Named) {
	for _, p := range policies {
		d, err := ParseIdentity(p.Document)
		if err != nil {
			d = denyAll
		} else if p.Legacy {
			d = d.Legacy()
		}
		parsed = append(parsed, Named{p.Name, d})
	}
	return parsed
}

// hasPolicies reports whether identity policies apply to the caller, which is the case for users and sessions.
func (i *Identity) hasPolicies() bool { return i.Name != "" || i.Session != "" }
func (i *Identity) isAnonymous() bool { return i.Account == "" }

// ParseIdentity parses an identity policy, whose statements must have resources and no principals. Errors wrap
// ErrMalformed.
func ParseIdentity(text string) (*Document, error) {
	if err := checkSyntax(text); err != nil {
		return nil, malformed("%v", err)
	}
	d, err := parse(text, func(_ *Statement, o object) error {
		if o.has("Principal") || o.has("NotPrincipal") {
			return malformed("an identity-based policy must not have Principal or NotPrincipal")
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	for i := range d.Statements {
		if err := d.Statements[i].checkForIdentity(); err != nil {
			return nil, fmt.Errorf("statement %d: %w", i+1, err)
		}
	}
	return d, nil
}

// ParseNewIdentity parses an identity policy that is about to replace old, which may be nil. It combines ParseIdentity
// and CheckValues.
func ParseNewIdentity(text string, old *iam.Policy) (*Document, error) {
	d, err := ParseIdentity(text)
	if err != nil {
		return nil, err
	}
	var replaced *Document
	if old != nil {
		replaced, _ = ParseIdentity(old.Document)
	}
	if err := d.CheckValues(replaced); err != nil {
		return nil, malformed("%v", err)
	}
	return d, nil
}

// checkForIdentity rejects actions and resources that can never match, a mistake that would go unnoticed in a Deny.
func (s *Statement) checkForIdentity() error {
	if len(s.Resources) == 0 {
		return malformed("either Resource or NotResource is required")
	}
	for _, action := range s.Actions {
		if action != "*" && !strings.Contains(action, ":") {
			return malformed("action %.100q needs a prefix such as sqs:", action)
		}
	}
	for _, resource := range s.Resources {
		if resource != "*" && !strings.HasPrefix(resource, "arn:") {
			return malformed("resource %.100q must be an ARN or *", resource)
		}
	}
	return nil
}
