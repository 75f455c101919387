package awsapi

import (
	"holdfast.internal/iam"
	"holdfast.internal/internal/pure/arns"
)

// Caller is who sent a request: a user, the root of an account, or nobody.
type Caller struct {
	Account string // 12 digits; for nobody the cluster's own
	Signed  bool

	// These are known only while access is enforced.
	keyID      string
	User       *iam.User  // nil for the root key
	identities *iam.State // in which User was found
}

// ARN names a caller who has signed.
func (c Caller) ARN(p arns.Partition) string {
	if c.User != nil {
		return c.User.ARNIn(p)
	}
	return p.Root(c.Account)
}

// claimedCaller is who calls while access is open, where any signature is taken for good. An
// access key id of 12 digits names an account; any other belongs to the cluster's own.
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
