package delivery

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"net"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
)

// ca signs certificates. The zero value issues self-signed certificates.
type ca struct{ tls.Certificate }

func newCA(t *testing.T) ca { return ca{ca{}.issue(t, asCA)} }

func asCA(c *x509.Certificate) { c.IsCA, c.BasicConstraintsValid = true, true }

func (a ca) pem() string {
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: a.Leaf.Raw}))
}

// issue makes a certificate for 127.0.0.1 and hook.test.
func (a ca) issue(t *testing.T, changes ...func(*x509.Certificate)) tls.Certificate {
	t.Helper()
	public, key, err := ed25519.GenerateKey(nil)
	testenv.Must(t, err)
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: rand.Text()}, NotAfter: time.Now().Add(time.Hour),
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, DNSNames: []string{"hook.test"},
	}
	for _, change := range changes {
		change(template)
	}
	if a.Leaf == nil {
		a.Leaf, a.PrivateKey = template, key
	}
	der, err := x509.CreateCertificate(rand.Reader, template, a.Leaf, public, a.PrivateKey)
	testenv.Must(t, err)
	leaf, err := x509.ParseCertificate(der)
	testenv.Must(t, err)
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key, Leaf: leaf}
}

func serving(c tls.Certificate) *tls.Config { return &tls.Config{Certificates: []tls.Certificate{c}} }

func startTLSServer(t *testing.T, config *tls.Config, handle http.HandlerFunc) *server {
	s := newServer(t, handle)
	s.TLS = config
	s.StartTLS()
	return s
}

// Stories 22 and 23: an invalid server certificate causes a retryable failure that names the problem and is not cached.
func TestCertificatesAreVerified(t *testing.T) {
	root := newCA(t)
	intermediate := ca{root.issue(t, asCA)}
	var current atomic.Pointer[tls.Config]
	s := startTLSServer(t, &tls.Config{
		GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) { return current.Load(), nil },
	}, nil)
	c := newClient(t, Rules{CA: newCA(t).pem() + root.pem()}, local)
	for _, tt := range []struct {
		certificate tls.Certificate
		want        string
	}{
		{ca{}.issue(t), "unknown authority"},
		{intermediate.issue(t), "unknown authority"},
		{root.issue(t, func(c *x509.Certificate) { c.IPAddresses[0] = net.IPv6loopback }), "not 127.0.0.1"},
		{root.issue(t, func(c *x509.Certificate) { c.NotAfter = time.Now().Add(-time.Hour) }), "expired"},
	} {
		current.Store(serving(tt.certificate))
		expect(t, c, notification(s.URL), Result{Retryable, TLSFailed, 0, tt.want})
	}
	chain := intermediate.issue(t)
	chain.Certificate = append(chain.Certificate, intermediate.Leaf.Raw)
	current.Store(serving(chain))
	expect(t, c, notification(s.URL), delivered)

	configure(t, c, Rules{}, local)
	expect(t, c, notification(s.URL), Result{Retryable, TLSFailed, 0, "x509"})
	s.take(t, 1)
}
