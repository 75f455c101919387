package encryption

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
)

const keySize = 32

// Key is the data key of one data directory or backup. It is safe for concurrent use.
type Key struct {
	secret *[keySize]byte // behind a pointer, so that fmt does not print it
}

// NewKey generates a random key.
func NewKey() *Key {
	k := &Key{secret: new([keySize]byte)}
	_, _ = rand.Read(k.secret[:]) // never fails
	return k
}

// ParseKey is the inverse of [Key.Bytes].
func ParseKey(secret []byte) (*Key, error) {
	if len(secret) != keySize {
		return nil, fmt.Errorf("a data key must be %d bytes, not %d", keySize, len(secret))
	}
	return &Key{secret: new([keySize]byte(secret))}, nil
}

// Bytes returns the secret, which must be encrypted before it is stored.
func (k *Key) Bytes() []byte { return bytes.Clone(k.secret[:]) }

// subkey derives the cipher for one range of item numbers. The library calls can fail only
// for a wrong key size.
func (k *Key) subkey(purpose string, numberRange uint64) cipher.AEAD {
	info := binary.BigEndian.AppendUint64([]byte(purpose), numberRange)
	secret := must(hkdf.Expand(sha256.New, k.secret[:], string(info), keySize))
	return must(cipher.NewGCMWithRandomNonce(must(aes.NewCipher(secret))))
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
