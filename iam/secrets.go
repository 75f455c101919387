package iam

// Secret is the stored form of an access key's secret.
type Secret struct {
	MasterKey string // fingerprint of the master key that encrypts Data; empty if Data is plaintext
	Data      string
}

// String returns a placeholder, so that printing a Key or a Change does not reveal the secret.
func (Secret) String() string { return "(secret)" }

// GoString hides the secret from the %#v verb.
func (s Secret) GoString() string { return s.String() }

// HasSecrets reports whether any user or role has a key.
func (s *State) HasSecrets() bool { return len(s.owners)+len(s.signers) > 0 }

// MasterKey returns the fingerprint of the single master key that encrypts all secrets. It returns "" if the secrets
// are in plaintext or there are none.
func (s *State) MasterKey() string {
	if !s.HasSecrets() {
		return ""
	}
	return s.masterKey
}

// takes reports whether secret uses the same master key as the stored secrets. The first secret may use any key.
func (s *State) takes(secret Secret) bool { return !s.HasSecrets() || secret.MasterKey == s.masterKey }

// Reseal re-encrypts all secrets under another master key. Its Update must set IfRevision; otherwise an access key that
// was replaced concurrently would get its old secret back.
type Reseal struct{ Secrets []KeySecret }

// KeySecret pairs an access key ID with its secret.
type KeySecret struct {
	ID     string
	Secret Secret
}

func (c Reseal) apply(d *draft) *Error {
	for _, sealed := range c.Secrets {
		switch u, r := d.owners[sealed.ID], d.signers[sealed.ID]; {
		case u != nil:
			d.copyUser(u).accessKey(sealed.ID).Secret = sealed.Secret
		case r != nil:
			key := *r.SessionKey
			key.Secret = sealed.Secret
			d.copyRole(r).SessionKey = &key
		default:
			return Missing(ReasonNoSuchKey, sealed.ID)
		}
		d.masterKey = sealed.Secret.MasterKey
	}
	for k := range d.Keys() {
		if !d.takes(k.Secret) {
			return refuse(ConcurrentModification, ReasonOtherMasterKey)
		}
	}
	return nil
}
