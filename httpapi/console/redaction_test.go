package console_test

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

const (
	secretMessage = "card-4111"
	ledgerARN     = "arn:aws:sns:us-east-1:" + ownAccount + ":ledger.fifo"
	ledgerPath    = "/topics/" + ownAccount + "/ledger.fifo"
)

// newSecretive returns a site and the IDs of its subscriptions. The site has a webhook that rejects secretMessage and
// echoes it, a paused subscription, a missing dead-letter queue and a replay.
func newSecretive(t *testing.T) (s *site, ids []string) {
	s = newNews(t)
	hook := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		var confirmation struct{ Type, Token string }
		if json.Unmarshal(body, &confirmation); confirmation.Type == "SubscriptionConfirmation" {
			s.sns("ConfirmSubscription", "TopicArn", newsARN, "Token", confirmation.Token)
			return
		}
		http.Error(w, "cannot process "+string(body), http.StatusInternalServerError)
	}))
	t.Cleanup(hook.Close)
	s.subscribeToNews("http", hook.URL, "RawMessageDelivery", "true")
	s.await("the confirmation", func() bool { return s.node.Topics()[0].Confirmed == 2 })
	s.sns("Publish", "TopicArn", newsARN, "Message", secretMessage)
	s.await("the failure", func() bool { return strings.Contains(s.route("GET /jobs").HTML, secretMessage) })

	s.sns("CreateTopic", "Name", "ledger.fifo", "Attributes.entry.1.key", "FifoTopic", "Attributes.entry.1.value", "true",
		"Attributes.entry.2.key", "ContentBasedDeduplication", "Attributes.entry.2.value", "true",
		"Attributes.entry.3.key", "ArchivePolicy", "Attributes.entry.3.value", `{"MessageRetentionPeriod":1}`)
	s.sns("Publish", "TopicArn", ledgerARN, "Message", secretMessage, "MessageGroupId", "g")
	s.sns("Subscribe", "TopicArn", ledgerARN, "Protocol", "sqs", "Endpoint", queuesAt+"sport", "Attributes.entry.1.key", "ReplayPolicy",
		"Attributes.entry.1.value", `{"PointType":"Timestamp","StartingPoint":"`+time.UnixMilli(int64(s.node.Now())).UTC().Format(time.RFC3339Nano)+`"}`)

	for _, topic := range s.node.Topics() {
		_, page, _ := s.node.Topic(topic.Topic, sns.SubscriptionPlace{}, 10)
		for _, sub := range page.Subscriptions {
			if ids = append(ids, sub.Subscription.String()); sub.Protocol == sns.HTTP {
				s.apply(sns.PauseSubscription{Subscription: sns.SubscriptionKey{Topic: sub.Topic, ID: sub.Subscription}, Paused: true})
			}
		}
	}
	return s, ids
}

// route calls "METHOD /path [body]" on the admin port.
func (s *site) route(line string, headers ...string) *page {
	s.t.Helper()
	method, rest, _ := strings.Cut(line, " ")
	path, body, _ := strings.Cut(rest, " ")
	return s.do(method, s.admin+path, body, append(headers, "Content-Type", "application/json")...)
}

var readToken = []string{"Authorization", "Bearer hft_read"}

func TestReadTokenSeesNoContentAndNoSubscriptionID(t *testing.T) {
	s, ids := newSecretive(t)
	revealing := []string{
		"GET /jobs?limit=1", "GET /trouble?fresh=true", "GET /topics", "GET " + ledgerPath, "GET " + ledgerPath + "/subscriptions",
		"GET " + newsPath + "/subscriptions?limit=1", "POST " + newsPath + `/match?limit=1 {"message":"m"}`, "GET /queues/" + ownAccount + "/lost/topics",
		"GET /console" + newsPath, "GET /console/findings",
	}
	anyID := regexp.MustCompile(strings.Join(ids, "|"))
	for _, line := range revealing {
		if p := s.route(line).want(200); !anyID.MatchString(p.HTML) {
			t.Errorf("%s shows the operator no ID: %s", line, p.content())
		}
	}
	guess := "POST " + ledgerPath + `/match {"message":"` + secretMessage + `","group_id":"g"}`
	s.route(guess).want(200, "deduplication")

	s.addReadToken()
	s.serve(s.newPort(asksEverybody))
	s.get(s.signInLink()).want(200, "Sign out")
	secrets := append(ids, secretMessage)
	for _, line := range revealing {
		s.route(line, readToken...).want(200, "alias-").lacks(secrets...)
	}
	for _, path := range []string{
		"/status", "/cluster", "/metrics", "/tasks", "/queues", "/queues/" + ownAccount + "/sport", "/queues/" + ownAccount + "/sport/metadata",
		"/console/", "/console/topics", "/console" + newsPath + "/deliveries", "/console" + ledgerPath, "/console/queues/" + ownAccount + "/sport",
	} {
		s.route("GET "+path, readToken...).want(200).lacks(secrets...)
	}
	s.route(guess, readToken...).want(200).lacks("deduplication")
}

func TestAliasWorksOnlyOnTheAdminPort(t *testing.T) {
	s, _ := newSecretive(t)
	var plain, aliased admin.TopicSubscriptions
	first := "GET " + newsPath + "/subscriptions?limit=1"
	s.must(json.Unmarshal([]byte(s.route(first).HTML), &plain))
	s.addReadToken()
	operator := s.admin
	s.serve(s.newPort(asksEverybody))
	s.must(json.Unmarshal([]byte(s.route(first, readToken...).HTML), &aliased))
	arn, alias := plain.Subscriptions[0].ARN, aliased.Subscriptions[0].ARN

	s.route(first+"&after="+url.QueryEscape(aliased.Next), readToken...).want(200, `"protocol":"sqs"`)
	s.route("GET /jobs?arn="+alias, readToken...).want(200, alias, `"status":500`)
	s.route("GET /jobs?after="+alias+"/0", readToken...).want(200, alias)
	s.route("GET /subscriptions/"+alias+"/redrive", readToken...).want(200)
	// If callers could choose an arbitrary pagination cursor, they could discover IDs by bisection.
	s.route(first+"&after="+url.QueryEscape(plain.Next), readToken...).want(400, "invalid after")
	s.route("GET /jobs?after="+arn+"/0", readToken...).want(400, "invalid after")
	for _, guess := range []string{"http://127.0.0.1:0", "http://127.0.0.1:a"} { // these sort before and after any port or password
		s.route(first+"&after="+url.QueryEscape("http alias-"+sns.SubscriptionID{}.String()+" "+guess), readToken...).want(200, alias)
	}

	s.admin = operator
	s.route("POST /subscriptions/" + alias + "/pause").want(200)
	for _, guess := range []string{alias, strings.Replace(alias, "alias-", "", 1)} {
		s.do("GET", s.api+"/?Action=Unsubscribe&SubscriptionArn="+guess, "")
	}
	s.route(first).want(200, arn)
	s.do("GET", s.api+"/?Action=Unsubscribe&SubscriptionArn="+arn, "").want(200)
	s.route(first).want(200).lacks(arn)
}

func TestUserSeesWhatTheAPIWouldShowIt(t *testing.T) {
	s, ids := newSecretive(t)
	s.apply(raftfsm.SetSetting{Name: "access", Value: "enforce"})
	hook := ids[1]
	s.signInAs(ownAccount, "holdfast:*")
	s.get(newsPath).want(200, "alias-", "require the sns:Subscribe permission").lacks(hook, secretMessage)
	s.signInAs(ownAccount, "holdfast:Read", "sns:ListSubscriptionsByTopic")
	s.get(newsPath).want(200, hook).lacks(secretMessage)
	s.signInAs(ownAccount, "holdfast:Read", "sns:Subscribe")
	s.get(newsPath).want(200, secretMessage).lacks(hook)
}
