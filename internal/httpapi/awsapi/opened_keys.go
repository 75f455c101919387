package awsapi

import (
	"maps"
	"sync"

	"holdfast.internal/cluster/keyring"
	"holdfast.internal/iam"
	"holdfast.internal/sigv4"
)

// openedKeys spares a request the opening of a secret and the four HMACs of a signing key.
// Whether a key is valid it does not know: that is asked of the state each time.
type openedKeys struct {
	mu       sync.RWMutex
	byID     map[string]openedKey
	revision uint64 // of the identities by which byID was last swept
}

type openedKey struct {
	from iam.Secret
	key  *sigv4.Key
}

// open returns the secret of a key that is in identities.
func (o *openedKeys) open(ring *keyring.Ring, identities *iam.State, key *iam.Key) (*sigv4.Key, error) {
	o.mu.RLock()
	opened, known := o.byID[key.ID]
	swept := o.revision >= identities.Revision()
	o.mu.RUnlock()
	if !swept {
		o.sweep(identities)
	}
	if known && opened.from == key.Secret {
		return opened.key, nil
	}
	secret, err := ring.Open(key)
	if err != nil {
		return nil, err
	}
	opened = openedKey{key.Secret, sigv4.NewKey(secret)}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.byID[key.ID] = opened
	return opened.key, nil
}

// sweep drops the keys that were disabled or removed.
func (o *openedKeys) sweep(identities *iam.State) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.revision >= identities.Revision() {
		return
	}
	o.revision = identities.Revision()
	maps.DeleteFunc(o.byID, func(id string, _ openedKey) bool {
		_, key := identities.Key(id)
		return key == nil || !key.Active
	})
}
