package proxies_test

import (
	"net/netip"
	"testing"

	"holdfast.internal/httpapi/proxies"
)

func TestClient(t *testing.T) {
	trusted := proxies.Trusted{netip.MustParsePrefix("10.0.0.0/8")}
	for _, c := range []struct{ peer, forwardedFor, want string }{
		{"192.0.2.1:1", "10.0.0.2", "192.0.2.1"},
		{"[fe80::1%eth0]:1", "", "fe80::1"},
		{"10.0.0.1:1", "", "10.0.0.1"},
		{"[::ffff:10.0.0.1]:1", "192.0.2.9, 192.0.2.1:80, 10.0.0.2", "192.0.2.1"},
		{"10.0.0.1:1", "192.0.2.1, unknown", ""},
	} {
		if got := trusted.Client(proxies.ParseAddress(c.peer), c.forwardedFor); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
