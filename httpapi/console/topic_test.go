package console_test

import (
	"encoding/json"
	"fmt"
	"html"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

const (
	newsPath = "/topics/" + ownAccount + "/news"
	newsARN  = "arn:aws:sns:us-east-1:" + ownAccount + ":news"
	queuesAt = "arn:aws:sqs:us-east-1:" + ownAccount + ":"
)

// newNews returns a site with the topic "news" and a subscribed queue "sport" that filters on the attribute "kind".
func newNews(t *testing.T, options ...option) *site {
	s := newSite(t, options...)
	s.sns("CreateTopic", "Name", "news", "Tags.member.1.Key", "team", "Tags.member.1.Value", "desk")
	s.sqs("CreateQueue", map[string]any{"QueueName": "sport"})
	s.subscribeToNews("sqs", queuesAt+"sport", "FilterPolicy", `{"kind":["sport","<i>"]}`, "RawMessageDelivery", "true",
		"RedrivePolicy", `{"deadLetterTargetArn":"`+queuesAt+`lost"}`)
	return s
}

func (s *site) subscribeToNews(protocol, endpoint string, attributes ...string) {
	s.t.Helper()
	form := []string{"TopicArn", newsARN, "Protocol", protocol, "Endpoint", endpoint}
	for i, text := range attributes {
		form = append(form, fmt.Sprintf("Attributes.entry.%d.%s", i/2+1, []string{"key", "value"}[i%2]), text)
	}
	s.sns("Subscribe", form...)
}

func (s *site) wantPublished(want uint64) {
	s.t.Helper()
	if got := s.node.Topics()[0].Published; got != want {
		s.t.Fatalf("got %d published, want %d", got, want)
	}
}

func TestTopicPage(t *testing.T) {
	s := newNews(t)
	s.sns("Publish", "TopicArn", newsARN, "Message", "m")
	s.get(newsPath).want(200, `"kind": ["sport","<i>"]`, "sqs, raw", "../../queues/"+ownAccount+"/lost", "desk", `"filtered">1<`).lacks("<i>")
	s.poll(newsPath).want(200, `"published":"1"`, `"delivered":"0"`)
	s.get(newsPath + "?published=call+me&index=1").want(200).lacks("call me")
	for _, below := range []string{"", "/match", "/publish", "/deliveries"} {
		s.get(newsPath+"x"+below).want(404, "no such topic")
	}
}

func TestTopicsAndSubscriptionsComeInPages(t *testing.T) {
	s := newNews(t)
	for i := range 100 {
		s.sns("CreateTopic", "Name", fmt.Sprintf("a%02d", i))
		s.subscribeToNews("sqs", fmt.Sprintf("%sa%02d", queuesAt, i))
	}
	cursor := func(p *page, pattern string) string {
		return html.UnescapeString(regexp.MustCompile(pattern + `([^"]*)"`).FindStringSubmatch(p.HTML)[1])
	}
	for path, last := range map[string]string{"/topics": ">news</a>", newsPath: ">sport</a>"} {
		first := s.get(path).want(200, ">a99</a>").lacks(last)
		s.get(path+"?after="+cursor(first, `\?after=`)).want(200, last).lacks(">a99</a>", "Next page")
	}
	s.get("/topics?match=+NEW").want(200, "1 topic<", ">news</a>")
	first := s.post(newsPath+"/match", url.Values{"message": {"m"}}).want(200, "0 of 100 subscriptions on this page")
	s.post(newsPath+"/match", url.Values{"message": {"m"}, "after": {cursor(first, `name="after" value="`)}}).want(200, "0 of 1 ", ">sport</a>")
}

func TestDryRunPageNamesTheLine(t *testing.T) {
	s := newNews(t, readsOnly)
	form := url.Values{"message": {"</textarea><i>"}, "attributes": {"\r\n kind = <u> \r\n"}}
	s.post(newsPath+"/match", form).want(200, "0 of 1 subscription", `<mark>  "kind": ["sport","<i>"] <b>No match: the message has "<u>"`).lacks("<i>", "<u>")
	form.Set("attributes", "kind=sport")
	s.post(newsPath+"/match", form).want(200, "1 of 1 subscription", "disabled>Publish").lacks("<mark>")
	s.post(newsPath+"/publish", form).want(403, "read-only")
	s.wantPublished(0)
}

func TestDryRunKnowsWhatQueuesWouldDo(t *testing.T) {
	s := newNews(t)
	for name, effect := range map[string]string{"open": "Allow", "shut": "Deny"} {
		policy := `{"Statement":[{"Effect":"` + effect + `","Principal":"*","Action":"sqs:SendMessage","Resource":"*"}]}`
		s.sqs("CreateQueue", map[string]any{"QueueName": name, "Attributes": map[string]string{"Policy": policy}})
		s.subscribeToNews("sqs", queuesAt+name)
	}
	s.subscribeToNews("sqs", queuesAt+"gone")
	const message = `{"message":"no queue takes \u0001 raw","attributes":[{"name":"kind","value":"sport"}]}`
	dryRun := s.do("POST", s.admin+newsPath+"/match", message, "Content-Type", "application/json")
	dryRun.want(200, "queue does not exist", "denied by the queue's policy", "raw delivery allows", `open","outcome":"delivered"`)
	s.do("POST", s.admin+newsPath+"/messages", message, "Content-Type", "application/json").want(200)
	var matches admin.Matches
	s.must(json.Unmarshal([]byte(dryRun.HTML), &matches))
	for _, m := range matches.Subscriptions {
		q, _ := s.node.Queue(sqs.QueueKey{Account: ownAccount, Name: strings.TrimPrefix(m.Endpoint, queuesAt)})
		if (q.Visible == 1) != (m.Outcome == "delivered") {
			t.Errorf("got %d messages after the trial said %+v", q.Visible, m)
		}
	}
	s.do("POST", s.admin+newsPath+"x/match", message, "Content-Type", "application/json").want(404, "no such topic")
}

func TestPublishOne(t *testing.T) {
	s := newNews(t)
	form := url.Values{"key": {"k"}, "message": {"one\r\ntwo"}, "attributes": {"kind=sport\r\nb:Binary=AAE="}}
	first := s.post(newsPath+"/publish", form).want(200, `role="status">Published`).lacks("Raft index")
	s.post(newsPath+"/publish", form).want(200, first.URL.Query().Get("published"))
	s.wantPublished(1)
	got := fmt.Sprint(s.sqs("ReceiveMessage", map[string]any{"QueueUrl": "sport", "MessageAttributeNames": []string{"All"}}))
	if !strings.Contains(got, "Body:one\ntwo") || !strings.Contains(got, "BinaryValue:AAE=") {
		t.Errorf("got %q", got)
	}
}

func TestBadPublicationKeepsItsForm(t *testing.T) {
	s := newNews(t)
	for _, action := range []string{"/match", "/publish"} {
		for _, c := range []struct {
			field, value string
			status       int
			want         string
		}{
			{"attributes", "kind", 400, "expected NAME=VALUE"},
			{"attributes", "n:Number=x", 400, "'n'"},
			{"attributes", "b:Binary=!", 400, "base64"},
			{"structure", "json", 400, "Message Structure"},
			{"deduplication", "d", 409, "MessageDeduplicationId"},
		} {
			s.post(newsPath+action, url.Values{"key": {"k"}, "message": {"typed"}, c.field: {c.value}}).want(c.status, c.want, "typed</textarea>")
		}
	}
	s.wantPublished(0)
}

func TestTopicPagesGoByRights(t *testing.T) {
	s, form := newNews(t), url.Values{"key": {"k"}, "message": {"m"}}
	s.signInAs(ownAccount, "holdfast:*")
	s.get(newsPath).want(200, "<button disabled>Publish", "sns:Publish")
	s.post(newsPath+"/publish", form).want(403)
	s.signInAs("222222222222", "*")
	s.get("/topics").want(200).lacks("news")
	s.get(newsPath).want(403)
	s.post(newsPath+"/match", form).want(403)
	s.wantPublished(0)
}

func TestPasswordOfAnEndpointNeverShows(t *testing.T) {
	s := newNews(t)
	endpoint := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusServiceUnavailable)
		io.WriteString(w, "<i>down")
	}))
	defer endpoint.Close()
	key := sns.SubscriptionKey{Topic: sns.TopicKey{Account: ownAccount, Name: "news"}, ID: sns.SubscriptionID{1}}
	s.apply(sns.Subscribe{
		Topic: key.Topic, Subscription: key.ID, Owner: ownAccount, Protocol: sns.HTTP,
		Endpoint: strings.Replace(endpoint.URL, "//", "//ann:hunter2@", 1),
	})
	s.await("an answer", func() bool { d, _ := s.node.Deliveries(key); return d.LastFailure.Status != 0 })
	s.apply(sns.PauseSubscription{Subscription: key, Paused: true}) // pause the subscription so that it does not exhaust its retries
	for _, p := range []*page{
		s.get(newsPath).want(200, "503 <i>down", "Pending deliveries", "topic resume "+newsARN+":"+key.ID.String()+" --admin "+s.admin),
		s.get(newsPath + "/deliveries"),
		s.get(newsPath + "/subscriptions/" + key.ID.String() + "/edit"),
		s.post(newsPath+"/match", url.Values{"message": {"m"}}).want(200, "not confirmed"),
		s.do("GET", s.admin+newsPath+"/subscriptions?limit=1", "").want(200, `"next":"http`),
		s.do("POST", s.admin+newsPath+"/match?limit=1", `{"message":"m"}`, "Content-Type", "application/json").want(200, `"next":"http`),
	} {
		p.want(200, "ann:****@").lacks("hunter2", `href="http://ann`)
	}
	s.get(newsPath).lacks("<i>")
}

func TestDeadLettersOfASubscriptionAreRedriven(t *testing.T) {
	s := newSite(t)
	s.sns("CreateTopic", "Name", "news")
	dead := s.newQueue("dead", nil)
	s.subscribeToNews("sqs", queuesAt+"orders", "RawMessageDelivery", "true", "RedrivePolicy", `{"deadLetterTargetArn":"`+dead.arn()+`"}`)
	s.sns("Publish", "TopicArn", newsARN, "Message", "early")
	orders := s.newQueue("orders", nil)
	dead.holds("early")

	s.get(dead.path).want(200, ">Start DLQ redrive</a>")
	s.skip(time.Minute) // long enough for the findings to be recomputed
	form := s.click(s.click(s.get("/"), "Start DLQ redrive").lacks("source queue"), "Redrive subscription…").want(200, "not started")
	s.confirm(form, "rate", "10001").want(400, `value="10001"`)
	s.confirm(form).want(200)
	s.await("the redrive", func() bool { return strings.Contains(s.do("GET", form.URL.String(), "").HTML, "completed") })
	orders.holds("early")
	dead.holds()

	s.serve(s.newPort(readsOnly))
	s.confirm(form).want(403, "read-only")
}
