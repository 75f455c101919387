package peer

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Grace is how long members accept a certificate past its end, or past that of its
// authority, so that a forgotten date is an alarm before it is an outage.
const Grace = 30 * 24 * time.Hour

// clientConfig is for a connection to the node name that begins now.
func (p proof) clientConfig(name string, now time.Time) *tls.Config {
	c := p.config(x509.VerifyOptions{DNSName: name, CurrentTime: now, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}})
	c.ServerName = name
	c.InsecureSkipVerify = true // VerifyConnection does it
	return c
}

// serverConfig is for a connection that comes in now. Its name is checked with the hello.
func (p proof) serverConfig(now time.Time) *tls.Config {
	c := p.config(x509.VerifyOptions{CurrentTime: now, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}})
	c.ClientAuth = tls.RequireAnyClientCert // VerifyConnection says which
	return c
}

// config verifies the other end as crypto/tls would, but with Grace.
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

		// Each connection proves itself; they are few and live long.
		SessionTicketsDisabled: true,
	}
}

// check reports why nodes with the same authorities would never take the certificate
// for that of the node name, whatever their clocks say.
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

// verify checks a chain, which is not empty, against the authorities, by the dates that
// redate gives to a copy of each certificate. Signatures are over the raw bytes, which
// stay. To verify at an earlier time instead would refuse what was issued since.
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
