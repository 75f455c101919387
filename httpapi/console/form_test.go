package console_test

import (
	"html"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi"
	"holdfast.internal/httpapi/admin"
	"holdfast.internal/httpapi/console"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

var (
	formInput    = regexp.MustCompile(`<input [^>]*name="([\w.]+)"[^>]* value="([^"]*)"[^>]*>`)
	formTextarea = regexp.MustCompile(`(?s)<textarea [^>]*name="(\w+)"[^>]*>\n(.*?)</textarea>`)
	formSelect   = regexp.MustCompile(`<select [^>]*name="(\w+)".*<option value="([^"]*)" selected`)
)

// submit submits the form on p as a browser would. typed holds alternating field names and values to fill in.
func (s *site) submit(p *page, typed ...string) *page {
	form := url.Values{}
	for _, control := range []*regexp.Regexp{formInput, formTextarea, formSelect} {
		for _, found := range control.FindAllStringSubmatch(p.content(), -1) {
			if !strings.Contains(found[0], `type="checkbox"`) || strings.Contains(found[0], " checked") {
				form.Set(found[1], strings.ReplaceAll(html.UnescapeString(found[2]), "\n", "\r\n"))
			}
		}
	}
	for pair := range slices.Chunk(typed, 2) {
		form.Set(pair[0], pair[1])
	}
	return s.do("POST", s.admin+p.URL.RequestURI(), form.Encode(), "Content-Type", formType)
}

// state sends a GET request to the admin API and expects status 200.
func (s *site) state(path string) *page {
	s.t.Helper()
	return s.do("GET", s.admin+path, "").want(200)
}

func TestCreateQueueForm(t *testing.T) {
	s := newSite(t)
	dead := s.queue("dead.fifo", "FifoQueue", "true")
	s.skip(time.Second)
	form := s.click(s.get("/queues"), "Create queue").want(200, `<option value="dead.fifo">`)
	s.skip(time.Second)
	s.submit(form, "Name", "orders", "Type", "fifo").want(400, "must end in .fifo")
	s.submit(form, "Name", "orders.fifo").want(400, "requires the type FIFO")
	s.submit(form, "Name", "orders", "Account", "12").want(400, "12 digits")
	s.submit(form, "Name", "dead.fifo", "Type", "fifo").want(409, "already exists")
	s.submit(form, "Name", `"><i>`, "Policy", "</textarea><i>").want(400, `value="&#34;&gt;&lt;i&gt;"`, "&lt;/textarea&gt;&lt;i&gt;<").lacks("<i>")

	rejected := s.submit(form, "Name", " orders.fifo ", "Type", "fifo", "ContentBasedDeduplication", "true", "VisibilityTimeout", "99999",
		"DeadLetterQueue", "dead.fifo").want(400, "VisibilityTimeout.", "Nothing was changed")
	for range 2 { // simulates a double click
		s.submit(rejected, "VisibilityTimeout", "60").want(200, "Queue created", "<title>orders.fifo")
	}
	s.state("/queues/"+ownAccount+"/orders.fifo").want(200, `"VisibilityTimeout":"60"`, `"ContentBasedDeduplication":"true"`, dead.arn, `maxReceiveCount\":5`)

	s.submit(form, "Name", "plain", "Account", "222222222222", "ContentBasedDeduplication", "true").want(200, "queues/222222222222/plain")
	s.state("/queues/222222222222/plain").lacks("ContentBased")
}

func TestFormDefaultsAreTheAPIs(t *testing.T) {
	s := newSite(t)
	form := s.get("/queues/create")
	edit := s.get(s.queue("q.fifo", "FifoQueue", "true").page + "/edit")
	for _, found := range regexp.MustCompile(`name="original.(\w+)" value="([^"]+)"`).FindAllStringSubmatch(edit.HTML, -1) {
		if found[2] != "false" {
			form.want(200, found[0])
		}
	}
}

func TestEditQueueSendsOnlyChanges(t *testing.T) {
	s := newSite(t)
	q := s.queue("dead").source("orders")
	const policy = `{"Statement":[{"Effect":"Allow","Principal":"*","Action":"sqs:SendMessage","Resource":"*","Sid":"SID"}]}`
	q.call("SetQueueAttributes", "Attributes", fieldsOf("Policy", policy, "KmsMasterKeyId", "key"))
	form := s.click(s.get(q.page), "Edit").want(200, `value="dead"`).lacks("FIFO")
	s.submit(form).want(200, "nothing was saved")

	q.call("SetQueueAttributes", "Attributes", fieldsOf("DelaySeconds", "7", "Policy", strings.Replace(policy, "SID", "concurrent", 1)))
	s.submit(form, "VisibilityTimeout", "5", "MaxReceiveCount", "3", "KmsMasterKeyId", "").want(200, "Queue updated")
	s.state(q.page).want(200, `"VisibilityTimeout":"5"`, `"DelaySeconds":"7"`, "concurrent", `maxReceiveCount\":3`).lacks("KmsMasterKeyId")
	s.submit(s.get(q.page+"/edit"), "DeadLetterQueue", "", "Policy", " ").want(200)
	s.state(q.page).lacks("Policy")

	s.apply(sqs.DeleteQueue{Queue: sqs.QueueKey{Account: ownAccount, Name: q.name}})
	s.skip(2 * time.Minute)
	s.queue("orders")
	s.submit(s.submit(form, "DelaySeconds", "9").want(409, "recreated")).want(409, "recreated")
}

func TestTopicForms(t *testing.T) {
	s := newSite(t)
	const path = "/topics/" + ownAccount + "/events.fifo"
	s.submit(s.click(s.get("/topics"), "Create topic"), "Name", "events.fifo", "Type", "fifo", "DisplayName", "<i>", "FifoThroughputScope", "MessageGroup").
		want(200, "Topic created", "<title>events.fifo")
	form := s.click(s.get(path), "Edit").want(200, `value="&lt;i&gt;"`, `"MessageGroup" selected`)
	rejected := s.submit(form, "DisplayName", "Events", "Policy", "{", "SignatureVersion", "2").
		want(400, "Already saved: DisplayName.", `name="original.DisplayName" value="Events"`, "\n{</textarea>").lacks("Nothing was changed")
	s.submit(rejected, "Policy", `{"Statement":[{"Sid":"mine","Effect":"Allow","Principal":"*","Action":"sns:Publish","Resource":"*"}]}`).want(200)
	s.state(path).want(200, `"DisplayName":"Events"`, `"SignatureVersion":"2"`, "mine")
	s.submit(s.get(path+"/edit"), "Policy", "").want(200)
	s.state(path).lacks("mine")
}

func TestSubscribedQueueReceivesMessages(t *testing.T) {
	for _, setting := range []raftfsm.SetSetting{{Name: "access", Value: "open"}, {Name: "access", Value: "enforce"}, {Name: "queue-policies", Value: "enforce"}} {
		t.Run(setting.Name+" "+setting.Value, func(t *testing.T) {
			s := newSite(t)
			orders, dead := s.newQueue("orders", nil), s.newQueue("dead", nil)
			s.sns("CreateTopic", "Name", "news")
			s.apply(setting)
			form := s.click(s.get(newsPath), "Create subscription")
			s.submit(form, "Endpoint", "typo").want(400, "queue typo: ", "does not exist", "Nothing was changed")
			s.submit(form, "Endpoint", "orders", "RawMessageDelivery", "true", "DeadLetterQueue", dead.arn()).want(200, "Subscription created")
			s.post(newsPath+"/publish", url.Values{"message": {"hello"}}).want(200)
			orders.holds("hello")
			for _, q := range []siteQueue{orders, dead} {
				// A queue gets a policy only if policies are enforced; otherwise the policy would needlessly lock out
				// other topics.
				if got, want := strings.Contains(s.state(q.path).HTML, newsARN), setting.Value == "enforce"; got != want {
					t.Errorf("the policy of %s names the topic: got %v, want %v", q.key.Name, got, want)
				}
			}
		})
	}
}

func TestSubscriptionFormExplainsMistakes(t *testing.T) {
	s := newNews(t)
	form := s.get(newsPath + "/subscribe").want(200).lacks("SMS")
	for _, endpoint := range []string{"http://127.0.0.1:8080/hook", "ann@example.com", "arn:aws:lambda:us-east-1:" + ownAccount + ":function:f"} {
		s.submit(form, "Endpoint", endpoint).want(400, "choose the matching protocol")
	}
	for _, form := range []*page{form, s.followLast(s.get(newsPath), "/edit")} {
		s.submit(form, "Endpoint", "sport", "FilterPolicy", `{"kind":"sport"}`, "FilterPolicyScope", "MessageBody").
			want(400, "must be an object or an array").lacks("[Source")
	}
}

func TestEditSubscription(t *testing.T) {
	s := newNews(t)
	open := func() *page { return s.followLast(s.get(newsPath), "/edit") }
	form := open().want(200, `value="lost"`, `value="true" checked`).lacks("<i>")
	s.submit(form).want(200, "nothing was saved")
	s.submit(form, "FilterPolicy", `{"a":{"b":["c"]}}`).want(400, "nested", `{"a":{"b":["c"]}}</textarea>`)
	s.submit(form, "FilterPolicy", `{"a":{"b":["c"]}}`, "FilterPolicyScope", "MessageBody", "RawMessageDelivery", "", "DeadLetterQueue", "").want(200, " updated.")
	s.state(newsPath+"/subscriptions").want(200, `"filter_scope":"MessageBody"`).lacks(`"raw"`, "lost")
	s.submit(open(), "FilterPolicy", `{"a":["c"]}`, "FilterPolicyScope", "MessageAttributes").want(200, " updated.")
	s.submit(open(), "FilterPolicy", "").want(200, " updated.")
	s.state(newsPath + "/subscriptions").lacks("filter_policy")

	s.submit(s.get(newsPath+"/subscribe"), "Protocol", "email", "Endpoint", "ann@example.com").want(200, "after the endpoint confirms")
	s.get(newsPath + "/subscriptions/00000000-0000-4000-8000-000000000000/edit").want(404)
}

func TestFormsRespectModeOriginAndPermissions(t *testing.T) {
	s := newNews(t)
	subscription := strings.TrimPrefix(s.followLast(s.get(newsPath), "/edit").URL.Path, "/console")
	paths := []string{"/queues/create", "/topics/create", "/queues/" + ownAccount + "/sport/edit", newsPath + "/edit", newsPath + "/subscribe", subscription}
	typed := []string{"Name", "new", "DelaySeconds", "1", "DisplayName", "new", "Endpoint", "sport", "FilterPolicy", "", "AllowTopic", ""}
	var forms []*page
	for _, path := range paths {
		forms = append(forms, s.get(path).want(200).lacks(" disabled>"))
		s.post(path, url.Values{"Name": {"new"}}, "Origin", "http://evil.example").want(403)
	}
	denied := func(why string) {
		t.Helper()
		for _, form := range forms {
			s.submit(form, typed...).want(403, why)
		}
	}
	s.serve(s.newPort(readsOnly))
	for _, path := range paths {
		s.get(path).want(200, " disabled>", "--console read")
	}
	denied("--console read")

	s.signInAs(ownAccount, "holdfast:Read", "sqs:*", "sns:*")
	s.get("/queues").want(200, "<button disabled>Create queue", "holdfast:Admin")
	denied("holdfast:Admin")

	s.apply(raftfsm.SetSetting{Name: "access", Value: "enforce"})
	s.submit(s.get("/queues/create").lacks(`name="Account"`), "Name", "allowed").want(200)
	s.signInAs(ownAccount, "holdfast:*")
	s.get(newsPath).want(200, "<button disabled>Edit", "<button disabled>Create subscription")
	denied("not authorized")
}

func TestSavedURLsOfEarlierReleasesLeadToTheResource(t *testing.T) {
	s := newSite(t)
	q := s.queue("q")
	s.sns("CreateTopic", "Name", "news")
	s.get(q.page+"/saved?what=unchanged").want(200, "Queue unchanged", "Send message")
	s.get(newsPath+"/saved?what=subscription-pending").want(200, "the endpoint confirms", "Publish message")
	s.get(q.page + "/saved?what=call-555").want(200).lacks(`id="done"`)
}

func TestFormSurvivesAnOutage(t *testing.T) {
	s := newSite(t, func(c *admin.Config, _ *console.Config) { c.API = unavailableAPI{} })
	s.submit(s.get("/queues/create"), "Name", "orders").want(503, `value="orders"`, "may still be applied").lacks("Nothing was changed")
}

type unavailableAPI struct{}

func (unavailableAPI) Call(*http.Request, httpapi.Principal) (*http.Response, error) {
	return nil, cluster.ErrOutcomeUnknown
}

func TestEditQueueKeepsTheOtherHalfOfTheRedrivePolicy(t *testing.T) {
	s := newSite(t)
	q, other := s.queue("dead").source("orders"), s.queue("other")
	form := s.get(q.page + "/edit")
	concurrent := fieldsOf("RedrivePolicy", `{"deadLetterTargetArn":"`+other.arn+`","maxReceiveCount":7}`)

	q.call("SetQueueAttributes", "Attributes", concurrent)
	s.submit(form, "MaxReceiveCount", "3").want(200, " updated.")
	s.state(q.page).want(200, other.arn, `maxReceiveCount\":3`)

	q.call("SetQueueAttributes", "Attributes", concurrent)
	s.submit(form, "DeadLetterQueue", s.queue("third").name).want(200, " updated.")
	s.state(q.page).want(200, queuesAt+"third", `maxReceiveCount\":7`)

	q.call("SetQueueAttributes", "Attributes", fieldsOf("RedrivePolicy", ""))
	s.submit(form, "MaxReceiveCount", "3").want(200, "nothing was saved")
	s.state(q.page).lacks("RedrivePolicy")
}

func TestFilterPolicyIsSavedWithItsScope(t *testing.T) {
	open := func(s *site) *page { return s.followLast(s.get(newsPath), "/edit") }
	t.Run("an invalid policy does not change the scope", func(t *testing.T) {
		s := newNews(t)
		rejected := s.submit(open(s), "FilterPolicy", `{"a":{"b":"c"}}`, "FilterPolicyScope", "MessageBody")
		s.state(newsPath+"/subscriptions").want(200, `"filter_scope":"MessageAttributes"`)
		rejected.want(400, "must be an object or an array", "Nothing was changed")
	})
	t.Run("a new policy does not inherit the scope of a removed one", func(t *testing.T) {
		s := newNews(t)
		s.submit(open(s), "FilterPolicyScope", "MessageBody").want(200, " updated.")
		s.submit(open(s), "FilterPolicy", "").want(200, " updated.")
		s.submit(open(s).want(200, `"MessageAttributes" selected`), "FilterPolicy", `{"kind":["sport"]}`).want(200, " updated.")
		s.state(newsPath+"/subscriptions").want(200, `"filter_scope":"MessageAttributes"`)
	})
}
