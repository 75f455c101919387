package delivery

import (
	"compress/gzip"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
)

// Stories 9 and 12: the HTTP request must match the expected text byte for byte.
func TestRequestOnTheWire(t *testing.T) {
	l := listen(t)
	r := notification("http://" + l.Addr().String() + "/hook")
	want := strings.Join([]string{
		"POST /hook HTTP/1.1",
		"Host: " + l.Addr().String(),
		"User-Agent: Amazon Simple Notification Service Agent",
		"Content-Length: 20",
		"Accept-Encoding: gzip,deflate",
		"Connection: Keep-Alive",
		"Content-Type: text/plain; charset=UTF-8",
		"x-amz-sns-message-id: id",
		"x-amz-sns-message-type: Notification",
		"x-amz-sns-subscription-arn: arn:topic:1",
		"x-amz-sns-topic-arn: arn:topic",
		"",
		string(r.Body),
	}, "\r\n")
	go newClient(t, Rules{}, local).Send(t.Context(), r)
	conn, err := l.Accept()
	testenv.Must(t, err)
	defer conn.Close()
	got, _ := io.ReadAll(io.LimitReader(conn, int64(len(want))))
	equal(t, "request", string(got), want)
}

func TestHeaders(t *testing.T) {
	s, c := startServer(t, nil), newClient(t, Rules{}, local)
	for _, tt := range []struct {
		change     func(*Request)
		name, want string
	}{
		{func(r *Request) { r.Raw = true }, "x-amz-sns-rawdelivery", "true"},
		{func(r *Request) { r.Type = "SubscriptionConfirmation" }, "x-amz-sns-subscription-arn", ""},
		{func(r *Request) { r.Type = "UnsubscribeConfirmation" }, "x-amz-sns-subscription-arn", "arn:topic:1"},
		{func(r *Request) { r.ContentType = "text/csv" }, "Content-Type", "text/csv"},
		{func(r *Request) { r.ContentType = "text/csv\r\nCookie: a" }, "Content-Type", plainText},
		{func(r *Request) { r.TraceID = "Root=1" }, "X-Amzn-Trace-Id", "Root=1"},
		{func(r *Request) { r.TraceID = "Root=1\r\nCookie: a" }, "X-Amzn-Trace-Id", ""},
		{func(r *Request) { r.Body = nil }, "Content-Length", "0"},
	} {
		r := notification(s.URL)
		tt.change(&r)
		expect(t, c, r, delivered)
		equal(t, tt.name, s.take(t, 1)[0].Header.Get(tt.name), tt.want)
	}
}

// Story 10: the path and query of the endpoint URL are sent unmodified.
func TestPathAndQueryStayAsWritten(t *testing.T) {
	s, c := startServer(t, nil), newClient(t, Rules{}, local)
	for _, target := range []string{"/hook?token=a%20b&x=1", "/a%2fb/%41/../c?", "//a", "/a|b%2F{c}?d=e+f;g|"} {
		expect(t, c, notification(s.URL+target+"#fragment"), delivered)
		equal(t, "target", s.take(t, 1)[0].RequestURI, target)
	}
}

// Story 11: invalid URLs fail permanently. They can occur in subscriptions stored before Subscribe rejected such URLs.
func TestBadEndpoints(t *testing.T) {
	c := newClient(t, Rules{}, local)
	for _, url := range []string{"http://a.test:99999/", "http://a.test/?a b", "http://u:secret@a.test/%zz", "http://a.test/\r\n", "ftp://a.test", ""} {
		expect(t, c, notification(url), Result{Permanent, BadEndpoint, 0, "want"})
	}
}

// Stories 19 to 21: the HTTP status determines whether an attempt succeeds, is retried or fails permanently.
func TestClassesOfResponses(t *testing.T) {
	s := startServer(t, func(w http.ResponseWriter, r *http.Request) {
		status, _ := strconv.Atoi(r.URL.Path[1:])
		w.Header().Set("Location", "/200")
		w.Header().Set("Content-Encoding", "gzip")
		w.WriteHeader(status)
		page := gzip.NewWriter(w)
		io.WriteString(page, "CSRF\r\n\x1b  failed\xff"+strings.Repeat("é", 500))
		page.Close()
	})
	c := newClient(t, Rules{}, local)
	for _, tt := range []struct {
		statuses []int
		class    Class
		detail   string
	}{
		{[]int{200, 202, 204, 299}, Delivered, ""},
		{[]int{301, 302, 307, 308}, Permanent, "/200 not followed"},
		{[]int{400, 401, 403, 404, 408, 600}, Permanent, "CSRF failedé"},
		{[]int{429, 500, 503, 599}, Retryable, "CSRF failedé"},
	} {
		for _, status := range tt.statuses {
			expect(t, c, notification(fmt.Sprint(s.URL, "/", status)), Result{tt.class, Answered, status, tt.detail})
			s.take(t, 1)
		}
	}
}

// startEndlessServer starts a server that writes beginning and then repeats more until the client disconnects. The
// returned channel then receives the number of bytes written.
func startEndlessServer(t *testing.T, beginning, more string, pause time.Duration) (*server, <-chan int) {
	written := make(chan int, 1)
	return startServer(t, func(w http.ResponseWriter, _ *http.Request) {
		conn, _, _ := http.NewResponseController(w).Hijack()
		defer conn.Close()
		n, err := io.WriteString(conn, beginning)
		for ; err == nil; n += len(more) {
			time.Sleep(pause)
			_, err = io.WriteString(conn, more)
		}
		written <- n
	}), written
}

func TestResponsesAreBounded(t *testing.T) {
	const gibibyte = "HTTP/1.1 200 OK\r\nContent-Length: 1073741824\r\n\r\n"
	flood := strings.Repeat("x", 32<<10)
	for _, tt := range []struct {
		name, beginning, more string
		pause                 time.Duration
		want                  Result
	}{
		{"long body", gibibyte, flood, 0, delivered},
		{"dripping body", gibibyte, "x", 10 * time.Millisecond, delivered},
		{"long head", "HTTP/1.1 200 OK\r\nA: ", flood, 0, Result{Retryable, Unreachable, 0, "exceeded"}},
		{"upgrade", "HTTP/1.1 101 Go\r\nConnection: Upgrade\r\nUpgrade: a\r\n\r\n", "x", 10 * time.Millisecond, Result{Permanent, Answered, 101, ""}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s, written := startEndlessServer(t, tt.beginning, tt.more, tt.pause)
			start := time.Now()
			expect(t, newClient(t, Rules{}, local), notification(s.URL), tt.want)
			if n := <-written; n > 64<<20 || time.Since(start) >= timeout { // the limit allows for kernel buffering
				t.Errorf("the client hung up after %d bytes and %v", n, time.Since(start))
			}
		})
	}
}

// Story 17: an attempt times out if the server is silent or never finishes its response.
func TestTimeout(t *testing.T) {
	silent := listen(t).Addr().String()
	dripping, _ := startEndlessServer(t, "HTTP/1.1 200 OK\r\n", "A: b\r\n", 10*time.Millisecond)
	c := newClient(t, Rules{Timeout: 100 * time.Millisecond, SMTP: "smtp://" + silent}, local)
	for _, r := range []Request{notification("http://" + silent), notification("https://" + silent), notification(dripping.URL), mailTo("a@b.test")} {
		expect(t, c, r, timedOut)
	}
}

// Story 24: one attempt sends at most two requests, however many idle connections there are.
func TestBrokenConnectionIsReplacedOnce(t *testing.T) {
	const idle = 8
	var (
		breaks           atomic.Int32
		arrived, sending sync.WaitGroup
	)
	s := startServer(t, func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/together" {
			arrived.Done()
			arrived.Wait()
		}
		if breaks.Add(-1) >= 0 {
			panic(http.ErrAbortHandler)
		}
	})
	c, r := newClient(t, Rules{}, local), notification(s.URL)
	breaks.Store(1)
	expect(t, c, r, Result{Retryable, Unreachable, 0, ""}) // a failure on a new connection is not retried within the attempt
	s.take(t, 1)

	arrived.Add(idle)
	for range idle {
		sending.Go(func() { c.Send(t.Context(), notification(s.URL+"/together")) })
	}
	sending.Wait()
	s.take(t, idle)
	breaks.Store(1)
	expect(t, c, r, delivered)
	equal(t, "second body", s.take(t, 2)[1].body, string(r.Body))
	breaks.Store(idle)
	expect(t, c, r, Result{Retryable, Unreachable, 0, ""})
	s.take(t, 2)
}
