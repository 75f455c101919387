package console_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/httpapi/audit"
	"holdfast.internal/httpapi/console"
	"holdfast.internal/iam"
	"holdfast.internal/sigv4"
)

func rootForm(next string) url.Values {
	return url.Values{"key": {" " + rootKey.ID}, "secret": {rootKey.Secret + "\r\n"}, "next": {next}}
}

func (s *site) addReadToken() {
	s.t.Helper()
	s.changeIdentities(iam.AddToken{ID: "read", Hash: sha256.Sum256([]byte("hft_read")), Scope: iam.ScopeRead})
}

func (s *site) askForCode() *page {
	s.t.Helper()
	return s.do("POST", s.admin+"/sign-in-codes", "", "Content-Type", "application/json", "Authorization", "Bearer hft_read")
}

func (s *site) signInLink() string {
	s.t.Helper()
	var response admin.SignInCode
	s.must(json.Unmarshal([]byte(s.askForCode().want(200).HTML), &response))
	return "/sign-in?code=" + response.Code
}

func TestSignInLeadsBackToTheLink(t *testing.T) {
	s := newSite(t, asksEverybody)
	s.get("/cluster?a=b").want(200).wantHeader("Refresh", "0; url=./cluster?a=b&reloaded=1").lacks("us-east-1")
	s.get("/cluster?a=b&reloaded=1").want(200, `name="next" value="/cluster?a=b"`)
	s.post("/sign-in", rootForm("/cluster?a=b")).want(200, "Members", "Sign out").lacks("Console sign-in disabled")
	if got := s.get("/cluster?a=b&reloaded=1").want(200, "Members").URL.RawQuery; got != "a=b" {
		t.Errorf("got the query %q, want it without the mark", got)
	}
	s.do("GET", s.admin+"/status", "").want(401) // the cookie is valid only for console pages

	for _, next := range []string{"https://evil.example/", "//evil.example", `/\evil.example`, "/../status", "/%2e%2e/status", `/..\status`} {
		s.stopAtRedirects()
		p := s.post("/sign-in", rootForm(next)).want(303)
		if to := p.Header.Get("Location"); to != "./" && !strings.Contains(to, "%5C") {
			t.Errorf("%s: got led to %s", next, to)
		}
	}
	s.post("/sign-out", nil).want(303)
	s.poll("/").want(401)
	s.post("/", nil).want(401, "You are signed out")
}

func TestSecretTakesLoopbackOrTLS(t *testing.T) {
	s := newSite(t, asksEverybody, func(c *admin.Config, _ *console.Config) {
		c.Access.Hosts, c.Access.TrustedProxies = []string{"ops.example"}, []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	})
	s.stopAtRedirects()
	name := "holdfast-" + s.node.Settings().ClusterID[:8] + "="
	s.post("/sign-in", rootForm("")).wantHeader("Set-Cookie", name, "Max-Age=43200; HttpOnly; SameSite=Strict")
	s.post("/sign-in", rootForm(""), "Host", "ops.example", "X-Forwarded-Proto", "https").wantHeader("Set-Cookie", "__Host-"+name, "Secure")
	s.get("/sign-in", "Host", "ops.example").want(200, "holdfast console --admin http://ops.example").lacks("password")
	s.post("/sign-in", rootForm(""), "Host", "ops.example").want(403)
	s.post("/sign-in", rootForm(""), "X-Forwarded-For", "192.0.2.1").want(403)
}

func TestSignInEnds(t *testing.T) {
	s := newSite(t)
	user := s.signInAs(ownAccount, "holdfast:Read")
	s.serve(s.newPort(asksEverybody)) // any node accepts the cookie
	s.poll("/").want(200)
	s.changeIdentities(iam.SetKeyActive{Account: ownAccount, User: user, ID: user, Active: false})
	s.poll("/").want(401)
	s.get("/").want(200, "Secret access key")

	s.post("/sign-in", rootForm(""))
	s.skip(11 * time.Hour)
	s.poll("/").want(200)
	s.skip(time.Hour + time.Minute)
	s.poll("/").want(401)
}

func TestTicketCannotBeAltered(t *testing.T) {
	s := newSite(t)
	user := s.signInAs(ownAccount, "holdfast:Read")
	cookie := s.browser.Jar.Cookies(s.get("/").URL)[0]
	s.browser.Jar = nil
	text, signature, _ := strings.Cut(cookie.Value, ".")
	claim, _ := base64.RawURLEncoding.DecodeString(text)
	altered := func(from, to string) string {
		return base64.RawURLEncoding.EncodeToString(bytes.Replace(claim, []byte(from), []byte(to), 1)) + "." + signature
	}
	for ticket, status := range map[string]int{
		cookie.Value: 200, altered(user, rootKey.ID): 401, altered(`"expires":`, `"expires":1`): 401, text: 401, "?": 401,
	} {
		s.get("/", "Accept", "application/json", "Cookie", cookie.Name+"="+ticket).want(status)
	}
}

func TestTicketIsForOneCluster(t *testing.T) {
	first, second := newSite(t, asksEverybody), newSite(t, asksEverybody) // both clusters have the same root key
	ticket := first.browser.Jar.Cookies(first.post("/sign-in", rootForm("")).URL)[0].Value
	second.get("/", "Accept", "application/json", "Cookie", "holdfast-"+second.node.Settings().ClusterID[:8]+"="+ticket).want(401, "session has expired")
}

func TestWrongAttemptsAreLimitedAndAudited(t *testing.T) {
	var written bytes.Buffer
	log := audit.New(&written, audit.Config{})
	s := newSite(t, asksEverybody, func(c *admin.Config, _ *console.Config) { c.Audit = log })
	for _, key := range []string{rootKey.ID, rootKey.ID, "", "unknown", rootKey.Secret} {
		s.post("/sign-in", rootForm("")).want(200) // a successful sign-in neither adds to nor resets the failure count
		s.post("/sign-in", url.Values{"key": {key}, "secret": {"a guess"}}).want(401, "the secret is wrong").lacks("a guess")
	}
	s.post("/sign-in", rootForm("")).want(429, "try again in a minute")
	s.skip(61 * time.Second)
	s.post("/sign-in", rootForm("")).want(200)

	s.must(log.Close(t.Context()))
	for text, want := range map[string]int{"\n": 12, `"ConsoleLogin"`: 12, `"Root"`: 6, "a guess": 0, rootKey.Secret: 0} {
		if got := strings.Count(written.String(), text); got != want {
			t.Errorf("got %q %d times, want %d, in:\n%s", text, got, want, &written)
		}
	}
}

func TestLinkWorksOnceWithinAMinute(t *testing.T) {
	s := newSite(t, asksEverybody)
	s.addReadToken()
	link := s.signInLink()
	s.get(link).want(200, "No problems found", "read token")
	s.get(link).want(401, "already used")
	s.get("/cluster").want(200, "Settings are not shown").lacks("purge-wait")

	for range 20 {
		link = s.signInLink()
	}
	s.askForCode().want(429)
	s.skip(61 * time.Second)
	s.get(link).want(401, "has expired")

	link = s.signInLink()
	s.changeIdentities(iam.DeleteToken{ID: "read"})
	s.poll("/").want(401)
	s.get(link).want(401)
}

func TestTokenNeedsARootKey(t *testing.T) {
	s := newSite(t, asksEverybody, func(c *admin.Config, _ *console.Config) { c.RootKey = sigv4.Credentials{} })
	s.addReadToken()
	s.askForCode().want(401, "root key")
	s.post("/sign-in", nil).want(401) // an empty key is not accepted as the root key either
}

func TestLinkThroughABalancer(t *testing.T) {
	s := newSite(t)
	s.addReadToken()
	ports := []http.Handler{s.newPort(asksEverybody), s.newPort(asksEverybody), s.newPort(asksEverybody)}
	var turn atomic.Int32
	s.serve(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { ports[turn.Add(1)%3].ServeHTTP(w, r) }))
	link := s.signInLink()
	s.get(link).want(200, "No problems found")
	s.get(link).want(401, "already used")
	s.get("/sign-in?code=unknown&hop=10").want(401, "another node") // this client follows fewer redirects than a browser
}
