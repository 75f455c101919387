package peer

import (
	"encoding/pem"
	"errors"
	"fmt"
	"time"
)

// Renew returns a PEM file in which the certificate that the authority has signed, a
// node's or its own, is valid from now to end. The other blocks of the file stay.
//
// Names and key stay too. So there is one file to replace and never half a pair, no
// secret travels, and what a renewed authority has signed before remains good.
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
