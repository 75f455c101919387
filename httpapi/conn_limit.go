package httpapi

import (
	"bytes"
	"net"
	"time"

	"github.com/valyala/fasthttp"
)

// refusalTime is how long a connection that is refused may take to ask, and again to hear the answer.
const refusalTime = 2 * time.Second

// inactiveTime is how long a connection must have been idle, or sending one request or reading one
// response, before a new connection may replace it.
const inactiveTime = 10 * time.Second

// limitedListener answers connections beyond Config.MaxConnections itself, with an error that
// SDKs can read and try again on; the HTTP server would refuse them in plain text.
type limitedListener struct {
	net.Listener
	server   *Server
	refusing chan refusal // the latest, oldest first; they need file descriptors too
}

// refusal is a connection that is being refused, until done is closed.
type refusal struct {
	socket net.Conn
	done   chan struct{}
}

func (s *Server) limit(ln net.Listener) net.Listener {
	return &limitedListener{ln, s, make(chan refusal, s.config.MaxConnections/16+1)}
}

// Accept implements net.Listener.
func (l *limitedListener) Accept() (net.Conn, error) {
	for {
		nc, err := l.Listener.Accept()
		if s := l.server; err != nil || s.connections.count() <= s.config.MaxConnections || s.connections.evict(s.config.Now()) {
			return nc, err
		}
		l.server.connections.remove(connOf(nc))
		l.makeRoom()
		r := refusal{connOf(nc).Conn, make(chan struct{})}
		l.refusing <- r
		go func() {
			l.refuse(nc)
			close(r.done)
		}()
	}
}

// evict closes a connection that has been waiting for its client for inactiveTime, and reports
// whether it found one. It takes the longest waiting of a random sample.
func (c *connections) evict(now time.Time) bool {
	const sample = 64
	c.mu.Lock()
	var oldest *conn
	since, seen := now.Add(-inactiveTime).UnixNano(), 0
	for nc := range c.open {
		if s := nc.waitingSince.Load(); s <= since {
			oldest, since = nc, s
		}
		if seen++; seen == sample {
			break
		}
	}
	delete(c.open, oldest)
	c.mu.Unlock()
	if oldest == nil {
		return false
	}
	_ = oldest.Conn.Close()
	return true
}

// makeRoom ends the oldest refusal if there are too many, so that connections which say nothing
// do not hold up those behind them.
func (l *limitedListener) makeRoom() {
	if len(l.refusing) < cap(l.refusing) {
		return
	}
	oldest := <-l.refusing
	select {
	case <-oldest.done:
	case <-time.After(refusalTime / 100):
		_ = oldest.socket.Close()
	}
}

// refuse waits for the beginning of a request: to a client that has not asked yet, an answer is a
// broken connection.
func (l *limitedListener) refuse(nc net.Conn) {
	end := time.AfterFunc(refusalTime, func() { _ = connOf(nc).Conn.Close() })
	defer end.Stop()
	start := make([]byte, 32)
	if _, err := nc.Read(start); err == nil && end.Reset(refusalTime) {
		_, _ = l.respond(start).WriteTo(nc) // it is closed in any case
		lingerOn(nc)
	}
	_ = nc.Close()
}

// respond returns the response to a request that begins with start. A liveness probe succeeds, or
// long polls could get the node restarted.
func (l *limitedListener) respond(start []byte) *fasthttp.Response {
	var r fasthttp.Response
	r.SetConnectionClose()
	if bytes.HasPrefix(start, []byte("GET /health ")) || bytes.HasPrefix(start, []byte("GET /health/live ")) {
		r.Header.SetContentType("application/json")
		r.SetBodyString(`{"ok":true}`)
		return &r
	}
	l.server.respondUnparsed(&r, fasthttp.StatusServiceUnavailable, "ServiceUnavailable", "There are too many connections. Try again.")
	r.Header.Set("x-holdfast-outcome", "not-applied")
	return &r
}
