package cli

import (
	"bytes"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/mail"
	"net/textproto"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
)

// maxArrivals exceeds the number of deliveries that any endpoint in a story receives.
const maxArrivals = 1000

// webhook is an HTTP endpoint that records its requests, and responds with 200 by default.
type webhook struct {
	*httptest.Server
	posts   chan posted
	handler atomic.Pointer[http.HandlerFunc]
}

type posted struct {
	*http.Request
	body     string
	envelope struct{ Type, MessageID, Message, Token, SubscribeURL string } // zero under raw message delivery
}

func newWebhook(t *testing.T) *webhook {
	h := &webhook{posts: make(chan posted, maxArrivals)}
	h.respond(http.StatusOK, "")
	h.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		handler := *h.handler.Load() // load first: the test may replace the handler once it sees the post
		body, _ := io.ReadAll(r.Body)
		p := posted{Request: r.Clone(r.Context()), body: string(body)}
		_ = json.Unmarshal(body, &p.envelope)
		h.posts <- p
		handler(w, r)
	}))
	t.Cleanup(h.Close)
	return h
}

func (h *webhook) handle(f http.HandlerFunc) { h.handler.Store(&f) }

func (h *webhook) respond(status int, body string) {
	h.handle(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		_, _ = io.WriteString(w, body)
	})
}

// breakOff closes the connection without a response, as a container's port does before its server is up.
func breakOff(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }

// notifications drains the received posts, and returns how many of them were notifications.
func (h *webhook) notifications() (n int) {
	for len(h.posts) > 0 {
		if p := <-h.posts; p.Header.Get("x-amz-sns-message-type") == "Notification" {
			n++
		}
	}
	return n
}

// confirmedWebhook subscribes a new webhook, and opens its SubscribeURL.
func (s *story) confirmedWebhook(attributes ...string) (h *webhook, arn string) {
	s.Helper()
	h = newWebhook(s.T)
	arn = s.subscribe("http", h.URL, attributes...)
	link := next(s, h.posts).envelope.SubscribeURL
	s.await("the end of the confirmation", func() bool { return s.subscription(arn).Jobs == 0 })
	get(s.T, http.DefaultClient, link, http.StatusOK)
	return h, arn
}

// mailRelay is an SMTP server that records the emails it accepts.
type mailRelay struct {
	url      string
	boxes    sync.Map // address → chan *mail.Message
	refusals sync.Map // address → reply to RCPT
}

func newMailRelay(t *testing.T) *mailRelay {
	t.Helper()
	port, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = port.Close() })
	r := &mailRelay{url: "smtp://" + port.Addr().String()}
	go func() {
		for {
			conn, err := port.Accept()
			if err != nil {
				return
			}
			go r.converse(textproto.NewConn(conn))
		}
	}()
	return r
}

func (r *mailRelay) box(address string) chan *mail.Message {
	box, _ := r.boxes.LoadOrStore(address, make(chan *mail.Message, maxArrivals))
	return box.(chan *mail.Message)
}

func (r *mailRelay) converse(c *textproto.Conn) {
	defer c.Close()
	var to string
	for reply := "220 ready"; c.PrintfLine("%s", reply) == nil; {
		line, err := c.ReadLine()
		reply = "250 ok"
		switch {
		case err != nil:
			return
		case strings.HasPrefix(line, "RCPT TO:"):
			to = strings.Trim(line[len("RCPT TO:"):], "<>")
			if refusal, ok := r.refusals.Load(to); ok {
				reply = refusal.(string)
			}
		case line == "DATA":
			_ = c.PrintfLine("354 go on")
			data, _ := c.ReadDotBytes()
			if m, err := mail.ReadMessage(bytes.NewReader(data)); err == nil {
				r.box(to) <- m
			}
		case line == "QUIT":
			reply = "221 bye"
		}
	}
}
