package httpapi_test

import (
	"log/slog"
	"net/http"
	"strings"
	"testing"

	"holdfast.internal/httpapi"
)

const foreignOrigin = "http://evil.example"

func TestCase63PagesOfOtherOrigins(t *testing.T) {
	var log lockedBuffer
	e := serve(t, newStateBroker(), httpapi.Config{Logger: slog.New(slog.NewTextHandler(&log, nil)), CORSOrigins: []string{"https://app.example"}})
	for name, c := range map[string]struct {
		method  string
		headers []string
		status  int
	}{
		"a program":                    {"POST", nil, 200},
		"a form":                       {"POST", []string{"Origin", foreignOrigin}, 403},
		"a form in a sandbox":          {"POST", []string{"Origin", "null"}, 403},
		"a form with a saved password": {"POST", []string{"Origin", foreignOrigin, "Authorization", "Basic eDp5"}, 403},
		"another port":                 {"GET", []string{"Sec-Fetch-Site", "same-site"}, 403},
		"a link":                       {"GET", []string{"Sec-Fetch-Site", "cross-site", "Sec-Fetch-Mode", "navigate"}, 403},
		"an image over plain http":     {"GET", []string{"Referer", foreignOrigin + "/page"}, 403},
		"a preflight":                  {"OPTIONS", []string{"Origin", foreignOrigin}, 403},
		"an allowed preflight":         {"OPTIONS", []string{"Origin", "https://app.example"}, 204},
		"an allowed origin":            {"POST", []string{"Origin", "https://app.example", "Sec-Fetch-Site", "cross-site"}, 200},
		"one that begins alike":        {"POST", []string{"Origin", "https://app.example.evil.example"}, 403},
		"the same origin":              {"POST", []string{"Origin", "http://sqs.example"}, 200},
		"the address bar":              {"GET", []string{"Sec-Fetch-Site", "none"}, 200},
		"an SDK behind a CORS proxy":   {"POST", []string{"Origin", foreignOrigin, "Authorization", signedFor("us-east-1", "sqs")}, 200},
	} {
		queue := strings.ReplaceAll(name, " ", "-")
		e.query("Action=CreateQueue&QueueName=" + queue)
		r := e.do(c.method, "/?Action=DeleteQueue&AWSAccessKeyId=any&QueueUrl="+queue, nil, c.headers...)
		deleted := e.query("Action=GetQueueUrl&QueueName="+queue).status != 200
		if r.status != c.status || deleted != (c.status == 200) {
			t.Errorf("%s: got %d, deleted %v, want %d", name, r.status, deleted, c.status)
		}
		if got := r.header["access-control-allow-origin"]; (got != "") != strings.Contains(name, "allowed") {
			t.Errorf("%s: the answer is shared with %q", name, got)
		}
	}
	for _, action := range []string{"CreateQueue&QueueName=q", "CreateTopic&Name=t", "CreateUser&UserName=u&Version=2010-05-08", ""} {
		e.query("Action="+action, "Origin", foreignOrigin).expect(t, 403, "<Code>AccessDenied</Code>")
	}
	if !strings.Contains(log.String(), "--cors-origin") {
		t.Errorf("got the log %q, want the flag in it", log.String())
	}
}

func TestSDKInAPage(t *testing.T) {
	e := serve(t, newStateBroker(), httpapi.Config{CORSOrigins: []string{"*"}})
	const asked = "authorization,x-amz-target"
	if r := e.do("OPTIONS", "/", nil, "Origin", foreignOrigin, "Access-Control-Request-Headers", asked); r.header["access-control-allow-headers"] != asked {
		t.Errorf("preflight: got %v", r)
	}
	r := e.json("GetQueueUrl", `{"QueueName":"none"}`, "Origin", foreignOrigin)
	if r.header["access-control-allow-origin"] != foreignOrigin || !strings.Contains(r.header["access-control-expose-headers"], "x-amzn-query-error") {
		t.Errorf("an error: got %v", r)
	}
	if !strings.Contains(r.header["access-control-expose-headers"], "x-amzn-ErrorType") {
		t.Errorf("got %v, want the header that has the error code of a REST API exposed", r)
	}
	if r := e.do("OPTIONS", "/", nil, "Origin", foreignOrigin); r.header["access-control-allow-methods"] != "GET, POST, PUT, DELETE" {
		t.Errorf("got %v, want the methods of a REST API allowed", r)
	}
}

func TestLinksFromOtherOrigins(t *testing.T) {
	e, token, subscription := pending(t)
	link := "/confirm?TopicArn=" + ordersARN + "&Token=" + token
	e.do("POST", link, nil, "Sec-Fetch-Site", "cross-site", "Sec-Fetch-Mode", "no-cors").expect(t, 403)
	e.do("GET", link, nil, "Sec-Fetch-Site", "cross-site", "Sec-Fetch-Mode", "navigate").expect(t, 200)
	e.do("POST", link, nil, "Origin", "null").expect(t, 200, "confirmed") // the confirm button's Origin is null, because its page sends no referrer
	e.query("Action=Unsubscribe&AWSAccessKeyId=any&SubscriptionArn="+subscription, "Origin", foreignOrigin).expect(t, 403)
}

func TestPagesWhileAccessIsEnforced(t *testing.T) {
	w := newWorld(t)
	w.full.proxy = func(r *http.Request) { r.Header.Set("Origin", foreignOrigin) }
	w.nobody.proxy = w.full.proxy
	w.full.call(sqsQuery, "ListQueues").expect(t, 200)
	w.nobody.call(sqsQuery, "ListQueues").expect(t, 403, "--cors-origin")
}
