package delivery

import (
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
)

func invocation(name string) Request {
	return Request{Channel: Function, Endpoint: "arn:aws:lambda:us-east-1:000000000000:function:" + name, Body: []byte(`{"Records":[]}`)}
}

func TestFunctions(t *testing.T) {
	s := startServer(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/busy" {
			w.WriteHeader(http.StatusTooManyRequests)
		}
	})
	rules := Rules{Functions: "f=" + s.URL + "/f?a=b,f:live=" + s.URL + "/live,busy=" + s.URL + "/busy"}
	c := newClient(t, rules, Site{})
	for name, target := range map[string]string{"f": "/f?a=b", "f:7": "/f?a=b", "f:live": "/live"} {
		expect(t, c, invocation(name), delivered)
		got := s.take(t, 1)[0]
		equal(t, "target", got.RequestURI, target)
		equal(t, "event", got.body, `{"Records":[]}`)
		equal(t, "type", got.Header.Get("X-Amz-Invocation-Type"), "Event")
	}
	for trace, want := range map[string]string{"Root=1": "Root=1", "Root=1\n": ""} {
		r := invocation("f")
		r.TraceID = trace
		expect(t, c, r, delivered)
		equal(t, "trace header", s.take(t, 1)[0].Header.Get("X-Amzn-Trace-Id"), want)
	}
	expect(t, c, invocation("busy"), Result{Retryable, Answered, 429, ""})
	expect(t, c, invocation("g"), Result{Retryable, NotConfigured, 0, "function:g"})
	expect(t, c, notification(s.URL), refused(refusedLoopback)) // rejected even though a connection to this server is already open

	configure(t, c, rules, Site{Ports: []string{s.address}})
	expect(t, c, invocation("f"), refused(refusedMember))
}

// startEmulator imitates the runtime interface emulator: a handler runs to its end even if the
// caller hangs up, and a call that overlaps with it gets an empty 400.
func startEmulator(t *testing.T, handler func()) (url string) {
	var busy sync.Mutex
	return startServer(t, func(w http.ResponseWriter, _ *http.Request) {
		if !busy.TryLock() {
			w.WriteHeader(http.StatusBadRequest)
			return
		}
		defer busy.Unlock()
		handler()
		io.WriteString(w, "null")
	}).URL + emulatorPath
}

func TestBusyEmulatorIsRetried(t *testing.T) {
	started, finish := make(chan struct{}), make(chan struct{})
	c := newClient(t, Rules{Functions: "f=" + startEmulator(t, func() { close(started); <-finish })}, Site{})
	var first sync.WaitGroup
	defer first.Wait()
	defer close(finish)
	first.Go(func() { c.Send(t.Context(), invocation("f")) })
	<-started
	expect(t, c, invocation("f"), Result{Retryable, Answered, 400, "busy"})
}

func TestOther400OfAFunctionIsPermanent(t *testing.T) {
	s := startServer(t, func(w http.ResponseWriter, r *http.Request) {
		w.WriteHeader(http.StatusBadRequest)
		io.WriteString(w, r.URL.RawQuery)
	})
	c := newClient(t, Rules{Functions: "empty=" + s.URL + "/f,text=" + s.URL + emulatorPath + "?malformed"}, Site{})
	expect(t, c, invocation("empty"), Result{Permanent, Answered, 400, ""})
	expect(t, c, invocation("text"), Result{Permanent, Answered, 400, "malformed"})
}

func TestFunctionMayOutlastTheHTTPTimeout(t *testing.T) {
	const timeout = 500 * time.Millisecond
	url := startEmulator(t, func() { time.Sleep(timeout + 100*time.Millisecond) })
	expect(t, newClient(t, Rules{Timeout: timeout, Functions: "f=" + url}, Site{}), invocation("f"), delivered)
}

func TestCallEndsAtTheTimeoutOfItsFunction(t *testing.T) {
	finish := make(chan struct{})
	defer close(finish)
	rules := Rules{Timeout: 900 * time.Millisecond, Functions: "f=" + startEmulator(t, func() { <-finish }), FunctionTimeout: "f=1s"}
	expect(t, newClient(t, rules, Site{}), invocation("f"), Result{Retryable, TimedOut, 0, "within 1s"})
}

func TestFunctionLimits(t *testing.T) {
	functions, err := Rules{
		Timeout: 15 * time.Second, FunctionTimeout: "20s,f=2m,short=1s,many=1m", FunctionConcurrency: "8,f=2,f:live=3,many=4,two=2",
		Functions: "f=http://a/f,f:live=http://a/live,f:next=http://a/next,g=http://a/g,short=http://a/s," +
			"one=http://b" + emulatorPath + ",two=http://B" + emulatorPath + ",many=http://c" + emulatorPath,
	}.ParseFunctions()
	testenv.Must(t, err)
	for name, want := range map[string]FunctionLimits{
		"g":      {"g", 8, 20 * time.Second, 20 * time.Second},
		"f:7":    {"f", 2, 2 * time.Minute, 2 * time.Minute},
		"f:live": {"f:live", 3, 2 * time.Minute, 2 * time.Minute},
		"f:next": {"f:next", 2, 2 * time.Minute, 2 * time.Minute},
		"short":  {"short", 8, 15 * time.Second, time.Second},
		"one":    {"//b", 1, 15 * time.Minute, 20 * time.Second},
		"two":    {"//b", 1, 15 * time.Minute, 20 * time.Second},
		"many":   {"//c", 4, time.Minute, time.Minute},
		"other":  {},
	} {
		got, _ := functions.Limits(invocation(name).Endpoint)
		equal(t, name, got, want)
	}
}

func TestInvalidFunctionLimitsAreRejected(t *testing.T) {
	for setting, values := range map[string][]string{
		"lambda-timeout":     {"999ms", "901s", "30", "f=", "=30s", "30s,1m", "f=1s,f=2s"},
		"lambda-concurrency": {"0", "1251", "f=-1", "a/b=1", "many"},
	} {
		for _, value := range values {
			rules := Rules{Timeout: time.Second, FunctionConcurrency: value}
			if setting == "lambda-timeout" {
				rules = Rules{Timeout: time.Second, FunctionTimeout: value}
			}
			if err := rules.Check(); err == nil || !strings.Contains(err.Error(), setting) {
				t.Errorf("%s %s: got %v", setting, value, err)
			}
		}
	}
}
