package admin

import (
	"net/http"

	"holdfast.internal/iam"
	"holdfast.internal/internal/pure/arns"
)

// caller is who has sent a request: one of the four, or nobody.
type caller struct {
	trusted bool // was asked for nothing (Access)
	root    bool
	token   *iam.Token
	user    *iam.User

	keyID string     // of root or user, or as nobody claimed it
	state *iam.State // that has the user
}

// isOperator reports whether the caller may do everything.
func (c caller) isOperator() bool {
	return c.trusted || c.root || c.token != nil && c.token.Scope == iam.ScopeAdmin
}

// sees reports whether lists show the things of an account to a caller who was let in.
func (c caller) sees(account string) bool { return c.user == nil || c.user.Account == account }

// tokenCaller is nobody unless the state has that token, and it has not expired.
func tokenCaller(state *iam.State, hash [32]byte, now iam.Time) caller {
	if token := state.Token(hash); token != nil && (token.Expires == 0 || now < token.Expires) {
		return caller{token: token}
	}
	return caller{}
}

// Caller is the answer of GET /caller.
type Caller struct {
	Account   string         `json:"account"` // of a user; else the cluster's own
	User      string         `json:"user,omitempty"`
	Operator  bool           `json:"operator"`
	Region    string         `json:"region"`
	Partition arns.Partition `json:"partition"`

	// QueuePoliciesEnforced says that a queue accepts messages from a topic only if its policy allows them.
	QueuePoliciesEnforced bool `json:"queue_policies_enforced,omitempty"`
}

// ARNs is the scope of the cluster's ARNs.
func (c Caller) ARNs() arns.Scope { return arns.Scope{Partition: c.Partition, Region: c.Region} }

func (s *server) getCaller(w http.ResponseWriter, r *http.Request) {
	s.respond(w, s.describe(callerOf(r)))
}

func (s *server) describe(c caller) Caller {
	settings := s.Node.Settings()
	described := Caller{
		Account: settings.Account, Operator: c.isOperator(), Region: settings.Region, Partition: settings.Partition,
		QueuePoliciesEnforced: settings.RequiresQueuePolicy(),
	}
	if c.user != nil {
		described.Account, described.User = c.user.Account, c.user.Name
	}
	return described
}

func (c caller) name() string {
	switch {
	case c.root:
		return "root"
	case c.token != nil:
		return string(c.token.Scope) + " token"
	case c.user != nil:
		return c.user.Name
	}
	return ""
}
