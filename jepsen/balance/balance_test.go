package balance

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// backend is a fake node that responds with its name and reports its readiness.
type backend struct {
	*httptest.Server
	unready atomic.Bool
	aborts  atomic.Bool // if set, requests fail with a broken connection
}

func newBackend(t *testing.T, name string) *backend {
	b := &backend{}
	b.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/health/ready" {
			if b.unready.Load() {
				w.WriteHeader(http.StatusServiceUnavailable)
			}
			return
		}
		body, _ := io.ReadAll(r.Body)
		if b.aborts.Load() {
			panic(http.ErrAbortHandler)
		}
		_, _ = io.WriteString(w, name+" "+r.Host+" "+string(body))
	}))
	t.Cleanup(b.Close)
	return b
}

// serveBalancer starts a balancer in front of the endpoints and waits until `ready` of them are ready.
func serveBalancer(t *testing.T, ready int, endpoints ...string) (*Balancer, *httptest.Server) {
	t.Helper()
	b, err := New(endpoints, &http.Transport{}) // no transport timeouts, because the machine may stall
	if err != nil {
		t.Fatal(err)
	}
	b.looks.Timeout = time.Minute
	ctx, cancel := context.WithCancel(t.Context())
	var watching sync.WaitGroup
	watching.Go(func() { b.Watch(ctx, nil) })
	server := httptest.NewServer(b)
	t.Cleanup(func() {
		server.Close()
		cancel()
		watching.Wait()
	})
	await(t, b, ready)
	return b, server
}

func await(t *testing.T, b *Balancer, ready int) {
	t.Helper()
	for end := time.Now().Add(time.Minute); b.Ready() != ready; time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("got %d nodes ready, want %d", b.Ready(), ready)
		}
	}
}

// ask posts n requests and counts the responses by their first word.
func ask(t *testing.T, url string, n int) map[string]int {
	t.Helper()
	counts := map[string]int{}
	for range n {
		resp, err := http.Post(url, "text/plain", strings.NewReader("body"))
		if err != nil {
			t.Fatal(err)
		}
		response, err := io.ReadAll(resp.Body)
		if err != nil {
			t.Fatal(err)
		}
		_ = resp.Body.Close()
		name, rest, _ := strings.Cut(string(response), " ")
		if resp.StatusCode == http.StatusOK && rest != strings.TrimPrefix(url, "http://")+" body" {
			t.Errorf("got %q, want the host that the client asked and its body", rest)
		}
		counts[name]++
	}
	return counts
}

func TestRequestsGoAround(t *testing.T) {
	a, b := newBackend(t, "a"), newBackend(t, "b")
	balancer, server := serveBalancer(t, 2, a.URL, b.URL)
	if got := ask(t, server.URL, 10); got["a"] != 5 || got["b"] != 5 {
		t.Errorf("got %v, want 5 each", got)
	}
	a.unready.Store(true)
	await(t, balancer, 1)
	if got := ask(t, server.URL, 10); got["b"] != 10 {
		t.Errorf("got %v, want all from b: a is not ready", got)
	}
	b.unready.Store(true)
	await(t, balancer, 0)
	expectRefusal(t, server.URL, http.StatusServiceUnavailable)
	if _, err := balancer.Transport().RoundTrip(httptest.NewRequest(http.MethodGet, server.URL, nil)); !isDialError(err) {
		t.Errorf("got %v with no node ready, want an error that says that nobody was asked", err)
	}
}

// expectRefusal checks that url returns the given status, in a form that AWS clients treat as a gateway error.
func expectRefusal(t *testing.T, url string, status int) {
	t.Helper()
	resp, err := http.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	response, err := io.ReadAll(resp.Body)
	if err = errors.Join(err, resp.Body.Close()); err != nil {
		t.Fatal(err)
	}
	if resp.StatusCode != status || !strings.HasPrefix(string(response), "<html>") {
		t.Errorf("got %s %q, want %d in HTML", resp.Status, response, status)
	}
}

func TestNodeThatBreaksOff(t *testing.T) {
	a := newBackend(t, "a")
	_, server := serveBalancer(t, 1, a.URL)
	a.aborts.Store(true)
	expectRefusal(t, server.URL, http.StatusBadGateway)
}

func TestOtherPortsOfTheNodes(t *testing.T) {
	a, b := newBackend(t, "a"), newBackend(t, "b")
	otherA, otherB := newBackend(t, "other a"), newBackend(t, "other b")
	balancer, _ := serveBalancer(t, 2, a.URL, b.URL)
	beside, err := balancer.Beside([]string{otherA.URL, otherB.URL})
	if err != nil {
		t.Fatal(err)
	}
	b.unready.Store(true)
	await(t, balancer, 1)
	otherA.unready.Store(true) // the balancer never checks this node
	request := httptest.NewRequest(http.MethodPost, "/", strings.NewReader("body"))
	for range 4 {
		response := httptest.NewRecorder()
		beside.ServeHTTP(response, request)
		if got := response.Body.String(); !strings.HasPrefix(got, "other a") {
			t.Errorf("got %q, want the other port of a: b is not ready", got)
		}
	}
	if _, err := balancer.Beside(nil); err == nil {
		t.Error("no ports were taken for those of two nodes")
	}
}

func TestOtherPortsRespondWhileNoneIsReady(t *testing.T) {
	a, otherA := newBackend(t, "a"), newBackend(t, "other")
	a.unready.Store(true)
	balancer, _ := serveBalancer(t, 0, a.URL)
	beside, err := balancer.Beside([]string{otherA.URL})
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(beside)
	defer server.Close()
	if got := ask(t, server.URL, 2); got["other"] != 2 {
		t.Errorf("got %v, want all from the other port of a", got)
	}
}

// If no node was ready at the last check, the balancer checks again, because the machine may have stalled.
func TestNoneIsReadyAsksAgain(t *testing.T) {
	a := newBackend(t, "a")
	b, err := New([]string{a.URL}, &http.Transport{})
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(b)
	defer server.Close()
	if got := ask(t, server.URL, 2); got["a"] != 2 {
		t.Errorf("got %v, want all from a", got)
	}
}

func TestNodeThatIsGoneIsPassedOver(t *testing.T) {
	a, b := newBackend(t, "a"), newBackend(t, "b")
	balancer, server := serveBalancer(t, 2, a.URL, b.URL)
	a.Close()
	balancer.nodes[0].ready.Store(true) // as if no readiness check had noticed the failure yet
	if got := ask(t, server.URL, 4); got["b"] != 4 {
		t.Errorf("got %v, want all from b", got)
	}
}
