package httpapi_test

import (
	"bufio"
	"crypto/md5"
	"encoding/hex"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"holdfast.internal/httpapi"
)

// TestLargestMessage sends 1 MiB of "é", and then one byte more, in both protocols. It uses both the shortest and the
// longest wire encoding.
func TestLargestMessage(t *testing.T) {
	const max = 1 << 20
	e := serve(t, newStateBroker(), httpapi.Config{})
	e.json("CreateQueue", `{"QueueName":"q","Attributes":{"VisibilityTimeout":"0"}}`)
	body := strings.Repeat("é", max/2)
	sum := md5.Sum([]byte(body))
	digest := hex.EncodeToString(sum[:])
	for name, send := range map[string]func(extra string) response{
		"json": func(extra string) response {
			return e.json("SendMessage", `{"QueueUrl":"q","MessageBody":"`+body+extra+`"}`)
		},
		"json escaped": func(extra string) response {
			return e.json("SendMessage", `{"QueueUrl":"q","MessageBody":"`+strings.Repeat(`\u00e9`, max/2)+extra+`"}`)
		},
		"query": func(extra string) response {
			return e.query("Action=SendMessage&QueueUrl=q&MessageBody=" + strings.Repeat("%C3%A9", max/2) + extra)
		},
	} {
		if r := send(""); r.status != 200 || !strings.Contains(r.body, digest) {
			t.Errorf("%s: got %d %.200s, want 200 %s", name, r.status, r.body, digest)
		}
		const want = "One or more parameters are invalid. Reason: Message must be shorter than 1048576 bytes."
		if r := send("x"); r.status != 400 || !strings.Contains(r.body, want) || !strings.Contains(r.body, "InvalidParameterValue") {
			t.Errorf("%s, one byte more: got %d %.200s, want %s", name, r.status, r.body, want)
		}
	}

	var inJSON struct {
		Messages []struct{ Body, MD5OfBody string }
	}
	if err := json.Unmarshal([]byte(e.json("ReceiveMessage", `{"QueueUrl":"q"}`).body), &inJSON); err != nil {
		t.Fatal(err)
	}
	if m := inJSON.Messages[0]; m.Body != body || m.MD5OfBody != digest {
		t.Errorf("received in JSON: got %d bytes, %s", len(m.Body), m.MD5OfBody)
	}
	var inXML struct {
		Body string `xml:"ReceiveMessageResult>Message>Body"`
	}
	if err := xml.Unmarshal([]byte(e.query("Action=ReceiveMessage&QueueUrl=q").body), &inXML); err != nil {
		t.Fatal(err)
	}
	if inXML.Body != body {
		t.Errorf("received in XML: got %d bytes", len(inXML.Body))
	}
}

// TestSizes checks that attributes count toward the message size, and checks the queue's size limit and the fixed batch
// limit (AWS recordings test_send_message_with_updated_maximum_message_size, test_send_batch_message_size,
// test_send_message_batch_with_oversized_contents).
func TestSizes(t *testing.T) {
	e := serve(t, newStateBroker(), httpapi.Config{})
	e.json("CreateQueue", `{"QueueName":"q","Attributes":{"MaximumMessageSize":"1024"}}`)
	a := func(n int) string { return strings.Repeat("a", n) }
	const attribute = `,"MessageAttributes":{"k":{"DataType":"String","StringValue":"x"}}` // adds 8 bytes to the message size
	trace := func(n int) string {
		return `,"MessageSystemAttributes":{"AWSTraceHeader":{"DataType":"String","StringValue":"` + a(n) + `"}}`
	}
	for _, tt := range []struct{ name, action, body, want string }{
		{"most", "SendMessage", `"MessageBody":"` + a(1024) + `"`, `"MessageId"`},
		{"over", "SendMessage", `"MessageBody":"` + a(1025) + `"`, "One or more parameters are invalid. Reason: Message must be shorter than 1024 bytes."},
		{"attributes", "SendMessage", `"MessageBody":"` + a(1016) + `"` + attribute, `"MessageId"`},
		{"attributes over", "SendMessage", `"MessageBody":"` + a(1017) + `"` + attribute, "Message must be shorter than 1024 bytes."},
		{"far over", "SendMessage", `"MessageBody":"` + a(1<<20+1) + `"`, "One or more parameters are invalid. Reason: Message must be shorter than 1024 bytes."},
		{"trace header", "SendMessage", `"MessageBody":"` + a(1024) + `"` + trace(1024), `"MessageId"`},
		{"trace header over", "SendMessage", `"MessageBody":"x"` + trace(1025), "Message system attribute 'AWSTraceHeader' must not be longer than 1024 bytes."},
		{
			"entry over", "SendMessageBatch", `"Entries":[{"Id":"1","MessageBody":"` + a(1025) + `"},{"Id":"2","MessageBody":"x"}]`,
			`"Failed":[{"Id":"1","Code":"InvalidParameterValue","Message":"One or more parameters cannot be validated. Reason: Message must be shorter than 1024 bytes.","SenderFault":true}]`,
		},
		{"batch", "SendMessageBatch", `"Entries":[{"Id":"1","MessageBody":"` + a(1<<20-9) + `"` + attribute + `},{"Id":"2","MessageBody":"x"}]`, `"Successful":[{"Id":"2"`},
		{
			"batch over", "SendMessageBatch", `"Entries":[{"Id":"1","MessageBody":"` + a(1<<20-8) + `"` + attribute + `},{"Id":"2","MessageBody":"x"}]`,
			"Batch requests cannot be longer than 1048576 bytes. You have sent 1048577 bytes.",
		},
	} {
		if r := e.json(tt.action, `{"QueueUrl":"q",`+tt.body+`}`); !strings.Contains(r.body, tt.want) {
			t.Errorf("%s: got %d %.300s, want %s", tt.name, r.status, r.body, tt.want)
		}
	}
}

func TestRequestTooLarge(t *testing.T) {
	e := serve(t, newStateBroker(), httpapi.Config{MaxBody: 1000})
	body := strings.Repeat("x", 1001)
	if r := e.json("SendMessage", body); r.status != 413 || r.header["x-amzn-query-error"] != "RequestEntityTooLarge;Sender" {
		t.Errorf("JSON: got %d %v %s", r.status, r.header, r.body)
	}
	if r := e.query(body); r.status != 413 || !strings.Contains(r.body, "<Code>RequestEntityTooLarge</Code>") {
		t.Errorf("Query: got %d %s", r.status, r.body)
	}
	e = serve(t, newStateBroker(), httpapi.Config{MaxBody: 100_000})
	client := e.dial(false)
	defer client.Close()
	write(t, client, "POST / HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n30000\r\n"+strings.Repeat("x", 0x30000)+"\r\n0\r\n\r\n")
	resp, err := http.ReadResponse(bufio.NewReader(client), nil)
	if err != nil {
		t.Fatal(err)
	}
	resp.Body.Close()
	if resp.StatusCode != 413 {
		t.Errorf("chunked: got %s", resp.Status)
	}
}

// Some clients write the whole request before reading. They must get the error even if the server rejects the request
// before its end.
func TestRefusedClientMayFinish(t *testing.T) {
	cert, key := certificate(t)
	const much = 16 << 20 // more than the buffers of both sockets hold
	for name, request := range map[string]string{
		"413":         fmt.Sprintf("POST / HTTP/1.1\r\nHost: x\r\nContent-Length: %d\r\n\r\n%s", much, strings.Repeat("x", much)),
		"413 chunked": fmt.Sprintf("POST / HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n%x\r\n%s\r\n0\r\n\r\n", much, strings.Repeat("x", much)),
		"431":         "GET / HTTP/1.1\r\nHost: x\r\nX: " + strings.Repeat("x", much) + "\r\n\r\n",
		"400":         "POST / HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n" + strings.Repeat("x", much),
	} {
		for _, config := range []httpapi.Config{{}, {CertFile: cert, KeyFile: key}} {
			t.Run(fmt.Sprintf("%s tls=%v", name, config.CertFile != ""), func(t *testing.T) {
				e := serve(t, newStateBroker(), config)
				client := e.dial(config.CertFile != "")
				defer client.Close()
				write(t, client, request)
				resp, err := http.ReadResponse(bufio.NewReader(client), nil)
				if err != nil {
					t.Fatal(err)
				}
				resp.Body.Close()
				if !strings.HasPrefix(name, fmt.Sprint(resp.StatusCode)) {
					t.Errorf("got %s, want %s", resp.Status, name)
				}
			})
		}
	}
}
