package httpapi_test

import (
	"encoding/json"
	"log/slog"
	"net"
	"strings"
	"testing"
	"time"

	"holdfast.internal/httpapi"
)

func wantResponse(t *testing.T, r response, status int, part string) {
	t.Helper()
	if r.status != status || !strings.Contains(r.body, part) {
		t.Errorf("got %d %s, want %d with %s", r.status, r.body, status, part)
	}
}

func signedFor(region, service string) string {
	return "AWS4-HMAC-SHA256 Credential=key/20260101/" + region + "/" + service + "/aws4_request, SignedHeaders=host, Signature=0"
}

func TestTooManyConnections(t *testing.T) {
	for _, secure := range []bool{false, true} {
		c := httpapi.Config{MaxConnections: 1}
		if secure {
			c.CertFile, c.KeyFile = certificate(t)
		}
		e := serve(t, newStateBroker(), c)
		ask := func() (net.Conn, response) {
			conn := e.dial(secure)
			conn.SetDeadline(time.Now().Add(20 * time.Second))
			write(t, conn, "GET /?Action=ListQueues HTTP/1.1\r\nHost: x\r\n\r\n")
			return conn, readResponse(t, conn)
		}
		first, _ := ask()
		for range 30 {
			defer dial(t, e.addr).Close() // idle connections that send nothing
		}
		second, refused := ask()
		wantResponse(t, refused, 503, "<Type>Receiver</Type><Code>ServiceUnavailable</Code>")
		if got := refused.header["x-amzn-query-error"]; got != "ServiceUnavailable;Receiver" {
			t.Errorf("got x-amzn-query-error %q", got)
		}
		first.Close()
		second.Close()
		if !eventually(func() bool { conn, r := ask(); conn.Close(); return r.status == 200 }) {
			t.Error("no connection is served after the first has ended")
		}
	}
}

func TestLateBodyIsRefusedInItsProtocol(t *testing.T) {
	ln, broker := listen(t), newStateBroker()
	clients := map[string]net.Conn{}
	for header, want := range map[string]string{
		"X-Amz-Target: AmazonSQS.SendMessage":             `{"__type":"com.amazon.coral.service#RequestTimeout"`,
		"Accept: */*":                                     `2012-11-05/"><Error><Type>Sender</Type><Code>RequestTimeout<`,
		"Authorization: " + signedFor("us-east-1", "sns"): `2010-03-31/"><Error><Type>Sender</Type><Code>RequestTimeout<`,
	} {
		clients[want] = dial(t, ln.Addr().String())
		defer clients[want].Close()
		write(t, clients[want], "POST / HTTP/1.1\r\nHost: x\r\n"+header+"\r\nContent-Length: 100\r\n\r\n{")
	}
	serveOn(t, ln, broker, broker, httpapi.Config{ReadTimeout: 4 * shortTimeout})
	for want, client := range clients {
		r := readResponse(t, client)
		wantResponse(t, r, 408, want)
		if got := r.header["x-amzn-query-error"]; got != "RequestTimeout;Sender" {
			t.Errorf("got x-amzn-query-error %q", got)
		}
	}
}

func TestResponseDoesNotWaitForPipelinedPoll(t *testing.T) {
	e, broker := servePark(t, httpapi.Config{})
	defer close(broker.resume)
	for _, target := range []string{"/?Action=ListQueues", "/health"} {
		client := e.dial(false)
		defer client.Close()
		write(t, client, "GET "+target+" HTTP/1.1\r\nHost: x\r\n\r\n"+longPoll)
		<-broker.parked
		client.SetReadDeadline(time.Now().Add(20 * time.Second))
		wantResponse(t, readResponse(t, client), 200, "")
	}
}

func TestQueryGetsAJSONResponse(t *testing.T) {
	e := serve(t, newStateBroker(), httpapi.Config{})
	for _, step := range []struct {
		form   string
		status int
		want   string
	}{
		{"ListQueues", 200, `{"ListQueuesResponse":{"ListQueuesResult":{"queueUrls":null},"ResponseMetadata":{"RequestId":"`},
		{"PurgeQueue&QueueUrl=q", 400, `{"Error":{"Code":"AWS.SimpleQueueService.NonExistentQueue","Message":"`},
		{"CreateQueue&QueueName=q", 200, `{"CreateQueueResult":{"QueueUrl":"`},
		{"ListQueues", 200, `{"queueUrls":["http`},
		{"GetQueueAttributes&QueueUrl=q&AttributeName.1=All", 200, `{"Attributes":[{"Name":"DelaySeconds","Value":"0"},{"Name"`},
		{"ReceiveMessage&QueueUrl=q", 200, `{"ReceiveMessageResult":{"messages":null}`},
		{"SendMessage&QueueUrl=q&MessageBody=%22&MessageAttribute.1.Name=a&MessageAttribute.1.Value.DataType=String&MessageAttribute.1.Value.StringValue=b", 200, `"MessageId":"`},
		{"ReceiveMessage&QueueUrl=q&MessageAttributeName.1=All", 200, `"MessageAttributes":[{"Name":"a","Value":{`},
		{"PurgeQueue&QueueUrl=q", 200, `{"PurgeQueueResponse":{"ResponseMetadata":{`},
		{"ListTopics", 200, `{"ListTopicsResult":{"Topics":[]}`},
		{"GetSMSAttributes", 200, `{"GetSMSAttributesResult":{"attributes":{"`},
		{"CreateTopic&Name=%22", 400, `","Type":"Sender"},"RequestId":"`},
	} {
		r := e.query("AWSAccessKeyId=key&Action="+step.form, "Accept", "application/json")
		wantResponse(t, r, step.status, step.want)
		if !json.Valid([]byte(r.body)) || r.header["content-type"] != "application/json" {
			t.Errorf("%s: got %s of type %s", step.form, r.body, r.header["content-type"])
		}
	}
	wantResponse(t, e.query("", "Accept", "application/json"), 404, "<UnknownOperationException/>")
	wantResponse(t, e.query("Action=ListQueues", "Accept", "application/json, text/plain, */*"), 200, "<ListQueuesResponse")
}

func TestQueryWithTheNamesOfJSON(t *testing.T) {
	e := serve(t, newStateBroker(), httpapi.Config{})
	for _, step := range []struct{ form, want string }{
		{"CreateQueue&QueueName=q&Attributes.1.key=VisibilityTimeout&Attributes.1.value=7&tags.1.key=k&tags.1.value=v", ""},
		{"GetQueueAttributes&AttributeNames.1=VisibilityTimeout", "<Value>7</Value>"},
		{"ListQueueTags", "<Key>k</Key><Value>v</Value>"},
		{"SendMessage&MessageBody=m&MessageAttributes.1.key=a&MessageAttributes.1.value.DataType=String&MessageAttributes.1.value.StringValue=b", ""},
		{"ReceiveMessage&MessageAttributeNames.1=All", "<StringValue>b</StringValue>"},
		{"SendMessageBatch&Entries.1.Id=x&Entries.1.MessageBody=m", "<Id>x</Id>"},
	} {
		wantResponse(t, e.query("QueueUrl=q&Action="+step.form), 200, step.want)
	}
}

func TestFormWithATarget(t *testing.T) {
	e := serve(t, newStateBroker(), httpapi.Config{})
	for body, want := range map[string]string{"Action=ListQueues": "<ListQueuesResponse", " {}": "{}"} { // curl -d sends JSON with a form content type
		wantResponse(t, e.query(body, "X-Amz-Target", "AmazonSQS.ListQueues"), 200, want)
	}
}

// lines is a log writer that sends each line to the channel.
type lines chan string

func (l lines) Write(p []byte) (int, error) {
	l <- string(p)
	return len(p), nil
}

func TestOtherRegionIsToldOnce(t *testing.T) {
	log := make(lines, 10)
	e := serve(t, newStateBroker(), httpapi.Config{Logger: slog.New(slog.NewTextHandler(log, nil))})
	for _, region := range []string{"us-east-1", "eu-west-1", "eu-west-1"} {
		wantResponse(t, e.json("ListQueues", "{}", "Authorization", signedFor(region, "sqs")), 200, "")
	}
	e.query("Action=ListTopics&X-Amz-Credential=key/20260101/ap-south-1/sns/aws4_request")
	if got := len(log); got != 2 || !strings.Contains(<-log, "client_region=eu-west-1") || !strings.Contains(<-log, "client_region=ap-south-1") {
		t.Errorf("got %d lines, want one for each of two regions", got)
	}
}
