package iam

// Grows reports whether an update should wait under backpressure: it adds to the state and revokes
// nothing. An update is atomic, so one that replaces a key passes as a whole.
func (u Update) Grows() bool {
	adds := false
	for _, c := range u.Changes {
		switch c := c.(type) {
		case DeleteAccount, DeleteUser, DeleteKey, DeleteToken, DeletePolicy, DeleteUserPolicy, DetachPolicy:
			return false
		case PutUserPolicy, AttachPolicy: // a Deny is a usual way to lock a user out
		case SetKeyActive:
			if !c.Active {
				return false
			}
		case CreateAccount, CreateUser, AddKey, AddToken, CreatePolicy:
			adds = true
		case TagUser:
			adds = adds || len(c.Set) > 0
		case TagPolicy:
			adds = adds || len(c.Set) > 0
		}
	}
	return adds
}
