package httpapi_test

import (
	"strings"
	"testing"

	"holdfast.internal/httpapi"
)

const navigationAccept = "text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8"

func TestGreetingNamesTheConsole(t *testing.T) {
	e := serve(t, newStateBroker(), httpapi.Config{ConsoleURL: func(host string) string { return "http://" + host + ":4567/<b>/" }})
	r := e.do("GET", "/", nil, "Accept", navigationAccept, "Sec-Fetch-Site", "cross-site")
	r.expect(t, 200, `<a href="http://sqs.example:4567/%3cb%3e/">http://sqs.example:4567/&lt;b&gt;/</a>`)

	e = serve(t, newStateBroker(), httpapi.Config{})
	e.do("GET", "/", nil, "Accept", navigationAccept).expect(t, 200, "console is disabled")
}

func TestGreetingIsNotForPrograms(t *testing.T) {
	e := serve(t, newStateBroker(), httpapi.Config{})
	for name, c := range map[string]struct {
		method, target, body string
		headers              []string
	}{
		"curl":             {"GET", "/", "", []string{"Accept", "*/*"}},
		"Java":             {"GET", "/", "", []string{"Accept", "text/html, image/gif, image/jpeg, */*; q=0.2"}},
		"a POST":           {"POST", "/", "", []string{"Accept", navigationAccept}},
		"a query":          {"GET", "/?Action=ListQueues", "", []string{"Accept", navigationAccept}},
		"a body":           {"GET", "/", "Action=ListQueues", []string{"Accept", navigationAccept}},
		"a queue's URL":    {"GET", "/000000000000/orders", "", []string{"Accept", navigationAccept}},
		"a target":         {"GET", "/", "", []string{"Accept", navigationAccept, "X-Amz-Target", "AmazonSQS.ListQueues"}},
		"a signed request": {"GET", "/", "", []string{"Accept", navigationAccept, "Authorization", signedFor("us-east-1", "sqs")}},
	} {
		r := e.do(c.method, c.target, []byte(c.body), c.headers...)
		if got := r.header["content-type"]; !strings.Contains(got, "xml") && !strings.Contains(got, "json") {
			t.Errorf("%s: got %q, want an answer of the API", name, got)
		}
	}
}
