package console_test

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/httpapi/console"
	"holdfast.internal/raftfsm"
)

func (p *page) wantHeader(name string, parts ...string) *page {
	p.t.Helper()
	for _, part := range parts {
		if got := p.Header.Get(name); !strings.Contains(got, part) {
			p.t.Errorf("%s: got %s: %q, want %q in it", p.URL, name, got, part)
		}
	}
	return p
}

func (s *site) stopAtRedirects() {
	s.browser.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
}

func TestOnlyBrowsersAreLedToTheConsole(t *testing.T) {
	s := newSite(t)
	s.do("GET", s.admin, "", "Accept", "text/html,*/*").want(200, "No problems found")
	s.do("GET", s.admin, "", "Accept", "*/*").want(404, `{"error":"not found"}`)

	s.serve(s.newPort(func(a *admin.Config, c *console.Config) { a.NoConsole, c.Mode = true, console.Off }))
	s.do("GET", s.admin, "", "Accept", "text/html").want(404)
	s.get("/").want(404)
	s.do("POST", s.admin+"/sign-in-codes", "", "Content-Type", "application/json").want(409, "--console off")
}

func TestHeadersAndStaticFiles(t *testing.T) {
	s := newSite(t)
	for _, p := range []*page{s.get("/"), s.get("/nothing").want(404), s.poll("/")} {
		p.wantHeader("Content-Security-Policy", "default-src 'none'", "trusted-types 'none'").wantHeader("Cache-Control", "no-store").
			wantHeader("X-Content-Type-Options", "nosniff").wantHeader("Cross-Origin-Opener-Policy", "same-origin")
	}
	script := regexp.MustCompile(`/static/\w+-console.js`).FindString(s.get("/").HTML)
	if n := len(s.get(script).want(200).wantHeader("Cache-Control", "immutable").HTML); n > 25_000 {
		t.Errorf("got a script of %d bytes, want 25 KB at most", n)
	}
	s.get(script, "Accept-Encoding", "gzip").wantHeader("Content-Encoding", "gzip")
	s.get("/static/older-console.js").want(200).wantHeader("Cache-Control", "no-store")
	s.get("/static/nothing").want(404)
}

func TestForeignPagesAreTurnedAway(t *testing.T) {
	s := newSite(t)
	for _, path := range []string{"/", "/sign-in", "/sign-out"} {
		s.post(path, nil, "Origin", "http://evil.example").want(403, "cross-origin")
		s.get(path, "Host", "evil.example").want(421, "--admin-host").lacks("us-east-1")
	}
	s.post("/", nil, "Content-Type", "text/plain").want(415)
}

func TestUnderAPrefix(t *testing.T) {
	s := newSite(t)
	s.serve(http.StripPrefix("/mq", s.newPort()))
	s.admin += "/mq"
	s.get("").want(200, "No problems found").lacks(`href="/`, `src="/`, `action="/`)
	s.get("/cluster/").want(200, "Members")
	s.get("/no/such%2Fpage/here").want(404, `href="../../queues"`)

	s.apply(raftfsm.SetSetting{Name: "console-url", Value: "https://ops.example/mq/console/"})
	s.get("/cluster", "Host", "ops.example").want(200, "--admin https://ops.example/mq<")
}
