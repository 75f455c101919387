package clustercmd

import (
	"crypto/x509"
	"strings"
	"testing"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/cli/servecmd"
)

func TestExpiryInStatus(t *testing.T) {
	for _, test := range []struct {
		name string
		past time.Duration
		want string
	}{
		{"peer", -31 * cmdutil.Day, ""},
		{"peer", -29 * cmdutil.Day, "expires at 2030-01-01T00:00:00Z: run holdfast cert renew n2"},
		{"peer", time.Second, "peers accept it until 2030-01-31T00:00:00Z: run holdfast cert renew n2"},
		{"peer-ca", 30 * cmdutil.Day, "peers accept it until 2030-01-31T00:00:00Z: run holdfast cert renew ca"},
		{"peer", 30*cmdutil.Day + time.Second, "new connections fail: run holdfast cert renew n2"},
		{"api", time.Second, "new connections fail: replace the --tls-cert file"},
	} {
		shown := servecmd.NamedCertificate{Name: test.name, Certificate: certificateOf2029}.At(certificateOf2029.NotAfter.Add(test.past))
		node := NodeStatus{Status: &admin.Status{Node: "n2", Certificates: []admin.Certificate{shown}}}
		got := strings.Join(expiries([]NodeStatus{{}, node}), "\n")
		if !strings.HasSuffix(got, test.want) || test.want == "" && got != "" {
			t.Errorf("%s, %v past its end: got %q, want %q", test.name, test.past, got, test.want)
		}
		if got := hasExpiredCertificate(node); got != (test.past > 0) {
			t.Errorf("%s, %v past its end: got expired: %v", test.name, test.past, got)
		}
	}
}

var certificateOf2029 = &x509.Certificate{
	NotBefore: time.Date(2029, 1, 1, 0, 0, 0, 0, time.UTC),
	NotAfter:  time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC),
}
