package console_test

import (
	"context"
	"fmt"
	"html"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi/admin"
	"holdfast.internal/httpapi/audit"
	"holdfast.internal/httpapi/console"
	"holdfast.internal/httpapi/wire"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

type siteQueue struct {
	s    *site
	key  sqs.QueueKey
	path string
}

func (s *site) newQueue(name string, attributes map[string]string) siteQueue {
	s.sqs("CreateQueue", map[string]any{"QueueName": name, "Attributes": attributes})
	return siteQueue{s, sqs.QueueKey{Account: ownAccount, Name: name}, "/queues/" + ownAccount + "/" + name}
}

func (q siteQueue) arn() string { return "arn:aws:sqs:us-east-1:" + ownAccount + ":" + q.key.Name }

// newSource creates a queue that has q as its dead-letter queue.
func (q siteQueue) newSource(name string) siteQueue {
	return q.s.newQueue(name, map[string]string{"RedrivePolicy": `{"maxReceiveCount":1,"deadLetterTargetArn":"` + q.arn() + `"}`})
}

func (q siteQueue) call(action string, input map[string]any) map[string]any {
	input["QueueUrl"] = q.s.api + "/" + ownAccount + "/" + q.key.Name
	return q.s.sqs(action, input)
}

func (q siteQueue) send(body string) string {
	return q.call("SendMessage", map[string]any{"MessageBody": body})["MessageId"].(string)
}

func (q siteQueue) receive(seconds int) {
	q.call("ReceiveMessage", map[string]any{"VisibilityTimeout": seconds})
}

// fail sends each body and receives it until it moves to the dead-letter queue.
func (q siteQueue) fail(bodies ...string) {
	for _, body := range bodies {
		q.send(body)
		q.s.await("a dead letter", func() bool { q.receive(0); return len(q.peek()) == 0 })
	}
}

func (q siteQueue) peek() []cluster.PeekedMessage {
	found, err := q.s.node.Peek(q.s.t.Context(), q.key, sqs.AnyState, 0, 100)
	q.s.must(err)
	return found.Messages
}

func (q siteQueue) content(m cluster.PeekedMessage) (c sqs.Content, id string) {
	c, err := sqs.ParseContent(m.Content)
	q.s.must(err)
	return c, string(wire.AppendUUID(nil, c.IDNow(m.Redriven)))
}

func (q siteQueue) holds(want ...string) {
	q.s.t.Helper()
	var got []string
	for _, m := range q.peek() {
		c, _ := q.content(m)
		got = append(got, string(c.Body))
	}
	if !slices.Equal(got, want) {
		q.s.t.Fatalf("%s holds %q, want %q", q.key.Name, got, want)
	}
}

// ticked returns the query string that selects all messages in q, newest first.
func (q siteQueue) ticked() string {
	query := url.Values{}
	for _, m := range slices.Backward(q.peek()) {
		_, id := q.content(m)
		query.Add("message", fmt.Sprint(m.Sequence, ":", id))
	}
	return "?" + query.Encode()
}

var filledInput = regexp.MustCompile(`<input [^>]*name="(\w+)" value="([^"]*)"`)

// confirm submits the form on p. typed holds alternating field names and values to fill in.
func (s *site) confirm(p *page, typed ...string) *page {
	form := url.Values{}
	for _, input := range filledInput.FindAllStringSubmatch(p.content(), -1) {
		form.Add(input[1], html.UnescapeString(input[2]))
	}
	for pair := range slices.Chunk(typed, 2) {
		form.Set(pair[0], pair[1])
	}
	return s.do("POST", s.admin+p.URL.RequestURI(), form.Encode(), "Content-Type", formType)
}

// confirmTwice simulates a double click whose two requests reach different admin ports.
func (s *site) confirmTwice(p *page, typed ...string) *page {
	s.t.Helper()
	first := s.confirm(p, typed...).want(200, `role="status"`, "View queue").lacks("Raft index")
	s.serve(s.newPort())
	return s.confirm(p, typed...).want(200).sameQuery(first)
}

func (p *page) sameQuery(other *page) *page {
	p.t.Helper()
	if p.URL.RawQuery != other.URL.RawQuery {
		p.t.Fatalf("got %s, want the outcome of %s", p.URL, other.URL)
	}
	return p
}

func TestPurgeAndDeleteWantTheName(t *testing.T) {
	s := newSite(t)
	q := s.newQueue("dead", nil)
	q.newSource("orders").fail("a", "b")
	q.receive(600)
	s.sns("CreateTopic", "Name", "events")
	s.sns("Subscribe", "TopicArn", "arn:aws:sns:us-east-1:"+ownAccount+":events", "Protocol", "sqs", "Endpoint", q.arn())
	form := s.get(q.path+"/purge").want(200, "Purge 2 messages", "cannot be undone", "/orders</a> uses it as a dead-letter queue", "/events</a>")
	form = s.confirm(form, "name", "Dead").want(400, "does not match the queue name")
	q.holds("a", "b")
	s.confirmTwice(form, "name", " dead ").want(200, "Purged dead")
	q.holds()

	s.confirmTwice(s.get(q.path+"/delete"), "name", "dead").want(200, "Deleted the queue dead")
	s.get(q.path + "/delete").want(404)
}

func TestQueueMadeAnewIsLeftAlone(t *testing.T) {
	s := newSite(t)
	q := s.newQueue("dead", nil)
	source := q.newSource("orders")
	source.fail("old")
	var forms []*page
	for _, below := range []string{"/purge", "/delete", "/send", "/redrive", "/move" + q.ticked(), "/discard" + q.ticked()} {
		forms = append(forms, s.get(q.path+below).want(200))
	}
	s.apply(sqs.DeleteQueue{Queue: q.key})
	s.skip(2 * time.Minute)
	s.newQueue("dead", nil)
	source.fail("new")
	for _, form := range forms {
		s.confirm(form, "name", "dead", "body", "b").want(409, "recreated")
	}
	s.confirm(forms[0], "name", "mistyped").want(409, "recreated")
	s.post(q.path+"/purge", url.Values{"name": {"dead"}}).want(400, "incarnation")
	q.holds("new")
}

func TestMoveAllLeavesWhatCameLater(t *testing.T) {
	s := newSite(t)
	q := s.newQueue("dead", nil)
	orders, bills := q.newSource("orders"), q.newSource("bills")
	q.send("stray")
	bills.fail("trial")
	orders.fail("a", "b", "c")
	ended := func() bool {
		o, err := s.node.Do(t.Context(), sqs.ListMessageMoveTasks{Source: q.key, Limit: 1})
		return err == nil && o.Result.(sqs.ListMessageMoveTasksResult).Tasks[0].Status != sqs.TaskRunning
	}
	form := s.get(q.path+"/redrive").want(200, "Redrive 4 messages<", ">bills<", `"num">3<`, `name="rate" value="50"`, "1 message without a source queue")
	s.confirm(form, "limit", "0").want(400, "limit")
	s.confirmTwice(form, "one", "true")
	s.await("the trial", ended)
	bills.holds("trial")

	form = s.get(q.path + "/redrive")
	orders.fail("late")
	s.confirmTwice(form).want(200, "up to 3 messages")
	s.await("the move", ended)
	orders.holds("a", "b", "c")
	q.holds("stray", "late")
}

func TestTickedMessages(t *testing.T) {
	s := newSite(t)
	q := s.newQueue("dead", nil)
	orders := q.newSource("orders")
	orders.fail("busy", "<b>a", "b")
	q.receive(600)
	q.send("stray")
	all := q.ticked()
	s.get(q.path+"/move").want(400, "select between 1 and 100")
	form := s.get(q.path+"/move"+all).want(200, "Redrive 2<", "<b>a", "in flight", "no source queue").lacks("<b>a")
	s.confirmTwice(form).want(200, "Redrove 2 messages")
	orders.holds("<b>a", "b")
	s.confirmTwice(s.get(q.path+"/discard"+all).want(200, "Delete 1<", "no longer in the queue"))
	q.holds("busy")
}

func TestMovedMessageCanBeFollowed(t *testing.T) {
	s := newSite(t)
	q := s.newQueue("dead", nil)
	q.newSource("orders").fail("a")
	done := s.confirm(s.get(q.path + "/move" + q.ticked())).lacks("Send another")
	s.click(done, "Its timeline").want(200, "visible in orders")
}

func TestRefusalLeadsBackToTheQueue(t *testing.T) {
	s := newSite(t)
	q := s.newQueue("orders", nil)
	q.send("an apple")
	s.click(s.get(q.path+"/discard").want(400), "View queue").want(200, "an apple")
	form := s.get(q.path + "/discard" + q.ticked())
	q.receive(0)
	s.click(s.confirm(form).want(409), "View queue").want(200, "an apple")
	s.get(q.path + "x/purge").want(404).lacks("View queue")
}

func TestNameInACommandIsNoFlag(t *testing.T) {
	s := newSite(t)
	q := s.newQueue("-dead", nil)
	q.newSource("orders").fail("a")
	s.confirm(s.get(q.path+"/redrive")).want(200, "--cancel -- -dead<")
}

func TestOutdatedTicksChangeNothing(t *testing.T) {
	s := newSite(t)
	q := s.newQueue("orders", nil)
	q.send("a")
	q.send("b")
	form := s.get(q.path + "/discard" + q.ticked())
	q.receive(0)
	s.confirm(form).want(409, "received meanwhile")
	q.holds("a", "b")

	form = s.get(q.path + "/discard" + q.ticked())
	s.apply(sqs.DiscardMessage{Queue: q.key, Sequence: 2, Body: q.peek()[1].Body})
	s.confirm(form).want(409, "number 2 has left")
	q.holds("a")
}

func TestNewestOfABacklogIsDeleted(t *testing.T) {
	s := newSite(t)
	q := s.newQueue("orders", nil)
	batch := sqs.SendMessageBatch{Queue: q.key, Entries: slices.Repeat([]sqs.SendEntry{{Size: 1, Delay: sqs.QueueDefault}}, 10)}
	var senders sync.WaitGroup
	for range 250 {
		senders.Go(func() { s.node.Do(t.Context(), batch, slices.Repeat([][]byte{{0}}, 10)...) })
	}
	senders.Wait()
	s.confirm(s.get(q.path+"/discard?message=2501:"+q.send("newest"))).want(200, "Deleted 1 message")
}

func TestWritesAreAudited(t *testing.T) {
	var written strings.Builder
	log := audit.New(&written, audit.Config{})
	s := newSite(t, func(c *admin.Config, _ *console.Config) { c.Audit = log })
	q := s.newQueue("dead", nil)
	q.newSource("orders").fail("a")
	for _, below := range []string{"/move", "/send", "/discard", "/purge", "/delete"} {
		s.confirm(s.get(q.path+below+q.ticked()), "name", "dead", "body", "confidential").want(200)
	}
	s.must(log.Close(t.Context()))
	for text, want := range map[string]int{
		`"StartQueueRedrive"`: 1, `"SendMessage"`: 1, `"DeleteMessage"`: 1, `"PurgeQueue"`: 1, `"DeleteQueue"`: 1, `"index"`: 5, "confidential": 0,
	} {
		if got := strings.Count(written.String(), text); got != want {
			t.Errorf("got %s %d times, want %d:\n%s", text, got, want, &written)
		}
	}
}

// fadingNode is a node that loses quorum after one change.
type fadingNode struct {
	admin.Node
	lost atomic.Bool
}

func (n *fadingNode) Do(ctx context.Context, c raftfsm.Command, bodies ...[]byte) (raftfsm.Outcome, error) {
	if n.lost.Swap(true) {
		return raftfsm.Outcome{}, cluster.ErrOutcomeUnknown
	}
	return n.Node.Do(ctx, c, bodies...)
}

func TestMajorityLostHalfway(t *testing.T) {
	s := newSite(t, func(c *admin.Config, _ *console.Config) { c.Node = &fadingNode{Node: c.Node} })
	q := s.newQueue("orders", nil)
	q.send("a")
	second, third := q.send("b"), q.send("c")
	form := s.get(q.path + "/discard" + q.ticked())
	s.confirm(form).want(503, "Deleted 1 message", "stopped at <code>"+second, "Check the result before you retry", third)
	s.confirm(s.get(q.path+"/purge"), "name", "orders").want(503, "Check the result before you retry")
	q.holds("b", "c")
	s.serve(s.newPort())
	s.confirm(form).want(200, "Deleted 3 messages")
	q.holds()
}

func TestSendForm(t *testing.T) {
	s := newSite(t)
	q := s.newQueue("orders", map[string]string{"MaximumMessageSize": "1024"})
	form := s.get(q.path + "/send")
	s.confirm(form, "body", "</textarea>kept", "attributes", "oops").want(400, "NAME=VALUE", "&lt;/textarea&gt;kept")
	s.confirm(form, "body", strings.Repeat("x", 1020), "attributes", "a=b").want(400, "1024")
	s.confirmTwice(form, "body", " a\r\nb", "attributes", "z = x=y\r\n\r\nn:Number=7")
	s.confirm(form, "body", "edited").want(200)
	s.confirm(s.get(q.path+"/send"), "body", "edited").want(200)
	q.holds(" a\nb", "edited", "edited")

	q.call("SendMessage", map[string]any{"MessageBody": " a\nb", "MessageAttributes": map[string]map[string]string{
		"z": {"DataType": "String", "StringValue": "x=y"}, "n": {"DataType": "Number", "StringValue": "7"},
	}})
	got, _ := q.content(q.peek()[0])
	if want, _ := q.content(q.peek()[3]); got.BodyMD5 != want.BodyMD5 || got.AttributesMD5 != want.AttributesMD5 {
		t.Errorf("got %+v, want the digests of %+v", got, want)
	}

	fifo := s.newQueue("orders.fifo", map[string]string{"FifoQueue": "true"})
	for _, send := range [][2]string{{"", "Sent 1"}, {"", "Sent 1"}, {"d", "Sent 1"}, {"d", "discarded the duplicate"}} {
		s.confirm(s.get(fifo.path+"/send"), "body", "a", "group", "g", "deduplication", send[0]).want(200, send[1])
	}
	fifo.holds("a", "a", "a")
}

func TestWritesWithoutTheRight(t *testing.T) {
	s := newSite(t, readsOnly)
	q := s.newQueue("dead", nil)
	q.newSource("orders").fail("confidential")
	refused := func(why string, pages ...string) {
		for _, below := range pages {
			s.confirm(s.get(q.path+below).want(200, " disabled>", why), "name", "dead", "body", "b").want(403, why)
		}
		q.holds("confidential")
	}
	all := []string{"/purge", "/delete", "/send", "/redrive", "/move" + q.ticked(), "/discard" + q.ticked()}
	refused("--console read", all...)
	s.signInAs(ownAccount, "holdfast:Read", "sqs:*")
	refused("holdfast:Admin", all...)
	s.signInAs(ownAccount, "holdfast:*")
	refused("sqs:SendMessage", "/send")
	refused("sqs:DeleteQueue", "/delete")
	s.confirm(s.get(q.path+"/move"+q.ticked()).want(200, "sqs:ReceiveMessage", `name="seen"`).lacks("confidential")).want(200, "Redrove 1")
}

func TestOutcomeTakesNoFreeText(t *testing.T) {
	s := newSite(t)
	for _, rest := range []string{"q/done?what=call&index=1", "q/done?what=sent&index=call", "q/done?what=sent&index=1&id=call", "call%20us/done?what=sent&index=1"} {
		s.get("/queues/" + ownAccount + "/" + rest).want(404)
	}
}
