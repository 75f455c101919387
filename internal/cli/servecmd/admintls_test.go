package servecmd

import (
	"fmt"
	"net"
	"path/filepath"
	"testing"
	"time"

	"holdfast.internal/cluster/peer"
	"holdfast.internal/internal/cli/clitest"
	"holdfast.internal/internal/cli/cmdutil"
)

func TestAdminURLNamesAHostInTheCertificate(t *testing.T) {
	flags := issueAdminCertificate(t, "10.0.0.1", "*.example")
	for _, tt := range []struct{ listen, hosts, want string }{
		{"10.0.0.1", "a.example", "https://10.0.0.1:1 https://10.0.0.1:1"},
		{"10.0.0.2", "other,a.example:2", "https://a.example:1 https://a.example:1"},
		{"0.0.0.0", "other", "https://n1:1 https://0.0.0.0:1"},
	} {
		loaded, err := newServeFlags(t, append(flags, "--admin-host", tt.hosts)...).loadAdminTLS()
		if err != nil {
			t.Fatal(err)
		}
		address := &net.TCPAddr{IP: net.ParseIP(tt.listen), Port: 1}
		if got := fmt.Sprint(loaded.url(address), " ", loaded.advertised(address)); got != tt.want {
			t.Errorf("%+v: got %s", tt, got)
		}
	}
}

// issueAdminCertificate issues a certificate for n1 and hosts, and returns the flags that use it.
func issueAdminCertificate(t *testing.T, hosts ...string) []string {
	t.Helper()
	now := time.Now()
	ca, err := peer.NewCA(now, now.Add(cmdutil.Year))
	if err != nil {
		t.Fatal(err)
	}
	pair, err := peer.NewCertificate(ca, "n1", hosts, now, now.Add(cmdutil.Year))
	if err != nil {
		t.Fatal(err)
	}
	certFile, keyFile := filepath.Join(t.TempDir(), "n1.pem"), filepath.Join(t.TempDir(), "n1-key.pem")
	clitest.WriteFile(t, certFile, string(pair.Certificate))
	clitest.WriteFile(t, keyFile, string(pair.Key))
	return []string{"--admin-tls-cert", certFile, "--admin-tls-key", keyFile}
}
