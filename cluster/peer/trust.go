package peer

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Grace is how long members still accept a certificate after it or its CA has expired, so that a missed renewal causes
// an alarm before it causes an outage.
const Grace = 30 * 24 * time.Hour

// clientConfig returns the TLS configuration for dialing the named node at time now.
func (p proof) clientConfig(name string, now time.Time) *tls.Config {
	c := p.config(x509.VerifyOptions{DNSName: name, CurrentTime: now, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}})
	c.ServerName = name
	c.InsecureSkipVerify = true // VerifyConnection verifies the certificate instead
	return c
}

// serverConfig returns the TLS configuration for a connection accepted now. The client's name is checked with the
// hello.
func (p proof) serverConfig(now time.Time) *tls.Config {
	c := p.config(x509.VerifyOptions{CurrentTime: now, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}})
	c.ClientAuth = tls.RequireAnyClientCert // VerifyConnection verifies the certificate
	return c
}

// config returns a TLS configuration that verifies the peer as crypto/tls would, but extends expiry dates by Grace.
func (p proof) config(options x509.VerifyOptions) *tls.Config {
	return &tls.Config{
		MinVersion:   tls.VersionTLS13,
		Certificates: []tls.Certificate{p.own},
		VerifyConnection: func(s tls.ConnectionState) error {
			return p.verify(s.PeerCertificates, options, func(c x509.Certificate) *x509.Certificate {
				c.NotAfter = c.NotAfter.Add(Grace)
				return &c
			})
		},

		// Every connection does a full handshake. Connections are few and long-lived, so resumption gains little.
		SessionTicketsDisabled: true,
	}
}

// check returns an error if nodes with the same CAs would reject this certificate for the named node at any time.
func (p proof) check(name string) error {
	leaf := p.own.Leaf
	if !slices.Contains(leaf.DNSNames, name) {
		return fmt.Errorf("it was issued for %s, but this node is %s", strings.Join(leaf.DNSNames, ", "), name)
	}
	likeLeaf := func(c x509.Certificate) *x509.Certificate {
		c.NotBefore, c.NotAfter = leaf.NotBefore, leaf.NotAfter
		return &c
	}
	for _, usage := range []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth} {
		options := x509.VerifyOptions{CurrentTime: leaf.NotAfter, KeyUsages: []x509.ExtKeyUsage{usage}}
		if err := p.verify([]*x509.Certificate{leaf}, options, likeLeaf); err != nil {
			return err
		}
	}
	return nil
}

// verify checks a non-empty chain against the CAs, using the validity dates that redate sets on a copy of each
// certificate. Signatures stay valid because they cover the unchanged raw bytes. Verifying as of an earlier time
// instead would reject certificates issued since then.
func (p proof) verify(chain []*x509.Certificate, options x509.VerifyOptions, redate func(x509.Certificate) *x509.Certificate) error {
	options.Roots, options.Intermediates = x509.NewCertPool(), x509.NewCertPool()
	for _, c := range p.cas {
		options.Roots.AddCert(redate(*c))
	}
	for _, c := range chain[1:] {
		options.Intermediates.AddCert(redate(*c))
	}
	_, err := redate(*chain[0]).Verify(options)
	return err
}
