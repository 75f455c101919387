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

// Credentials are the certificate with which a node proves who it is, and the
// authorities whose certificates it believes. They come from files, which may be
// replaced while the port is open: each connection that is made begins with a look
// at them. Connections that are open stay. It is safe for concurrent use.
type Credentials struct {
	files credentialFiles
	name  string
	log   *slog.Logger

	mu     sync.Mutex
	seen   [3]fs.FileInfo // of the files when they were read last, well or not
	failed bool           // they could not be used then
	proof  proof
}

// proof is what the files hold.
type proof struct {
	own tls.Certificate
	cas []*x509.Certificate
	ca  *x509.Certificate // that signed own
}

// credentialFiles are PEM files.
type credentialFiles struct {
	cas         string // one certificate or more
	certificate string
	key         string
}

// LoadCredentials reads what `holdfast cert` wrote, as PEM files: the certificate of
// the cluster's authority, or of several, and certificate and key of the node name.
// Both ends of a connection must show a certificate of one of them; names are
// checked with the hello. It fails for a certificate that a node with the same
// authorities would refuse, unless all that is wrong is the time, which may be that
// of the clock. What is reread later, or cannot be, goes to log.
func LoadCredentials(cas, certificate, key, name string, log *slog.Logger) (*Credentials, error) {
	c := &Credentials{files: credentialFiles{cas, certificate, key}, name: name, log: log}
	c.seen = c.files.stat()
	var err error
	c.proof, err = c.files.read(name)
	return c, err
}

// Reread reads the files whether they have changed or not. With an error the old
// credentials stay.
func (c *Credentials) Reread() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.reread(c.files.stat())
}

// Certificates are the node's own and that of the authority that signed it. When
// either has expired and Grace is over, new connections fail.
func (c *Credentials) Certificates() (own, ca *x509.Certificate) {
	p := c.current()
	return p.own.Leaf, p.ca
}

// current is what a connection that begins now is made with. Files that cannot be
// used are warned of once, until they change again, but tried each time: a mended
// permission shows in neither size nor time.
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

// reread notes that the files were read as they are now. The caller holds mu.
func (c *Credentials) reread(now [3]fs.FileInfo) error {
	p, err := c.files.read(c.name)
	c.seen, c.failed = now, err != nil
	if err == nil {
		c.proof = p
	}
	return err
}

// stat says how the files are; nil for one that cannot be reached.
func (f credentialFiles) stat() (infos [3]fs.FileInfo) {
	for i, path := range []string{f.cas, f.certificate, f.key} {
		if info, err := os.Stat(path); err == nil {
			infos[i] = info
		}
	}
	return infos
}

// sameFile reports whether nobody has replaced or written a file between two looks.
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

// signer is the one of the authorities that signed cert; of several the one that is
// valid for longest. A certificate that is among them is its own.
func signer(cert *x509.Certificate, cas []*x509.Certificate) *x509.Certificate {
	var found *x509.Certificate
	for _, ca := range cas {
		if cert.CheckSignatureFrom(ca) == nil && (found == nil || ca.NotAfter.After(found.NotAfter)) {
			found = ca
		}
	}
	return cmp.Or(found, cert)
}

// readCAs reads the certificates of a file, all of them: a pool takes what
// it can read, and would forget the last authority of a file that is half written.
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
