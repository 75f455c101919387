package peer

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"iter"
	"net"
	"time"
)

// backdate is subtracted from a certificate's start time, so that it is valid on machines whose clocks are behind.
const backdate = 24 * time.Hour

// KeyPair is a certificate and its private key, both PEM-encoded.
type KeyPair struct{ Certificate, Key []byte }

// NewCA creates a cluster's CA. It uses ECDSA P-256, is valid from now to end, and cannot sign intermediate CAs.
func NewCA(now, end time.Time) (KeyPair, error) {
	template := &x509.Certificate{
		Subject:               pkix.Name{CommonName: "holdfast peers"},
		IsCA:                  true,
		BasicConstraintsValid: true,
		MaxPathLenZero:        true,
		KeyUsage:              x509.KeyUsageCertSign,
	}
	return issue(template, nil, nil, now, end)
}

// NewCertificate issues a client and server certificate for the named node, valid from now to end. The hosts are
// additional DNS names or IP addresses to include. The holder can authenticate as a node with any of the DNS names.
func NewCertificate(ca KeyPair, name string, hosts []string, now, end time.Time) (KeyPair, error) {
	issuer, caKey, err := ca.parse()
	if err != nil {
		return KeyPair{}, fmt.Errorf("read CA: %w", err)
	}
	template := &x509.Certificate{
		Subject:     pkix.Name{CommonName: name},
		DNSNames:    []string{name},
		KeyUsage:    x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}
	if err := template.VerifyHostname(name); err != nil {
		return KeyPair{}, fmt.Errorf("check name %q: it is not a valid host name: %w", name, err)
	}
	for _, host := range hosts {
		if ip := net.ParseIP(host); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
		} else {
			template.DNSNames = append(template.DNSNames, host)
		}
	}
	return issue(template, issuer, caKey, now, end)
}

// issue generates a key and a certificate from template. The certificate is signed by ca, or self-signed if ca is nil.
func issue(template, ca *x509.Certificate, caKey *ecdsa.PrivateKey, now, end time.Time) (KeyPair, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return KeyPair{}, fmt.Errorf("generate key: %w", err)
	}
	if ca == nil {
		ca, caKey = template, key
	}
	template.PublicKey = &key.PublicKey
	cert, err := sign(template, ca, caKey, now, end)
	if err != nil {
		return KeyPair{}, err
	}
	keyBytes, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return KeyPair{}, fmt.Errorf("encode key: %w", err)
	}
	return KeyPair{
		Certificate: pem.EncodeToMemory(cert),
		Key:         pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: keyBytes}),
	}, nil
}

// sign gives template its dates and a new serial number, and signs it.
func sign(template, ca *x509.Certificate, caKey *ecdsa.PrivateKey, now, end time.Time) (*pem.Block, error) {
	template.NotBefore, template.NotAfter = now.Add(-backdate), end
	template.SerialNumber = nil // x509 generates a random serial number
	cert, err := x509.CreateCertificate(rand.Reader, template, ca, template.PublicKey, caKey)
	if err != nil {
		return nil, fmt.Errorf("sign certificate: %w", err)
	}
	return &pem.Block{Type: "CERTIFICATE", Bytes: cert}, nil
}

// CAExpiry returns when a CA's certificate expires.
func CAExpiry(ca KeyPair) (time.Time, error) {
	issuer, _, err := ca.parse()
	if err != nil {
		return time.Time{}, err
	}
	return issuer.NotAfter, nil
}

// parse decodes a CA's certificate and key. If there are several certificates, it picks the one that matches the key.
func (p KeyPair) parse() (*x509.Certificate, *ecdsa.PrivateKey, error) {
	keyBlock, _ := pem.Decode(p.Key)
	if keyBlock == nil {
		return nil, nil, errors.New("the key file contains no PEM data")
	}
	parsed, err := x509.ParsePKCS8PrivateKey(keyBlock.Bytes)
	if err != nil {
		return nil, nil, err
	}
	key, ok := parsed.(*ecdsa.PrivateKey)
	if !ok {
		return nil, nil, fmt.Errorf("the key is a %T, expected ECDSA", parsed)
	}
	for _, cert := range blocks(p.Certificate) {
		if cert == nil || !key.PublicKey.Equal(cert.PublicKey) {
			continue
		}
		if !cert.IsCA {
			return nil, nil, errors.New("it is not a CA certificate")
		}
		return cert, key, nil
	}
	return nil, nil, errors.New("the certificate does not match the key")
}

// blocks yields each block of a PEM file with its parsed certificate, which is nil for other kinds of block.
func blocks(file []byte) iter.Seq2[*pem.Block, *x509.Certificate] {
	file = bytes.TrimPrefix(file, []byte("\ufeff")) // pem.Decode would skip a block after a byte order mark
	return func(yield func(*pem.Block, *x509.Certificate) bool) {
		for block, rest := pem.Decode(file); block != nil; block, rest = pem.Decode(rest) {
			cert, _ := x509.ParseCertificate(block.Bytes)
			if !yield(block, cert) {
				return
			}
		}
	}
}
