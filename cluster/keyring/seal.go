package keyring

import (
	"errors"
	"fmt"

	"holdfast.internal/iam"
)

// ErrNoMasterKey says that there is nothing to reseal under.
var ErrNoMasterKey = errors.New("this node has no master key: start it with --master-key-file")

// maxResealSize bounds a Reseal, in bytes: it is one entry, which has to fit into a frame
// between nodes. That is room for 80,000 keys of AWS's form.
const maxResealSize = 8 << 20

var errTooManyKeys = errors.New("there are more access keys than fit in one log entry")

// Check returns a *MissingError if r cannot open the secrets of s.
func (r *Ring) Check(s *iam.State) error {
	if s.MasterKey() == "" {
		return nil
	}
	_, err := r.find(s.MasterKey())
	return err
}

// InUse is the fingerprint of the master key that a new secret of s is sealed under: that of the
// others, and for the first one the newest. Empty stands for plain.
func (r *Ring) InUse(s *iam.State) string {
	if s.HasSecrets() {
		return s.MasterKey()
	}
	return r.Newest()
}

// Seal makes the secret of a new key fit for s. The error is a *MissingError.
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

// Open returns the secret of a key. The error is a *MissingError, or tells of damage.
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
		return "", fmt.Errorf("decrypt secret of access key %s: %w", key.ID, err)
	}
	return string(secret), nil
}

// Reseal returns the change that moves all secrets of s to the newest master key. It is
// empty if they are there already.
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
