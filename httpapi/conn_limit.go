package httpapi

import (
	"bytes"
	"net"
	"time"

	"github.com/valyala/fasthttp"
)

// refusalTime is how long a rejected connection gets to start its request, and then again to read the response.
const refusalTime = 2 * time.Second

// inactiveTime is how long a connection must have been idle, or sending one request or reading one
// response, before a new connection may replace it.
const inactiveTime = 10 * time.Second

// limitedListener rejects connections beyond Config.MaxConnections with an error that AWS SDKs can parse and retry. The
// HTTP server's own limit would respond in plain text.
type limitedListener struct {
	net.Listener
	server   *Server
	refusing chan refusal // recent rejections, oldest first; bounded because each holds a file descriptor
}

// refusal is a connection that is being rejected. done is closed when the rejection is complete.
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

// evict closes a connection that has been waiting for its client for at least inactiveTime, and reports whether it
// found one. It picks the longest-waiting connection from a random sample.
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

// makeRoom ends the oldest rejection if too many are in progress, so that silent clients do not delay later ones.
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

// refuse rejects a connection. It first waits for the request to start, because a client treats a response that arrives
// before its request as a broken connection.
func (l *limitedListener) refuse(nc net.Conn) {
	end := time.AfterFunc(refusalTime, func() { _ = connOf(nc).Conn.Close() })
	defer end.Stop()
	start := make([]byte, 32)
	if _, err := nc.Read(start); err == nil && end.Reset(refusalTime) {
		_, _ = l.respond(start).WriteTo(nc) // the connection is closed even if the write fails
		lingerOn(nc)
	}
	_ = nc.Close()
}

// respond returns the response for an over-limit request whose first bytes are start. Liveness probes succeed, because
// otherwise a node whose connections are all taken by long polls could be restarted.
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
