package adminhttp

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// port is a Server on unbuffered in-memory connections, in virtual time.
type port struct {
	t        *testing.T
	server   *Server
	accepted chan net.Conn
	unblock  chan struct{}
}

func (p *port) Accept() (net.Conn, error) {
	if conn, ok := <-p.accepted; ok {
		return conn, nil
	}
	return nil, net.ErrClosed
}

func (p *port) Close() error   { close(p.accepted); return nil }
func (p *port) Addr() net.Addr { return &net.TCPAddr{} }

func withPort(t *testing.T, maxConnections int, test func(*port)) {
	synctest.Test(t, func(t *testing.T) {
		p := &port{t: t, accepted: make(chan net.Conn), unblock: make(chan struct{})}
		p.server = NewServer(p, maxConnections)
		go p.server.Serve(p)
		defer func() {
			close(p.unblock)
			p.server.Close()
			time.Sleep(time.Minute)
			if held := p.server.BufferedBytes(); held != 0 {
				t.Errorf("%d bytes are still charged", held)
			}
		}()
		test(p)
	})
}

// ServeHTTP reads the body, and then follows the query parameters: it calls Enter with "class", blocks if "block" is
// set, and writes "size" bytes.
func (p *port) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	class, _ := strconv.Atoi(r.FormValue("class"))
	size, _ := strconv.Atoi(r.FormValue("size"))
	_, err := io.Copy(io.Discard, r.Body)
	if err == nil {
		var leave func()
		if leave, err = Enter(r.Context(), Class(class)); err == nil {
			defer leave()
		}
	}
	switch {
	case errors.Is(err, ErrBusy):
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	case err != nil:
		http.Error(w, err.Error(), http.StatusBadRequest)
	default:
		if r.Form.Has("block") {
			<-p.unblock
		}
		for piece := make([]byte, min(size, 1<<20)); size > 0 && err == nil; size -= len(piece) {
			_, err = w.Write(piece)
		}
	}
}

// send opens a connection, sends text, and returns once all server goroutines are blocked.
func (p *port) send(text string) net.Conn {
	client, server := net.Pipe()
	p.t.Cleanup(func() { client.Close() })
	p.accepted <- server
	go io.WriteString(client, text)
	synctest.Wait()
	return client
}

func get(class Class, query string) string {
	return fmt.Sprintf("GET /?class=%d&%s HTTP/1.1\r\nHost: x\r\n\r\n", class, query)
}

func post(announced, sent int) string {
	return fmt.Sprintf("POST / HTTP/1.1\r\nHost: x\r\nContent-Length: %d\r\n\r\n%s", announced, make([]byte, sent))
}

func (p *port) response(conn net.Conn, status int) *http.Response {
	p.t.Helper()
	response, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil || response.StatusCode != status {
		p.t.Fatalf("got %+v, %v, want status %d", response, err, status)
	}
	return response
}

func (p *port) want(conn net.Conn, status int, text string) {
	p.t.Helper()
	body, err := io.ReadAll(p.response(conn, status).Body)
	if err != nil || !strings.Contains(string(body), text) {
		p.t.Fatalf("got %.100q, %v, want %q", body, err, text)
	}
}

func (p *port) wantOpen(want int) {
	p.t.Helper()
	synctest.Wait()
	cs := &p.server.connections
	cs.mu.Lock()
	defer cs.mu.Unlock()
	if len(cs.open) != want {
		p.t.Fatalf("got %d open connections, want %d", len(cs.open), want)
	}
}

func TestEveryWaitForAClientEnds(t *testing.T) {
	for name, test := range map[string]struct {
		request string
		reads   bool
		timeout time.Duration
	}{
		"silent":         {"", true, headerTimeout},
		"half a header":  {"GET / HTTP/1.1\r\nHost", true, headerTimeout},
		"half a body":    {post(100, 50), true, requestTimeout},
		"idle":           {get(Control, ""), true, idleTimeout},
		"small response": {get(Control, "size=10"), false, responseTimeout},
		"large response": {get(Lists, "size=1048576"), false, responseTimeout},
		"stream":         {get(Streams, "size=1048576"), false, streamTimeout},
	} {
		t.Run(name, func(t *testing.T) {
			withPort(t, 10, func(p *port) {
				if conn := p.send(test.request); test.reads {
					go io.Copy(io.Discard, conn)
				}
				time.Sleep(test.timeout - time.Second)
				p.wantOpen(1)
				time.Sleep(2 * time.Second)
				p.wantOpen(0)
			})
		})
	}
}

func TestOnlyAStreamCanBeReadSlowlyForLong(t *testing.T) {
	for class, complete := range map[Class]bool{Streams: true, Lists: false} {
		withPort(t, 10, func(p *port) {
			body := p.response(p.send(get(class, "size=8388608")), http.StatusOK).Body
			var err error
			for err == nil {
				time.Sleep(responseTimeout * 3 / 4)
				_, err = io.CopyN(io.Discard, body, 1<<20)
			}
			if errors.Is(err, io.EOF) != complete {
				t.Errorf("class %d: got %v", class, err)
			}
		})
	}
}

func TestSlowHandlerIsNotTimedOut(t *testing.T) {
	withPort(t, 10, func(p *port) {
		conn := p.send(get(Actions, "block&size=1"))
		time.Sleep(time.Hour)
		p.unblock <- struct{}{}
		p.want(conn, http.StatusOK, "\x00")
	})
}

func TestLargeHeaderIsRejected(t *testing.T) {
	withPort(t, 10, func(p *port) {
		p.want(p.send(get(Control, strings.Repeat("x", maxHeaderBytes-100))), http.StatusOK, "")
		p.response(p.send(get(Control, strings.Repeat("x", 2*maxHeaderBytes))), http.StatusRequestHeaderFieldsTooLarge)

		var fields strings.Builder
		for i := range maxHeaderFields {
			fmt.Fprintf(&fields, "X%d:\r\n", i)
		}
		p.want(p.send(strings.Replace(post(100, 0), "Host", fields.String()+"Host", 1)), http.StatusRequestHeaderFieldsTooLarge, "100 header fields")
		time.Sleep(time.Second)
		p.wantOpen(1)
	})
}

func TestSlowClientsMakeWayForNewOnes(t *testing.T) {
	for name, slow := range map[string]string{
		"silent": "", "half a body": post(100, 50), "small response": get(Control, "size=60000"), "large response": get(Lists, "size=100000"),
	} {
		t.Run(name, func(t *testing.T) {
			withPort(t, 8, func(p *port) {
				working := p.send(get(Control, "block"))
				stream := p.send(get(Streams, "size=1048576"))
				for range 50 {
					p.send(slow)
				}
				p.want(p.send(get(Control, "")), http.StatusOK, "")
				p.wantOpen(8)
				p.unblock <- struct{}{}
				p.want(working, http.StatusOK, "")
				p.want(stream, http.StatusOK, "")
			})
		})
	}
}

func TestConnectionIsClosedIfAllOthersAreWorking(t *testing.T) {
	withPort(t, 1, func(p *port) {
		p.send(get(Control, "block"))
		if n, err := p.send("").Read(make([]byte, 1)); !errors.Is(err, io.EOF) {
			t.Errorf("got %d bytes, %v, want EOF", n, err)
		}
		p.wantOpen(1)
	})
}

func TestUnreadResponsesAreBounded(t *testing.T) {
	const size = 8 << 20
	large := get(Messages, fmt.Sprint("size=", size))
	withPort(t, 100, func(p *port) {
		for range 20 {
			p.send(large)
		}
		if held, most := p.server.BufferedBytes(), classLimits[Messages].responses+2*size; held < size || held > most {
			t.Errorf("got %d bytes, want between %d and %d", held, size, most)
		}
		p.want(p.send(large), http.StatusServiceUnavailable, "limit of 20 MiB; try again")
		p.want(p.send(get(Messages, "size=1000")), http.StatusOK, "")
		p.want(p.send(get(Metrics, "size=1048576")), http.StatusOK, "")

		time.Sleep(5 * time.Second) // the stalled clients are disconnected, because others needed the memory
		p.want(p.send(large), http.StatusOK, "")
	})
}

func TestUnfinishedBodiesAreBounded(t *testing.T) {
	const size = 6 << 20
	withPort(t, 100, func(p *port) {
		p.send(post(size, 1))
		if held := p.server.BufferedBytes(); held != 0 {
			t.Errorf("an announced body is charged %d bytes", held)
		}
		for range 20 {
			p.send(post(size, size-1))
		}
		if held := p.server.BufferedBytes(); held < size || held > bodyBudget+size {
			t.Errorf("got %d bytes, want between %d and %d", held, size, bodyBudget+size)
		}
		p.want(p.send(post(smallSize, smallSize)), http.StatusOK, "")
	})
}

func TestLargeBodyWaitsForMemory(t *testing.T) {
	const size = 6 << 20
	withPort(t, 100, func(p *port) {
		for range 2 {
			p.send(post(size, size-1))
		}
		p.want(p.send(post(size, size)), http.StatusOK, "") // succeeds once the server disconnects a stalled client
	})
	withPort(t, 100, func(p *port) {
		p.want(p.send(post(maxBody+1, maxBody+1)), http.StatusBadRequest, "too large")
		for range 2 {
			p.send(strings.Replace(post(size, size), "/", "/?block", 1))
		}
		p.want(p.send(post(size, size)), http.StatusServiceUnavailable, "request bodies")
	})
}

func TestRequestsOfAClassTakeTurns(t *testing.T) {
	withPort(t, 100, func(p *port) {
		for range classLimits[Lists].running {
			p.send(get(Lists, "block"))
		}
		p.want(p.send(get(Lists, "")), http.StatusServiceUnavailable, "2 list requests at a time")

		var waiting []net.Conn
		for range maxWaiting {
			waiting = append(waiting, p.send(get(Lists, "")))
		}
		began := time.Now()
		p.want(p.send(get(Lists, "")), http.StatusServiceUnavailable, "try again")
		p.want(p.send(get(Control, "")), http.StatusOK, "")
		if waited := time.Since(began); waited != 0 {
			t.Errorf("waited %v", waited)
		}
		p.unblock <- struct{}{}
		for _, conn := range waiting {
			p.want(conn, http.StatusOK, "")
		}
	})
}

func TestResponseWaitsForMemoryIfItsClassDoes(t *testing.T) {
	const size = 10 << 20
	for _, class := range []Class{Control, Metrics, Actions} {
		large := get(class, fmt.Sprint("size=", size))
		withPort(t, 100, func(p *port) {
			var clients sync.WaitGroup
			for range 6 {
				conn := p.send(large)
				clients.Go(func() {
					time.Sleep(time.Second)
					response, err := http.ReadResponse(bufio.NewReader(conn), nil)
					if err != nil {
						t.Error(err)
					} else if n, err := io.Copy(io.Discard, response.Body); n != size {
						t.Errorf("class %d: got status %d, %d bytes, %v, want %d bytes", class, response.StatusCode, n, err, size)
					}
				})
			}
			clients.Wait()

			p.send(large)
			p.send(large)
			p.want(p.send(large), http.StatusOK, "") // succeeds once the server disconnects a stalled client
		})
	}
}

func TestScrapeWaitsForSlowOnes(t *testing.T) {
	withPort(t, 100, func(p *port) {
		for range classLimits[Metrics].running {
			p.send(get(Metrics, "block"))
		}
		waiting := p.send(get(Metrics, ""))
		time.Sleep(2 * maxWait)
		p.unblock <- struct{}{}
		p.want(waiting, http.StatusOK, "")
	})
}
