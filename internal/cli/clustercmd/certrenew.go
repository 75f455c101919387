package clustercmd

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"holdfast.internal/cluster/peer"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/lib/atomicfile"
)

type certRenew struct {
	certSigner
	Name string `arg:"" help:"Name of the node, or ca to renew the CA."`
}

func (c *certRenew) Validate() error { return checkCertName(c.Name) }

func (c *certRenew) Run(out *cmdutil.Console) error {
	ca, err := c.ca()
	if err != nil {
		return err
	}
	path := filesOf(c.Dir, c.Name).Certificate
	old, err := os.ReadFile(path)
	if err != nil {
		return fmt.Errorf("cannot read the certificate to renew (create it with holdfast cert node): %w", err)
	}
	now := time.Now()
	end := c.end(c.Name, now)
	renewed, err := peer.Renew(ca, old, now, end)
	if err != nil {
		return fmt.Errorf("renew %s: %w", path, err)
	}
	if err := rewriteFile(path, renewed); err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	if c.Name != caName {
		warnOfCA(out, ca, end)
	}
	if c.JSON {
		return cmdutil.WriteJSON(out.Stdout, certFiles{Certificate: path, NotAfter: end})
	}
	_, err = fmt.Fprintf(out.Stdout, "certificate %s\nvalid until %s\n", path, end.Format(time.RFC3339))
	return err
}

// rewriteFile replaces a file atomically. It preserves the owner, the mode and symbolic links to the file, because the
// node that reads the file may run as another user.
func rewriteFile(path string, data []byte) error {
	path, err := filepath.EvalSymlinks(path)
	if err != nil {
		return err
	}
	old, err := os.Stat(path)
	if err != nil {
		return err
	}
	f, err := os.CreateTemp(filepath.Dir(path), "."+filepath.Base(path)+"-")
	if err != nil {
		return err
	}
	defer atomicfile.Discard(f)
	_, err = f.Write(data)
	if err := errors.Join(err, copyAccess(f, old)); err != nil {
		return err
	}
	return atomicfile.Commit(f, path)
}

func copyAccess(to *os.File, from fs.FileInfo) error {
	if owner, ok := from.Sys().(*syscall.Stat_t); ok {
		if err := to.Chown(int(owner.Uid), int(owner.Gid)); err != nil {
			return fmt.Errorf("preserve file owner: %w", err)
		}
	}
	return to.Chmod(from.Mode().Perm())
}
