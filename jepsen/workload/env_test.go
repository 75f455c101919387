package workload_test

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"

	"holdfast.internal/jepsen/history"
	"holdfast.internal/jepsen/workload"
)

// hastyTransport responds without reading the request, and stores it in last. Requests to node n1 fail.
type hastyTransport struct{ last *http.Request }

func (h *hastyTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	h.last = r
	w := httptest.NewRecorder()
	if r.URL.Host == "n1" {
		w.WriteHeader(http.StatusServiceUnavailable)
	}
	return w.Result(), nil
}

func hastyEnv() (*workload.Env, *hastyTransport) {
	transport := &hastyTransport{}
	nodes := []workload.Node{{Name: "n1", Endpoint: "http://n1"}, {Name: "n2", Endpoint: "http://n2"}, {Name: "n3", Endpoint: "http://n3"}}
	return &workload.Env{
		Recorder: history.NewRecorder(io.Discard), Transport: transport, Timeout: time.Minute,
		Nodes: func() []workload.Node { return nodes },
	}, transport
}

func TestStickyClientsSettleOnANodeThatServes(t *testing.T) {
	env, _ := hastyEnv()
	for range 12 {
		c, asked := env.NewClient(), map[string]bool{}
		var o history.Operation
		for i := range 40 {
			if o = c.Delete(t.Context(), queue, "h"); i >= 10 {
				asked[o.Node] = true
			}
		}
		if settled := len(asked) == 1 && !asked["n1"]; settled != (o.Route == history.Sticky) {
			t.Errorf("a %s client asked %v", o.Route, asked)
		}
	}
}

func TestRequestCanBeReadAfterItsResponse(t *testing.T) {
	env, transport := hastyEnv()
	env.NewClient().Delete(t.Context(), queue, "h")
	if n, err := io.Copy(io.Discard, transport.last.Body); err != nil || n != transport.last.ContentLength {
		t.Errorf("read %d of %d bytes: %v", n, transport.last.ContentLength, err)
	}
}

func TestCallsAreSignedForTheRegion(t *testing.T) {
	env, transport := hastyEnv()
	env.Region = "eu-west-1"
	env.Credentials = aws.CredentialsProviderFunc(func(context.Context) (aws.Credentials, error) {
		return aws.Credentials{AccessKeyID: "key", SecretAccessKey: "secret"}, nil
	})
	for name, call := range map[string]func(*workload.Client){
		"recorded":   func(c *workload.Client) { c.Delete(t.Context(), queue, "h") },
		"unrecorded": func(c *workload.Client) { _, _ = c.ARN(t.Context(), queue) },
	} {
		call(env.NewClient())
		if got := transport.last.Header.Get("Authorization"); !strings.Contains(got, "/eu-west-1/sqs/") {
			t.Errorf("%s: Authorization is %q", name, got)
		}
	}
}
