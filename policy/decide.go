package policy

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/unicode15"
)

// Resource is what an action is done to.
type Resource struct {
	ARN     string
	Account string
	Tags    []Tag
	Policy  *Document // nil: it has none
	// LegacyARN, unless it is empty, takes the place of ARN for legacy policies.
	LegacyARN string
}

// Query asks whether a caller may do something.
type Query struct {
	Caller   *Identity
	Action   string // such as sqs:SendMessage; case does not count
	Resource *Resource
	Facts    Facts // may be nil
	// Entitled says that the resource's account has consented in another way than by its
	// policy, as to the owner of a subscription. Then the caller's own policies decide alone.
	Entitled bool
}

// Reason is why a query was decided as it was.
type Reason byte

// The reasons. The zero one denies.
const (
	NoIdentityAllow Reason = iota
	NoResourceAllow
	IdentityDeny
	ResourceDeny
	RootAllow
	IdentityAllow // and, for another account, the resource's policy too
	ResourceAllow
)

// Verdict is the answer to a Query.
type Verdict struct {
	Reason    Reason
	Policy    string // of the caller, that has the deciding statement; empty for the resource's
	Statement int    // counted from 1; 0 if none decided
	Sid       string
	OverLimit bool // it denies because the request or the policies are too large to evaluate

	ReadTags  bool // other tags of the resource could have changed it
	ReadClock bool // and so could another time
}

// Allowed reports whether the caller may go on.
func (v Verdict) Allowed() bool { return v.Reason >= RootAllow }

// Why ends a sentence that says whether the action is authorized. Denials have the words of AWS.
func (v Verdict) Why(action string) string {
	if v.OverLimit {
		return fmt.Sprintf(" because evaluating the policies exceeds a limit (%d steps, %d bytes in a value, %d values of a key)",
			maxSteps, maxValueSize, maxValues)
	}
	switch v.Reason {
	case NoResourceAllow:
		return " because no resource-based policy allows the " + action + " action"
	case IdentityDeny:
		return " with an explicit deny in an identity-based policy"
	case ResourceDeny:
		return " with an explicit deny in a resource-based policy"
	case RootAllow:
		return " as the root of the account"
	case IdentityAllow:
		return " by an identity-based policy"
	case ResourceAllow:
		return " by a resource-based policy"
	}
	return " because no identity-based policy allows the " + action + " action"
}

// Decide holds a query against the policies of its caller and of its resource (IAM user guide,
// "Policy evaluation logic" and "Cross-account policy evaluation logic").
func Decide(q Query) Verdict { return (&inquiry{Query: q}).decide() }

// inquiry is a query while it is decided, with what the policies have asked about.
type inquiry struct {
	Query
	read                []fact
	readTags, readClock bool
}

func (q *inquiry) decide() Verdict {
	r := &Request{Action: q.Action, facts: q}
	v := q.weigh(r)
	if r.budget.exceeded() { // a Deny may have been missed
		v = Verdict{OverLimit: true}
	}
	v.ReadTags, v.ReadClock = q.readTags, q.readClock
	return v
}

func (q *inquiry) weigh(r *Request) Verdict {
	own := !q.Caller.isAnonymous() && q.Caller.Account == q.Resource.Account
	identity := q.askIdentity(r)
	if identity.Reason == IdentityDeny || q.Entitled || own && identity.Reason == RootAllow && containsFold(rescueActions, q.Action) {
		return identity
	}
	resource := q.askResource(r, own)
	switch {
	case resource.Reason == ResourceDeny, q.Caller.isAnonymous():
		return resource
	case own && !identity.Allowed() && resource.Allowed():
		return resource
	case own, !identity.Allowed(), resource.Allowed() && q.Caller.isUser():
		return identity
	}
	return resource
}

// askIdentity is what the caller's side says.
func (q *inquiry) askIdentity(r *Request) Verdict {
	if !q.Caller.isUser() && !q.Caller.isAnonymous() {
		return Verdict{Reason: RootAllow}
	}
	v := Verdict{Reason: NoIdentityAllow}
	for _, p := range q.Caller.Policies {
		switch n, s := q.deciding(p.Document, r, func(s *Statement) bool { return s.Deny || !v.Allowed() }); {
		case s == nil:
		case s.Deny:
			return Verdict{Reason: IdentityDeny, Policy: p.Name, Statement: n, Sid: s.Sid}
		default:
			v = Verdict{Reason: IdentityAllow, Policy: p.Name, Statement: n, Sid: s.Sid}
		}
	}
	return v
}

// askResource is what the resource's side says, to a caller of its own account or not.
func (q *inquiry) askResource(r *Request, own bool) Verdict {
	n, s := q.deciding(q.Resource.Policy, r, func(s *Statement) bool {
		everybody, account, self := s.names(&r.budget, q.Caller)
		switch {
		case s.NotPrincipal: // exempt is who is listed by every name that it has
			return !everybody && (!account || q.Caller.isUser() && !self)
		case s.Deny:
			return everybody || account || self
		case own: // to name the account leaves its users to their own policies
			return everybody || self
		}
		return (everybody || account || self) && isSharable(q.Action)
	})
	switch {
	case s == nil:
		return Verdict{Reason: NoResourceAllow}
	case s.Deny:
		return Verdict{Reason: ResourceDeny, Statement: n, Sid: s.Sid}
	}
	return Verdict{Reason: ResourceAllow, Statement: n, Sid: s.Sid}
}

// names says in which ways the statement lists a caller. Patterns are refused in new
// policies; one that was stored before can still keep a caller out, and never lets one in.
func (s *Statement) names(b *budget, caller *Identity) (everybody, account, self bool) {
	for _, p := range s.Principals {
		switch {
		case p.Kind != AWS:
		case p.Name == "*":
			everybody = true
		case p.Name == caller.Account, p.Name == arns.PartitionOf(caller.ARN).Root(caller.Account):
			account = true
		case p.Name == caller.ARN, s.Deny && !s.NotPrincipal && like(b, caller.ARN, p.Name):
			self = true
		}
	}
	return everybody, account, self
}

// deciding finds, among the statements that count, the first Deny that covers the request, or
// else the first Allow, and its number. A nil document has none.
func (q *inquiry) deciding(d *Document, r *Request, counts func(*Statement) bool) (number int, found *Statement) {
	if d == nil {
		return 0, nil
	}
	if r.legacy, r.Resource = d.legacy, q.Resource.ARN; d.legacy {
		r.Resource = cmp.Or(q.Resource.LegacyARN, r.Resource)
	}
	for i := range d.Statements {
		if s := &d.Statements[i]; (s.Deny || found == nil) && counts(s) && s.covers(r, d.variables) {
			if number, found = i+1, s; s.Deny {
				break
			}
		}
	}
	return number, found
}

// covers reports whether action, resource and conditions match. In a legacy policy, one that has a
// variable without a value matches in a Deny, and does not in an Allow.
func (s *Statement) covers(r *Request, variables bool) bool {
	if !s.coversAction(r) || !s.coversResource(r, variables) {
		return false
	}
	for i := range s.Conditions {
		c := &s.Conditions[i]
		if holds, known := c.holds(r, variables); !holds && (!s.Deny || known && !c.matchesNormalEndpoint(r, variables)) {
			return false
		}
	}
	return true
}

func (s *Statement) coversResource(r *Request, variables bool) bool {
	return len(s.Resources) == 0 || s.NotResource != slices.ContainsFunc(s.Resources, func(pattern string) bool {
		if !variables {
			return r.compare(like, r.Resource, pattern)
		}
		resolved, known := r.resolve(pattern, true)
		if !known {
			return r.legacy && s.Deny != s.NotResource
		}
		return r.compare(like, r.Resource, resolved)
	})
}

// rescueActions are left to root whatever the policy of its resource says, or a mistake in it
// could never be mended.
var rescueActions = []string{
	"sqs:GetQueueAttributes", "sqs:SetQueueAttributes", "sqs:RemovePermission", "sqs:DeleteQueue",
	"sns:GetTopicAttributes", "sns:SetTopicAttributes", "sns:RemovePermission", "sns:DeleteTopic",
}

// isSharable reports whether a resource's policy can give the action to those outside its account.
func isSharable(action string) bool {
	service, name, _ := strings.Cut(action, ":")
	return unicode15.EqualFold(service, "sqs") && containsFold(grantable, name) || unicode15.EqualFold(service, "sns") && isTopicAction(name)
}
