package awsapi

import (
	"maps"
	"sync"

	"holdfast.internal/cluster/keyring"
	"holdfast.internal/iam"
	"holdfast.internal/sigv4"
)

// openedKeys caches decrypted secret keys, which saves each request a decryption and the four HMACs that derive a
// signing key. It does not track whether a key is valid; callers check that against the state on every request.
type openedKeys struct {
	mu       sync.RWMutex
	byID     map[string]openedKey
	revision uint64 // IAM state revision at the last sweep of byID
}

type openedKey struct {
	from iam.Secret
	key  *sigv4.Key
}

// open returns the decrypted secret of key, which must be in identities, and caches it.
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
