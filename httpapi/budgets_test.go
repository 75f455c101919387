package httpapi_test

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// request opens a connection and sends the head of a JSON request, then rest.
func (e *endpoint) request(action, framing, rest string) net.Conn {
	conn := e.dial(false)
	e.t.Cleanup(func() { conn.Close() })
	conn.SetDeadline(time.Now().Add(time.Minute))
	write(e.t, conn, "POST / HTTP/1.1\r\nHost: x\r\nX-Amz-Target: AmazonSQS."+action+"\r\n"+framing+"\r\n\r\n"+rest)
	return conn
}

const chunked = "Transfer-Encoding: chunked"

func length(n int) string      { return fmt.Sprint("Content-Length: ", n) }
func chunk(text string) string { return fmt.Sprintf("%x\r\n%s\r\n", len(text), text) }
func sendOfSize(size int) string {
	return `{"QueueUrl":"q","MessageBody":"` + strings.Repeat("x", size) + `"}`
}

func awaitLeased(t *testing.T, s *httpapi.Server, least, most int) {
	t.Helper()
	if !eventually(func() bool { n := s.Leased(); return least <= n && n <= most }) {
		t.Fatalf("got %d bytes leased, want %d to %d", s.Leased(), least, most)
	}
}

func TestBodyIsChargedByBytesReceived(t *testing.T) {
	for framing, start := range map[string]string{length(7_000_000): "", chunked: "600000\r\n"} {
		e := serve(t, newStateBroker(), httpapi.Config{})
		client := e.request("SendMessage", framing, start+strings.Repeat("x", 100_000))
		awaitLeased(t, e.server, 100_000, 200_000)
		client.Close()
		awaitLeased(t, e.server, 0, 0)
	}
}

func TestOversizedBodyIsRejectedBeforeItArrives(t *testing.T) {
	e := serve(t, newStateBroker(), httpapi.Config{MaxBody: 1000})
	wantResponse(t, readResponse(t, e.request("SendMessage", length(1001), "")), 413, "size limit of 1000 bytes")
}

func TestTruncatedBodyIsNotServed(t *testing.T) {
	for framing, body := range map[string]string{length(3): "{}", chunked: chunk("{}")} {
		client := serve(t, newStateBroker(), httpapi.Config{}).request("ListQueues", framing, body)
		client.(*net.TCPConn).CloseWrite()
		wantResponse(t, readResponse(t, client), 400, "MalformedInput")
	}
}

func TestBodiesLargerThanTheBudgetAllFinish(t *testing.T) {
	e := serve(t, newStateBroker(), httpapi.Config{MaxBodies: 200_000})
	e.json("CreateQueue", `{"QueueName":"q"}`)
	body := sendOfSize(300_000)
	var clients sync.WaitGroup
	for range 8 {
		clients.Go(func() {
			wantResponse(t, readResponse(t, e.request("SendMessage", length(len(body)), body)), 200, "MessageId")
		})
	}
	clients.Wait()
	awaitLeased(t, e.server, 0, 0)
}

func TestStalledSendersYieldToOtherRequests(t *testing.T) {
	t.Parallel()
	e := serve(t, newStateBroker(), httpapi.Config{MaxBodies: 128 << 10})
	e.json("CreateQueue", `{"QueueName":"q"}`)
	var stalled []net.Conn
	for i := range 2 { // the first request fills the memory budget, and the second exceeds it
		stalled = append(stalled, e.request("SendMessage", length(1<<20), strings.Repeat("x", 100_000)))
		awaitLeased(t, e.server, (i+1)*128<<10, (i+1)*128<<10)
	}
	small := sendOfSize(50_000)
	wantResponse(t, readResponse(t, e.request("SendMessage", length(len(small)), small)), 200, "MessageId")
	wantResponse(t, readResponse(t, e.request("SendMessage", chunked, chunk(small)+chunk(""))), 200, "MessageId")
	awaitLeased(t, e.server, 256<<10, 256<<10) // the small requests succeeded while the stalled ones still held their memory

	large := sendOfSize(100_000)
	throttled := readResponse(t, e.request("SendMessage", chunked, chunk(large)+chunk("")))
	wantResponse(t, throttled, 403, "Too many large requests")
	if got := throttled.header["x-holdfast-outcome"]; got != "not-applied" {
		t.Errorf("got the outcome %q", got)
	}
	wantResponse(t, readResponse(t, e.request("SendMessage", length(len(large)), large)), 200, "MessageId")
	wantResponse(t, readResponse(t, stalled[0]), 408, "RequestTimeout")
}

func TestLongPollHoldsNoLease(t *testing.T) {
	w := newWorld(t, func(c *cluster.Config, _ *httpapi.Config) { c.Seed.Access = raftfsm.PoliciesOpen })
	e := &endpoint{t: t, addr: strings.TrimPrefix(w.url, "http://")}
	poll := `{"QueueUrl":"q","WaitTimeSeconds":20`
	parked := e.request("ReceiveMessage", chunked, chunk(poll+"}")+chunk(""))
	for _, padding := range []string{strings.Repeat(" ", 100_000), `,"x":[` + strings.Repeat("1,", 1000) + "1]"} {
		body := poll + padding + "}"
		client := e.request("ReceiveMessage", length(len(body)), body)
		client.SetDeadline(time.Now().Add(15 * time.Second))
		wantResponse(t, readResponse(t, client), 200, "{}")
	}
	awaitLeased(t, w.server, 0, 0)
	w.full.call(sqsJSON, "SendMessage", "QueueUrl", worldQueue, "MessageBody", "awaited").expect(t, 200)
	wantResponse(t, readResponse(t, parked), 200, "awaited")
}

func TestStalledReaderYieldsToOtherResponses(t *testing.T) {
	for _, action := range []string{"ReceiveMessage", "ListQueues"} {
		t.Run(action, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, func(c *cluster.Config, api *httpapi.Config) { c.Seed.Access, api.MaxBodies = raftfsm.PoliciesOpen, 1 })
			for range 11 { // once escaped, ten of these messages overflow the socket buffers
				w.full.post(sqsJSON, "SendMessage", `{"QueueUrl":"q","MessageBody":"`+strings.Repeat(`\"`, 1<<20)+`"}`).expect(t, 200)
			}
			for i := range 200 {
				w.do(sqs.CreateQueue{Queue: sqs.QueueKey{Account: accountA, Name: fmt.Sprintf("%080d", i)}})
			}
			e := &endpoint{t: t, addr: strings.TrimPrefix(w.url, "http://")}
			body := `{"QueueUrl":"q","MaxNumberOfMessages":10,"VisibilityTimeout":600}`
			stalled := e.request("ReceiveMessage", length(len(body)), body)
			if _, err := stalled.Read(make([]byte, 1)); err != nil {
				t.Fatal(err)
			}
			w.full.call(sqsJSON, "GetQueueUrl", "QueueName", "q").expect(t, 200)
			awaitLeased(t, w.server, 20<<20, 30<<20)

			if got := w.full.post(sqsJSON, action, body).expect(t, 200); len(got.body) < 20_000 {
				t.Errorf("got %s, want a large response", got.body)
			}
			if n, _ := io.Copy(io.Discard, stalled); n >= 20<<20 {
				t.Error("the stalled reader kept its memory")
			}
			awaitLeased(t, w.server, 0, 0)
		})
	}
}

func TestNewConnectionReplacesInactiveOne(t *testing.T) {
	var seconds atomic.Int64
	e, broker := servePark(t, httpapi.Config{MaxConnections: 2, Now: func() time.Time { return time.Unix(seconds.Load(), 0) }})
	poll := `{"QueueUrl":"q","WaitTimeSeconds":20}`
	polling := e.request("ReceiveMessage", length(len(poll)), poll)
	<-broker.parked
	defer close(broker.resume)
	idle := e.request("ListQueues", length(0), "")
	wantResponse(t, readResponse(t, idle), 200, "")
	wantResponse(t, readResponse(t, e.request("ListQueues", length(0), "")), 503, "too many connections")

	seconds.Store(10)
	wantResponse(t, readResponse(t, e.request("ListQueues", length(0), "")), 200, "")
	if _, err := idle.Read(make([]byte, 1)); !errors.Is(err, io.EOF) {
		t.Errorf("idle connection: got %v, want it closed", err)
	}
	polling.SetReadDeadline(time.Now().Add(10 * time.Millisecond))
	if _, err := polling.Read(make([]byte, 1)); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("long poll: got %v, want it to go on", err)
	}
}

func TestLivenessProbeSucceedsAtTheConnectionLimit(t *testing.T) {
	e, broker := servePark(t, httpapi.Config{MaxConnections: 1})
	poll := `{"QueueUrl":"q","WaitTimeSeconds":20}`
	e.request("ReceiveMessage", length(len(poll)), poll)
	<-broker.parked
	defer close(broker.resume)
	for path, status := range map[string]int{"/health": 200, "/health/live": 200, "/health/ready": 503} {
		probe := e.dial(false)
		write(t, probe, "GET "+path+" HTTP/1.1\r\nHost: x\r\n\r\n")
		wantResponse(t, readResponse(t, probe), status, "")
		probe.Close()
	}
}

// A blocked write resumes only after the kernel has sent much of its send buffer. If the buffer held megabytes, a
// client that reads steadily would appear stalled.
func TestKernelHoldsLittleOfAnUnreadResponse(t *testing.T) {
	t.Parallel()
	e := serveBroker(t, newStateBroker(), newIdleBroker(strings.Repeat("x", 1<<20)), httpapi.Config{})
	body := `{"QueueUrl":"q"}`
	client := e.request("ReceiveMessage", length(len(body)), body)
	if _, err := client.Read(make([]byte, 1)); err != nil {
		t.Fatal(err)
	}
	time.Sleep(100 * time.Millisecond)
	if e.server.Leased() == 0 {
		t.Error("the kernel took the whole response")
	}
}
