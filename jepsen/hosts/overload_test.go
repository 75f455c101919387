//go:build linux

package hosts_test

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
	"holdfast.internal/sigv4"
)

const (
	loadAccount  = "000000000000"
	otherAccount = "222222222222"
	loadQueue    = "/" + loadAccount + "/load"

	// overloadScale multiplies the number of clients that is enough to exhaust a node without limits.
	overloadScale = 10

	// overloadTime is how long stalled clients stay connected: long enough for the node to
	// disconnect some and serve others in their place.
	overloadTime = 3 * time.Second
)

var overloads = []struct {
	name    string
	enforce bool // whether authentication is enabled
	run     func(o *overload)
}{
	{"unread peeks", false, func(o *overload) {
		o.fillQueue("x")
		o.stall(60, o.Admin(), "GET /queues"+loadQueue+"/messages?limit=10 HTTP/1.1\r\nHost: localhost\r\n\r\n")
	}},
	{"unread receives", false, func(o *overload) {
		o.fillQueue("x")
		body := `{"QueueUrl":"load","MaxNumberOfMessages":10,"VisibilityTimeout":0}`
		o.stall(60, o.Endpoint(), sqsHead("ReceiveMessage", fmt.Sprint("Content-Length: ", len(body)))+body)
	}},
	{"unread receives of escaped messages", false, func(o *overload) {
		o.fillQueue(`"`) // a quote escapes to six bytes in XML
		o.stall(60, o.Endpoint(), "GET "+loadQueue+"?Action=ReceiveMessage&MaxNumberOfMessages=10&VisibilityTimeout=0 HTTP/1.1\r\nHost: localhost\r\n\r\n")
	}},
	{"large headers on the admin port", true, func(o *overload) {
		o.stall(350, o.Admin(), "POST /console/sign-in HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/x-www-form-urlencoded\r\n"+
			"Content-Length: 1000\r\nX-Padding: "+strings.Repeat("x", 1_000_000)+"\r\n\r\n")
	}},
	{"large headers on the API port", true, func(o *overload) {
		o.stall(350, o.Endpoint(), sqsHead("SendMessage", "Content-Length: 1000\r\nX-Padding: "+strings.Repeat("x", 1_000_000)))
	}},
	{"unfinished bodies", true, func(o *overload) {
		o.stall(350, o.Endpoint(), sqsHead("SendMessage", "Content-Length: 1000000")+strings.Repeat("x", 200_000))
	}},
	{"policy variables", true, func(o *overload) {
		o.tagUnderCondition("StringEquals", strings.Repeat("${aws:RequestTag/a}", 400), strings.Repeat("x", 1<<20))
	}},
	{"policy patterns", true, func(o *overload) {
		o.tagUnderCondition("StringLike", "*"+strings.Repeat("x", 7000)+"y", strings.Repeat("x", 200_000))
	}},
	{"chunked long polls", false, func(o *overload) {
		body := `{"QueueUrl":"load","WaitTimeSeconds":20}`
		o.stall(4, o.Endpoint(), sqsHead("ReceiveMessage", "Transfer-Encoding: chunked")+fmt.Sprintf("%x\r\n%s\r\n0\r\n\r\n", len(body), body))
	}},
	{"compressed message in the console", false, func(o *overload) {
		for _, hyphens := range []int{4_000_000, overloadScale * 4_000_000} {
			var packed bytes.Buffer
			w := gzip.NewWriter(&packed)
			io.WriteString(w, strings.Repeat("\u00ad", hyphens))
			w.Close()
			var sent struct{ MessageID string }
			testenv.Must(o.t, json.Unmarshal(o.mustCall(o.owner, "SendMessage", arguments{"QueueUrl": "load", "MessageBody": base64.StdEncoding.EncodeToString(packed.Bytes())}), &sent))
			o.repeat(func() *http.Request {
				return o.request("GET", o.Admin()+"/console/queues"+loadQueue+"/messages/"+sent.MessageID, nil)
			}, 200, 503)
		}
	}},
	{"large policy documents", true, func(o *overload) {
		for _, size := range []int{3_400_000, overloadScale * 3_400_000} {
			document := `{"Statement":{"Effect":"Allow","Resource":"*","Action":[` + strings.Repeat(`"s:a",`, size/6) + `"s:a"]}}`
			form := []byte("Action=CreatePolicy&Version=2010-05-08&PolicyName=p&PolicyDocument=" + document)
			o.repeat(func() *http.Request {
				r := o.request("POST", o.Endpoint(), form)
				r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
				sigv4.Sign(r, form, o.owner, "us-east-1", "iam", time.Now())
				return r
			}, 400, 409, 413)
		}
	}},
}

// One account's clients consume as many resources as they can, while another account's small sends must still succeed.
func TestOverloadSparesOtherAccounts(t *testing.T) {
	testenv.RequireAll(t)
	var files syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_NOFILE, &files); files.Cur < 8192 {
		t.Skip("needs 8192 open files")
	}
	for _, load := range overloads {
		t.Run(load.name, func(t *testing.T) {
			t.Parallel()
			o := startOverload(t, load.enforce)
			stop := make(chan struct{})
			var sender sync.WaitGroup
			sender.Go(func() { o.sendSmallMessages(stop) })
			defer o.expectUnaffected()
			defer sender.Wait()
			defer close(stop)
			load.run(o)
		})
	}
}

// overload is a node with two accounts: one owns the queue "load" and the other the queue "small".
type overload struct {
	node
	client       *http.Client
	owner, other sigv4.Credentials
}

func startOverload(t *testing.T, enforce bool) *overload {
	const secret = "the-secret-of-both-accounts"
	o := &overload{
		client: &http.Client{Timeout: timeout, Transport: &http.Transport{DisableKeepAlives: true}},
		owner:  sigv4.Credentials{ID: loadAccount, Secret: secret}, other: sigv4.Credentials{ID: otherAccount, Secret: secret},
	}
	flags := []string{"--memory", "256MiB", "--request-timeout", "20s"}
	if enforce {
		o.owner.ID, o.other.ID = "AKIAOWNER00000000000", "AKIAOTHER00000000000"
		secretFile, identities := filepath.Join(t.TempDir(), "secret"), filepath.Join(t.TempDir(), "identities.json")
		testenv.Must(t, os.WriteFile(secretFile, []byte(secret), 0o600))
		testenv.Must(t, os.WriteFile(identities, fmt.Appendf(nil, `{"accounts": [{"id": %q, "name": "other", "users": [
			{"name": "sender", "attach": ["AmazonSQSFullAccess"], "keys": [{"id": %q, "secret": %q}]}]}]}`, otherAccount, o.other.ID, secret), 0o600))
		flags = append(flags, "--root-access-key", o.owner.ID, "--root-secret-key-file", secretFile, "--identities", identities)
	}
	o.node = start(t, fault.Options{Flags: flags})
	o.mustCall(o.owner, "CreateQueue", arguments{"QueueName": "load"})
	await(t, "the other account", func() bool {
		status, _ := o.do(o.sqsRequest(o.other, "CreateQueue", arguments{"QueueName": "small"}))
		return status == 200
	})
	return o
}

func (o *overload) expectUnaffected() {
	o.expectPeakBelow(512 << 20)
	if strings.Contains(o.Output(), "sends are throttled") {
		o.t.Error("the node applied backpressure")
	}
}

// sendSmallMessages sends until stop is closed, each message on a new connection and without retries.
func (o *overload) sendSmallMessages(stop <-chan struct{}) {
	for sent := 0; ; sent++ {
		r := o.sqsRequest(o.other, "SendMessage", arguments{"QueueUrl": "/" + otherAccount + "/small", "MessageBody": "x"})
		if sent%2 == 1 {
			r.ContentLength = -1 // chunked
		}
		if status, body := o.do(r); status != 200 {
			o.t.Errorf("small send %d: got %d %s", sent, status, body)
			return
		}
		select {
		case <-stop:
			o.t.Logf("%d small sends succeeded", sent+1)
			return
		case <-time.After(20 * time.Millisecond):
		}
	}
}

func (o *overload) request(method, url string, body []byte) *http.Request {
	r, _ := http.NewRequestWithContext(o.t.Context(), method, url, bytes.NewReader(body))
	return r
}

// sqsRequest builds an SQS request signed with key, or unsigned if key is the zero value.
func (o *overload) sqsRequest(key sigv4.Credentials, action string, in arguments) *http.Request {
	body, _ := json.Marshal(in)
	r := o.request("POST", o.Endpoint(), body)
	r.Header.Set("Content-Type", "application/x-amz-json-1.0")
	r.Header.Set("X-Amz-Target", "AmazonSQS."+action)
	if key.ID != "" {
		sigv4.Sign(r, body, key, "us-east-1", "sqs", time.Now())
	}
	return r
}

// do returns the status and the start of the response, or 0 and the error.
func (o *overload) do(r *http.Request) (int, []byte) {
	response, err := o.client.Do(r)
	if err != nil {
		return 0, []byte(err.Error())
	}
	defer response.Body.Close()
	body, _ := io.ReadAll(io.LimitReader(response.Body, 1000))
	io.Copy(io.Discard, response.Body)
	return response.StatusCode, body
}

func (o *overload) mustCall(key sigv4.Credentials, action string, in arguments) []byte {
	o.t.Helper()
	status, body := o.do(o.sqsRequest(key, action, in))
	if status != 200 {
		o.t.Fatalf("%s: got %d %s", action, status, body)
	}
	return body
}

func (o *overload) fillQueue(character string) {
	for range 10 {
		o.mustCall(o.owner, "SendMessage", arguments{"QueueUrl": "load", "MessageBody": strings.Repeat(character, 1<<20)})
	}
}

func (o *overload) tagUnderCondition(operator, operand, tag string) {
	policy := fmt.Sprintf(`{"Version":"2012-10-17","Statement":[{"Effect":"Deny","Principal":"*","Action":"sqs:*","Resource":"*",`+
		`"Condition":{%q:{"aws:RequestTag/a":%q}}}]}`, operator, operand)
	o.mustCall(o.owner, "SetQueueAttributes", arguments{"QueueUrl": loadQueue, "Attributes": arguments{"Policy": policy}})
	o.repeat(func() *http.Request {
		return o.sqsRequest(sigv4.Credentials{}, "TagQueue", arguments{"QueueUrl": loadQueue, "Tags": arguments{"a": tag}})
	}, 400, 403)
}

// repeat makes a request from overloadScale clients at once. Each must get one of these statuses.
func (o *overload) repeat(request func() *http.Request, statuses ...int) {
	var clients sync.WaitGroup
	for range overloadScale {
		clients.Go(func() {
			if status, body := o.do(request()); !slices.Contains(statuses, status) {
				o.t.Errorf("got %d %s, want one of %v", status, body, statuses)
			}
		})
	}
	clients.Wait()
}

func sqsHead(action, headers string) string {
	return "POST / HTTP/1.1\r\nHost: localhost\r\nX-Amz-Target: AmazonSQS." + action + "\r\n" + headers + "\r\n\r\n"
}

// stall opens clients×overloadScale connections that send text and then neither read nor write.
func (o *overload) stall(clients int, endpoint, text string) {
	address, _ := url.Parse(endpoint)
	request := []byte(text)
	var writers sync.WaitGroup
	defer writers.Wait()
	for range clients * overloadScale {
		conn, err := net.DialTimeout("tcp", address.Host, timeout)
		testenv.Must(o.t, err)
		defer conn.Close()
		conn.(*net.TCPConn).SetWriteBuffer(64 << 10) // thousands of full buffers would exhaust the kernel's memory for TCP
		writers.Go(func() { conn.Write(request) })   // the node may close the connection
	}
	time.Sleep(overloadTime)
}
