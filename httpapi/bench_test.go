package httpapi_test

import (
	"context"
	"net"
	"strconv"
	"strings"
	"testing"

	"github.com/valyala/fasthttp"

	"holdfast.internal/cluster"
	"holdfast.internal/cluster/line"
	"holdfast.internal/httpapi"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// idleBroker returns immediately without doing any work, so that benchmarks measure only httpapi.
type idleBroker struct {
	noIdentities
	settings raftfsm.Settings
	message  cluster.Message
}

func newIdleBroker(body string) *idleBroker {
	b := &idleBroker{settings: raftfsm.DefaultSettings()}
	c := sqs.Content{SenderID: "000000000000", Body: []byte(body)}
	b.message = cluster.Message{Handle: strings.Repeat("h", 62), Content: sqs.AppendContent(nil, &c)}
	return b
}

func (b *idleBroker) Do(_ context.Context, c raftfsm.Command, _ ...[]byte) (raftfsm.Outcome, error) {
	c, _ = raftfsm.Unguard(c)
	switch c := c.(type) {
	case sqs.SendMessageBatch:
		sent := sqs.SendMessageBatchResult{Entries: make([]sqs.SendResult, len(c.Entries))}
		for i := range c.Entries {
			sent.Entries[i].MessageID = c.Entries[i].MessageID
		}
		return raftfsm.Outcome{Index: 1, Result: sent}, nil
	case sns.PublishBatch:
		return raftfsm.Outcome{Index: 1, Result: sns.PublishBatchResult{Entries: make([]sns.PublishResult, len(c.Entries))}}, nil
	case sqs.DeleteMessageBatch:
		return raftfsm.Outcome{Index: 1, Result: sqs.BatchResult{Errors: make([]*sqs.Error, len(c.Receipts))}}, nil
	}
	return raftfsm.Outcome{Index: 1, Result: sqs.Done{}}, nil
}

func (b *idleBroker) Poll(_ context.Context, p line.Poll) (cluster.Delivery, error) {
	d := cluster.Delivery{Index: 1, Messages: make([]cluster.Message, p.Command.MaxMessages)}
	for i := range d.Messages {
		d.Messages[i] = b.message
	}
	return d, nil
}

func (b *idleBroker) AwaitFormed(context.Context) error      { return nil }
func (b *idleBroker) ParseHandle(string) (sqs.Receipt, bool) { return sqs.Receipt{}, true }
func (b *idleBroker) Settings() raftfsm.Settings             { return b.settings }
func (b *idleBroker) Now() sqs.Time                          { return 1_700_000_000_000 }
func (b *idleBroker) Ready() (bool, []string)                { return true, nil }

// jsonRequest returns a JSON protocol request with the headers that an SDK sends.
func jsonRequest(action, body string) *fasthttp.Request {
	req := &fasthttp.Request{}
	req.SetRequestURI("http://127.0.0.1:4566/")
	req.Header.SetMethod("POST")
	req.Header.SetContentType("application/x-amz-json-1.0")
	req.Header.Set("X-Amz-Target", "AmazonSQS."+action)
	req.Header.Set("X-Amz-Date", "20260101T000000Z")
	req.Header.Set("X-Amzn-Query-Mode", "true")
	req.Header.Set("Amz-Sdk-Request", "attempt=1; max=3")
	req.Header.Set("Authorization", "AWS4-HMAC-SHA256 Credential=AKIDEXAMPLE/20260101/us-east-1/sqs/aws4_request, SignedHeaders=host, Signature=0")
	req.SetBodyString(body)
	return req
}

func benchmark(b *testing.B, broker httpapi.Broker, req *fasthttp.Request) {
	b.Helper()
	serve := repeatable(b, broker, req)
	b.ReportAllocs()
	for b.Loop() {
		serve()
	}
}

// repeatable returns a function that serves req, reusing one request context as a keep-alive connection does.
func repeatable(tb testing.TB, broker httpapi.Broker, req *fasthttp.Request) func() {
	tb.Helper()
	server, err := httpapi.New(broker, httpapi.Config{NodeName: "n1"})
	if err != nil {
		tb.Fatal(err)
	}
	var ctx fasthttp.RequestCtx
	ctx.Init(req, &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)}, nil)
	ctx.Response.KeepBodyBuffer = true // matches the real server's setting
	return func() {
		ctx.Response.Reset()
		server.Handle(&ctx)
		if ctx.Response.StatusCode() != 200 {
			tb.Fatalf("got %s", &ctx.Response)
		}
	}
}

const benchURL = `"QueueUrl":"http://127.0.0.1:4566/000000000000/bench"`

func benchSend(body string) *fasthttp.Request {
	return jsonRequest("SendMessage", `{`+benchURL+`,"MessageBody":"`+body+`"}`)
}

func benchBatch(body string) *fasthttp.Request {
	var entries []string
	for i := range 10 {
		entries = append(entries, `{"Id":"`+strconv.Itoa(i)+`","MessageBody":"`+body+`"}`)
	}
	return jsonRequest("SendMessageBatch", `{`+benchURL+`,"Entries":[`+strings.Join(entries, ",")+`]}`)
}

func benchPublish(body string) *fasthttp.Request {
	req := jsonRequest("", "Action=Publish&Version=2010-03-31&TopicArn=arn:aws:sns:us-east-1:000000000000:bench&Message="+body)
	req.Header.Del("X-Amz-Target")
	req.Header.SetContentType("application/x-www-form-urlencoded")
	req.Header.Set("Authorization", strings.Replace(string(req.Header.Peek("Authorization")), "/sqs/", "/sns/", 1))
	return req
}

func BenchmarkPublish(b *testing.B) {
	benchmark(b, newIdleBroker(""), benchPublish(strings.Repeat("x", 1024)))
}

func BenchmarkSendMessageJSON(b *testing.B) {
	benchmark(b, newIdleBroker(""), benchSend(strings.Repeat("x", 1024)))
}

func BenchmarkSendMessageQuery(b *testing.B) {
	req := jsonRequest("", "")
	req.Header.Del("X-Amz-Target")
	req.Header.SetContentType("application/x-www-form-urlencoded")
	req.SetBodyString("Action=SendMessage&Version=2012-11-05&QueueUrl=http%3A%2F%2F127.0.0.1%3A4566%2F000000000000%2Fbench&MessageBody=" +
		strings.Repeat("x", 1024))
	benchmark(b, newIdleBroker(""), req)
}

func BenchmarkSendMessageBatchJSON(b *testing.B) {
	benchmark(b, newIdleBroker(""), benchBatch(strings.Repeat("x", 1024)))
}

func BenchmarkReceiveMessageJSON(b *testing.B) {
	benchmark(b, newIdleBroker(strings.Repeat("x", 1024)), jsonRequest("ReceiveMessage", `{`+benchURL+`,"WaitTimeSeconds":20,"AttributeNames":["All"]}`))
}

func BenchmarkReceiveTenJSON(b *testing.B) {
	benchmark(b, newIdleBroker(strings.Repeat("x", 1024)), jsonRequest("ReceiveMessage", `{`+benchURL+`,"MaxNumberOfMessages":10}`))
}

func BenchmarkDeleteMessageJSON(b *testing.B) {
	benchmark(b, newIdleBroker(""), jsonRequest("DeleteMessage", `{`+benchURL+`,"ReceiptHandle":"`+strings.Repeat("h", 62)+`"}`))
}
