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

// sink is the server of all endpoints: brokers call what is subscribed, so no case names
// another host. Where no hook listens it answers 200, and confirms nothing.
var (
	sink  *httptest.Server
	hooks sync.Map // path → *hook
)

// functionPath is where the function f of the setting functions is.
const functionPath = "/function"

// hook is an endpoint whose requests stay open until its case answers them.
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
		w.Header().Set("Location", "/elsewhere") // which would answer 200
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

// pendingHook subscribes a new hook, with attributes: name, value, name, value.
func (s *stage) pendingHook(topic string, attributes ...string) *hook {
	s.Helper()
	path := "/" + s.name()
	h := s.listen(path)
	members := subscribeMembers(topic, sink.URL+path, attributes...).with(in{"Protocol": "http", "ReturnSubscriptionArn": true})
	h.subscription = s.done("Subscribe", members).text("SubscriptionArn")
	return h
}

// hook is pendingHook, confirmed by its link.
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

// silent checks that no further request has come after so long.
func (h *hook) silent(d time.Duration) {
	h.stage.Helper()
	if time.Sleep(d); len(h.posts) > 0 {
		h.stage.Errorf("got one more request: %s", h.next().body)
	}
}

// open follows a link, unsigned, to the broker under test wherever it leads.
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
