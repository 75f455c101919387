package iam

import "holdfast.internal/internal/pure/rolespec"

// Signer returns the role whose session key has the given ID, or nil if there is no such key.
func (s *State) Signer(keyID string) *Role { return s.signers[keyID] }

// AddSessionKey gives a role a session key, unless it has one.
type AddSessionKey struct {
	Account, Role string
	RoleID        string // fails the change if the role was created again, because the encryption covers the key's ID
	Secret        Secret // see AddKey
}

func (c AddSessionKey) apply(d *draft) *Error {
	switch r := d.Role(c.Account, c.Role); {
	case r == nil || r.ID != c.RoleID:
		return Missing(ReasonNoSuchRole, c.Role)
	case r.SessionKey != nil:
		return nil
	case !d.takes(c.Secret):
		return refuse(ConcurrentModification, ReasonOtherMasterKey)
	}
	r, _ := d.editRole(c.Account, c.Role)
	r.SessionKey = &Key{ID: rolespec.SessionKeyID(r.ID), Secret: c.Secret, Active: true, Created: d.at.Now}
	d.signers[r.SessionKey.ID], d.masterKey = r, c.Secret.MasterKey
	return checkLength("secret", c.Secret.Data, 1, maxSecret)
}

// RevokeSessions deletes the session key of a role, which ends all its sessions. It is idempotent.
type RevokeSessions struct{ Account, Role string }

func (c RevokeSessions) apply(d *draft) *Error {
	r, err := d.editRole(c.Account, c.Role)
	if err != nil {
		return err
	}
	r.SessionKey = nil
	delete(d.signers, rolespec.SessionKeyID(r.ID))
	return nil
}
