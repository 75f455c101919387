// Package servercert holds the TLS certificate of the API port or the admin port, and replaces it
// without a restart.
package servercert

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"sync/atomic"
)

// Certificate is a certificate and its key, read from PEM files. It is safe for concurrent use.
type Certificate struct {
	certFile, keyFile string
	current           atomic.Pointer[tls.Certificate]
}

// Load reads a certificate and its key from PEM files.
func Load(certFile, keyFile string) (*Certificate, error) {
	c := &Certificate{certFile: certFile, keyFile: keyFile}
	if err := c.Reload(); err != nil {
		return nil, err
	}
	return c, nil
}

// Reload reads the files again, for new connections. After an error, the previous certificate stays.
func (c *Certificate) Reload() error {
	pair, err := tls.LoadX509KeyPair(c.certFile, c.keyFile)
	if err != nil {
		return fmt.Errorf("load certificate %s: %w", c.certFile, err)
	}
	c.current.Store(&pair)
	return nil
}

// Leaf returns the certificate that new connections get.
func (c *Certificate) Leaf() *x509.Certificate { return c.current.Load().Leaf }

// Covers reports whether the certificate is valid for a host name or IP address.
func (c *Certificate) Covers(host string) bool { return c.Leaf().VerifyHostname(host) == nil }

// Listener serves TLS on the connections of inner. The handshake runs at a connection's first read,
// under its deadline. Only HTTP/1.1 is offered, so a limit on connections also limits requests.
func (c *Certificate) Listener(inner net.Listener) net.Listener {
	return tls.NewListener(inner, &tls.Config{
		MinVersion:     tls.VersionTLS12,
		NextProtos:     []string{"http/1.1"},
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return c.current.Load(), nil },
	})
}
