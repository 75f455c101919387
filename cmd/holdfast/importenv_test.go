package main

import (
	"encoding/pem"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path/filepath"
	"strings"
	"testing"
)

// behindTLS returns the URL of a TLS proxy for a port of a node, and the PEM file of its CA.
func behindTLS(t *testing.T, port string) (address, bundle string) {
	t.Helper()
	target, err := url.Parse(adminURL(port))
	if err != nil {
		t.Fatal(err)
	}
	proxy := httputil.NewSingleHostReverseProxy(target)
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // or the server may close it under the proxy
		r.Body = io.NopCloser(strings.NewReader(string(body)))
		proxy.ServeHTTP(w, r)
	}))
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	t.Cleanup(server.Close)
	bundle = filepath.Join(t.TempDir(), "ca.pem")
	writeFile(t, bundle, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})))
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
			writeFile(t, notPEM, "text")
			expectMentions(t, withBundle("", exitNo, address), "unknown authority", "set AWS_CA_BUNDLE")
			expectMentions(t, withBundle(missing, exitNo, address), "AWS_CA_BUNDLE", "missing.pem: no such file")
			expectMentions(t, withBundle(notPEM, exitNo, address), "text.pem contains no PEM-encoded certificate")
			withBundle(missing, 0, c.port) // plain HTTP does not need it
			withBundle(bundle, 0, address)

			writeFile(t, filepath.Join(dir, "config"), "[profile site]\nca_bundle = "+bundle+"\n")
			t.Setenv("AWS_PROFILE", "site")
			withBundle("", 0, address)
		})
	}
}

func TestImportUsesTheSelectedProfile(t *testing.T) {
	dir := withoutCredentials(t)
	s := serve(t, t.TempDir(), append(rootKeyArgs(t, "root", testRootSecret), "--region", "eu-west-2")...)
	key := "aws_access_key_id = root\naws_secret_access_key = " + testRootSecret + "\n"
	writeFile(t, filepath.Join(dir, "credentials"), "[default]\n"+key+"[site]\n"+key+"[half]\naws_access_key_id = root\n")
	writeFile(t, filepath.Join(dir, "config"), "[profile site]\nregion = eu-west-2\n")
	file := saveExport(t, exportHead+queueLines("q", "one")+exportEnd)
	for _, c := range []struct {
		variables string
		code      int
		want      []string
	}{
		{"AWS_PROFILE=", exitNo, []string{"InvalidClientTokenId"}},
		{"AWS_PROFILE=sso", exitNo, []string{"ignoring AWS_PROFILE", `"sso"`, "InvalidClientTokenId"}},
		{"AWS_PROFILE=half", exitNo, []string{"no aws_secret_access_key", "InvalidClientTokenId"}},
		{"AWS_PROFILE=site AWS_ACCESS_KEY_ID=other AWS_SECRET_ACCESS_KEY=other", exitNo, []string{"InvalidClientTokenId"}},
		{"AWS_PROFILE=site AWS_REGION=us-west-1", exitNo, []string{"us-west-1", "eu-west-2", "AWS_REGION"}},
		{"AWS_PROFILE=site AWS_DEFAULT_REGION=us-west-1", exitNo, []string{"us-west-1"}},
		{"AWS_PROFILE=site", 0, []string{"messages: 1,"}},
	} {
		t.Run(c.variables, func(t *testing.T) {
			setVariables(t, c.variables)
			expectMentions(t, command(t, c.code, "import", file, "--endpoint", s.API), c.want...)
		})
	}
}

func TestImportWarnsOfIgnoredEndpointVariables(t *testing.T) {
	s, old := serve(t, t.TempDir()), serve(t, t.TempDir())
	t.Setenv("AWS_ENDPOINT_URL", s.API+"/")
	t.Setenv("AWS_ENDPOINT_URL_SQS", old.API)
	said := command(t, 0, "import", saveExport(t, exportHead+queueLines("q", "one")+exportEnd), "--endpoint", s.API)
	expectMentions(t, said, "ignoring AWS_ENDPOINT_URL_SQS")
	if strings.Contains(said, "ignoring AWS_ENDPOINT_URL:") {
		t.Errorf("warned of a variable that names the target:\n%s", said)
	}
	expectStoredBodies(t, s, "one")
	expectStoredBodies(t, old)
}
