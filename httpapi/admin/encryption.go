package admin

import "holdfast.internal/trouble"

func encryptionOf(members []Member) (e trouble.Encryption) {
	for _, m := range members {
		switch {
		case m.Encrypted:
			e.Encrypted = append(e.Encrypted, m.Name)
		case m.HasResponded():
			e.Unencrypted = append(e.Unencrypted, m.Name)
		}
	}
	return e
}

// EncryptedAtRest reports whether all members are known to encrypt their data directories.
func (s *Session) EncryptedAtRest() bool {
	members := each(s.port.server.Node.Status().Members, newMember)
	return encryptionOf(members).Covers(len(members))
}
