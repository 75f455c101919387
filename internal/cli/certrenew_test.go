package cli

import (
	"crypto/tls"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/cli/clitest"
	"holdfast.internal/internal/cli/cmdutil"
)

func TestCertRenewKeepsAllButTheDates(t *testing.T) {
	t.Chdir(t.TempDir())
	command(t, 0, "cert", "ca")
	command(t, 0, "cert", "node", "n1", "--host", "db.example,10.0.0.1", "--valid-for", "1s")
	old := certificate(t, "n1.pem")
	if err := errors.Join(os.Rename("n1.pem", "target"), os.Symlink("target", "n1.pem"), os.Chmod("target", 0o640)); err != nil {
		t.Fatal(err)
	}
	for typed, want := range map[string]time.Duration{"90d": 2160 * time.Hour, "1 Y 1.5d 1h": 8797 * time.Hour} {
		out := command(t, 0, "cert", "renew", "n1", "--valid-for", typed)
		renewed := certificate(t, "target")
		if got := renewed.NotAfter.Sub(renewed.NotBefore) - cmdutil.Day; got != want || !strings.Contains(out, renewed.NotAfter.Format(time.RFC3339)) {
			t.Errorf("%s: got %v and %q, want %v and the end", typed, got, out, want)
		}
		if got, want := fmt.Sprint(renewed.Subject, renewed.DNSNames, renewed.IPAddresses), "CN=n1 [n1 db.example] [10.0.0.1]"; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
		if renewed.SerialNumber.Cmp(old.SerialNumber) == 0 {
			t.Error("got the old serial number")
		}
	}
	if _, err := tls.LoadX509KeyPair("n1.pem", "n1-key.pem"); err != nil {
		t.Error(err)
	}
	if info, err := os.Stat("target"); err != nil || info.Mode() != 0o640 {
		t.Errorf("got %v, %v, want mode 0640", info, err)
	}
}

func TestCertNamesTheWayOut(t *testing.T) {
	t.Chdir(t.TempDir())
	command(t, 0, "cert", "ca")
	command(t, 0, "cert", "ca", "--dir", "other")
	command(t, 0, "cert", "node", "n1")
	clitest.WriteFile(t, "n3-key.pem", "")
	for _, test := range []struct {
		line string
		code int
		want string
	}{
		{"node n1", cmdutil.ExitNo, "holdfast cert renew n1"},
		{"node n1 --dir new", cmdutil.ExitNo, "--ca-dir"},
		{"node n3", cmdutil.ExitNo, "without a certificate"},
		{"renew n2", cmdutil.ExitNo, "holdfast cert node"},
		{"renew n1 --ca-dir other", cmdutil.ExitNo, "signed by this CA"},
		{"renew ca-key", cmdutil.ExitNo, "contains no certificate"},
		{"renew ../n1", cmdutil.ExitUsage, "letters"},
		{"renew n1 --valid-for 365", cmdutil.ExitUsage, "with a unit"},
		{"renew n1 --valid-for 0d", cmdutil.ExitUsage, "from 1s"},
		{"renew n1 --valid-for -1d", cmdutil.ExitUsage, "from 1s"},
		{"renew n1 --valid-for 101y", cmdutil.ExitUsage, "to 100y"},
	} {
		if got := command(t, test.code, strings.Fields("cert "+test.line)...); !strings.Contains(got, test.want) {
			t.Errorf("cert %s: got %q, want %q", test.line, got, test.want)
		}
	}
}
