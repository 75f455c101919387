package oidc

import (
	"crypto/ecdsa"
	"crypto/rsa"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/go-jose/go-jose/v4"

	"holdfast.internal/iam"
)

// Limits of a key set. The upper bound on RSA keys, which go-jose has too, bounds the cost of rejecting a forged token.
const (
	maxKeys    = 100
	maxKeyID   = 256
	maxKeySet  = 64 << 10 // bytes in the usable keys, without their certificates
	minRSABits = 2048
	maxRSABits = 4096
)

var (
	errNoKeySet  = errors.New(`expected a JSON Web Key Set, {"keys": [...]}, such as the output of kubectl get --raw /openid/v1/jwks`)
	errSecretKey = errors.New("it is private or symmetric; use only the issuer's public keys")
)

// ParseKeys returns the keys of a JSON Web Key Set that can verify tokens. It fails if there are none, or if the set has
// a private or symmetric key.
func ParseKeys(text []byte) ([]iam.OIDCKey, error) {
	keys, skipped, err := readKeySet(text)
	if err != nil {
		return nil, err
	}
	if i := slices.IndexFunc(skipped, func(err error) bool { return errors.Is(err, errSecretKey) }); i >= 0 {
		return nil, skipped[i]
	}
	switch {
	case len(keys) > 0:
		return keys, nil
	case len(skipped) > 0:
		return nil, skipped[0]
	}
	return nil, errors.New("the key set is empty")
}

// readKeySet returns the usable keys of a set, and why each other key was skipped (RFC 7517, section 5).
func readKeySet(text []byte) (keys []iam.OIDCKey, skipped []error, err error) {
	var set struct{ Keys []json.RawMessage }
	if json.Unmarshal(text, &set) != nil || set.Keys == nil {
		return nil, nil, errNoKeySet
	}
	if len(set.Keys) > maxKeys {
		return nil, nil, fmt.Errorf("the key set has more than %d keys", maxKeys)
	}
	size := 0
	for i, raw := range set.Keys {
		key, err := readKey(raw)
		if err != nil {
			skipped = append(skipped, fmt.Errorf("key %d: %w", i+1, err))
			continue
		}
		if size += len(key.ID) + len(key.JWK); size > maxKeySet {
			return nil, nil, fmt.Errorf("the keys are larger than %d KiB", maxKeySet>>10)
		}
		keys = append(keys, key)
	}
	return keys, skipped, nil
}

func readKey(raw []byte) (iam.OIDCKey, error) {
	var secret struct{ D, P, Q, K, Priv any } // checked first, so that an unsupported or damaged private key is noticed too
	if json.Unmarshal(raw, &secret) == nil && (secret.D != nil || secret.P != nil || secret.Q != nil || secret.K != nil || secret.Priv != nil) {
		return iam.OIDCKey{}, errSecretKey
	}
	var key jose.JSONWebKey
	switch {
	case key.UnmarshalJSON(raw) != nil || !isSupported(key.Key):
		return iam.OIDCKey{}, fmt.Errorf("expected a valid ECDSA key, or an RSA key of %d to %d bits", minRSABits, maxRSABits)
	case key.Use != "" && key.Use != "sig", key.Algorithm != "" && !slices.Contains(algorithms, jose.SignatureAlgorithm(key.Algorithm)):
		return iam.OIDCKey{}, errors.New("its use or alg is not for RSA or ECDSA signatures")
	case len(key.KeyID) > maxKeyID:
		return iam.OIDCKey{}, fmt.Errorf("its kid is longer than %d bytes", maxKeyID)
	}
	bare, err := jose.JSONWebKey{Key: key.Key}.MarshalJSON()
	return iam.OIDCKey{ID: key.KeyID, Algorithm: key.Algorithm, JWK: string(bare)}, err
}

func isSupported(key any) bool {
	if key, ok := key.(*rsa.PublicKey); ok {
		return key.N.BitLen() >= minRSABits && key.N.BitLen() <= maxRSABits
	}
	_, ok := key.(*ecdsa.PublicKey)
	return ok
}
