package clustercmd

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"holdfast.internal/cluster/peer"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/cli/servecmd"
)

// caName is the name of the CA in command arguments and file names.
const caName = "ca"

// Default validity periods of certificates.
const (
	caYears   = 10
	nodeYears = 5
)

// Certificates are public, so a service user needs to own only the private keys.
const (
	certificateMode    fs.FileMode = 0o644
	certificateDirMode fs.FileMode = 0o755
)

// CertCommand is the command holdfast cert.
type CertCommand struct {
	CA    certCA    `cmd:"" name:"ca" help:"Create the certificate authority (CA) that signs node certificates. Nodes do not need its private key."`
	Node  certNode  `cmd:"" help:"Create a node's private key and a certificate signed by the CA."`
	Renew certRenew `cmd:"" help:"Renew a node certificate or the CA certificate, keeping its names and private key."`
}

// certFlags holds the flags common to all cert subcommands.
type certFlags struct {
	cmdutil.JSONFlag
	Dir      string           `default:"." type:"path" placeholder:"DIR" help:"Directory for certificates and keys, including the CA's ca.pem and ca-key.pem (default: ${default})."`
	ValidFor cmdutil.Validity `placeholder:"DURATION" help:"Validity period from now, such as 90d (default: 5y for a node, 10y for the CA)."`
}

// end returns the expiry time for the named certificate if it is signed now.
func (c *certFlags) end(name string, now time.Time) time.Time {
	now = now.UTC().Truncate(time.Second)
	switch {
	case c.ValidFor != 0:
		return now.Add(time.Duration(c.ValidFor)).Truncate(time.Second)
	case name == caName:
		return now.AddDate(caYears, 0, 0)
	}
	return now.AddDate(nodeYears, 0, 0)
}

// certSigner is embedded in the commands that sign with the CA.
type certSigner struct {
	certFlags
	CADir string `name:"ca-dir" type:"path" placeholder:"DIR" help:"Directory that contains the CA (default: --dir)."`
}

func (c *certSigner) ca() (ca peer.KeyPair, err error) {
	files := filesOf(cmp.Or(c.CADir, c.Dir), caName)
	if ca.Certificate, err = os.ReadFile(files.Certificate); err == nil {
		ca.Key, err = os.ReadFile(files.Key)
	}
	if err != nil {
		return peer.KeyPair{}, fmt.Errorf("cannot read the CA (create it with holdfast cert ca, or set --ca-dir to its directory): %w", err)
	}
	return ca, nil
}

// warnOfCA prints a warning if the CA expires before end, the expiry of the certificate that it has just signed.
func warnOfCA(out *cmdutil.Console, ca peer.KeyPair, end time.Time) {
	if own, err := peer.CAExpiry(ca); err == nil && own.Before(end) {
		_, _ = fmt.Fprintf(out.Stderr, "holdfast: the CA expires at %s, before this certificate: renew it with holdfast cert renew %s\n",
			own.Format(time.RFC3339), caName)
	}
}

// certFiles describes the files that a cert command wrote. It is the --json output.
type certFiles struct {
	Certificate string    `json:"certificate"`
	Key         string    `json:"key,omitempty"`
	NotAfter    time.Time `json:"not_after"`
}

func filesOf(dir, name string) certFiles {
	return certFiles{Certificate: filepath.Join(dir, name+".pem"), Key: filepath.Join(dir, name+"-key.pem")}
}

type certCA struct {
	certFlags
}

func (c *certCA) Run(out *cmdutil.Console) error {
	now := time.Now()
	end := c.end(caName, now)
	ca, err := peer.NewCA(now, end)
	if err != nil {
		return fmt.Errorf("create CA: %w", err)
	}
	return c.write(out, caName, ca, end)
}

type certNode struct {
	certSigner
	Name string   `arg:"" help:"Name of the node, as in serve --node."`
	Host []string `placeholder:"HOST" help:"Additional DNS name or IP address under which clients reach the API or admin port. Peers verify only NAME."`
}

func (c *certNode) Validate() error { return checkCertName(c.Name) }

func checkCertName(name string) error {
	if !servecmd.NodeForm.MatchString(name) {
		return fmt.Errorf("invalid name %q: expected 1 to 64 letters, digits, dots, hyphens or underscores", name)
	}
	return nil
}

func (c *certNode) Run(out *cmdutil.Console) error {
	ca, err := c.ca()
	if err != nil {
		return err
	}
	now := time.Now()
	end := c.end(c.Name, now)
	pair, err := peer.NewCertificate(ca, c.Name, c.Host, now, end)
	if err != nil {
		return fmt.Errorf("create certificate: %w", err)
	}
	if err := c.write(out, c.Name, pair, end); err != nil {
		return err
	}
	warnOfCA(out, ca, end)
	return nil
}

// write saves a new key and certificate and prints their paths. It never overwrites a file, because losing the CA would
// make all of the cluster's certificates useless.
func (c *certFlags) write(out *cmdutil.Console, name string, pair peer.KeyPair, end time.Time) error {
	files := filesOf(c.Dir, name)
	files.NotAfter = end
	if _, err := os.Stat(files.Certificate); err == nil {
		return fmt.Errorf("%s already exists: renew it with holdfast cert renew %s, or choose another --dir to create a new key", files.Certificate, name)
	}
	if err := makePublicDir(c.Dir); err != nil {
		return fmt.Errorf("create directory: %w", err)
	}
	if err := cmdutil.WriteNew(files.Key, pair.Key, cmdutil.SecretMode); errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("%s already exists without a certificate: move the file, or choose another --dir", files.Key)
	} else if err != nil {
		return fmt.Errorf("write key: %w", err)
	}
	if err := cmdutil.WriteNew(files.Certificate, pair.Certificate, certificateMode); err != nil {
		return fmt.Errorf("write certificate: %w", errors.Join(err, os.Remove(files.Key)))
	}
	if c.JSON {
		return cmdutil.WriteJSON(out.Stdout, files)
	}
	text := fmt.Sprintf("certificate %s\nkey         %s\n", files.Certificate, files.Key)
	if c.ValidFor != 0 {
		text += fmt.Sprintf("valid until %s\n", end.Format(time.RFC3339))
	}
	_, err := fmt.Fprint(out.Stdout, text)
	return err
}

// makePublicDir creates a directory and its missing parents so that a service user can enter them,
// whatever the umask. Existing directories keep their modes.
func makePublicDir(dir string) error {
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) || filepath.Dir(dir) == dir {
		return err
	}
	if err := makePublicDir(filepath.Dir(dir)); err != nil {
		return err
	}
	if err := os.MkdirAll(dir, certificateDirMode); err != nil {
		return err
	}
	if info, err := os.Stat(dir); err == nil { // best effort, as in cmdutil.WriteNew: some file systems do not support modes
		_ = os.Chmod(dir, info.Mode()|certificateDirMode) // keeps an inherited setgid bit
	}
	return nil
}
