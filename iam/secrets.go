package iam

// Secret is the secret of an access key as it is stored.
type Secret struct {
	MasterKey string // fingerprint of the key that Data is sealed under; empty: Data is the secret
	Data      string
}

// String keeps the secret out of whatever prints a key or a change.
func (Secret) String() string { return "(secret)" }

// GoString does the same for %#v.
func (s Secret) GoString() string { return s.String() }

// HasSecrets reports whether any user has a key.
func (s *State) HasSecrets() bool { return len(s.owners) > 0 }

// MasterKey is the fingerprint of the one key that all secrets are sealed under. It is
// empty if they are plain, or if there are none.
func (s *State) MasterKey() string {
	if !s.HasSecrets() {
		return ""
	}
	return s.masterKey
}

// takes reports whether a secret may join the others. The first one chooses the master key.
func (s *State) takes(secret Secret) bool { return !s.HasSecrets() || secret.MasterKey == s.masterKey }

// Reseal moves all secrets to another master key. Its Update needs IfRevision, or a key
// that was replaced meanwhile would get its old secret back.
type Reseal struct{ Secrets []KeySecret }

// KeySecret is the secret of the key with an id.
type KeySecret struct {
	ID     string
	Secret Secret
}

func (c Reseal) apply(d *draft) *Error {
	for _, sealed := range c.Secrets {
		u := d.owners[sealed.ID]
		if u == nil {
			return Missing(ReasonNoSuchKey, sealed.ID)
		}
		d.copyUser(u).accessKey(sealed.ID).Secret = sealed.Secret
		d.masterKey = sealed.Secret.MasterKey
	}
	for k := range d.Keys() {
		if !d.takes(k.Secret) {
			return refuse(ConcurrentModification, ReasonOtherMasterKey)
		}
	}
	return nil
}
