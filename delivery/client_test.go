package delivery

import (
	"cmp"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
)

// timeout is long enough for any operation, even on a busy machine.
const timeout = time.Minute

// local is the site of a node whose API listens on loopback.
var local = Site{Loopback: true}

func newClient(t *testing.T, rules Rules, site Site) *Client {
	t.Helper()
	c, _ := newResolvingClient(t, rules, site)
	return c
}

// newResolvingClient returns a client and the fake DNS server that handles all its lookups.
func newResolvingClient(t *testing.T, rules Rules, site Site) (*Client, *nameServer) {
	t.Helper()
	names := startNameServer(t)
	c := &Client{resolver: names.resolver}
	configure(t, c, rules, site)
	t.Cleanup(c.CloseIdleConnections)
	return c, names
}

func configure(t *testing.T, c *Client, rules Rules, site Site) {
	t.Helper()
	rules.Timeout = cmp.Or(rules.Timeout, timeout)
	testenv.Must(t, c.Configure(rules, site))
}

func notification(url string) Request {
	return Request{
		Channel: HTTP, Endpoint: url, Body: []byte("こんにちは 🎉"),
		Type: "Notification", MessageID: "id", TopicARN: "arn:topic", SubscriptionARN: "arn:topic:1",
	}
}

var (
	delivered = Result{Class: Delivered, Cause: Answered, Status: http.StatusOK}
	timedOut  = Result{Class: Retryable, Cause: TimedOut, Detail: "no answer within"}
)

func refused(why refusal) Result {
	return Result{Class: Permanent, Cause: AddressRefused, Detail: string(why)}
}

// expect makes one delivery attempt and compares the result with want, matching Detail as a substring. It also checks
// for leaked passwords, which all contain "secret" in these tests.
func expect(t *testing.T, c *Client, r Request, want Result) {
	t.Helper()
	got := c.Send(t.Context(), r)
	if got.Class != want.Class || got.Cause != want.Cause || got.Status != want.Status || !strings.Contains(got.Detail, want.Detail) {
		t.Fatalf("%s: got %+v, want %+v", r.Endpoint, got, want)
	}
	if len(got.Detail) > MaxDetail || strings.Contains(got.Detail, "secret") {
		t.Errorf("%s: the detail is too long or has a password: %q", r.Endpoint, got.Detail)
	}
}

func equal[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %#v, want %#v", what, got, want)
	}
}

// server is an HTTP server that records the requests it receives.
type server struct {
	*httptest.Server
	address, port  string
	opened, closed atomic.Int32 // connection counts

	mu       sync.Mutex
	requests []received
}

type received struct {
	*http.Request
	body string
}

// newServer returns an unstarted server. If handle is nil, the server responds with 200.
func newServer(t *testing.T, handle http.HandlerFunc) *server {
	s := &server{}
	s.Server = httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		r.Body = io.NopCloser(strings.NewReader(string(body)))
		s.mu.Lock()
		s.requests = append(s.requests, received{r, string(body)})
		s.mu.Unlock()
		if handle != nil {
			handle(w, r)
		}
	}))
	s.Config.ConnState = func(_ net.Conn, state http.ConnState) {
		switch state {
		case http.StateNew:
			s.opened.Add(1)
		case http.StateClosed:
			s.closed.Add(1)
		}
	}
	s.address = s.Listener.Addr().String()
	_, s.port, _ = net.SplitHostPort(s.address)
	t.Cleanup(s.Close)
	return s
}

func startServer(t *testing.T, handle http.HandlerFunc) *server {
	s := newServer(t, handle)
	s.Start()
	return s
}

// take returns the requests received since the previous call, and fails unless there are exactly want of them.
func (s *server) take(t *testing.T, want int) []received {
	t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	requests := slices.Clone(s.requests)
	s.requests = nil
	if len(requests) != want {
		t.Fatalf("got %d requests, want %d", len(requests), want)
	}
	return requests
}

// awaitClosed waits until all connections are closed. It fails before idleTimeout, which would close them anyway.
func (s *server) awaitClosed(t *testing.T) {
	t.Helper()
	for end := time.Now().Add(idleTimeout - time.Second); s.closed.Load() < s.opened.Load(); time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("a connection stays open")
		}
	}
}

// listen opens a loopback port that never responds.
func listen(t *testing.T) net.Listener {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	testenv.Must(t, err)
	t.Cleanup(func() { l.Close() })
	return l
}

func TestNewRulesEndConnections(t *testing.T) {
	s := startServer(t, nil)
	c := newClient(t, Rules{}, local)
	for _, tt := range []struct {
		rules Rules
		site  Site
		want  refusal
	}{
		{Rules{Deny: "127.0.0.0/8"}, local, refusedDenied},
		{Rules{}, Site{}, refusedLoopback},
		{Rules{}, Site{Loopback: true, Ports: []string{s.address}}, refusedMember},
	} {
		configure(t, c, Rules{}, local)
		expect(t, c, notification(s.URL), delivered)
		configure(t, c, tt.rules, tt.site)
		expect(t, c, notification(s.URL), refused(tt.want))
		s.awaitClosed(t)
	}
	equal(t, "connections", s.opened.Load(), 3)
}

func TestSameRulesKeepConnections(t *testing.T) {
	s := startServer(t, func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "thanks") })
	c := newClient(t, Rules{}, local)
	ports := []string{"127.0.0.1:1", "127.0.0.1:2"}
	for range 20 {
		slices.Reverse(ports)
		configure(t, c, Rules{}, Site{Loopback: true, Ports: ports})
		expect(t, c, notification(s.URL), delivered)
	}
	if got := s.opened.Load(); got > 10 { // net/http may drop a connection when the machine stalls
		t.Errorf("got %d connections for 20 attempts", got)
	}
}

func TestAttemptOutlastsItsRules(t *testing.T) {
	c := newClient(t, Rules{}, local)
	s := startServer(t, func(http.ResponseWriter, *http.Request) { c.Configure(Rules{Timeout: timeout}, Site{}) })
	expect(t, c, notification(s.URL), delivered)
	s.awaitClosed(t)
}

func TestNothingIsSentWithoutRules(t *testing.T) {
	s := startServer(t, nil)
	var c Client
	expect(t, &c, notification(s.URL), Result{Retryable, NotConfigured, 0, "not known"})
	configure(t, &c, Rules{}, local)
	if c.Configure(Rules{Timeout: timeout, Deny: "all"}, local) == nil {
		t.Error("got no error for a bad network")
	}
	expect(t, &c, notification(s.URL), Result{Retryable, NotConfigured, 0, "sns-deny"})
	s.take(t, 0)
}
