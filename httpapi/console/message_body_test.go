package console_test

import (
	"context"
	"encoding/base64"
	"errors"
	"html"
	"regexp"
	"strings"
	"testing"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi/admin"
	"holdfast.internal/httpapi/console"
	"holdfast.internal/sqs"
)

func (q siteQueue) show(body string) *page {
	return q.s.get(q.path + "/messages/" + q.send(body)).want(200)
}

// followLast follows the last link on p whose URL contains text.
func (s *site) followLast(p *page, text string) *page {
	s.t.Helper()
	links := regexp.MustCompile(`href="([^"]*`+regexp.QuoteMeta(text)+`[^"]*)"`).FindAllStringSubmatch(p.want(200, text).HTML, -1)
	address, err := p.URL.Parse(html.UnescapeString(links[len(links)-1][1]))
	s.must(err)
	return s.do("GET", address.String(), "")
}

func TestStringsOfABodyAreDecodedInTurn(t *testing.T) {
	s := newSite(t)
	inner := base64.StdEncoding.EncodeToString([]byte(`{"<i>":"AAH+/w=="}`))
	body := `{"first":"[1]","body":"` + inner + `"}`
	p := s.newQueue("tasks", nil).show(body).lacks("Decoded:")
	s.followLast(p, "raw").want(200, "<code>"+body+"</code>", "Show formatted")
	for _, choice := range []string{"0", "3", "-1", "x", "...."} {
		s.do("GET", p.URL.String()+"?decode="+choice, "").want(200).lacks("Decoded:")
	}
	p = s.followLast(p, "#decoded").want(200, "Decoded: body", "base64 → JSON")
	p = s.followLast(p, "#decoded").want(200, "Decoded: <i>", "base64 → binary", "00 01 fe ff").lacks("<i>")
	if file := s.followLast(p, "/decoded?"); file.HTML != "\x00\x01\xfe\xff" || !strings.HasPrefix(file.Header.Get("Content-Disposition"), "attachment") {
		t.Errorf("got %q with %v, want the bytes as a file", file.HTML, file.Header)
	}
}

func TestSignatureOfAnEnvelope(t *testing.T) {
	const topic = "arn:aws:sns:us-east-1:" + ownAccount + ":events"
	s := newSite(t)
	q := s.newQueue("orders", nil)
	s.sns("CreateTopic", "Name", "events")
	s.sns("Subscribe", "TopicArn", topic, "Protocol", "sqs", "Endpoint", q.arn())
	s.sns("Publish", "TopicArn", topic, "Message", "pay 1", "Subject", "a bill")
	s.sns("SetTopicAttributes", "TopicArn", topic, "AttributeName", "SignatureVersion", "AttributeValue", "2")
	s.sns("Publish", "TopicArn", topic, "Message", "pay 1")
	s.await("both copies", func() bool { return len(q.peek()) == 2 })
	for _, m := range q.peek() {
		c, id := q.content(m)
		s.get(q.path+"/messages/"+id).want(200, ">valid<", "topics/"+ownAccount+"/events", "<code>pay 1</code>")
		q.show(strings.Replace(string(c.Body), "pay 1", "pay 9", 1)).want(200, ">invalid<")
		q.show(strings.Replace(string(c.Body), ".pem", "0.pem", 1)).want(200, "does not belong to this cluster")
	}
}

func TestCommandOfAPointerIsQuoted(t *testing.T) {
	q := newSite(t).newQueue("orders", nil)
	const pointer = `["com.amazon.sqs.javamessaging.MessageS3Pointer",{"s3BucketName":"b","s3Key":"KEY"}]`
	q.show(strings.Replace(pointer, "KEY", "a $(b)", 1)).want(200, "aws s3 cp 's3://b/a $(b)' -")
	q.show(strings.Replace(pointer, "KEY", `a\u001b[201~`, 1)).want(200, "a␛[201~").lacks("aws s3", "\x1b")
}

// rottenNode cannot read the first message of a queue.
type rottenNode struct{ admin.Node }

func (n rottenNode) Peek(ctx context.Context, q sqs.QueueKey, state sqs.MessageState, after uint64, limit int) (cluster.PeekPage, error) {
	found, err := n.Node.Peek(ctx, q, state, after, limit)
	if len(found.Messages) > 0 && found.Messages[0].Sequence == 1 {
		found.Messages[0].Err = errors.New("checksum does not match")
	}
	return found, err
}

func TestDamagedBodyLeavesOthersReadable(t *testing.T) {
	s := newSite(t, func(c *admin.Config, _ *console.Config) { c.Node = rottenNode{c.Node} })
	q := s.newQueue("orders", nil)
	q.send("rotten")
	q.show("still sound").want(200, "still sound")
	s.get(q.path).want(200, "checksum does not match", "still sound")
}
