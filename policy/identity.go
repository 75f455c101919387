package policy

import (
	"fmt"
	"strings"

	"holdfast.internal/iam"
	"holdfast.internal/internal/pure/arns"
)

// Identity is a caller: a user, the root of an account or, if it is zero, nobody.
type Identity struct {
	Account  string
	ARN      string
	ID       string
	Name     string // of a user; empty for root
	Tags     []Tag
	Policies []Named
}

// Tag is one of a user, a queue or a topic.
type Tag struct{ Key, Value string }

// Tags converts the tags of a service.
func Tags[T ~struct{ Key, Value string }](tags []T) []Tag {
	converted := make([]Tag, len(tags))
	for i, t := range tags {
		converted[i] = Tag(t)
	}
	return converted
}

// Named is a policy of a user.
type Named struct {
	Name     string
	Document *Document
}

// Root is RootIn for the partition aws.
func Root(account string) *Identity { return RootIn(arns.Default, account) }

// RootIn is the identity of an account as such.
func RootIn(partition arns.Partition, account string) *Identity {
	return &Identity{Account: account, ARN: partition.Root(account), ID: account}
}

// denyAll stands in for a user's policy that cannot be read: it may have been meant to deny.
var denyAll = &Document{Statements: []Statement{{Deny: true, Actions: []string{"*"}}}}

// User is UserIn for the partition aws.
func User(state *iam.State, u *iam.User) *Identity { return UserIn(arns.Default, state, u) }

// UserIn is the identity of a user of the state, with its policies parsed.
func UserIn(partition arns.Partition, state *iam.State, u *iam.User) *Identity {
	identity := &Identity{Account: u.Account, ARN: u.ARNIn(partition), ID: u.ID, Name: u.Name, Tags: Tags(u.Tags)}
	for _, p := range state.PoliciesOf(u) {
		d, err := ParseIdentity(p.Document)
		if err != nil {
			d = denyAll
		} else if p.Legacy {
			d = d.Legacy()
		}
		identity.Policies = append(identity.Policies, Named{p.Name, d})
	}
	return identity
}

func (i *Identity) isUser() bool      { return i.Name != "" }
func (i *Identity) isAnonymous() bool { return i.Account == "" }

// ParseIdentity reads a policy that is given to users. Its statements name resources and no
// principals. An error wraps ErrMalformed, and says why.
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

// ParseNewIdentity is ParseIdentity for a document that is about to take the place of old, which
// may be nil. It also makes the check of CheckValues.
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

// checkForIdentity refuses what can match nothing: in a Deny, that would go unnoticed.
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
