package console_test

import (
	"bufio"
	"fmt"
	"html"
	"regexp"
	"strings"
	"testing"
	"time"

	"holdfast.internal/raftfsm"
)

// testQueue is a queue on a test site, accessed as an SQS client would.
type testQueue struct {
	*site
	name, page, arn string
}

// queue creates a queue. The attributes are alternating names and values.
func (s *site) queue(name string, attributes ...any) *testQueue {
	s.t.Helper()
	s.sqs("CreateQueue", fieldsOf("QueueName", name, "Attributes", fieldsOf(attributes...)))
	return &testQueue{s, name, "/queues/" + ownAccount + "/" + name, "arn:aws:sqs:us-east-1:" + ownAccount + ":" + name}
}

// source creates a queue that has q as its dead-letter queue, with a maxReceiveCount of 1.
func (q *testQueue) source(name string) *testQueue {
	return q.queue(name, "RedrivePolicy", `{"maxReceiveCount":1,"deadLetterTargetArn":"`+q.arn+`"}`)
}

func fieldsOf(namesAndValues ...any) map[string]any {
	fields := map[string]any{}
	for i := 0; i < len(namesAndValues); i += 2 {
		fields[namesAndValues[i].(string)] = namesAndValues[i+1]
	}
	return fields
}

func (q *testQueue) call(action string, fields ...any) map[string]any {
	q.t.Helper()
	return q.sqs(action, fieldsOf(append(fields, "QueueUrl", q.api+"/"+ownAccount+"/"+q.name)...))
}

func (q *testQueue) send(body string, fields ...any) (id string) {
	q.t.Helper()
	return q.call("SendMessage", append(fields, "MessageBody", body)...)["MessageId"].(string)
}

// fail imitates a failing consumer: it receives the given number of times with a visibility timeout of zero.
func (q *testQueue) fail(times int) {
	for range times {
		q.call("ReceiveMessage", "VisibilityTimeout", 0)
	}
}

// click follows the first link with this text.
func (s *site) click(p *page, text string) *page {
	s.t.Helper()
	link := regexp.MustCompile(`href="([^"]*)"[^>]*>` + regexp.QuoteMeta(text) + `</a>`).FindStringSubmatch(p.content())
	if link == nil {
		s.t.Fatalf("want a link %q in:\n%s", text, p.content())
	}
	target, err := p.URL.Parse(html.UnescapeString(link[1]))
	s.must(err)
	return s.do("GET", target.String(), "")
}

func TestQueueList(t *testing.T) {
	s := newSite(t)
	s.get("/queues").want(200, "no queues yet")
	orders := s.queue("dead").source("orders")
	orders.send("x")
	orders.fail(2)
	for i := range 101 {
		s.queue(fmt.Sprintf("team07-fulfilment-events-%03d", i))
	}
	first := s.get("/queues?match=+TEAM07+").want(200, "101 queues", "events-099").lacks("events-100", "orders")
	if len(first.HTML) > 60_000 {
		t.Errorf("the page has %d bytes", len(first.HTML))
	}
	second := s.click(first, "Next page").want(200, "events-100").lacks("events-099", "Next page")
	s.click(second, "Name").want(200, "101 queues", "events-100", `aria-sort="descending"`).lacks("events-000")
	s.get("/queues?only=trouble").want(200, "1 queue<", ">dead-letter queue<", ">warning<")
	s.poll("/queues?match=orders").want(200, `"2L":"1"`, `"rows":["2"]`)
	s.get("/queues?sort=colour").want(400, "expected one of")
}

func TestQueuePageTellsOfPoisonAndLocks(t *testing.T) {
	s := newSite(t)
	s.queue("jobs").send("of another queue")
	q := s.queue("jobs.fifo", "FifoQueue", "true", "ContentBasedDeduplication", "true")
	q.send("stuck", "MessageGroupId", "<ann>&")
	q.send("behind", "MessageGroupId", "<ann>&")
	q.fail(3)
	q.send("unrelated", "MessageGroupId", "bob")
	s.skip(time.Hour)
	p := s.get(q.page).want(200, `"poison">1<`, `"locked">1<`, `"drain">not draining<`, `"oldest">1 h`, `"kind">poison<`, "no-dead-letter-queue", "<dd>4 d<")
	p.lacks("<ann>", ">jobs<")
	s.click(p, "&lt;ann&gt;&amp;").want(200, ">stuck<", ">behind<", "3 of 3 searched").lacks("unrelated")
	s.poll(q.page).want(200, `"poison":"1"`, `"tries 1":"3"`, `"rows":["1","2","3"]`).lacks("stuck")
	s.poll(q.page+"?text=stuck").want(200, `"rows":null`)
	s.get(q.page+"?after=x").want(200, "Messages cannot be listed", `"visible">3<`)
	s.get(q.page+"x").want(404, "no such queue")
}

func TestQueuePagePagesMessages(t *testing.T) {
	s := newSite(t)
	q := s.queue("orders")
	q.send(strings.Repeat("ä", 300))
	for i := 2; i <= 45; i++ {
		q.send(fmt.Sprintf("order %d.", i))
	}
	p := s.get(q.page).want(200, ">"+strings.Repeat("ä", 200)+"…<", "600 B", "order 20.").lacks("order 21.")
	s.click(p, "Next page").want(200, "order 21.", "order 40.").lacks("order 20.")
	s.click(p, "Newest messages").want(200, "order 26.", "order 45.").lacks("Next page")
	found := s.get(q.page+"?text=order").want(200, "21 of 45 searched").lacks("data-continue")
	s.click(found, "Continue search").want(200, "41 of 45 searched")
}

func TestQueuePageFollowsMoveTasks(t *testing.T) {
	s := newSite(t)
	dead := s.queue("dead")
	orders := dead.source("orders")
	orders.send("x")
	orders.fail(2)
	s.sqs("StartMessageMoveTask", fieldsOf("SourceArn", dead.arn))
	s.await("the end of the task", func() bool { return strings.Contains(s.poll(dead.page).HTML, "completed") })
	s.click(s.get(orders.page), "dead").want(200, ">1</span> of 1", "source queues", "The queue is empty")
}

func TestQueuePageNamesItsTopics(t *testing.T) {
	s := newSite(t)
	orders, dead := s.queue("orders"), s.queue("dead")
	s.sns("CreateTopic", "Name", "events")
	s.sns("Subscribe", "TopicArn", "arn:aws:sns:us-east-1:"+ownAccount+":events", "Protocol", "sqs", "Endpoint", orders.arn,
		"Attributes.entry.1.key", "RedrivePolicy", "Attributes.entry.1.value", `{"deadLetterTargetArn":"`+dead.arn+`"}`)
	s.get(orders.page).want(200, ">events</a></dd>")
	s.get(dead.page).want(200, ">events</a> (as dead-letter queue)")
}

func TestPolicyInWords(t *testing.T) {
	s := newSite(t)
	q := s.queue("orders", "Policy", `{"Statement":{"Effect":"Deny","Principal":"*","NotAction":"sqs:GetQueueUrl","Resource":"*",
		"Condition":{"StringNotEqualsIfExists":{"aws:SourceAccount":["ann","bob"]}}}}`)
	text := strings.Join(strings.Fields(regexp.MustCompile("<[^>]*>").ReplaceAllString(s.get(q.page).content(), "")), " ")
	if want := "Denies everyone the actions other than sqs:GetQueueUrl on *, if aws:SourceAccount StringNotEqualsIfExists ann, bob."; !strings.Contains(text, want) {
		t.Errorf("want %q in %s", want, text)
	}
}

func TestTailStreams(t *testing.T) {
	s := newSite(t)
	q := s.queue("orders")
	s.get(q.page+"/tail").want(200, "orders/tail/events")
	s.get(q.page + "x/tail").want(404)
	stream, err := s.browser.Get(s.admin + "/console" + q.page + "/tail/events")
	s.must(err)
	defer stream.Body.Close()
	id := q.send("x")
	if line, err := bufio.NewReader(stream.Body).ReadString('\n'); !strings.Contains(line, id) {
		t.Errorf("got %q, %v", line, err)
	}
}

func TestStoppedRedriveShowsWhatRemains(t *testing.T) {
	s := newSite(t)
	dead := s.newQueue("dead", nil)
	orders := dead.newSource("orders")
	gone := dead.newSource("gone")
	orders.fail("a", "b")
	gone.fail("c")
	orders.fail("d", "e")
	gone.call("DeleteQueue", map[string]any{})
	s.confirm(s.get(dead.path + "/redrive")).want(200)
	s.await("the end of the task", func() bool { return strings.Contains(s.poll(dead.path).HTML, "failed") })
	dead.holds("c", "d", "e")
	if p := s.get(dead.path).want(200, ">2</span> of 5"); !regexp.MustCompile(`"remaining [^"]*">3<`).MatchString(p.HTML) {
		t.Errorf("want 3 remaining in:\n%s", p.content())
	}
}

func TestEffectiveValuesAreShown(t *testing.T) {
	s := newSite(t)
	s.get(s.queue("default").page).want(200, `<dd>true <span class="muted">(effective value: false`)
	s.get(s.queue("kms", "KmsMasterKeyId", "key").page).want(200, `<dd>key <span class="muted">(no effect`).lacks("effective value")
	s.sns("CreateTopic", "Name", "news", "Attributes.entry.1.key", "KmsMasterKeyId", "Attributes.entry.1.value", "key")
	s.get(newsPath).want(200, `<dd>key <span class="muted">(no effect`)
	s.get("/cluster").lacks("effective value")
	s.apply(raftfsm.SetSetting{Name: "access", Value: "enforce"})
	s.get("/cluster").want(200, `<code>open</code> <span class="muted">(effective value: enforce`)
}
