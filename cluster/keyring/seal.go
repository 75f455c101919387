package keyring

import (
	"cmp"
	"errors"
	"fmt"

	"holdfast.internal/iam"
)

// ErrNoMasterKey means that the node has no master key to encrypt with.
var ErrNoMasterKey = errors.New("this node has no master key: start it with --master-key-file")

// maxResealSize limits the size of a Reseal in bytes, because it is one log entry and must fit in one peer frame. That
// is enough for 80,000 access keys in AWS's format.
const maxResealSize = 8 << 20

var errTooManyKeys = errors.New("there are more access keys and session keys than fit in one log entry")

// Check returns a *MissingError, which may be wrapped, if r cannot decrypt the secrets in s.
func (r *Ring) Check(s *iam.State) error {
	if s.MasterKey() == "" {
		return nil
	}
	_, err := r.find(s.MasterKey())
	if err == nil {
		return nil
	}
	// Session keys are created implicitly, so an operator who has removed every access key may not know of them.
	var first *iam.Role
	count := 0
	for key := range s.Keys() {
		role := s.Signer(key.ID)
		if role == nil {
			return err
		}
		first, count = cmp.Or(first, role), count+1
	}
	return fmt.Errorf("%w, or, if it is lost, revoke the sessions of every role (%d left): holdfast role revoke --account %s %s",
		err, count, first.Account, first.Name)
}

// InUse returns the fingerprint of the master key for a new secret in s: the key of the existing secrets or, if there
// are none, the newest key. An empty result means no encryption.
func (r *Ring) InUse(s *iam.State) string {
	if s.HasSecrets() {
		return s.MasterKey()
	}
	return r.Newest()
}

// Seal encrypts the secret of a new access key or session key with the master key that s uses. Any error is a *MissingError.
func (r *Ring) Seal(s *iam.State, id, secret string) (iam.Secret, error) {
	return r.sealUnder(r.InUse(s), id, secret)
}

func (r *Ring) sealUnder(fingerprint, id, secret string) (iam.Secret, error) {
	if fingerprint == "" {
		return iam.Secret{Data: secret}, nil
	}
	aead, err := r.find(fingerprint)
	if err != nil {
		return iam.Secret{}, err
	}
	return iam.Secret{MasterKey: fingerprint, Data: string(aead.Seal(nil, nil, []byte(secret), []byte(id)))}, nil
}

// Open decrypts the secret of an access key or session key. An error is either a *MissingError or indicates corruption.
func (r *Ring) Open(key *iam.Key) (string, error) {
	if key.Secret.MasterKey == "" {
		return key.Secret.Data, nil
	}
	aead, err := r.find(key.Secret.MasterKey)
	if err != nil {
		return "", err
	}
	secret, err := aead.Open(nil, nil, []byte(key.Secret.Data), []byte(key.ID))
	if err != nil {
		return "", fmt.Errorf("decrypt secret of key %s: %w", key.ID, err)
	}
	return string(secret), nil
}

// Reseal returns the change that re-encrypts all secrets in s with the newest master key. The change is empty if they
// already use that key.
func (r *Ring) Reseal(s *iam.State) (iam.Reseal, error) {
	var change iam.Reseal
	switch r.Newest() {
	case "":
		return change, ErrNoMasterKey
	case s.MasterKey():
		return change, nil
	}
	size := 0
	for key := range s.Keys() {
		secret, err := r.Open(key)
		if err != nil {
			return iam.Reseal{}, err
		}
		sealed, err := r.sealUnder(r.Newest(), key.ID, secret)
		if err != nil {
			return iam.Reseal{}, err
		}
		if size += len(key.ID) + len(sealed.MasterKey) + len(sealed.Data); size > maxResealSize {
			return iam.Reseal{}, errTooManyKeys
		}
		change.Secrets = append(change.Secrets, iam.KeySecret{ID: key.ID, Secret: sealed})
	}
	return change, nil
}
