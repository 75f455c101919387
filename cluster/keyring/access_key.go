package keyring

import (
	"crypto/rand"
	"encoding/base64"
)

// NewAccessKey makes a random id and secret in AWS's form.
func NewAccessKey() (id, secret string) {
	var random [30]byte         // 40 characters
	_, _ = rand.Read(random[:]) // never fails
	return "AKIA" + rand.Text()[:16], base64.StdEncoding.EncodeToString(random[:])
}
