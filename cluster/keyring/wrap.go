package keyring

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"holdfast.internal/internal/lib/encryption"
)

// wrapContext is the additional authenticated data of a wrapped data key, which distinguishes it from the encrypted
// secret of an access key. It is part of the stored format.
const wrapContext = "holdfast data key"

// Errors of [Ring.Unwrap].
var (
	ErrKeyMissing = errors.New("missing master key")
	ErrKeyCorrupt = errors.New("the wrapped data key cannot be decrypted")
)

// WrappedKey is the data key of a data directory or a backup, encrypted with one master key.
type WrappedKey struct {
	MasterKey string `json:"master_key"` // fingerprint of the master key
	Data      []byte `json:"data"`
}

// Wrap encrypts a data key with each master key, so that any one of them can unwrap it.
func (r *Ring) Wrap(key *encryption.Key) (wrapped []WrappedKey) {
	for _, k := range r.all() {
		wrapped = append(wrapped, WrappedKey{k.fingerprint, k.aead.Seal(nil, nil, key.Bytes(), []byte(wrapContext))})
	}
	return wrapped
}

// Unwrap decrypts the first intact copy of a data key for which r has the master key.
func (r *Ring) Unwrap(wrapped ...WrappedKey) (*encryption.Key, error) {
	var needed []string
	for _, w := range wrapped {
		aead, err := r.find(w.MasterKey)
		if err != nil {
			needed = append(needed, w.MasterKey)
		} else if secret, err := aead.Open(nil, nil, w.Data, []byte(wrapContext)); err == nil {
			return encryption.ParseKey(secret)
		}
	}
	if len(needed) == 0 {
		return nil, ErrKeyCorrupt
	}
	return nil, fmt.Errorf("%w: the data is encrypted and needs master key %s, but --master-key-file provides %s",
		ErrKeyMissing, strings.Join(needed, " or "), cmp.Or(strings.Join(r.Fingerprints(), ", "), "none"))
}
