package awsapi

import (
	"holdfast.internal/iam"
	"holdfast.internal/internal/pure/arns"
)

// Caller identifies the sender of a request: an IAM user, an account's root, or an anonymous client.
type Caller struct {
	Account string // 12 digits; the cluster's default account for an anonymous caller
	Signed  bool

	// The following fields are set only if access is enforced.
	keyID      string
	User       *iam.User  // nil for the root key
	identities *iam.State // the IAM state in which User was found
}

// ARN returns the ARN of a caller that signed the request.
func (c Caller) ARN(p arns.Partition) string {
	if c.User != nil {
		return c.User.ARNIn(p)
	}
	return p.Root(c.Account)
}

// claimedCaller returns the caller when authentication is disabled and signatures are not verified. A 12-digit access
// key ID selects that account; any other key maps to the cluster's default account.
func (r *Request) claimedCaller() Caller {
	key := r.credential.KeyID()
	if r.credential == nil {
		key = r.version2Key()
	}
	if arns.IsAccountID(key) {
		return Caller{Account: string(key), Signed: true}
	}
	return Caller{Account: r.Settings.Account, Signed: len(key) > 0}
}
