package adminhttp

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"sync"
	"time"
)

const (
	// evictAfter is how long a connection must have waited for its client before a new one can
	// replace it. It also sets how fast a backlog of slow clients is cleared.
	evictAfter = 250 * time.Millisecond

	// At the connection limit, a new connection tries to get a slot every admitInterval, up to admitAttempts times.
	// This blocks the accept loop, and therefore also the server's Close.
	admitInterval = 10 * time.Millisecond
	admitAttempts = 100
)

// connections limits the open connections. At the limit it evicts the one that has waited longest
// for its client, because rejecting new connections would let slow clients lock everyone out.
type connections struct {
	limit int

	mu   sync.Mutex
	open map[net.Conn]*connection
}

type connection struct {
	all *connections

	// The following fields are guarded by all.mu.
	evictable time.Time // earliest time of eviction; zero while the server is working on a request
	evicted   bool
}

type connectionKey struct{}

// add is the server's ConnContext hook. It registers a connection, or closes it if no slot becomes free.
func (cs *connections) add(ctx context.Context, socket net.Conn) context.Context {
	c := &connection{all: cs}
	for attempt := 1; !cs.tryAdd(socket, c); attempt++ {
		if attempt == admitAttempts {
			closeSocket(socket)
			break
		}
		time.Sleep(admitInterval)
	}
	return context.WithValue(ctx, connectionKey{}, c)
}

func (cs *connections) tryAdd(socket net.Conn, c *connection) bool {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	if len(cs.open) >= cs.limit && !cs.evict() {
		return false
	}
	if cs.open == nil {
		cs.open = map[net.Conn]*connection{}
	}
	cs.open[socket], c.evictable = c, after(evictAfter)
	return true
}

func (cs *connections) evict() bool {
	var victim net.Conn
	earliest := after(0)
	for socket, c := range cs.open {
		if !c.evictable.IsZero() && c.evictable.Before(earliest) {
			victim, earliest = socket, c.evictable
		}
	}
	if victim == nil {
		return false
	}
	cs.open[victim].evicted = true
	delete(cs.open, victim)
	closeSocket(victim)
	return true
}

// closeSocket closes the underlying connection directly, because tls.Conn.Close could block sending an alert.
func closeSocket(socket net.Conn) {
	if secure, ok := socket.(*tls.Conn); ok {
		socket = secure.NetConn()
	}
	_ = socket.Close()
}

// stateChanged is the server's ConnState hook.
func (cs *connections) stateChanged(socket net.Conn, state http.ConnState) {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	switch c := cs.open[socket]; {
	case state == http.StateClosed, state == http.StateHijacked:
		delete(cs.open, socket)
	case state == http.StateActive && c != nil:
		c.evictable = after(evictAfter)
	}
}

// protect prevents eviction until waitForClient is called. It returns false if the connection was already evicted.
func (c *connection) protect() bool {
	c.all.mu.Lock()
	defer c.all.mu.Unlock()
	c.evictable = time.Time{}
	return !c.evicted
}

// waitForClient makes the connection evictable after evictAfter. Each call restarts that delay.
func (c *connection) waitForClient() {
	c.all.mu.Lock()
	defer c.all.mu.Unlock()
	c.evictable = after(evictAfter)
}
