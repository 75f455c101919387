package peer

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync"
)

// Credentials holds a node's certificate and the CAs that the node trusts. They are loaded from files that may be
// replaced at run time: each new connection checks the files for changes, and open connections are unaffected.
// Credentials is safe for concurrent use.
type Credentials struct {
	files credentialFiles
	name  string
	log   *slog.Logger

	mu     sync.Mutex
	seen   [3]fs.FileInfo // metadata of the files at the last read, whether or not it succeeded
	failed bool           // the last read failed
	proof  proof
}

// proof is the parsed contents of the credential files.
type proof struct {
	own tls.Certificate
	cas []*x509.Certificate
	ca  *x509.Certificate // the CA that signed the node's own certificate
}

// credentialFiles holds the paths of the PEM files.
type credentialFiles struct {
	cas         string // file with one or more CA certificates
	certificate string
	key         string
}

// LoadCredentials reads the PEM files written by `holdfast cert`: one or more CA certificates, and the certificate and
// key of the named node. Both ends of a connection must present a certificate signed by one of those CAs; node names
// are checked with the hello. LoadCredentials fails if a node with the same CAs would reject the certificate, but
// ignores validity dates, because the local clock may be wrong. Later reloads and their failures are logged to log.
func LoadCredentials(cas, certificate, key, name string, log *slog.Logger) (*Credentials, error) {
	c := &Credentials{files: credentialFiles{cas, certificate, key}, name: name, log: log}
	c.seen = c.files.stat()
	var err error
	c.proof, err = c.files.read(name)
	return c, err
}

// Reread reloads the files even if they have not changed. On an error, the previous credentials stay in use.
func (c *Credentials) Reread() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.reread(c.files.stat())
}

// Certificates returns the node's certificate and that of the CA that signed it. New connections fail once either has
// been expired for longer than Grace.
func (c *Credentials) Certificates() (own, ca *x509.Certificate) {
	p := c.current()
	return p.own.Leaf, p.ca
}

// current returns the credentials for a new connection, and reloads the files if they have changed. Unusable files
// cause one warning per change, but are retried on every call, because fixing permissions changes neither size nor
// mtime.
func (c *Credentials) current() proof {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := c.files.stat()
	changed := !slices.EqualFunc(now[:], c.seen[:], sameFile)
	if !changed && !c.failed {
		return c.proof
	}
	if err := c.reread(now); err == nil {
		c.log.Info("peer certificates reloaded", "not_after", c.proof.own.Leaf.NotAfter)
	} else if changed {
		c.log.Warn("cannot reload peer certificates; the previous ones stay in use", "not_after", c.proof.own.Leaf.NotAfter, "err", err)
	}
	return c.proof
}

// reread loads the files and records now as their last seen metadata. The caller holds mu.
func (c *Credentials) reread(now [3]fs.FileInfo) error {
	p, err := c.files.read(c.name)
	c.seen, c.failed = now, err != nil
	if err == nil {
		c.proof = p
	}
	return err
}

// stat returns the metadata of the three files, with nil for any file that cannot be accessed.
func (f credentialFiles) stat() (infos [3]fs.FileInfo) {
	for i, path := range []string{f.cas, f.certificate, f.key} {
		if info, err := os.Stat(path); err == nil {
			infos[i] = info
		}
	}
	return infos
}

// sameFile reports whether two stat results show the same, unmodified file.
func sameFile(a, b fs.FileInfo) bool {
	if a == nil || b == nil {
		return a == nil && b == nil
	}
	return os.SameFile(a, b) && a.Size() == b.Size() && a.ModTime().Equal(b.ModTime())
}

func (f credentialFiles) read(name string) (proof, error) {
	list, err := readCAs(f.cas)
	if err != nil {
		return proof{}, fmt.Errorf("read peer CA %s: %w", f.cas, err)
	}
	cert, err := tls.LoadX509KeyPair(f.certificate, f.key)
	if err != nil {
		return proof{}, fmt.Errorf("read peer certificate %s and key %s: %w", f.certificate, f.key, err)
	}
	p := proof{own: cert, cas: list, ca: signer(cert.Leaf, list)}
	if err := p.check(name); err != nil {
		return proof{}, fmt.Errorf("check peer certificate %s: %w", f.certificate, err)
	}
	return p, nil
}

// signer returns the CA in cas that signed cert, choosing the one that expires last if several did. If none did, it
// returns cert, which may itself be listed in cas.
func signer(cert *x509.Certificate, cas []*x509.Certificate) *x509.Certificate {
	var found *x509.Certificate
	for _, ca := range cas {
		if cert.CheckSignatureFrom(ca) == nil && (found == nil || ca.NotAfter.After(found.NotAfter)) {
			found = ca
		}
	}
	return cmp.Or(found, cert)
}

// readCAs parses all certificates in a file, and fails if one is incomplete. An x509.CertPool would skip what it cannot
// parse, and so silently lose the last CA of a half-written file.
func readCAs(path string) ([]*x509.Certificate, error) {
	rest, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var cas []*x509.Certificate
	for {
		var block *pem.Block
		if block, rest = pem.Decode(rest); block == nil {
			break
		}
		if block.Type != "CERTIFICATE" {
			return nil, fmt.Errorf("the file contains a %s, expected certificates", block.Type)
		}
		cert, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return nil, err
		}
		cas = append(cas, cert)
	}
	switch {
	case strings.Contains(string(rest), "-----BEGIN"):
		return nil, errors.New("the file ends in the middle of a certificate")
	case len(cas) == 0:
		return nil, errors.New("the file contains no certificate")
	}
	return cas, nil
}
