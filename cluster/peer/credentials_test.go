package peer

import (
	"crypto/tls"
	"errors"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

const year = 365 * 24 * time.Hour

var discard = slog.New(slog.DiscardHandler)

// ca returns a new CA that is valid for a year.
func ca(t *testing.T) KeyPair {
	t.Helper()
	issuer, err := NewCA(time.Now(), time.Now().Add(year))
	if err != nil {
		t.Fatal(err)
	}
	return issuer
}

// credentials returns the credentials of the named node, with a certificate signed by ca.
func credentials(t *testing.T, ca KeyPair, name string, hosts ...string) *Credentials {
	t.Helper()
	return credentialsOf(t, time.Now(), ca, name, hosts...)
}

// credentialsOf is like credentials, but issues the certificate at the given time.
func credentialsOf(t *testing.T, then time.Time, ca KeyPair, name string, hosts ...string) *Credentials {
	t.Helper()
	pair, err := NewCertificate(ca, name, hosts, then, then.Add(year))
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	file := func(name string, data []byte) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, data, 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	c, err := LoadCredentials(file("ca", ca.Certificate), file("cert", pair.Certificate), file("key", pair.Key), name, discard)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestTLS(t *testing.T) {
	ours, theirs := ca(t), ca(t)
	for _, c := range []struct {
		name   string
		n1, n2 *Credentials
		ok     bool
	}{
		{"both of one authority", credentials(t, ours, "n1"), credentials(t, ours, "n2"), true},
		{"another name among the hosts", credentials(t, ours, "n1"), credentials(t, ours, "other", "n2", "10.0.0.1"), true},
		{"who dials is of another authority", credentials(t, theirs, "n1"), credentials(t, ours, "n2"), false},
		{"who dials has the name of another", credentials(t, ours, "n3"), credentials(t, ours, "n2"), false},
		{"who answers has the name of another", credentials(t, ours, "n1"), credentials(t, ours, "n3"), false},
		{"who answers has a pattern for a name", credentials(t, ours, "n1"), credentials(t, ours, "n3", "*"), false},
		{"who dials has no TLS", nil, credentials(t, ours, "n2"), false},
		{"who answers has no TLS", credentials(t, ours, "n1"), nil, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			n2 := start(t, Config{Name: "n2", Credentials: c.n2}, func(p *Port) { p.Handle(MethodPropose, echo) })
			n1 := start(t, Config{Name: "n1", Credentials: c.n1}, nil)
			response, err := n1.Call(t.Context(), n2.Self(), MethodPropose, []byte("x"))
			if c.ok && (err != nil || string(response) != "n1:x") {
				t.Errorf("call: got %q, %v, want n1:x", response, err)
			}
			if !c.ok && !errors.Is(err, ErrNotSent) {
				t.Errorf("call: got %q, %v, want ErrNotSent", response, err)
			}
			if conn, err := n1.Raft(0).Dial(n2.Self().RaftAddress(), timeout); err == nil {
				conn.Close()
				if !c.ok {
					t.Error("dial for raft: got a connection")
				}
			}
		})
	}
}

// The reason reported for a failed connection has the same wording on every attempt.
func TestReason(t *testing.T) {
	ours, theirs := ca(t), ca(t)
	good := credentials(t, ours, "n1")
	longAgo := time.Now().Add(-2 * year)
	for _, c := range []struct {
		name string
		n2   *Credentials
		want string
	}{
		{"another authority", credentials(t, theirs, "n2"), "its certificate is not signed by a CA that this node trusts"},
		{"another name", credentials(t, ours, "n3"), "its certificate was issued for a different name"},
		{"expired", credentialsOf(t, longAgo, ours, "n2"), "its certificate has expired or is not valid yet"},
	} {
		t.Run(c.name, func(t *testing.T) {
			n2 := start(t, Config{Name: "n2", Credentials: c.n2}, nil)
			n1 := start(t, Config{Name: "n1", Credentials: good}, nil)
			_, err := n1.Call(t.Context(), n2.Self(), MethodBootstrap, nil)
			if got := Reason(err); got != c.want {
				t.Errorf("got %q of %v, want %q", got, err, c.want)
			}
		})
	}
	t.Run("this node's is refused", func(t *testing.T) {
		n2 := start(t, Config{Name: "n2", Credentials: credentials(t, ours, "n2")}, nil)
		n1 := start(t, Config{Name: "n1", Credentials: credentialsOf(t, longAgo, ours, "n1")}, nil)
		_, err := n1.Call(t.Context(), n2.Self(), MethodBootstrap, nil)
		if got := Reason(err); !strings.HasPrefix(got, "it rejects this node's certificate") {
			t.Errorf("got %q of %v, want that the certificate is refused", got, err)
		}
	})
	t.Run("refused by name", func(t *testing.T) {
		n2, n1 := start(t, Config{Name: "n2"}, nil), start(t, Config{Name: "n1"}, nil)
		_, err := n1.Call(t.Context(), Target{"n3", n2.Self().Address}, MethodBootstrap, nil)
		if got := Reason(err); !strings.Contains(got, refusedName.String()) || !errors.Is(err, ErrRefused) {
			t.Errorf("got %q of %v, want %q", got, err, refusedName)
		}
		if got, want := Reason(err), `(it is "n2" in cluster c)`; !strings.HasSuffix(got, want) {
			t.Errorf("got %q, want %q at its end", got, want)
		}
		if got, want := (helloResponse{name: "n2"}).who(), `it is "n2" and has no cluster`; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	})
	t.Run("nobody there", func(t *testing.T) {
		n1 := start(t, Config{Name: "n1"}, nil)
		ln, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		_ = ln.Close()
		_, err = n1.Call(t.Context(), Target{"n2", ln.Addr().String()}, MethodBootstrap, nil)
		if got := Reason(err); !strings.Contains(got, "connection refused") || strings.Contains(got, "127.0.0.1") {
			t.Errorf("got %q of %v, want that the connection is refused", got, err)
		}
	})
}

// A wildcard name in a certificate matches no node.
func TestPatternIsNoName(t *testing.T) {
	issuer := ca(t)
	n2 := start(t, Config{Name: "n2.x", Credentials: credentials(t, issuer, "n3", "*.x")}, func(p *Port) { p.Handle(MethodPropose, echo) })
	n1 := start(t, Config{Name: "n1", Credentials: credentials(t, issuer, "n1")}, nil)
	if _, err := n1.Call(t.Context(), n2.Self(), MethodPropose, nil); !errors.Is(err, ErrNotSent) {
		t.Errorf("call: got %v, want ErrNotSent", err)
	}
}

// Without a client certificate signed by the CA, the port parses nothing, not even a hello. It responds only with TLS
// records, if at all.
func TestNoCertificate(t *testing.T) {
	p := start(t, Config{Name: "n2", Credentials: credentials(t, ca(t), "n2")}, func(p *Port) { p.Handle(MethodPropose, echo) })
	good := hello{kind: kindRequests, cluster: "c", from: "n1", to: "n2"}.encode()
	good = appendFrame(good, frame{kind: frameRequest, method: MethodPropose, id: 1, payload: []byte("x")})

	plain, err := net.Dial("tcp", p.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer plain.Close()
	if _, err := plain.Write(good); err != nil {
		t.Fatal(err)
	}
	if got, _ := io.ReadAll(plain); strings.Contains(string(got), magic) {
		t.Errorf("in the clear: got the answer %q", got)
	}

	bare, err := tls.Dial("tcp", p.Addr().String(), &tls.Config{InsecureSkipVerify: true})
	if err != nil {
		t.Fatal(err)
	}
	defer bare.Close()
	bare.Write(good)
	if got, err := io.ReadAll(bare); len(got) > 0 || err == nil {
		t.Errorf("without a certificate: got %q, %v, want an error", got, err)
	}
}

func TestLoadCredentialsErrors(t *testing.T) {
	dir := t.TempDir()
	path := func(name string) string { return filepath.Join(dir, name) }
	issuer := ca(t)
	pair, err := NewCertificate(issuer, "n1", nil, time.Now(), time.Now().Add(year))
	if err != nil {
		t.Fatal(err)
	}
	for name, data := range map[string][]byte{
		"ca": issuer.Certificate, "cert": pair.Certificate, "key": pair.Key, "cakey": issuer.Key, "other": ca(t).Certificate,
	} {
		if err := os.WriteFile(path(name), data, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range [][4]string{
		{"none", "cert", "key", "n1"},
		{"key", "cert", "key", "n1"},
		{"ca", "none", "key", "n1"},
		{"ca", "cert", "cakey", "n1"},
		{"other", "cert", "key", "n1"},
		{"ca", "cert", "key", "n2"},
	} {
		if _, err := LoadCredentials(path(c[0]), path(c[1]), path(c[2]), c[3], discard); err == nil {
			t.Errorf("load %v: got nil, want an error", c)
		}
	}
}

func TestCertificateErrors(t *testing.T) {
	issuer, other := ca(t), ca(t)
	node, err := NewCertificate(issuer, "n1", nil, time.Now(), time.Now().Add(year))
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		ca   KeyPair
		node string
	}{
		"no authority":          {KeyPair{}, "n1"},
		"key of another":        {KeyPair{issuer.Certificate, other.Key}, "n1"},
		"a node as authority":   {node, "n1"},
		"an address as name":    {issuer, "10.0.0.1"},
		"certificate for a key": {KeyPair{issuer.Certificate, issuer.Certificate}, "n1"},
	} {
		if _, err := NewCertificate(c.ca, c.node, nil, time.Now(), time.Now().Add(year)); err == nil {
			t.Errorf("%s: got nil, want an error", name)
		}
	}
}

// rotation is a node whose certificate files the test replaces.
type rotation struct {
	t    *testing.T
	dir  string
	name string
	log  logBuffer
	port *Port
}

// rotate starts a node with a certificate signed by ca.
func rotate(t *testing.T, name string, ca KeyPair) *rotation {
	t.Helper()
	r := &rotation{t: t, dir: t.TempDir(), name: name}
	r.write("ca", ca.Certificate)
	r.certify(ca)
	c, err := LoadCredentials(r.path("ca"), r.path("cert"), r.path("key"), name, slog.New(slog.NewTextHandler(&r.log, nil)))
	if err != nil {
		t.Fatal(err)
	}
	r.port = start(t, Config{Name: name, Credentials: c}, func(p *Port) { p.Handle(MethodPropose, echo) })
	return r
}

func (r *rotation) path(file string) string { return filepath.Join(r.dir, file) }

// write replaces a file atomically, as an operator should.
func (r *rotation) write(file string, data []byte) {
	r.t.Helper()
	err := os.WriteFile(r.path("new"), data, 0o600)
	if err = errors.Join(err, os.Rename(r.path("new"), r.path(file))); err != nil {
		r.t.Fatal(err)
	}
}

// certify replaces the node's key and certificate with new ones signed by ca.
func (r *rotation) certify(ca KeyPair) {
	r.t.Helper()
	pair, err := NewCertificate(ca, r.name, nil, time.Now(), time.Now().Add(year))
	if err != nil {
		r.t.Fatal(err)
	}
	r.write("key", pair.Key)
	r.write("cert", pair.Certificate)
}

// call sends a request to another node over a new connection.
func (r *rotation) call(to *rotation) error {
	r.port.closeConnections()
	to.port.closeConnections()
	return eventually(func() error {
		_, err := r.port.Call(r.t.Context(), to.port.Self(), MethodPropose, nil)
		return err
	})
}

// eventually calls try up to three times, and returns the last error if all fail. Retries are needed because a
// connection may be closing, or a recent failure may still delay the next dial.
func eventually(try func() error) (err error) {
	for range 3 {
		if err = try(); err == nil {
			return nil
		}
		time.Sleep(redialAfter)
	}
	return err
}

// The CA and the certificates are replaced one by one on running nodes. Each new connection uses the current files.
func TestCredentialsAreReplaced(t *testing.T) {
	before, after := ca(t), ca(t)
	n1, n2 := rotate(t, "n1", before), rotate(t, "n2", before)
	both := slices.Concat(before.Certificate, after.Certificate)
	for _, step := range []struct {
		name string
		do   func()
		want bool // whether the nodes can reach each other
	}{
		{"as they began", func() {}, true},
		{"n1 believes both", func() { n1.write("ca", both) }, true},
		{"n2 believes both", func() { n2.write("ca", both) }, true},
		{"n1 has a new certificate", func() { n1.certify(after) }, true},
		{"n2 has a new certificate", func() { n2.certify(after) }, true},
		{"n1 believes the new one only", func() { n1.write("ca", after.Certificate) }, true},
		{"n2 believes the new one only", func() { n2.write("ca", after.Certificate) }, true},
		{"n2 goes back, alone", func() { n2.write("ca", before.Certificate); n2.certify(before) }, false},
	} {
		step.do()
		for _, err := range []error{n1.call(n2), n2.call(n1)} {
			if (err == nil) != step.want {
				t.Fatalf("%s: got %v, want reached: %v\n%s%s", step.name, err, step.want, &n1.log, &n2.log)
			}
		}
	}
}

// Invalid certificate files leave the current credentials in use, and are logged once.
func TestCredentialsThatCannotBeUsed(t *testing.T) {
	issuer, other := ca(t), ca(t)
	for name, spoil := range map[string]func(r *rotation){
		"certificate of another authority": func(r *rotation) { r.certify(other) },
		"certificate of another node":      func(r *rotation) { r.name = "n3"; r.certify(issuer) },
		"no certificate":                   func(r *rotation) { r.write("cert", nil) },
		"key of another":                   func(r *rotation) { r.write("key", issuer.Key) },
		"certificate is gone":              func(r *rotation) { os.Remove(r.path("cert")) },
		"authority is gone":                func(r *rotation) { os.Remove(r.path("ca")) },
		"half an authority": func(r *rotation) {
			r.write("ca", append(slices.Clone(issuer.Certificate), other.Certificate[:len(other.Certificate)/2]...))
		},
	} {
		t.Run(name, func(t *testing.T) {
			n1, n2 := rotate(t, "n1", issuer), rotate(t, "n2", issuer)
			spoil(n2)
			for range 2 {
				if err := errors.Join(n1.call(n2), n2.call(n1)); err != nil {
					t.Errorf("call: got %v, want nil", err)
				}
			}
			log := n2.log.String()
			if n := strings.Count(log, "cannot reload"); n < 1 || n > 2 { // replacing the key and the certificate may log twice
				t.Errorf("got %d warnings, want one\n%s", n, log)
			}
			if err := n2.port.config.Credentials.Reread(); err == nil {
				t.Error("reread: got nil, want an error")
			}
			n2.name = "n2"
			n2.write("ca", issuer.Certificate)
			n2.certify(issuer)
			if err := n1.call(n2); err != nil || !strings.Contains(n2.log.String(), "peer certificates reloaded") {
				t.Errorf("repaired: got %v and the log\n%s", err, n2.log.String())
			}
		})
	}
}

// When the CA file holds several CAs, the node reports the CA that signed its certificate.
func TestCertificatesInForce(t *testing.T) {
	old, next := ca(t), ca(t)
	r := rotate(t, "n1", old)
	r.write("ca", slices.Concat(old.Certificate, next.Certificate))
	for _, issuer := range []KeyPair{old, next} {
		r.certify(issuer)
		want, _, err := issuer.parse()
		if err != nil {
			t.Fatal(err)
		}
		own, signer := r.port.config.Credentials.Certificates()
		if own.DNSNames[0] != "n1" || !signer.Equal(want) {
			t.Errorf("got %v by %v, want n1 by %v", own.DNSNames, signer.SerialNumber, want.SerialNumber)
		}
	}
}

// A failed reload is retried, because a file can be fixed without any change to its size or modification time.
func TestCredentialsAreTriedAgain(t *testing.T) {
	issuer := ca(t)
	r := rotate(t, "n1", issuer)
	c := r.port.config.Credentials
	pair, err := NewCertificate(issuer, "n1", []string{"new"}, time.Now(), time.Now().Add(year))
	if err != nil {
		t.Fatal(err)
	}
	r.write("cert", pair.Certificate)
	then := time.Unix(1, 0)
	for i, key := range [][]byte{make([]byte, len(pair.Key)), pair.Key} {
		if err := errors.Join(os.WriteFile(r.path("key"), key, 0o600), os.Chtimes(r.path("key"), then, then)); err != nil {
			t.Fatal(err)
		}
		if own, _ := c.Certificates(); slices.Contains(own.DNSNames, "new") != (i == 1) {
			t.Errorf("key %d: got the certificate of %v", i, own.DNSNames)
		}
	}
}
