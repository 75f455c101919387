package workload

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"time"

	"holdfast.internal/jepsen/history"
)

// endpoint is the HTTP server to which topics deliver. It records each delivery attempt and responds according to the
// script for the request's path.
type endpoint struct {
	env    *Env
	url    string
	server *http.Server
	tokens map[string]chan string // subscription confirmation tokens, keyed by path

	// hostile is canceled by relent. From then on, the endpoint accepts every delivery.
	hostile context.Context
	relent  context.CancelFunc

	mu       sync.Mutex
	attempts map[scripted]int
}

// scripted identifies one message on one path. Each such pair gets its own sequence of replies.
type scripted struct {
	path    string
	message history.Name
}

func startEndpoint(env *Env) (*endpoint, error) {
	listener, err := env.Listen()
	if err != nil {
		return nil, fmt.Errorf("listen for deliveries: %w", err)
	}
	e := &endpoint{env: env, url: "http://" + listener.Addr().String(), tokens: map[string]chan string{}, attempts: map[scripted]int{}}
	for path := range scripts {
		e.tokens[path] = make(chan string, 1)
	}
	e.hostile, e.relent = context.WithCancel(context.Background())
	e.server = &http.Server{Handler: e, ReadHeaderTimeout: time.Minute}
	go func() { _ = e.server.Serve(listener) }() // Serve returns when close is called
	return e, nil
}

func (e *endpoint) close() error {
	e.relent()
	return e.server.Close()
}

func (e *endpoint) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	text, err := io.ReadAll(http.MaxBytesReader(w, r.Body, 1<<20))
	topic := nameIn(r.Header.Get("x-amz-sns-topic-arn"))
	if err != nil || !strings.HasPrefix(topic, e.env.Prefix) {
		panic(http.ErrAbortHandler)
	}
	path, message := strings.TrimPrefix(r.URL.Path, "/"), openEnvelope(string(text))
	if message.Token != "" {
		w.Header().Set("Connection", "close") // like every other reply of this endpoint
		select {
		case e.tokens[path] <- message.Token:
		default: // repeated confirmation request; a token is already waiting
		}
		return
	}
	reply := e.next(path, message.Message)
	o := e.env.Recorder.Invoke(history.Operation{
		Kind: history.Post, Topic: topic, Subscription: path, Body: message.Message, Text: cmp.Or(reply.manner, "at once"),
	})[0]
	o.Outcome, o.MessageID = history.OK, r.Header.Get("x-amz-sns-message-id")
	select {
	case <-time.After(reply.delay):
	case <-e.hostile.Done():
	case <-r.Context().Done():
		reply = hangUp
	}
	o.Status = reply.status
	e.env.Recorder.Complete(o) // record before the broker can act on the response
	reply.write(w)
}

// next returns the reply to the next delivery attempt of a message.
func (e *endpoint) next(path, body string) reply {
	name, err := history.ParseBody(body)
	script := scripts[path]
	if err != nil || script == nil || e.hostile.Err() != nil {
		return accept
	}
	replies := script(e.env.Random(fmt.Sprint(path, name.Process), name.Counter), e.env.Recorder.Now())
	e.mu.Lock()
	defer e.mu.Unlock()
	key := scripted{path, name}
	e.attempts[key]++
	return replies[min(e.attempts[key], len(replies))-1]
}
