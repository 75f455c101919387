package manual_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"

	"holdfast.internal/internal/testutil/testenv"
)

// Each cluster has its own root key, so a signed request succeeds only if HAProxy routes it correctly.
func TestRegionsPage(t *testing.T) {
	r := startRegions(t, open(t, "regions.md"))
	c := regionsClient{t, r.client(), r.main.publicURL} // one connection carries the requests of both regions
	const orders = "&QueueUrl=https://queues.example.com/000000000000/orders"
	for _, in := range []*region{r.main, r.bulk} {
		testenv.Contains(t, c.call(200, in, "sqs", "CreateQueue&QueueName=orders"), in.publicURL+"/000000000000/orders")
		c.get(200, c.presign(in, "SendMessage&MessageBody=for-"+in.name+orders))
		testenv.Contains(t, c.call(200, in, "sqs", "ReceiveMessage"+orders), "<Body>for-"+in.name+"<")
		c.followLinks(in)
	}
	c.get(403, c.endpoint+"/?Action=ReceiveMessage"+orders)
	testenv.Contains(t, c.call(403, &region{name: "dc1-bulk-11", root: r.main.root}, "sqs", "ListQueues"), "SignatureDoesNotMatch")
	ownHost := regionsClient{t, c.http, r.bulk.publicURL}
	ownHost.call(200, &region{name: "us-east-1", root: r.bulk.root}, "iam", "ListUsers&Version=2010-05-08")

	// The default cluster is stopped, because it is the one that a misrouted request would reach.
	for _, n := range r.main.nodes {
		n.Kill()
	}
	for began := time.Now(); time.Since(began) < 3*time.Second; time.Sleep(20 * time.Millisecond) { // spans the failing health checks
		c.call(200, r.bulk, "sqs", "SendMessage&MessageBody=meanwhile"+orders)
	}
	c.call(503, r.main, "sqs", "ListQueues")
}

// regionsClient makes Query requests, and fails the test unless a response has the expected status.
type regionsClient struct {
	t        *testing.T
	http     *http.Client
	endpoint string
}

func (c regionsClient) call(want int, in *region, service, action string) string {
	c.t.Helper()
	form := "Action=" + action
	request, err := http.NewRequest(http.MethodPost, c.endpoint+"/", strings.NewReader(form))
	testenv.Must(c.t, err)
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	in.sign(request, []byte(form), service)
	return c.do(want, request)
}

func (c regionsClient) get(want int, url string) string {
	c.t.Helper()
	request, err := http.NewRequest(http.MethodGet, url, nil)
	testenv.Must(c.t, err)
	return c.do(want, request)
}

func (c regionsClient) do(want int, request *http.Request) string {
	c.t.Helper()
	response, err := c.http.Do(request)
	testenv.Must(c.t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != want {
		c.t.Fatalf("%s: got status %d, %v, want %d:\n%s", request.URL, response.StatusCode, err, want, body)
	}
	return string(body)
}

// presign returns the URL that the AWS SDK presigns for an SQS action.
func (c regionsClient) presign(in *region, action string) string {
	const emptySHA256 = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"
	request, err := http.NewRequest(http.MethodGet, c.endpoint+"/?X-Amz-Expires=600&Action="+action, nil)
	testenv.Must(c.t, err)
	key := aws.Credentials{AccessKeyID: in.root.ID, SecretAccessKey: in.root.Secret}
	url, _, err := v4.NewSigner().PresignHTTP(c.t.Context(), key, request, emptySHA256, "sqs", in.name, time.Now())
	testenv.Must(c.t, err)
	return url
}

// followLinks subscribes a webhook, and opens each link of its messages without a signature.
func (c regionsClient) followLinks(in *region) {
	type links struct{ SubscribeURL, UnsubscribeURL, SigningCertURL string }
	messages := make(chan links, 10)
	webhook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var m links
		json.NewDecoder(r.Body).Decode(&m)
		messages <- m
	}))
	defer webhook.Close()
	next := func(link func(links) string) string {
		for {
			select {
			case m := <-messages:
				if link(m) != "" {
					testenv.Contains(c.t, c.get(200, m.SigningCertURL), "BEGIN CERTIFICATE")
					return link(m)
				}
			case <-time.After(time.Minute):
				c.t.Fatalf("%s: the webhook got no message", in.name)
			}
		}
	}
	topic := fmt.Sprintf("&TopicArn=arn:aws:sns:%s:000000000000:news", in.name)
	c.call(200, in, "sns", "CreateTopic&Name=news")
	c.call(200, in, "sns", "Subscribe&Protocol=http&Endpoint="+webhook.URL+topic)
	testenv.Contains(c.t, c.get(200, next(func(m links) string { return m.SubscribeURL })), "<SubscriptionArn>arn:aws:sns:"+in.name)
	c.call(200, in, "sns", "Publish&Message=hello"+topic)
	testenv.Contains(c.t, c.get(200, next(func(m links) string { return m.UnsubscribeURL })), "UnsubscribeResponse")
}
