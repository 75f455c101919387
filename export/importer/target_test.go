package importer

import (
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"holdfast.internal/export"
)

func TestParseEndpoint(t *testing.T) {
	for text, want := range map[string]string{
		" localhost:4566 ":    "http://localhost:4566",
		"https://[::1]:4566/": "https://[::1]:4566/",
		"":                    "",
		"ftp://localhost":     "",
		"https://SQS.us-east-1.AmazonAWS.com.:443": "",
		"sqs.us-east-1.api.aws":                    "",
	} {
		if got, err := ParseEndpoint(text); got != want || (err != nil) != (want == "") {
			t.Errorf("%q: got %q, %v, want %q", text, got, err, want)
		}
	}
}

// keptBody is a transport that reads a request, responds, and retains the request body.
type keptBody struct{ body io.Reader }

func (k *keptBody) RoundTrip(r *http.Request) (*http.Response, error) {
	k.body = r.Body
	_, err := io.CopyN(io.Discard, r.Body, r.ContentLength)
	return httptest.NewRecorder().Result(), err
}

// net/http reads the request body once more to check for surplus bytes, possibly after the response has arrived.
func TestBodyEndsCleanlyAfterItsResponse(t *testing.T) {
	config := Config{Endpoint: "http://holdfast.test", Getenv: func(string) string { return "" }}
	to, err := newTarget(config, &export.Header{Region: "us-east-1"})
	if err != nil {
		t.Fatal(err)
	}
	transport := &keptBody{}
	to.http.Transport = transport
	if _, err := to.as("000000000000").sqs.ListQueues(t.Context(), nil); err != nil {
		t.Fatal(err)
	}
	if _, err := io.Copy(io.Discard, transport.body); err != nil {
		t.Error(err)
	}
}
