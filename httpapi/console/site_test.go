package console_test

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"html"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/delivery"
	"holdfast.internal/httpapi"
	"holdfast.internal/httpapi/admin"
	"holdfast.internal/httpapi/console"
	"holdfast.internal/iam"
	"holdfast.internal/internal/httpapi/adminhttp"
	"holdfast.internal/internal/services"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sigv4"
)

const ownAccount = "000000000000"

var rootKey = sigv4.Credentials{ID: "AKIAROOT", Secret: "secret of root"}

// site is a real node with its API and admin ports, plus a client that acts as a browser without JavaScript.
type site struct {
	t          testing.TB
	node       *cluster.Node
	api, admin string // base URLs of the two ports
	browser    *http.Client
	apiServer  *httpapi.Server
	services   services.List
	skipped    atomic.Int64 // nanoseconds added to the node's clock by skip
}

// option changes how the admin port is set up.
type option func(*admin.Config, *console.Config)

func asksEverybody(c *admin.Config, _ *console.Config) { c.Access.TrustLoopback = false }

func readsOnly(_ *admin.Config, c *console.Config) { c.Mode = console.ReadOnly }

func newSite(t testing.TB, options ...option) *site {
	t.Helper()
	return newSiteWith(t, nil, options...)
}

// newSiteWith is like newSite for a node that runs the given services, or only the built-in ones if there are none.
func newSiteWith(t testing.TB, list services.List, options ...option) *site {
	t.Helper()
	s := startSite(t, list, cluster.Config{Ephemeral: true}, options...)
	s.await("readiness", func() bool { ready, _ := s.node.Ready(); return ready })
	return s
}

// startSite does not wait for the node to become ready.
func startSite(t testing.TB, list services.List, c cluster.Config, options ...option) *site {
	t.Helper()
	start, newAPI := cluster.Start, func(node *cluster.Node, c httpapi.Config) (*httpapi.Server, error) { return httpapi.New(node, c) }
	if list != nil {
		start, newAPI = list.StartNode, list.NewAPI
	}
	jar, _ := cookiejar.New(nil)
	s := &site{t: t, services: list, browser: &http.Client{Jar: jar}}
	began := time.Now()
	elapsed := func() time.Duration { return time.Since(began) + time.Duration(s.skipped.Load()) }
	c.DataDir, c.DiskReserve, c.Memory, c.Site = t.TempDir(), 1, 1<<40, delivery.Site{Loopback: true}
	c.Elapsed, c.Now = elapsed, func() time.Time { return began.Add(elapsed()) }
	var err error
	s.node, err = start(t.Context(), c)
	s.must(err)
	t.Cleanup(func() { s.must(s.node.Close()) })

	api, err := newAPI(s.node, httpapi.Config{})
	s.must(err)
	port, err := net.Listen("tcp", "127.0.0.1:0")
	s.must(err)
	go api.Serve(port)
	t.Cleanup(api.Abort)
	s.api, s.apiServer = "http://"+port.Addr().String(), api
	s.serve(s.newPort(options...))
	return s
}

// newPort returns an additional admin port for the node, which shares no memory with the other ports.
func (s *site) newPort(options ...option) http.Handler {
	log := slog.New(slog.NewTextHandler(s.t.Output(), nil))
	routes := admin.Config{
		Node: s.node, API: s.apiServer, Metrics: admin.NewMetrics(), Logger: log, Access: admin.Access{TrustLoopback: true}, RootKey: rootKey,
		APIURL: func(string) string { return s.api },
	}
	pages := console.Config{Mode: console.Full, Node: "n1", Logger: log}
	for _, change := range options {
		change(&routes, &pages)
	}
	if s.services != nil {
		pages.Port = s.services.NewAdmin(s.node, routes)
	} else {
		pages.Port = admin.New(routes)
	}
	return console.New(pages)
}

// serve starts a server for port, and directs the browser's later requests to it.
func (s *site) serve(port http.Handler) {
	server := httptest.NewUnstartedServer(nil)
	server.Config = &adminhttp.NewServer(port, 256).Server
	server.Start()
	s.t.Cleanup(server.Close)
	s.admin = server.URL
}

func (s *site) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *site) await(what string, holds func() bool) {
	s.t.Helper()
	for deadline := time.Now().Add(time.Minute); !holds(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			s.t.Fatalf("waited in vain for %s", what)
		}
	}
}

// skip advances cluster time by at least d. It loops because cluster time may run a few ppm slow while it follows the
// wall clock, so one step can fall short.
func (s *site) skip(d time.Duration) {
	for end := s.node.Now().Add(d); d > 0; d = end.Sub(s.node.Now()) {
		s.skipped.Add(int64(d))
	}
}

func (s *site) apply(command raftfsm.Command) {
	s.t.Helper()
	outcome, err := s.node.Do(s.t.Context(), command)
	s.must(err)
	s.must(outcome.Err)
}

func (s *site) changeIdentities(changes ...iam.Change) {
	s.t.Helper()
	s.apply(iam.Update{Changes: changes})
}

// signInAs signs in as a new user who is allowed the given actions. It returns the user's name, which is also its key
// ID.
func (s *site) signInAs(account string, actions ...string) string {
	s.t.Helper()
	if account != ownAccount && s.node.Identities().Account(account) == nil {
		s.changeIdentities(iam.CreateAccount{ID: account})
	}
	name := rand.Text()
	allowed, _ := json.Marshal(actions)
	s.changeIdentities(iam.CreateUser{Account: account, User: name},
		iam.AddKey{Account: account, User: name, ID: name, Secret: iam.Secret{Data: "secret of " + name}},
		iam.PutUserPolicy{Account: account, User: name, Policy: "p", Document: `{"Statement":{"Effect":"Allow","Resource":"*","Action":` + string(allowed) + `}}`})
	s.serve(s.newPort(asksEverybody))
	p := s.post("/sign-in", url.Values{"key": {name}, "secret": {"secret of " + name}})
	p.want(p.Status, "Sign out")
	return name
}

const (
	formType     = "application/x-www-form-urlencoded"
	anySignature = "AWS4-HMAC-SHA256 Credential=any/20260101/us-east-1/sns/aws4_request, SignedHeaders=host, Signature=0"
)

func (s *site) sqs(action string, input map[string]any) (output map[string]any) {
	s.t.Helper()
	body, _ := json.Marshal(input)
	p := s.do("POST", s.api, string(body), "Content-Type", "application/x-amz-json-1.0", "X-Amz-Target", "AmazonSQS."+action).want(200)
	if p.HTML != "" {
		s.must(json.Unmarshal([]byte(p.HTML), &output))
	}
	return output
}

func (s *site) sns(action string, namesAndValues ...string) (xml string) {
	s.t.Helper()
	form := url.Values{"Action": {action}, "Version": {"2010-03-31"}}
	for i := 0; i < len(namesAndValues); i += 2 {
		form.Set(namesAndValues[i], namesAndValues[i+1])
	}
	return s.do("POST", s.api, form.Encode(), "Content-Type", formType, "Authorization", anySignature).want(200).HTML
}

// get requests a console path. The headers are alternating names and values.
func (s *site) get(path string, headers ...string) *page {
	s.t.Helper()
	return s.do("GET", s.admin+"/console"+path, "", headers...)
}

// poll requests path as JSON, as the console's JavaScript does.
func (s *site) poll(path string) *page {
	s.t.Helper()
	return s.get(path, "Accept", "application/json")
}

func (s *site) post(path string, form url.Values, headers ...string) *page {
	s.t.Helper()
	return s.do("POST", s.admin+"/console"+path, form.Encode(), append([]string{"Content-Type", formType}, headers...)...)
}

func (s *site) do(method, address, body string, headers ...string) *page {
	s.t.Helper()
	r, err := http.NewRequestWithContext(s.t.Context(), method, address, bytes.NewBufferString(body))
	s.must(err)
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	r.Host = r.Header.Get("Host")
	response, err := s.browser.Do(r)
	s.must(err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	s.must(err)
	return &page{s.t, response.Request.URL, response.StatusCode, response.Header, string(text)}
}

// page is the final response after all redirects.
type page struct {
	t      testing.TB
	URL    *url.URL
	Status int
	Header http.Header
	HTML   string
}

// want checks the status, and that the page contains each text, either literally or after HTML unescaping.
func (p *page) want(status int, texts ...string) *page {
	p.t.Helper()
	if p.Status != status {
		p.t.Fatalf("%s: got status %d, want %d:\n%s", p.URL, p.Status, status, p.content())
	}
	for _, text := range texts {
		if !strings.Contains(p.HTML, text) && !strings.Contains(html.UnescapeString(p.HTML), text) {
			p.t.Fatalf("%s: want %q in:\n%s", p.URL, text, p.content())
		}
	}
	return p
}

// lacks checks that the page contains none of the texts. It searches the raw HTML, so escaped markup does not match.
func (p *page) lacks(texts ...string) *page {
	p.t.Helper()
	for _, text := range texts {
		if strings.Contains(p.HTML, text) {
			p.t.Fatalf("%s: want no %q in:\n%s", p.URL, text, p.content())
		}
	}
	return p
}

func (p *page) content() string {
	content, _, _ := strings.Cut(p.HTML[max(0, strings.Index(p.HTML, "<main")):], "</main>")
	return content
}
