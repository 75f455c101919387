package keyring

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"
)

const masterKeySize = 32

// Ring holds a node's master keys, newest first. A nil Ring has no keys, and leaves secrets unencrypted. It is safe for
// concurrent use.
type Ring struct{ keys []masterKey }

type masterKey struct {
	fingerprint string
	aead        cipher.AEAD
}

// encodingBytes removes byte order marks and the zero bytes of UTF-16, which leaves the keys as
// ASCII. Decoding the whole file would not do: adding a line to a UTF-16 file often mixes encodings.
var encodingBytes = strings.NewReplacer("\uFEFF", "", "\xff\xfe", "", "\xfe\xff", "", "\x00", "")

// Parse parses master keys: one per line, each 32 bytes in base64, newest first. It skips empty lines and lines that
// start with #. Errors never quote the input.
func Parse(text string) (*Ring, error) {
	var r Ring
	for i, line := range strings.Split(encodingBytes.Replace(text), "\n") {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		key, err := parseKey(line)
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", i+1, err)
		}
		r.keys = append(r.keys, key)
	}
	if len(r.keys) == 0 {
		return nil, errors.New("the file contains no key")
	}
	return &r, nil
}

func parseKey(line string) (masterKey, error) {
	key, err := base64.StdEncoding.DecodeString(line)
	if err != nil || len(key) != masterKeySize {
		return masterKey{}, fmt.Errorf("a master key must be %d bytes, encoded in base64", masterKeySize)
	}
	block, err := aes.NewCipher(key)
	if err != nil {
		return masterKey{}, err
	}
	aead, err := cipher.NewGCMWithRandomNonce(block)
	sum := sha256.Sum256(key)
	return masterKey{fingerprint: hex.EncodeToString(sum[:8]), aead: aead}, err
}

// Fingerprints returns the fingerprints of the keys, newest first. Each is the first 16 hex digits of a key's SHA-256.
func (r *Ring) Fingerprints() (list []string) {
	for _, k := range r.all() {
		list = append(list, k.fingerprint)
	}
	return list
}

// Newest returns the fingerprint of the newest master key, or "" if the ring is empty.
func (r *Ring) Newest() string {
	if len(r.all()) == 0 {
		return ""
	}
	return r.keys[0].fingerprint
}

func (r *Ring) all() []masterKey {
	if r == nil {
		return nil
	}
	return r.keys
}

func (r *Ring) find(fingerprint string) (cipher.AEAD, error) {
	for _, k := range r.all() {
		if k.fingerprint == fingerprint {
			return k.aead, nil
		}
	}
	return nil, &MissingError{Needed: fingerprint, Held: r.Fingerprints()}
}

// MissingError means that a node lacks the master key with which the secrets are encrypted.
type MissingError struct {
	Needed string
	Held   []string
}

func (e *MissingError) Error() string {
	held := "none"
	if len(e.Held) > 0 {
		held = strings.Join(e.Held, ", ")
	}
	return fmt.Sprintf("secrets are encrypted with master key %s, and this node has %s: add that key to --master-key-file", e.Needed, held)
}
