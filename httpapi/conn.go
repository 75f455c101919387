package httpapi

import (
	"io"
	"math"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/valyala/fasthttp"
	"golang.org/x/sys/unix"

	"holdfast.internal/internal/httpapi/budget"
	"holdfast.internal/internal/lib/bufpool"
)

// lingerTime is how long a closing connection keeps discarding input from its client. It equals the default time
// allowed for receiving a request.
const lingerTime = 30 * time.Second

// writePiece is the chunk size, in bytes, for writing a large response. Progress is reported after each chunk.
const writePiece = 128 << 10

// connections tracks all open listeners and connections, so that they can be closed at once.
type connections struct {
	mu        sync.Mutex
	closed    bool
	listeners map[*listener]struct{}
	open      map[*conn]struct{}
}

// add registers a connection. It returns false if closeAll has been called.
func (c *connections) add(nc *conn) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return false
	}
	if c.open == nil {
		c.open = make(map[*conn]struct{})
	}
	c.open[nc] = struct{}{}
	return true
}

// listen registers a listener. It returns false if closeAll has been called.
func (c *connections) listen(ln *listener) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return false
	}
	if c.listeners == nil {
		c.listeners = make(map[*listener]struct{})
	}
	c.listeners[ln] = struct{}{}
	return true
}

func (c *connections) remove(nc *conn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.open, nc)
}

func (c *connections) count() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.open)
}

// closeAll closes all listeners and connections, and makes later registrations fail. It resets TCP connections, so that
// buffered data is discarded rather than sent.
func (c *connections) closeAll() {
	c.mu.Lock()
	c.closed = true
	listeners, open := c.listeners, c.open
	c.listeners, c.open = nil, nil
	c.mu.Unlock()
	for ln := range listeners {
		_ = ln.Close()
	}
	for nc := range open {
		if tcp, ok := nc.Conn.(*net.TCPConn); ok {
			_ = tcp.SetLinger(0)
		}
		_ = nc.Conn.Close()
	}
}

// listener wraps each accepted connection in a conn and registers it.
type listener struct {
	net.Listener
	connections *connections
	now         func() time.Time
}

func (l *listener) Accept() (net.Conn, error) {
	nc, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	c := &conn{Conn: nc, connections: l.connections}
	if sc, ok := nc.(syscall.Conn); ok {
		if c.raw, err = sc.SyscallConn(); err != nil {
			c.raw = nil
		}
	}
	c.alive = c.isAlive
	c.setWaiting(l.now())
	if !l.connections.add(c) {
		_ = nc.Close()
		return nil, net.ErrClosed
	}
	return c, nil
}

// conn is a client connection that can detect whether the client has disconnected.
type conn struct {
	net.Conn
	connections *connections
	raw         syscall.RawConn // nil if the connection is not backed by a socket
	alive       func() bool     // the isAlive method value, allocated once
	lingers     atomic.Bool
	reads       deadline
	writes      deadline

	waitingSince atomic.Int64                 // start of the wait for the client, in Unix nanoseconds; busy while serving a request
	response     atomic.Pointer[budget.Lease] // memory lease of the response being sent
	responseBody []byte                       // buffer of that response; used only by the goroutine that serves the connection
}

const busy = math.MaxInt64

func (c *conn) setWaiting(since time.Time) { c.waitingSince.Store(since.UnixNano()) }
func (c *conn) setBusy()                   { c.waitingSince.Store(busy) }

// holdUntilSent takes ownership of a response's memory lease and buffer until responseSent. A nil lease is a no-op.
func (c *conn) holdUntilSent(lease *budget.Lease, response *fasthttp.Response) {
	if lease == nil {
		return
	}
	lease.Watch(c.abortWrite)
	c.response.Store(lease)
	c.responseBody = response.Body()
	response.SwapBody(nil) // so that the HTTP server does not reuse the buffer
	response.SetBodyRaw(c.responseBody)
	if len(c.responseBody) > writePiece {
		c.limitUnsent()
	}
}

// limitUnsent makes writes follow the client's progress. By default, a blocked write resumes only
// when a third of the send buffer is free, which can be over a megabyte.
func (c *conn) limitUnsent() {
	if c.raw != nil {
		_ = c.raw.Control(func(fd uintptr) {
			_ = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_NOTSENT_LOWAT, writePiece) // fails harmlessly on non-TCP sockets
		})
	}
}

// responseSent releases the memory lease and the buffer that holdUntilSent took.
func (c *conn) responseSent() {
	c.releaseResponse()
	bufpool.Put(c.responseBody)
	c.responseBody = nil
}

func (c *conn) releaseResponse() { c.response.Swap(nil).Release() }

func (c *conn) AbortRead() { c.reads.expire(c.Conn.SetReadDeadline) }

func (c *conn) ExtendRead(by time.Duration) { c.reads.extend(by) }

func (c *conn) abortWrite() {
	if tcp, ok := c.Conn.(*net.TCPConn); ok {
		_ = tcp.SetLinger(0) // otherwise the kernel would keep the unsent bytes after Close
	}
	c.writes.expire(c.Conn.SetWriteDeadline)
}

// SetDeadline implements net.Conn. The deadline is applied lazily and approximately; see the deadline type.
func (c *conn) SetDeadline(t time.Time) error {
	c.reads.want(t)
	c.writes.want(t)
	return nil
}

// SetReadDeadline implements net.Conn. The deadline takes effect on the next Read.
func (c *conn) SetReadDeadline(t time.Time) error {
	c.reads.want(t)
	return nil
}

// SetWriteDeadline implements net.Conn. The deadline takes effect on the next Write.
func (c *conn) SetWriteDeadline(t time.Time) error {
	c.writes.want(t)
	return nil
}

// Read implements net.Conn.
func (c *conn) Read(b []byte) (int, error) {
	if err := c.reads.apply(c.Conn.SetReadDeadline); err != nil {
		return 0, err
	}
	return c.Conn.Read(b)
}

// Write implements net.Conn.
func (c *conn) Write(b []byte) (int, error) {
	if err := c.writes.apply(c.Conn.SetWriteDeadline); err != nil {
		return 0, err
	}
	response := c.response.Load()
	if response == nil {
		return c.Conn.Write(b)
	}
	written := 0
	for piece := range slices.Chunk(b, writePiece) {
		n, err := c.Conn.Write(piece)
		written += n
		if err != nil {
			return written, err
		}
		response.Progress(n)
	}
	return written, nil
}

// Close implements net.Conn.
func (c *conn) Close() error {
	c.releaseResponse()
	if c.lingers.Load() {
		c.linger()
	}
	c.connections.remove(c)
	return c.Conn.Close()
}

// linger half-closes the connection and discards input until the client closes its side or lingerTime passes. Closing a
// socket with unread bytes resets the connection, and a client that is still writing its request would then never see
// the response.
func (c *conn) linger() {
	half, ok := c.Conn.(interface{ CloseWrite() error })
	if !ok || half.CloseWrite() != nil {
		return
	}
	end := time.AfterFunc(lingerTime, func() { _ = c.Conn.Close() })
	defer end.Stop()
	_, _ = io.Copy(io.Discard, c.Conn) // EOF and errors both end the wait
}

// isAlive reports whether the client is still connected. A half-close counts as a disconnect, because no client that is
// waiting for a response does that. Unread bytes are left in the socket and do not prove that the client is alive: a
// TLS client sends a close alert as it disconnects.
func (c *conn) isAlive() bool {
	if c.raw == nil {
		return true
	}
	gone := false
	// Use Control rather than Read: Read fails once the request's read deadline has passed, and a long poll outlives
	// that deadline.
	err := c.raw.Control(func(fd uintptr) {
		fds := []unix.PollFd{{Fd: int32(fd), Events: pollPeerClosed}}
		n, err := unix.Poll(fds, 0)
		gone = err == nil && n > 0
	})
	return err == nil && !gone
}

// alwaysAlive replaces isAlive for a connection that is not a *conn.
func alwaysAlive() bool { return true }

// aliveFunc returns a function that reports whether the client of nc is still connected.
func aliveFunc(nc net.Conn) func() bool {
	if c := connOf(nc); c != nil {
		return c.alive
	}
	return alwaysAlive
}

// lingerOn makes Close discard the client's remaining input before it closes nc. See conn.linger.
func lingerOn(nc net.Conn) {
	if c := connOf(nc); c != nil {
		c.lingers.Store(true)
	}
}

// connOf returns the *conn that underlies a connection of the HTTP server, or nil if there is none.
func connOf(nc net.Conn) *conn {
	if wrapped, ok := nc.(interface{ NetConn() net.Conn }); ok { // unwrap a TLS connection
		nc = wrapped.NetConn()
	}
	c, _ := nc.(*conn)
	return c
}
