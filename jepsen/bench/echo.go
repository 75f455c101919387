package bench

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"sync/atomic"

	"github.com/valyala/fasthttp"
)

// EchoCommand is the hidden subcommand of holdfast that calls Echo.
const EchoCommand = "bench-echo"

// echoResponse is the echo server's canned response to one kind of call.
type echoResponse struct {
	contentType []byte
	headers     [][2][]byte
	body        []byte
}

// echoServer returns a preconfigured response for each kind of call.
type echoServer struct {
	responses [calls]atomic.Pointer[echoResponse]
}

// Echo runs the echo server on a free loopback port until ctx is done. The first line that it writes to out is
// {"api":"http://HOST:PORT"}.
//
// Each kind of call is identified by a letter. PUT /X sets the response for letter X; its body is a complete HTTP
// response with headers. Any other request gets the response for the letter in the last byte of its User-Agent.
func Echo(ctx context.Context, out io.Writer) error {
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return fmt.Errorf("echo server: listen: %w", err)
	}
	if err := json.NewEncoder(out).Encode(map[string]string{"api": "http://" + listener.Addr().String()}); err != nil {
		return fmt.Errorf("announce echo server: %w", err)
	}
	e := &echoServer{}
	server := &fasthttp.Server{Handler: e.handle, NoDefaultServerHeader: true, MaxRequestBodySize: 2 * maxBody}
	stop := context.AfterFunc(ctx, func() { _ = listener.Close() })
	defer stop()
	if err := server.Serve(listener); err != nil && ctx.Err() == nil {
		return fmt.Errorf("echo server: %w", err)
	}
	return nil
}

func (e *echoServer) handle(ctx *fasthttp.RequestCtx) {
	if ctx.IsPut() {
		e.learn(ctx)
		return
	}
	agent := ctx.Request.Header.UserAgent()
	n := -1
	if len(agent) > 0 {
		n = int(agent[len(agent)-1]) - firstCall
	}
	if n < 0 || n >= len(e.responses) || e.responses[n].Load() == nil {
		ctx.SetStatusCode(fasthttp.StatusNotFound)
		return
	}
	a := e.responses[n].Load()
	ctx.Response.Header.SetContentTypeBytes(a.contentType)
	for _, h := range a.headers {
		ctx.Response.Header.SetBytesKV(h[0], h[1])
	}
	ctx.Response.SetBodyRaw(a.body)
}

// learn handles a PUT request, which sets the response for one kind of call.
func (e *echoServer) learn(ctx *fasthttp.RequestCtx) {
	path := ctx.Path()
	head, body, ok := bytes.Cut(ctx.PostBody(), []byte("\r\n\r\n"))
	if len(path) != 2 || path[1] < firstCall || int(path[1]-firstCall) >= len(e.responses) || !ok {
		ctx.SetStatusCode(fasthttp.StatusBadRequest)
		return
	}
	a := &echoResponse{body: bytes.Clone(body)}
	for line := range bytes.SplitSeq(head, []byte("\r\n")) {
		name, value, ok := bytes.Cut(line, []byte(": "))
		switch {
		case !ok: // the status line
		case bytes.EqualFold(name, []byte("Content-Type")):
			a.contentType = bytes.Clone(value)
		case bytes.EqualFold(name, []byte("Content-Length")), bytes.EqualFold(name, []byte("Date")), bytes.EqualFold(name, []byte("Connection")):
			// Skip these headers, because the HTTP server sets them itself.
		default:
			a.headers = append(a.headers, [2][]byte{bytes.Clone(name), bytes.Clone(value)})
		}
	}
	e.responses[path[1]-firstCall].Store(a)
}
