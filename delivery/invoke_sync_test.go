package delivery

import (
	"cmp"
	"io"
	"net/http"
	"runtime"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"holdfast.internal/internal/pure/binding"
	"holdfast.internal/internal/testutil/testenv"
)

func syncCall(name string) Invocation {
	r := invocation(name)
	return Invocation{Function: r.Endpoint, Event: r.Body}
}

// expectOutcome invokes a function, and checks that the outcome is want and that the result's Detail contains detail.
func expectOutcome(t *testing.T, c *Client, in Invocation, want InvokeOutcome, detail string) InvokeResult {
	t.Helper()
	got := c.Invoke(t.Context(), in)
	if got.Outcome != want || !strings.Contains(got.Detail, detail) || len(got.Detail) > MaxDetail {
		t.Errorf("%s: got outcome %d with %q, want %d with %q", in.Function, got.Outcome, got.Detail, want, detail)
	}
	return got
}

func TestInvokeClassifiesResponses(t *testing.T) {
	const failures = `"batchItemFailures":[{"itemIdentifier":"a},\""}]`
	long := strings.Repeat(`x\"}`, 50_000)
	for name, tt := range map[string]struct {
		path       string
		status     int
		header     http.Header
		body       string
		want       InvokeOutcome
		detail     string
		retryAfter time.Duration
		response   string // expected response on success, if it differs from body
	}{
		"empty":                   {status: 204, want: Succeeded},
		"text":                    {body: "done", want: Succeeded},
		"list of failures":        {body: "{ " + failures + " }", want: Succeeded},
		"error header":            {header: http.Header{"X-Amz-Function-Error": {"Unhandled"}}, want: Failed, detail: "status 200: function error"},
		"error object":            {body: `{"errorMessage": "", "errorType": "ValueError"}`, want: Failed, detail: "ValueError"},
		"long error object":       {body: `{"errorMessage":"` + long + `","error\u0054ype":"E"}`, want: Failed, detail: "errorMessage"},
		"byte order mark":         {body: "\uFEFF" + `{"errorMessage":"m","errorType":"E"}`, want: Failed, detail: "function error"},
		"compressed":              {header: http.Header{"Content-Encoding": {"gzip"}}, body: "\x1f\x8b", want: Failed, detail: "Content-Encoding"},
		"not compressed":          {header: http.Header{"Content-Encoding": {"identity"}}, body: "{}", want: Succeeded},
		"nested error object":     {body: `{"a":{"errorMessage":"m","errorType":"E"}}`, want: Succeeded},
		"null error members":      {body: `{"errorMessage":null,"errorType":null}`, want: Succeeded},
		"one error member":        {body: `{"errorMessage":"m"}`, want: Succeeded},
		"emulator, one member":    {path: emulatorPath, body: `{"errorType":"E"}`, want: Failed},
		"emulator timeout":        {path: emulatorPath, body: "Task timed out after 3.00 seconds", want: Failed, detail: "timed out"},
		"emulator busy":           {path: emulatorPath, status: 400, want: Throttled},
		"empty 400":               {status: 400, want: Failed, detail: "status 400"},
		"redirect":                {status: 302, header: http.Header{"Location": {"/other"}}, want: Failed, detail: "not followed"},
		"429":                     {status: 429, body: "later", want: Throttled, detail: "status 429: later"},
		"503":                     {status: 503, want: Failed},
		"503 with seconds":        {status: 503, header: http.Header{"Retry-After": {"2"}}, want: Throttled, retryAfter: 2 * time.Second},
		"429 with many seconds":   {status: 429, header: http.Header{"Retry-After": {"99999999999999"}}, want: Throttled, retryAfter: maxRetryAfter},
		"incomplete body":         {header: http.Header{"Content-Length": {"9"}}, body: "{}", want: Failed, detail: "EOF"},
		"long object":             {body: `{"a":["` + long + `"], ` + failures + `,"b":1}`, want: Succeeded, response: "{" + failures + "}"},
		"long object, no list":    {body: `{"a":"` + long + `"}`, want: Succeeded, response: "{}"},
		"long, unclosed object":   {body: `{"a":"` + long + `"`, want: Succeeded, response: (`{"a":"` + long)[:minKeptResponse+3]},
		"response at the limit":   {body: strings.Repeat("x", maxFunctionResponse), want: Succeeded, response: strings.Repeat("x", minKeptResponse+3)},
		"response past the limit": {body: strings.Repeat("x", maxFunctionResponse+1), want: Failed, detail: "6 MiB"},
		"long object, two lists": {
			body: `{"a":"` + long + `",` + failures + `,"BatchItemFailures":[]}`,
			want: Succeeded, response: (`{"a":"` + long)[:minKeptResponse+3],
		},
		"429 with a date": {
			status: 429, header: http.Header{"Retry-After": {"Mon, 01 Jan 2001 00:01:00 GMT"}, "Date": {"Mon, 01 Jan 2001 00:00:00 GMT"}},
			want: Throttled, retryAfter: time.Minute,
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := startServer(t, func(w http.ResponseWriter, _ *http.Request) {
				for name := range tt.header {
					w.Header().Set(name, tt.header.Get(name))
				}
				w.WriteHeader(cmp.Or(tt.status, http.StatusOK))
				io.WriteString(w, tt.body)
			})
			got := expectOutcome(t, newClient(t, Rules{Functions: "f=" + s.URL + tt.path}, Site{}), syncCall("f"), tt.want, tt.detail)
			equal(t, "Retry-After", got.RetryAfter, tt.retryAfter)
			if want := cmp.Or(tt.response, tt.body); tt.want == Succeeded && string(got.Response) != want {
				t.Errorf("got the response %.100q, want %.100q", got.Response, want)
			}
			s.take(t, 1)
		})
	}
}

func TestInvokeFindsMisspelledFailureLists(t *testing.T) {
	for members, want := range map[string]string{
		`"batchItemFailure":[{}]`:                             "batchItemFailure",
		`"batch_item_failures" : [ "a" ],"b":1`:               "batch_item_failures",
		`"Batch-Items-Failures":[1],"batchItemFailures":[]`:   "Batch-Items-Failures",
		`"batch\u0020item failure":[1],"batchItemFailure":[]`: "batch item failure",
		`"batchItemFailure":[ ],"b":[1]`:                      "",
		`"batchItemFailure":null`:                             "",
		`"BatchItemFailures":[1]`:                             "",
		`"batchItemFailureCounts":[1]`:                        "",
		`"b":{"batchItemFailure":[1]}`:                        "",
	} {
		for _, padding := range []int{0, 2 * minKeptResponse} {
			s := startServer(t, func(w http.ResponseWriter, _ *http.Request) {
				io.WriteString(w, `{"a":"`+strings.Repeat("x", padding)+`",`+members+"}")
			})
			got := expectOutcome(t, newClient(t, Rules{Functions: "f=" + s.URL}, Site{}), syncCall("f"), Succeeded, "")
			equal(t, members, got.MisspelledKey, want)
		}
	}
}

func TestInvokeSendsHeadersAndReadsASlowBody(t *testing.T) {
	s := startServer(t, func(w http.ResponseWriter, _ *http.Request) {
		w.(http.Flusher).Flush()
		time.Sleep(bodyTimeout + 100*time.Millisecond)
		io.WriteString(w, "null")
	})
	in, before := syncCall("f"), time.Now()
	in.TraceID, in.Timeout = "Root=1", time.Hour
	got := expectOutcome(t, newClient(t, Rules{Functions: "f=" + s.URL, FunctionTimeout: "2m"}, Site{}), in, Succeeded, "")
	equal(t, "response", string(got.Response), "null")
	header := s.take(t, 1)[0].Header
	equal(t, "type", header.Get("X-Amz-Invocation-Type"), "RequestResponse")
	equal(t, "trace", header.Get("X-Amzn-Trace-Id"), "Root=1")
	deadline, _ := strconv.ParseInt(header.Get("X-Holdfast-Deadline"), 10, 64)
	if began := deadline - 120_000; began < before.UnixMilli() || began > time.Now().UnixMilli() {
		t.Errorf("the deadline %d is not two minutes after the call began", deadline)
	}
}

func TestNotReachedMeansThatNothingWasSent(t *testing.T) {
	var crash atomic.Bool
	var s *server
	s = startServer(t, func(http.ResponseWriter, *http.Request) {
		if crash.Load() {
			s.Listener.Close()
			panic(http.ErrAbortHandler)
		}
	})
	rules := Rules{Functions: "f=" + s.URL + ",tls=https://" + s.address}
	expectOutcome(t, &Client{}, syncCall("f"), NotReached, "not known yet")
	expectOutcome(t, newClient(t, rules, Site{Ports: []string{s.address}}), syncCall("f"), NotReached, string(refusedMember))
	c := newClient(t, rules, Site{})
	expectOutcome(t, c, syncCall("g"), NotReached, "no URL")
	expectOutcome(t, c, syncCall("tls"), NotReached, "")
	expectOutcome(t, c, syncCall("f"), Succeeded, "")
	crash.Store(true)
	expectOutcome(t, c, syncCall("f"), Failed, "") // fails on the reused connection; the retry then cannot connect
	expectOutcome(t, c, syncCall("f"), NotReached, "refused")
	s.take(t, 2)
}

func TestInvokeHangsUpAtItsTimeout(t *testing.T) {
	s := startServer(t, func(_ http.ResponseWriter, r *http.Request) {
		if r.Header.Get("X-Amzn-Trace-Id") == "hang" {
			<-r.Context().Done()
		}
	})
	c, in := newClient(t, Rules{Functions: "f=" + s.URL}, Site{}), syncCall("f")
	expectOutcome(t, c, in, Succeeded, "") // opens a connection, so that the timeout below excludes connecting
	in.TraceID, in.Timeout = "hang", 300*time.Millisecond
	expectOutcome(t, c, in, Failed, "no response within 300ms")
}

func TestInvokeWaitsForALateEmulator(t *testing.T) {
	var finished atomic.Bool
	url := startEmulator(t, func() { time.Sleep(200 * time.Millisecond); finished.Store(true) })
	in := syncCall("f")
	in.Timeout = 10 * time.Millisecond
	expectOutcome(t, newClient(t, Rules{Functions: "f=" + url}, Site{}), in, Failed, "no response within 10ms")
	equal(t, "the handler has finished", finished.Load(), true)
}

func TestLongResponsesAreNotBuffered(t *testing.T) {
	const size = maxFunctionResponse - 100
	for name, body := range map[string]string{
		"string":   `{"a":"` + strings.Repeat("x", size) + `"}`,
		"name":     `{"` + strings.Repeat("x", size) + `":1}`,
		"members":  `{` + strings.Repeat(`"a":1,`, size/6) + `"b":2}`,
		"failures": `{"batchItemFailures":` + strings.Repeat("[", size/2) + strings.Repeat("]", size/2) + `}`,
	} {
		response := &http.Response{Body: io.NopCloser(strings.NewReader(body))}
		functions, err := Rules{Functions: "f=http://127.0.0.1/f"}.ParseFunctions()
		testenv.Must(t, err)
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		got := functions.find(invocation("f").Endpoint, binding.Callee{}).readResponse(response, 1000)
		runtime.ReadMemStats(&after)
		if allocated := after.TotalAlloc - before.TotalAlloc; got.Outcome != Succeeded || allocated > 1<<20 {
			t.Errorf("%s: got outcome %d, and allocated %d bytes", name, got.Outcome, allocated)
		} else {
			t.Logf("%s: %d bytes", name, allocated)
		}
	}
}
