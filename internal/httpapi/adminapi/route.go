package adminapi

import (
	"cmp"
	"net/http"
	"strings"

	"holdfast.internal/iam"
	"holdfast.internal/internal/httpapi/adminhttp"
	"holdfast.internal/trouble"
)

// Route is one operation of the admin port. Use NewRoute.
type Route struct {
	Pattern string // http.ServeMux pattern; a user is denied unless {account} is the user's account
	Name    string // operation name shown in access denials and the audit log
	Rule    Rule
	Class   adminhttp.Class
	Handler http.HandlerFunc
}

// NewRoute returns a route. It assumes that a GET is expensive and that other methods are not.
func NewRoute(pattern, name string, rule Rule, handler http.HandlerFunc) Route {
	if strings.HasPrefix(pattern, http.MethodGet) {
		return Route{pattern, name, rule, adminhttp.Lists, handler}
	}
	return Route{pattern, name, rule, adminhttp.Control, handler}
}

// In returns the route with the limits of another class.
func (r Route) In(class adminhttp.Class) Route {
	r.Class = class
	return r
}

// The actions of the admin port in a user's policies.
const (
	ActionRead  = "holdfast:Read"
	ActionAdmin = "holdfast:Admin"
)

// Rule specifies who may use a route besides the operator. The zero Rule allows only the operator.
type Rule struct {
	Scopes []iam.Scope // token scopes that grant access
	// Target returns the resource that a user's request acts on. It must be in the user's account, and all Actions must
	// be allowed on it. If Target is nil, IAM users cannot use the route.
	Target  TargetFunc
	Actions []string

	Leaderless bool // without a leader, tokens are checked against local state
	Sensitive  bool // record the request in the audit log although it is a read
	Stream     bool // the response stops when the caller loses access
	MaxBody    int  // in bytes; 0 for the default
}

// Readers returns a Rule that allows tokens with the read scope, and users with ActionRead on the target.
func Readers(of TargetFunc) Rule {
	return Rule{Scopes: []iam.Scope{iam.ScopeRead}, Target: of, Actions: []string{ActionRead}}
}

// Admins returns a Rule that allows users with ActionAdmin and all the further actions on the target.
func Admins(of TargetFunc, further ...string) Rule {
	return Rule{Target: of, Actions: append([]string{ActionAdmin}, further...)}
}

// Target identifies a resource or a whole account. Access rules and findings share this type.
type Target = trouble.Subject

// TargetFunc returns the target of a request. own is the account of the calling user.
type TargetFunc func(r *http.Request, own string) Target

// Account returns the Target for a whole account.
func Account(id string) Target { return Target{Type: trouble.AccountSubject, Account: id, Name: id} }

// QueryAccount is a TargetFunc for the account in the ?account= parameter, which defaults to the user's own.
func QueryAccount(r *http.Request, own string) Target {
	return Account(cmp.Or(r.FormValue("account"), own))
}

// PathResource returns a TargetFunc for the resource named by the path wildcards {account} and {name}.
func PathResource(of trouble.SubjectType) TargetFunc {
	return func(r *http.Request, _ string) Target {
		return Target{Type: of, Account: r.PathValue("account"), Name: r.PathValue("name")}
	}
}

// Fixed returns a TargetFunc that always returns t, for example to check one item of a list.
func Fixed(t Target) TargetFunc {
	return func(*http.Request, string) Target { return t }
}

// EventReaders returns a Rule for users who can already obtain the payloads that a rule or schedule sends. It protects
// a function's error response, which can echo the payload.
func EventReaders(source Target) Rule {
	action := "events:PutTargets"
	if source.Type == trouble.ScheduleSubject {
		action = "scheduler:GetSchedule"
	}
	return Rule{Target: Fixed(source), Actions: []string{ActionRead, action}}
}

// WithheldDetail returns the text shown instead of a target's error response to callers that EventReaders denies.
func WithheldDetail(source Target) string {
	return "(details require the " + EventReaders(source).Actions[1] + " permission)"
}
