package cli

import (
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// A service account that is given ownership of only the private keys must still be able to read the certificates. The
// test is not parallel, because the umask is process-wide.
func TestCertificatesArePublicAndSecretsPrivate(t *testing.T) {
	for _, umask := range []int{0, 0o022, 0o077} {
		dir := filepath.Join(t.TempDir(), "etc", "certs")
		previous := syscall.Umask(umask)
		command(t, 0, "cert", "ca", "--dir", dir)
		command(t, 0, "cert", "node", "n1", "--dir", dir)
		command(t, 0, "cert", "node", "n2", "--dir", dir)
		command(t, 0, "cert", "renew", "n2", "--dir", dir)
		command(t, 0, "key", "generate", "--secret-file", filepath.Join(dir, "root.secret"))
		syscall.Umask(previous)

		for name, want := range map[string]fs.FileMode{
			".": 0o755, "..": 0o755,
			"ca.pem": 0o644, "n1.pem": 0o644, "n2.pem": 0o644,
			"ca-key.pem": 0o600, "n1-key.pem": 0o600, "n2-key.pem": 0o600, "root.secret": 0o600,
		} {
			info, err := os.Stat(filepath.Join(dir, name))
			if err != nil {
				t.Fatal(err)
			}
			if got := info.Mode().Perm(); got != want {
				t.Errorf("umask %03o: %s has mode %v, want %v", umask, name, got, want)
			}
		}
	}
}
