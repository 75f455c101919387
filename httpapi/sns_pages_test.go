package httpapi_test

import (
	"net/url"
	"strings"
	"testing"

	"holdfast.internal/cluster"
)

func wantPage(t *testing.T, r response, status int, text string) {
	t.Helper()
	if r.status != status || !strings.HasPrefix(r.body, "<!doctype html>") || !strings.Contains(r.body, text) {
		t.Errorf("got %d %s, want %d and a page with %s", r.status, r.body, status, text)
	}
}

func TestMailLinksActOnlyByPOST(t *testing.T) {
	e, token, subscription := pending(t)
	for _, c := range []struct{ link, title, pendingAfter string }{
		{"/confirm?TopicArn=" + ordersARN + "&Token=" + token, "Subscription confirmed", "false"},
		{"/behind/a/proxy/unsubscribe?SubscriptionArn=" + subscription, "Unsubscribed", ""},
	} {
		before := len(e.broker.commands)
		wantPage(t, e.do("GET", c.link, nil), 200, `<form method="post">`)
		e.do("HEAD", c.link, nil)
		if len(e.broker.commands) != before {
			t.Errorf("opening %s made %+v", c.link, e.broker.last())
		}
		wantPage(t, e.do("POST", c.link, nil), 200, c.title)
		if got := e.attribute(subscription, "PendingConfirmation"); got != c.pendingAfter {
			t.Errorf("after %s: got pending %q, want %q", c.link, got, c.pendingAfter)
		}
	}
}

func TestOnlyBrowsersGetPages(t *testing.T) {
	e, token, _ := pending(t)
	link := "/?Action=ConfirmSubscription&TopicArn=" + ordersARN + "&Token=" + token
	wantPage(t, e.do("GET", link, nil, "Accept", "text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8"), 200, "Subscription confirmed")
	for _, accept := range []string{"*/*", "text/html, image/gif, image/jpeg, *; q=.2, */*; q=.2"} { // the default Accept headers of curl and Java
		if r := e.do("GET", link, nil, "Accept", accept); !strings.Contains(r.body, "<ConfirmSubscriptionResponse") {
			t.Errorf("%s: got %d %s, want XML", accept, r.status, r.body)
		}
	}
	if r := e.do("GET", "/000000000000/confirm", nil); r.body != "<UnknownOperationException/>" {
		t.Errorf("the URL of a queue named confirm: got %d %s", r.status, r.body)
	}
}

func TestPagesOfBadLinks(t *testing.T) {
	e, token, _ := pending(t)
	wantPage(t, e.do("GET", "/confirm?TopicArn="+ordersARN+url.QueryEscape(`<b>"&`), nil), 200, "orders&lt;b&gt;&#34;&amp;")
	for _, link := range []string{"/confirm", "/unsubscribe?SubscriptionArn=arn:aws", "/confirm?TopicArn=" + ordersARN + "&Token=" + token[:70]} {
		wantPage(t, e.do("POST", link, nil), 400, "This link does not work")
	}
	e.broker.fault = cluster.ErrNoLeader
	wantPage(t, e.do("POST", "/confirm?TopicArn="+ordersARN+"&Token="+token, nil), 503, "Please try again")
}
