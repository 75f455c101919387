package keyring

import (
	"crypto/rand"
	"encoding/base64"
)

// NewAccessKey generates a random access key ID and secret in AWS's format.
func NewAccessKey() (id, secret string) {
	var random [30]byte         // 40 characters in base64
	_, _ = rand.Read(random[:]) // never fails
	return "AKIA" + rand.Text()[:16], base64.StdEncoding.EncodeToString(random[:])
}
