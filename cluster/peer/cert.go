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

// backdate makes a certificate valid on machines whose clocks are behind.
const backdate = 24 * time.Hour

// KeyPair is a certificate and its key, both PEM.
type KeyPair struct{ Certificate, Key []byte }

// NewCA makes the authority of a cluster: ECDSA P-256, valid from now
// to end, for certificates of nodes only.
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

// NewCertificate makes the certificate of the node name, valid from now to end in
// both directions. Hosts are further DNS names or addresses to put into it;
// whoever has the certificate may speak for a node of such a name.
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

// issue makes a key for template, and signs with that of ca; with the new one if ca is nil.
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
	template.SerialNumber = nil // x509 draws one
	cert, err := x509.CreateCertificate(rand.Reader, template, ca, template.PublicKey, caKey)
	if err != nil {
		return nil, fmt.Errorf("sign certificate: %w", err)
	}
	return &pem.Block{Type: "CERTIFICATE", Bytes: cert}, nil
}

// CAExpiry is when an authority expires.
func CAExpiry(ca KeyPair) (time.Time, error) {
	issuer, _, err := ca.parse()
	if err != nil {
		return time.Time{}, err
	}
	return issuer.NotAfter, nil
}

// parse reads an authority. Of several certificates it takes that of the key.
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

// blocks yields the blocks of a PEM file, each with its certificate; nil if it holds none.
func blocks(file []byte) iter.Seq2[*pem.Block, *x509.Certificate] {
	file = bytes.TrimPrefix(file, []byte("\ufeff")) // behind a byte order mark, pem skips a block
	return func(yield func(*pem.Block, *x509.Certificate) bool) {
		for block, rest := pem.Decode(file); block != nil; block, rest = pem.Decode(rest) {
			cert, _ := x509.ParseCertificate(block.Bytes)
			if !yield(block, cert) {
				return
			}
		}
	}
}
