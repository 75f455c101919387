package peer

import (
	"encoding/pem"
	"errors"
	"fmt"
	"time"
)

// Renew returns a copy of a PEM file in which the certificate signed by ca, either a node's or the CA's own, is
// reissued to be valid from now to end. Other blocks are preserved.
//
// The names and the key do not change. Only one file has to be replaced, so certificate and key cannot mismatch, no
// secret has to be distributed, and certificates that a renewed CA signed earlier stay valid.
func Renew(ca KeyPair, file []byte, now, end time.Time) ([]byte, error) {
	issuer, caKey, err := ca.parse()
	if err != nil {
		return nil, fmt.Errorf("read CA: %w", err)
	}
	var renewed []byte
	found := false
	for block, cert := range blocks(file) {
		if !found && cert != nil && cert.CheckSignatureFrom(issuer) == nil {
			found = true
			cert.ExtraExtensions = cert.Extensions
			if block, err = sign(cert, issuer, caKey, now, end); err != nil {
				return nil, err
			}
		}
		renewed = append(renewed, pem.EncodeToMemory(block)...)
	}
	if !found {
		return nil, errors.New("the file contains no certificate signed by this CA")
	}
	return renewed, nil
}
