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
	Pattern string // of http.ServeMux; a user is denied unless {account} is its own
	Name    string // in denials and in the audit log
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

// Rule says who may use a route besides the operator. The zero Rule admits nobody else.
type Rule struct {
	Scopes []iam.Scope // of tokens
	// Target is what a user's request is about. It must be in the user's account, and all
	// Actions must be allowed on it. If it is nil, the route is not for users.
	Target  TargetFunc
	Actions []string

	Leaderless bool // without a leader, tokens are checked against local state
	Sensitive  bool // a read that the audit log records
	Stream     bool // the response stops when the caller loses access
	MaxBody    int  // in bytes; 0 for the default
}

// Readers admits tokens with scope read, and users with ActionRead on the target.
func Readers(of TargetFunc) Rule {
	return Rule{Scopes: []iam.Scope{iam.ScopeRead}, Target: of, Actions: []string{ActionRead}}
}

// Admins admits users with ActionAdmin and all further actions on the target.
func Admins(of TargetFunc, further ...string) Rule {
	return Rule{Target: of, Actions: append([]string{ActionAdmin}, further...)}
}

// Target is a resource, or an account as a whole. Rules and findings name them alike.
type Target = trouble.Subject

// TargetFunc finds the target of a request by a user of the account own.
type TargetFunc func(r *http.Request, own string) Target

// Account returns an account as a whole.
func Account(id string) Target { return Target{Type: trouble.AccountSubject, Account: id, Name: id} }

// QueryAccount is the account in ?account=, or else the user's own.
func QueryAccount(r *http.Request, own string) Target {
	return Account(cmp.Or(r.FormValue("account"), own))
}

// PathResource finds a resource by the wildcards {account} and {name}.
func PathResource(of trouble.SubjectType) TargetFunc {
	return func(r *http.Request, _ string) Target {
		return Target{Type: of, Account: r.PathValue("account"), Name: r.PathValue("name")}
	}
}

// Fixed is a target that does not depend on the request, such as an item of a list.
func Fixed(t Target) TargetFunc {
	return func(*http.Request, string) Target { return t }
}

// EventReaders admits those who could get at what a rule or schedule sends anyway. A function's
// error response can repeat it.
func EventReaders(source Target) Rule {
	action := "events:PutTargets"
	if source.Type == trouble.ScheduleSubject {
		action = "scheduler:GetSchedule"
	}
	return Rule{Target: Fixed(source), Actions: []string{ActionRead, action}}
}

// WithheldDetail replaces the error response of a target for a caller whom EventReaders does not admit.
func WithheldDetail(source Target) string {
	return "(details require the " + EventReaders(source).Actions[1] + " permission)"
}
