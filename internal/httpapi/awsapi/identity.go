package awsapi

import (
	"holdfast.internal/iam"
	"holdfast.internal/internal/httpapi/rolesession"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/policy"
)

// Caller identifies the sender of a request: an IAM user, a session of a role, an account's root, or an anonymous client.
type Caller struct {
	Account string // 12 digits; the cluster's default account for an anonymous caller
	Signed  bool

	// The following fields are set only if access is enforced. They are not exported, so that no service can mistake
	// a caller that is not a user for the root.
	keyID      string
	user       *iam.User
	identities *iam.State // the IAM state in which user was found
	session    *rolesession.Session
}

// IsRoot reports whether the caller is an account's root. While access is open, every signed request is.
func (c Caller) IsRoot() bool { return c.Signed && c.user == nil && c.session == nil }

// IsSession reports whether the caller is a session of a role.
func (c Caller) IsSession() bool { return c.session != nil }

// ID returns the unique ID of a caller that signed the request, as in the condition key aws:userid.
func (c Caller) ID() string {
	switch {
	case c.user != nil:
		return c.user.ID
	case c.session != nil:
		return c.session.Identity.ID
	}
	return c.Account
}

// ARN returns the ARN of a caller that signed the request. For a session, that is not the ARN of its role.
func (c Caller) ARN(p arns.Partition) string {
	switch {
	case c.user != nil:
		return c.user.ARNIn(p)
	case c.session != nil:
		return c.session.Identity.Session
	}
	return p.Root(c.Account)
}

// anonymous is the policy identity of an unsigned request.
var anonymous = new(policy.Identity)

// Identity returns the caller as policies see it. The result must not be modified.
func (r *Request) Identity() *policy.Identity {
	switch c := &r.Caller; {
	case c.user != nil:
		return r.server.callers.UserIn(r.Settings.Partition, c.identities, c.user)
	case c.session != nil:
		return c.session.Identity
	case c.Signed:
		return r.server.callers.RootIn(r.Settings.Partition, c.Account)
	}
	return anonymous
}

// claimedCaller returns the caller when authentication is disabled and signatures are not verified. A 12-digit access
// key ID or a session token selects an account; any other key maps to the cluster's default account.
func (r *Request) claimedCaller() Caller {
	key := r.credential.KeyID()
	if r.credential == nil {
		key = r.version2Key()
	}
	if arns.IsAccountID(key) {
		return Caller{Account: string(key), Signed: true}
	}
	if rolesession.IsKeyID(key) {
		if token, ok := rolesession.Parse(r.sessionToken()); ok {
			return Caller{Account: token.Account, Signed: true}
		}
	}
	return Caller{Account: r.Settings.Account, Signed: len(key) > 0}
}
