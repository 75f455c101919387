package admin

import (
	"net/http"

	"holdfast.internal/iam"
	"holdfast.internal/internal/httpapi/rolesession"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
)

// caller identifies the sender of a request. Exactly one of trusted, root, token and user is set, or none if the sender
// is not authenticated.
type caller struct {
	trusted bool // admitted without credentials; see Access
	root    bool
	token   *iam.Token
	// user is an IAM user or a session of a role. Both are limited to their account and their policies, and share this
	// field so that no check for one can miss the other.
	user *policy.Identity

	session *rolesession.Session // set if user is a session
	keyID   string               // access key ID of root or user, or the ID claimed in a failed authentication
	state   *iam.State           // the IAM state in which user was found
}

// isOperator reports whether the caller may do everything.
func (c caller) isOperator() bool {
	return c.trusted || c.root || c.token != nil && c.token.Scope == iam.ScopeAdmin
}

// sees reports whether an authorized caller may see the given account's resources. Users see only their own account.
func (c caller) sees(account string) bool { return c.user == nil || c.user.Account == account }

// tokenCaller returns the caller for a token hash, or the zero caller if the token is unknown or has expired.
func tokenCaller(state *iam.State, hash [32]byte, now iam.Time) caller {
	if token := state.Token(hash); token != nil && (token.Expires == 0 || now < token.Expires) {
		return caller{token: token}
	}
	return caller{}
}

// Caller is the response to GET /caller.
type Caller struct {
	Account   string         `json:"account"` // the account of the user or role, or the cluster's own account for other callers
	User      string         `json:"user,omitempty"`
	Session   string         `json:"session,omitempty"` // ARN of the caller's role session
	Operator  bool           `json:"operator"`
	Region    string         `json:"region"`
	Partition arns.Partition `json:"partition"`

	// QueuePoliciesEnforced is true if a queue accepts messages from a topic only when its policy allows them.
	QueuePoliciesEnforced bool `json:"queue_policies_enforced,omitempty"`
	AccessEnforced        bool `json:"access_enforced,omitempty"`
}

// ARNs returns the partition and region of the cluster's ARNs.
func (c Caller) ARNs() arns.Scope { return arns.Scope{Partition: c.Partition, Region: c.Region} }

func (s *server) getCaller(w http.ResponseWriter, r *http.Request) {
	s.respond(w, s.describe(callerOf(r)))
}

func (s *server) describe(c caller) Caller {
	settings := s.Node.Settings()
	described := Caller{
		Account: settings.Account, Operator: c.isOperator(), Region: settings.Region, Partition: settings.Partition,
		QueuePoliciesEnforced: settings.RequiresQueuePolicy(), AccessEnforced: settings.Access == raftfsm.PoliciesEnforce,
	}
	if c.user != nil {
		described.Account, described.User, described.Session = c.user.Account, c.user.Name, c.user.Session
	}
	return described
}

func (c caller) name() string {
	switch {
	case c.root:
		return "root"
	case c.token != nil:
		return string(c.token.Scope) + " token"
	case c.session != nil:
		return c.session.Role.Name + "/" + c.session.Name
	case c.user != nil:
		return c.user.Name
	}
	return ""
}
