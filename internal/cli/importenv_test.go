package cli

import (
	"encoding/pem"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path/filepath"
	"strings"
	"testing"

	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/clitest"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/testutil/testenv"
)

// behindTLS returns the URL of a TLS proxy for a port of a node, and the PEM file of its CA.
func behindTLS(t *testing.T, port string) (address, bundle string) {
	t.Helper()
	target, err := url.Parse(adminclient.URL(port))
	if err != nil {
		t.Fatal(err)
	}
	proxy := httputil.NewSingleHostReverseProxy(target)
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // buffer the body, or the server may close it while the proxy is reading
		r.Body = io.NopCloser(strings.NewReader(string(body)))
		proxy.ServeHTTP(w, r)
	}))
	server.Config.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelError)
	server.StartTLS()
	t.Cleanup(server.Close)
	bundle = filepath.Join(t.TempDir(), "ca.pem")
	clitest.WriteFile(t, bundle, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})))
	return server.URL, bundle
}

func TestImportAndExportTrustTheCABundle(t *testing.T) {
	s := serve(t, t.TempDir())
	for name, c := range map[string]struct {
		port string
		args []string
	}{
		"import": {s.API, []string{"import", saveExport(t, exportHead+queueLines("q", "one")+exportEnd), "--endpoint"}},
		"export": {s.Admin, []string{"export", "--admin"}},
	} {
		t.Run(name, func(t *testing.T) {
			dir := withoutCredentials(t)
			address, bundle := behindTLS(t, c.port)
			withBundle := func(path string, code int, address string) string {
				t.Helper()
				t.Setenv("AWS_CA_BUNDLE", path)
				return command(t, code, append(c.args, address)...)
			}
			missing, notPEM := filepath.Join(dir, "missing.pem"), filepath.Join(dir, "text.pem")
			clitest.WriteFile(t, notPEM, "text")
			testenv.Contains(t, withBundle("", cmdutil.ExitNo, address), "unknown authority", "set AWS_CA_BUNDLE")
			testenv.Contains(t, withBundle(missing, cmdutil.ExitNo, address), "AWS_CA_BUNDLE", "missing.pem: no such file")
			testenv.Contains(t, withBundle(notPEM, cmdutil.ExitNo, address), "text.pem contains no PEM-encoded certificate")
			withBundle(missing, 0, c.port) // plain HTTP does not need the CA bundle
			withBundle(bundle, 0, address)

			clitest.WriteFile(t, filepath.Join(dir, "config"), "[profile site]\nca_bundle = "+bundle+"\n")
			t.Setenv("AWS_PROFILE", "site")
			withBundle("", 0, address)
		})
	}
}

// An AWS profile is usually meant for the real AWS. Using its key or region would change the import's destination.
func TestImportIgnoresTheKeyAndRegionOfAProfile(t *testing.T) {
	dir := withoutCredentials(t)
	s := serve(t, t.TempDir())
	clitest.WriteFile(t, filepath.Join(dir, "credentials"), "[site]\naws_access_key_id = 111111111111\naws_secret_access_key = secret\n")
	t.Setenv("AWS_PROFILE", "site")
	said := command(t, 0, "import", saveExport(t, exportHead+queueLines("q", "one")+exportEnd), "--endpoint", s.API)
	command(t, 0, "queue", "show", "q", "--account", "000000000000", "--admin", s.Admin)
	testenv.Contains(t, said, "ignoring the key and region of AWS_PROFILE")
}

func TestImportExplainsAnotherRegion(t *testing.T) {
	withoutCredentials(t)
	s := serve(t, t.TempDir(), append(rootKeyArgs(t, "root", testRootSecret), "--region", "eu-west-2")...)
	t.Setenv("AWS_ACCESS_KEY_ID", "root")
	t.Setenv("AWS_SECRET_ACCESS_KEY", testRootSecret)
	t.Setenv("AWS_REGION", "us-west-1")
	said := command(t, cmdutil.ExitNo, "import", saveExport(t, exportHead+queueLines("q", "one")+exportEnd), "--endpoint", s.API)
	testenv.Contains(t, said, "us-west-1", "eu-west-2", "AWS_REGION")
}

func TestImportWarnsOfIgnoredEndpointVariables(t *testing.T) {
	s, old := serve(t, t.TempDir()), serve(t, t.TempDir())
	t.Setenv("AWS_ENDPOINT_URL", s.API+"/")
	t.Setenv("AWS_ENDPOINT_URL_SQS", old.API)
	said := command(t, 0, "import", saveExport(t, exportHead+queueLines("q", "one")+exportEnd), "--endpoint", s.API)
	testenv.Contains(t, said, "ignoring AWS_ENDPOINT_URL_SQS")
	if strings.Contains(said, "ignoring AWS_ENDPOINT_URL:") {
		t.Errorf("warned of a variable that names the target:\n%s", said)
	}
	expectStoredBodies(t, s, "one")
	expectStoredBodies(t, old)
}
