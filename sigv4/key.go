package sigv4

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"hash"
	"sync"
	"sync/atomic"
)

// Key holds a secret access key, and caches the signing keys last derived from it. It is safe for concurrent use.
type Key struct {
	secret  []byte
	derived [8]atomic.Pointer[signingKey] // enough for four services on two days, around midnight
	next    atomic.Uint32                 // round-robin counter that selects the slot of derived to replace
}

// NewKey returns a Key for a secret access key.
func NewKey(secret string) *Key { return &Key{secret: []byte("AWS4" + secret)} }

// signingKey is a key derived for one credential scope.
type signingKey struct {
	scope string
	macs  sync.Pool // pool of hash.Hash
}

func (k *Key) signingKey(scope []byte) *signingKey {
	for i := range k.derived {
		if known := k.derived[i].Load(); known != nil && known.scope == string(scope) {
			return known
		}
	}
	key := derive(k.secret, scope)
	fresh := &signingKey{scope: string(scope), macs: sync.Pool{New: func() any { return hmac.New(sha256.New, key) }}}
	k.derived[k.next.Add(1)%uint32(len(k.derived))].Store(fresh)
	return fresh
}

func derive(key, scope []byte) []byte {
	for part := range bytes.SplitSeq(scope, []byte("/")) {
		mac := hmac.New(sha256.New, key)
		mac.Write(part)
		key = mac.Sum(nil)
	}
	return key
}

// sign returns the signature of text. The result overwrites text.
func (k *signingKey) sign(text []byte) []byte {
	mac := k.macs.Get().(hash.Hash)
	defer k.macs.Put(mac)
	mac.Reset()
	mac.Write(text)
	return mac.Sum(text[:0])
}
