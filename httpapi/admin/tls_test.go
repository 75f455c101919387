package admin_test

import (
	"crypto/tls"
	"net/http"
	"net/netip"
	"strings"
	"testing"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/iam"
)

var testProxies = []netip.Prefix{netip.MustParsePrefix("192.0.2.0/24")}

func overTLS(r *http.Request) *http.Request {
	r.TLS = &tls.ConnectionState{}
	return r
}

func TestPoliciesSeeTheTLSOfThePort(t *testing.T) {
	p := newPort(t)
	p.commit(iam.PutUserPolicy{Account: own, User: "boss", Policy: "p", Document: `{"Statement":{"Effect":"Allow","Resource":"*","Action":"*",
"Condition":{"Bool":{"aws:SecureTransport":"true"}}}}`})
	const plainClient = "X-Forwarded-Proto: http"
	p.want(403, "boss", "GET /queues")
	p.send(200, overTLS(p.request("boss", "GET /queues", plainClient)))

	port, browser := admin.New(p.config()), overTLS(p.request("nobody", "GET /console/", "Host: 10.0.0.1"))
	ticket, err := port.SignIn(browser, "boss", "secret of boss")
	if err != nil {
		t.Fatal(err)
	}
	session, err := port.Enter(browser, ticket)
	if err == nil {
		err = session.May(http.MethodGet, "/queues")
	}
	if err != nil {
		t.Errorf("console session: %v", err)
	}

	p.access.TrustedProxies = testProxies
	p.send(200, overTLS(p.request("boss", "GET /queues")))
	p.send(403, overTLS(p.request("boss", "GET /queues", plainClient)))
}

func TestOriginAndHostChecksOverTLS(t *testing.T) {
	p := newPort(t)
	p.access = admin.Access{CertificateCovers: func(host string) bool { return host == "n1.example" }}
	for header, status := range map[string]int{
		"Origin: https://127.0.0.1:4567": 200, "Origin: http://127.0.0.1:4567": 403, "Origin: https://other.example": 403,
		"Host: N1.example:4567": 200, "Host: other.example": 421,
	} {
		p.send(status, overTLS(p.request("hft_admin", "POST /signing-keys", header)))
	}
}

func TestPlainAdminPortOnANetworkIsAdvice(t *testing.T) {
	for _, tt := range []struct {
		access     admin.Access
		consoleURL string
		want       int
	}{
		{admin.Access{}, "", 0},
		{admin.Access{PlainOnNetwork: true}, "", 1},
		{admin.Access{PlainOnNetwork: true}, "https://ops.example", 1},
		{admin.Access{PlainOnNetwork: true, TrustedProxies: testProxies}, "", 1},
		{admin.Access{PlainOnNetwork: true, TrustedProxies: testProxies}, "http://ops.example", 1},
		{admin.Access{PlainOnNetwork: true, TrustedProxies: testProxies}, "https://ops.example", 0},
	} {
		p := newPort(t)
		p.queues, p.status.Held, p.status.Disk.FreeBytes = nil, nil, 1<<30
		p.access, p.settings.ConsoleURL = tt.access, tt.consoleURL
		for _, f := range p.wantFindings("root", "?only=advice", strings.Repeat("n1", tt.want), tt.want) {
			if f.Kind != "admin-port-unencrypted" {
				t.Errorf("got %+v", f)
			}
		}
		p.wantFindings("root", "?nodes=false", "", 0) // the query that the "doctor queues" command sends
	}
}
