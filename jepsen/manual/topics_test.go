package manual_test

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestTopicsPage(t *testing.T) {
	p := open(t, "topics.md")
	useAWS(t, p)
	serve(p, "hello")
	contains(t, p.Run("publish"), "news", "goal", `no: the message has "weather"`)

	endpoint := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer endpoint.Close()
	p.Replace("WEBHOOK", endpoint.URL)
	const topic = "arn:aws:sns:us-east-1:000000000000:news"
	call(p, "Subscribe&TopicArn="+topic+"&Protocol=http&Endpoint=WEBHOOK")
	p.Replace("2336412f37…", submatch(t, "([0-9a-f]{40,})", p.Shell("holdfast topic subscriptions news")))
	contains(t, p.Run("confirm-subscription"), topic+":")
}
