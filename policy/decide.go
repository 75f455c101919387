package policy

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/unicode15"
)

// Resource is the target of an action, such as a queue or topic.
type Resource struct {
	ARN     string
	Account string
	Tags    []Tag
	Policy  *Document // nil if the resource has no policy
	// LegacyARN, if not empty, is used instead of ARN when evaluating legacy policies.
	LegacyARN string
}

// Query is the input to Decide: a caller, an action and a resource.
type Query struct {
	Caller   *Identity
	Action   string // such as sqs:SendMessage; case-insensitive
	Resource *Resource
	Facts    Facts // may be nil
	// Entitled means that the resource's account has granted access by other means than the resource policy, for
	// example to the owner of a subscription. Only the caller's own policies are then evaluated.
	Entitled bool
}

// Reason explains why a Query was allowed or denied.
type Reason byte

// The reasons for a verdict. The zero value is a denial.
const (
	NoIdentityAllow Reason = iota
	NoResourceAllow
	IdentityDeny
	ResourceDeny
	RootAllow
	IdentityAllow // for cross-account access, the resource policy allows it too
	ResourceAllow
)

// Verdict is the result of Decide.
type Verdict struct {
	Reason    Reason
	Policy    string // name of the deciding identity policy; empty for the resource policy
	Statement int    // 1-based number of the deciding statement; 0 if there is none
	Sid       string
	OverLimit bool // denied because the request or the policies are too large to evaluate

	ReadTags  bool // the verdict may depend on the resource's tags
	ReadClock bool // the verdict may depend on the current time
}

// Allowed reports whether the request is authorized.
func (v Verdict) Allowed() bool { return v.Reason >= RootAllow }

// Why returns a clause that explains the verdict, to append to a sentence such as "… is not authorized". Denials use
// AWS's wording.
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

// Decide evaluates a query against the caller's identity policies and the resource policy (IAM user guide, "Policy
// evaluation logic" and "Cross-account policy evaluation logic").
func Decide(q Query) Verdict { return (&inquiry{Query: q}).decide() }

// DecideCounting is Decide for use during apply. steps has the same meaning as in Cache.Allows.
func DecideCounting(q Query) (v Verdict, steps int) {
	i := inquiry{Query: q}
	v = i.decide()
	return v, stepsOf(i.work)
}

// inquiry is a Query under evaluation. It records which condition keys the policies have read.
type inquiry struct {
	Query
	read                []fact
	readTags, readClock bool
	work                int // see Request.work
}

func (q *inquiry) decide() Verdict {
	r := &Request{Action: q.Action, facts: q}
	v := q.weigh(r)
	if r.budget.exceeded() { // evaluation was cut short and may have missed a Deny
		v = Verdict{OverLimit: true}
	}
	v.ReadTags, v.ReadClock, q.work = q.readTags, q.readClock, r.work
	return v
}

func (q *inquiry) weigh(r *Request) Verdict {
	own := !q.Caller.isAnonymous() && q.Caller.Account == q.Resource.Account
	identity := q.askIdentity(r)
	if identity.Reason == IdentityDeny || q.Entitled || own && identity.Reason == RootAllow && containsFold(rescueActions, q.Action) {
		return identity
	}
	resource := q.askResource(r, own)
	if own && resource.Reason == NoResourceAllow && unicode15.EqualFold(q.Action, assumeRole) {
		// A trust policy must agree even within its account. If it names only the account, the caller's policies decide.
		resource, own = q.askResource(r, false), false
	}
	switch {
	case resource.Reason == ResourceDeny, q.Caller.isAnonymous():
		return resource
	case own && !identity.Allowed() && resource.Allowed():
		return resource
	case own, !identity.Allowed(), resource.Allowed() && q.Caller.hasPolicies():
		return identity
	}
	return resource
}

// askIdentity evaluates the caller's identity policies. An account's root is always allowed.
func (q *inquiry) askIdentity(r *Request) Verdict {
	if !q.Caller.hasPolicies() && !q.Caller.isAnonymous() {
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

// askResource evaluates the resource policy. own is true if the caller belongs to the resource's account.
func (q *inquiry) askResource(r *Request, own bool) Verdict {
	n, s := q.deciding(q.Resource.Policy, r, func(s *Statement) bool {
		everybody, account, self := s.names(&r.budget, q.Caller)
		switch {
		case s.NotPrincipal: // a user is exempt only if both it and its account are listed
			return !everybody && (!account || q.Caller.hasPolicies() && !self)
		case s.Deny:
			return everybody || account || self
		case own: // listing the resource's own account defers to its users' identity policies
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

// names reports whether the statement lists the caller through "*", its account, or an ARN of its own. New policies may not
// have wildcard patterns as principals. In an older policy, a pattern can deny access but never grant it.
func (s *Statement) names(b *budget, caller *Identity) (everybody, account, self bool) {
	for _, p := range s.Principals {
		switch {
		case p.Kind != AWS:
		case p.Name == "*":
			everybody = true
		case p.Name == caller.Account, p.Name == arns.PartitionOf(caller.ARN).Root(caller.Account):
			account = true
		case p.Name == caller.ARN, p.Name == caller.Session, s.Deny && !s.NotPrincipal && like(b, caller.ARN, p.Name):
			self = true
		}
	}
	return everybody, account, self
}

// deciding returns the first Deny that covers the request, or else the first Allow, with its 1-based number. It
// considers only statements for which counts returns true. A nil document has no statements.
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

// covers reports whether the statement's action, resource and conditions match the request. In a legacy policy, an
// element with an unresolved variable matches in a Deny, but not in an Allow.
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

// rescueActions are always allowed to the root of the owning account, regardless of the resource policy. Otherwise a
// mistake in that policy could never be repaired.
var rescueActions = []string{
	"sqs:GetQueueAttributes", "sqs:SetQueueAttributes", "sqs:RemovePermission", "sqs:DeleteQueue",
	"sns:GetTopicAttributes", "sns:SetTopicAttributes", "sns:RemovePermission", "sns:DeleteTopic",
}

// isSharable reports whether a resource policy can grant the action to other accounts.
func isSharable(action string) bool {
	service, name, _ := strings.Cut(action, ":")
	return unicode15.EqualFold(action, assumeRole) ||
		unicode15.EqualFold(service, "sqs") && containsFold(grantable, name) || unicode15.EqualFold(service, "sns") && isTopicAction(name)
}
