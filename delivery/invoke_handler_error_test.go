package delivery

import (
	"io"
	"net/http"
	"testing"
	"time"

	"holdfast.internal/internal/pure/binding"
)

func TestSendRecognizesHandlerErrors(t *testing.T) {
	const thrown = `{"errorType":"E","errorMessage":"boom"}`
	threw := func(detail string) Result { return Result{Retryable, HandlerFailed, 200, detail} }
	for name, tt := range map[string]struct {
		path, header, value, body string
		want                      Result
	}{
		"header":                 {"/f", "X-Amz-Function-Error", "Unhandled", "text", threw("text")},
		"error object":           {"/f", "", "", thrown, threw("boom")},
		"emulator":               {emulatorPath, "", "", `{"errorMessage":"boom"}`, threw("boom")},
		"emulator's timeout":     {emulatorPath, "", "", "Task timed out after 3.00 seconds", threw("timed out")},
		"result with one member": {"/f", "", "", `{"errorMessage":"none"}`, delivered},
		"encoded result":         {"/f", "Content-Encoding", "gzip", "\x1f\x8b", delivered},
		"truncated result":       {"/f", "Content-Length", "100", "{", delivered},
	} {
		t.Run(name, func(t *testing.T) {
			s := startServer(t, func(w http.ResponseWriter, _ *http.Request) {
				if tt.header != "" {
					w.Header().Set(tt.header, tt.value)
				}
				io.WriteString(w, tt.body)
			})
			r := invocation("f")
			r.ErrorResponse = new([]byte)
			expect(t, newClient(t, Rules{Functions: "f=" + s.URL + tt.path}, Site{}), r, tt.want)
			equal(t, "response is returned", string(*r.ErrorResponse) == tt.body, tt.want != delivered)
		})
	}
}

func TestTimeoutOfACreatedFunctionIsAHandlerError(t *testing.T) {
	finish := make(chan struct{})
	defer close(finish)
	s := startServer(t, func(http.ResponseWriter, *http.Request) { <-finish })
	r := invocation("f")
	r.Callee = binding.Callee{Query: binding.Query{Name: "f", Created: true}, Timeout: 200 * time.Millisecond}
	c := newClient(t, Rules{Functions: "f=" + s.URL}, Site{})
	expect(t, c, r, Result{Retryable, HandlerFailed, 0, "timeout"})
}
