package cli

import (
	"crypto/tls"
	"encoding/pem"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/clitest"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/cli/servecmd"
	"holdfast.internal/internal/testutil/testenv"
)

// adminTLSFlags issues a certificate for n1 and hosts, and makes the CLI trust its CA.
func adminTLSFlags(t *testing.T, dir string, hosts string) []string {
	t.Helper()
	command(t, 0, "cert", "ca", "--dir", dir)
	command(t, 0, "cert", "node", "n1", "--dir", dir, "--host", hosts)
	t.Setenv("AWS_CA_BUNDLE", filepath.Join(dir, "ca.pem"))
	return []string{"--admin-tls-cert", filepath.Join(dir, "n1.pem"), "--admin-tls-key", filepath.Join(dir, "n1-key.pem")}
}

func TestCommandsUseAdminTLS(t *testing.T) {
	dir := t.TempDir()
	s := serve(t, t.TempDir(), adminTLSFlags(t, dir, "127.0.0.1")...)
	if !strings.HasPrefix(s.Admin, "https://127.0.0.1:") || !strings.HasPrefix(s.API, "http://") {
		t.Fatalf("got admin port %s and API %s, want TLS only on the first", s.Admin, s.API)
	}
	resources := filepath.Join(dir, "resources.yaml")
	clitest.WriteFile(t, resources, "queues: {orders: {}}")
	list := "https://127.0.0.1:1," + s.Admin
	for _, tt := range []struct{ line, admin, want string }{
		{"apply " + resources, list, "orders"},
		{"queue send orders hello", list, ""},
		{"queue peek orders", list, "hello"},
		{"member list", list, "n1"},
		{"snapshot save " + filepath.Join(dir, "saved.backup"), list, "saved.backup"},
		{"console", list, s.Admin + "/console/"},
		{"status", s.Admin, "holdfast doctor --admin " + cmdutil.ShellQuote(s.Admin)},
		{"status --json", s.Admin, `"certificates":[{"name":"admin"`},
	} {
		testenv.Contains(t, command(t, 0, append(strings.Fields(tt.line), "--admin", tt.admin)...), tt.want)
	}
}

func TestAdminTLSMistakesAreExplained(t *testing.T) {
	dir := t.TempDir()
	flags := adminTLSFlags(t, dir, "127.0.0.1")
	secure := serve(t, t.TempDir(), flags...)
	plain := serve(t, t.TempDir(), "--tls-cert", flags[1], "--tls-key", flags[3]) // TLS on the API port does not affect the admin port
	command(t, 0, "status", "--admin", plain.Admin)

	for _, line := range []string{"status", "token remove x", "snapshot save " + filepath.Join(dir, "backup")} {
		try := func(address string) string {
			return command(t, cmdutil.ExitNo, append(strings.Fields(line), "--admin", address)...)
		}
		t.Setenv("AWS_CA_BUNDLE", filepath.Join(dir, "ca.pem"))
		testenv.Contains(t, try(strings.TrimPrefix(secure.Admin, "https://")), "https://", "requires TLS")
		testenv.Contains(t, try(strings.Replace(plain.Admin, "http:", "https:", 1)), "http://", "--admin-tls-cert")
		t.Setenv("AWS_CA_BUNDLE", "")
		testenv.Contains(t, try(secure.Admin), "AWS_CA_BUNDLE")
	}

	data := filepath.Join(dir, "data")
	start := []string{"serve", "--data", data, "--listen", "127.0.0.1:0", "--admin", "127.0.0.1:0", flags[0], flags[1]}
	testenv.Contains(t, command(t, cmdutil.ExitUsage, start...), "must be set together")
	testenv.Contains(t, command(t, cmdutil.ExitNo, append(start, flags[2], filepath.Join(dir, "ca-key.pem"))...), "does not match")
	if _, err := os.Stat(data); !os.IsNotExist(err) {
		t.Errorf("the data directory was touched: %v", err)
	}
}

func TestRedirectFromHTTPSToHTTPIsNotFollowed(t *testing.T) {
	plain := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		t.Errorf("got a plain request with Authorization %q", r.Header.Get("Authorization"))
	}))
	defer plain.Close()
	proxy := httptest.NewTLSServer(http.RedirectHandler(plain.URL, http.StatusTemporaryRedirect))
	defer proxy.Close()
	bundle := filepath.Join(t.TempDir(), "ca.pem")
	clitest.WriteFile(t, bundle, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: proxy.Certificate().Raw})))
	t.Setenv("AWS_CA_BUNDLE", bundle)
	t.Setenv(adminclient.TokenVariable, "secret")
	testenv.Contains(t, command(t, cmdutil.ExitNo, "token", "list", "--admin", proxy.URL), "redirect from HTTPS")
}

func TestAdminCertificateIsReloaded(t *testing.T) {
	dir := t.TempDir()
	certFile, keyFile := filepath.Join(dir, "cert.pem"), filepath.Join(dir, "key.pem")
	writeCertificate(t, certFile, keyFile, 1)
	s := serve(t, t.TempDir(), "--admin-tls-cert", certFile, "--admin-tls-key", keyFile)
	expectSerial := func(want int64) {
		t.Helper()
		conn, err := tls.Dial("tcp", strings.TrimPrefix(s.Admin, "https://"), &tls.Config{InsecureSkipVerify: true, NextProtos: []string{"h2", "http/1.1"}})
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		state := conn.ConnectionState()
		if got := state.PeerCertificates[0].SerialNumber.Int64(); got != want || state.NegotiatedProtocol != "http/1.1" {
			t.Errorf("got certificate %d over %q, want %d over HTTP/1.1", got, state.NegotiatedProtocol, want)
		}
	}

	clitest.WriteFile(t, certFile, "no certificate")
	clitest.HangUp(t)
	waitForLog(t, s, `"msg":"certificate reload failed; keeping the previous certificate","certificate":"admin"`)
	expectSerial(1)

	writeCertificate(t, certFile, keyFile, 2)
	waitForLog(t, s, `"msg":"certificate reloaded","certificate":"admin"`)
	expectSerial(2)
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, DisableKeepAlives: true}}
	testenv.Contains(t, get(t, client, s.Admin+"/metrics", http.StatusOK), `holdfast_certificate_not_after_seconds{certificate="admin"}`)
}

func TestUnfinishedHandshakesCountAgainstTheConnectionLimit(t *testing.T) {
	s := serve(t, t.TempDir(), append(adminTLSFlags(t, t.TempDir(), "127.0.0.1"), "--log-level", "debug")...)
	for range servecmd.MaxAdminConnections() {
		conn, err := net.Dial("tcp", strings.TrimPrefix(s.Admin, "https://"))
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		conn.Write([]byte{22, 3, 1}) // the start of a ClientHello
	}
	command(t, 0, "status", "--admin", s.Admin)
	// This error shows that a connection was evicted in mid-handshake; a timeout would log a different error.
	waitForLog(t, s, net.ErrClosed.Error())
}

func TestConsoleCookieIsSecureOverTLS(t *testing.T) {
	dir := t.TempDir()
	const secret = "the-secret-of-the-root"
	clitest.WriteFile(t, filepath.Join(dir, "root.secret"), secret)
	s := serve(t, t.TempDir(), append(adminTLSFlags(t, dir, "127.0.0.1,n1.example"),
		"--admin-auth", "always", "--root-access-key", "root", "--root-secret-key-file", filepath.Join(dir, "root.secret"))...)
	form := url.Values{"key": {"root"}, "secret": {secret}}.Encode()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, s.Admin+"/console/sign-in", strings.NewReader(form))
	if err != nil {
		t.Fatal(err)
	}
	request.Host = "n1.example" // accepted because the certificate names it
	request.Header.Set("Origin", "https://n1.example")
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	response, err := adminclient.AWSCABundle().Client.Transport.RoundTrip(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if cookies := response.Cookies(); len(cookies) != 1 || !cookies[0].Secure || !strings.HasPrefix(cookies[0].Name, "__Host-") {
		t.Errorf("got %s with cookies %v, want one that is Secure", response.Status, cookies)
	}
}
