package httpapi

import (
	"holdfast.internal/iam"
	"holdfast.internal/internal/arns"
)

// caller is who sent a request: a user, the root of an account, or nobody.
type caller struct {
	account string // 12 digits; for nobody the cluster's own
	signed  bool

	// These are known only while access is enforced.
	keyID      string
	user       *iam.User  // nil for the root key
	identities *iam.State // in which user was found
}

// senderID is what a message says about its sender: the account id stands for
// the root of an account (SQS developer guide, SenderId).
func (c caller) senderID() string {
	switch {
	case !c.signed:
		return "anonymous"
	case c.user != nil:
		return c.user.ID
	}
	return c.account
}

// arn names a caller who has signed.
func (c caller) arn(p arns.Partition) string {
	if c.user != nil {
		return c.user.ARNIn(p)
	}
	return p.Root(c.account)
}

// claimedCaller is who calls while access is open, where any signature is taken for good. An
// access key id of 12 digits names an account; any other belongs to the cluster's own.
func (r *request) claimedCaller() caller {
	key := r.credential.KeyID()
	if r.credential == nil {
		key = r.version2Key()
	}
	if arns.IsAccountID(key) {
		return caller{account: string(key), signed: true}
	}
	return caller{account: r.settings.Account, signed: len(key) > 0}
}
