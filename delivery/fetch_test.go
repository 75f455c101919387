package delivery

import (
	"io"
	"net/http"
	"strings"
	"testing"
)

func TestFetchFollowsTheRulesOfSubscriptions(t *testing.T) {
	root := newCA(t)
	plain := startServer(t, nil)
	secure := startTLSServer(t, serving(root.issue(t)), func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/moved" {
			http.Redirect(w, r, "/keys", http.StatusFound)
			return
		}
		io.WriteString(w, r.URL.Path)
	})
	proxy := startServer(t, proxyTo(plain, secure))
	direct, proxied := Rules{CA: root.pem()}, Rules{CA: root.pem(), Proxy: "http://u:secret@" + proxy.address}
	for _, c := range []struct {
		rules Rules
		site  Site
		url   string
		want  Result
	}{
		{direct, local, secure.URL + "/keys", delivered},
		{proxied, Site{}, "https://hook.test/keys", delivered},
		{direct, local, secure.URL + "/keys2", Result{Permanent, Answered, 200, "larger than 5 bytes"}},
		{direct, local, secure.URL + "/moved", Result{Permanent, Answered, 302, "not followed"}},
		{direct, local, plain.URL, Result{Permanent, BadEndpoint, 0, "https"}},
		{Rules{}, local, secure.URL, Result{Retryable, TLSFailed, 0, "x509"}},
		{direct, Site{}, secure.URL, refused(refusedLoopback)},
		{proxied, Site{}, secure.URL, refused(refusedLoopback)},
	} {
		body, got := newClient(t, c.rules, c.site).Fetch(t.Context(), c.url, len("/keys"))
		if got.Class != c.want.Class || got.Cause != c.want.Cause || !strings.Contains(got.Detail, c.want.Detail) || (string(body) == "/keys") != (c.want == delivered) {
			t.Errorf("%s: got %q and %+v, want %+v", c.url, body, got, c.want)
		}
	}
}
