package conformance

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"time"
)

// sink serves every HTTP endpoint in these tests. Brokers really call subscribed URLs, so no case may name another
// host. On a path without a hook, sink responds with 200 and confirms nothing.
var (
	sink  *httptest.Server
	hooks sync.Map // path → *hook
)

// functionPath is the path on sink that serves the Lambda function f.
const functionPath = "/function"

// hook is an HTTP endpoint whose requests stay open until the test responds to them.
type hook struct {
	stage        *stage
	posts        chan hookPost
	subscription string
}

type hookPost struct {
	header   map[string]string // names in lower case
	body     string
	envelope tree // nil for a raw body
	status   chan int
}

func serveHooks(w http.ResponseWriter, r *http.Request) {
	listening, ok := hooks.Load(r.URL.Path)
	if !ok {
		return
	}
	h := listening.(*hook)
	body, _ := io.ReadAll(r.Body)
	p := hookPost{header: map[string]string{}, body: string(body), status: make(chan int, 1)}
	_ = json.Unmarshal(body, &p.envelope)
	for name := range r.Header {
		p.header[strings.ToLower(name)] = r.Header.Get(name)
	}
	h.posts <- p
	select {
	case status := <-p.status:
		w.Header().Set("Location", "/elsewhere") // a client that followed a redirect would get 200 there
		w.WriteHeader(status)
	case <-h.stage.Context().Done():
	}
}

func (s *stage) listen(path string) *hook {
	h := &hook{stage: s, posts: make(chan hookPost, 100)}
	hooks.Store(path, h)
	s.Cleanup(func() { hooks.Delete(path) })
	return h
}

// pendingHook subscribes a new hook without confirming it. attributes lists name and value pairs.
func (s *stage) pendingHook(topic string, attributes ...string) *hook {
	s.Helper()
	path := "/" + s.name()
	h := s.listen(path)
	members := subscribeMembers(topic, sink.URL+path, attributes...).with(in{"Protocol": "http", "ReturnSubscriptionArn": true})
	h.subscription = s.done("Subscribe", members).text("SubscriptionArn")
	return h
}

// hook subscribes a new hook and confirms it through its SubscribeURL.
func (s *stage) hook(topic string, attributes ...string) *hook {
	s.Helper()
	h := s.pendingHook(topic, attributes...)
	s.open(h.next().envelope.text("SubscribeURL"), http.StatusOK, h.subscription)
	return h
}

// hold waits for the next request, and leaves it open.
func (h *hook) hold() (p hookPost) {
	h.stage.Helper()
	select {
	case p = <-h.posts:
	case <-time.After(time.Minute):
		h.stage.Fatal("the endpoint got no request")
	}
	return p
}

func (h *hook) respond(status int) hookPost {
	h.stage.Helper()
	p := h.hold()
	p.status <- status
	return p
}

func (h *hook) next() hookPost {
	h.stage.Helper()
	return h.respond(http.StatusOK)
}

// silent checks that no further request arrives within d.
func (h *hook) silent(d time.Duration) {
	h.stage.Helper()
	if time.Sleep(d); len(h.posts) > 0 {
		h.stage.Errorf("got one more request: %s", h.next().body)
	}
}

// open sends a link's query, unsigned, to the broker under test, ignoring the link's host. The response must have the
// given status and contain part.
func (s *stage) open(link string, status int, part string) {
	s.Helper()
	_, query, _ := strings.Cut(link, "/?")
	response, err := client.Get(s.endpoint + "/?" + query)
	if err != nil {
		s.Fatal(err)
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != status || !strings.Contains(string(body), part) {
		s.Fatalf("%s: got %s %s, %v, want %d with %s", link, response.Status, body, err, status, part)
	}
}
