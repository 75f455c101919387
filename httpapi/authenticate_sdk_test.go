package httpapi_test

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/aws/retry"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/service/sns"
	"github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi"
	"holdfast.internal/raftfsm"
)

// wholeBodies sends a copy of each request body. The SDK and the proxy close the original when the response begins,
// which occasionally breaks the connection and would be counted as a retry.
type wholeBodies struct{ http.RoundTripper }

func (t wholeBodies) RoundTrip(r *http.Request) (*http.Response, error) {
	defer r.Body.Close()
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, err
	}
	r = r.Clone(r.Context())
	r.Body = io.NopCloser(bytes.NewReader(body))
	return t.RoundTripper.RoundTrip(r)
}

// behindProxy starts a proxy that rewrites the Host header, and returns its URL. It counts 403 responses in refusals.
func (w *world) behindProxy(refusals *atomic.Int32) string {
	node, _ := url.Parse(w.url)
	proxy := httptest.NewServer(&httputil.ReverseProxy{
		Transport: wholeBodies{w.client.Transport},
		Rewrite:   func(r *httputil.ProxyRequest) { r.SetURL(node) },
		ModifyResponse: func(r *http.Response) error {
			if r.StatusCode == http.StatusForbidden {
				refusals.Add(1)
			}
			return nil
		},
	})
	w.t.Cleanup(proxy.Close)
	w.do(raftfsm.SetSetting{Name: "public-url", Value: proxy.URL})
	return proxy.URL
}

// The Go SDK corrects its clock and retries after a clock skew error, but retries no other authentication error.
func TestCase27SDK(t *testing.T) {
	for name, c := range map[string]struct {
		skew             time.Duration
		id, secret, code string // id and secret are suffixes that corrupt the valid credentials
		refusals         int32  // expected number of 403 responses per client
	}{
		"ten minutes off": {skew: 10 * time.Minute},
		"an hour off":     {skew: -time.Hour, refusals: 1},
		"unknown key":     {id: "X", code: "InvalidClientTokenId", refusals: 1},
		"wrong secret":    {secret: "x", code: "SignatureDoesNotMatch", refusals: 1},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, func(node *cluster.Config, _ *httpapi.Config) {
				node.Now = func() time.Time { return time.Now().Add(c.skew) }
			})
			var refusals atomic.Int32
			for _, endpoint := range []string{w.url, w.behindProxy(&refusals)} {
				config := aws.Config{
					Region: "us-east-1", BaseEndpoint: &endpoint, HTTPClient: &http.Client{Transport: wholeBodies{w.client.Transport}},
					Credentials: credentials.NewStaticCredentialsProvider(w.full.key.ID+c.id, w.full.key.Secret+c.secret, ""),
					Retryer:     func() aws.Retryer { return retry.AddWithMaxBackoffDelay(retry.NewStandard(), time.Millisecond) },
				}
				_, sent := sqs.NewFromConfig(config).SendMessage(t.Context(), &sqs.SendMessageInput{QueueUrl: new(worldQueue), MessageBody: new("ä + b")})
				_, published := sns.NewFromConfig(config).Publish(t.Context(), &sns.PublishInput{TopicArn: new(worldTopic), Message: new("ä + b")})
				for _, err := range []error{sent, published} {
					if (err == nil) != (c.code == "") || err != nil && !strings.Contains(err.Error(), c.code) {
						t.Errorf("got %v, want code %q", err, c.code)
					}
				}
			}
			if got := refusals.Load(); got != 2*c.refusals {
				t.Errorf("got %d refusals, want %d", got, 2*c.refusals)
			}
		})
	}
}
