package bench

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"time"
)

// errResponse reports a response outside the subset of HTTP/1.1 that this client supports, which requires a
// Content-Length.
var errResponse = errors.New("malformed response")

// maxResponse is the maximum size of a response, in bytes.
const maxResponse = 16 << 20

// client sends requests to one endpoint, one at a time.
type client interface {
	// roundTrip sends request, a complete HTTP/1.1 message, and returns the status and body of the response. The body
	// is valid until the next request.
	roundTrip(ctx context.Context, request []byte) (status int, body []byte, err error)
	// until sets a deadline, after which every request without a response fails.
	until(deadline time.Time)
	// close closes the connection. The next request dials again.
	close()
}

func newClient(name string, endpoint endpoint) client {
	if name == Standard {
		return newStandardClient(endpoint)
	}
	return newConnection(endpoint)
}

// connection implements the Raw client: a keep-alive HTTP/1.1 connection with one request in flight at a time. It dials
// on first use, and again after a failure.
type connection struct {
	endpoint endpoint
	deadline time.Time // applies to every read and write; zero means no deadline
	conn     net.Conn
	buffer   []byte
	head     []byte // status line and headers of the last response
}

func newConnection(endpoint endpoint) *connection {
	return &connection{endpoint: endpoint, buffer: make([]byte, 32<<10)}
}

func (c *connection) dial(ctx context.Context) error {
	var conn net.Conn
	var err error
	if c.endpoint.Scheme == "https" {
		conn, err = (&tls.Dialer{Config: c.endpoint.tls}).DialContext(ctx, "tcp", c.endpoint.Host)
	} else {
		conn, err = (&net.Dialer{}).DialContext(ctx, "tcp", c.endpoint.Host)
	}
	if err != nil {
		return fmt.Errorf("dial endpoint: %w", err)
	}
	c.conn = conn
	if err := conn.SetDeadline(c.deadline); err != nil {
		return fmt.Errorf("set deadline: %w", err)
	}
	return nil
}

// until implements client. It must be called before the connection is first used.
func (c *connection) until(deadline time.Time) { c.deadline = deadline }

// close implements client.
func (c *connection) close() {
	if c.conn != nil {
		_ = c.conn.Close()
		c.conn = nil
	}
}

// roundTrip implements client. After an error the connection is closed.
func (c *connection) roundTrip(ctx context.Context, request []byte) (status int, body []byte, err error) {
	if signer := c.endpoint.signer; signer != nil {
		if request, err = signer.rewrite(request); err != nil {
			return 0, nil, fmt.Errorf("sign request: %w", err)
		}
	}
	if c.conn == nil {
		if err := c.dial(ctx); err != nil {
			return 0, nil, err
		}
	}
	if _, err := c.conn.Write(request); err != nil {
		c.close()
		return 0, nil, fmt.Errorf("write request: %w", err)
	}
	status, body, last, err := c.readResponse()
	if err != nil || last {
		c.close()
	}
	return status, body, err
}

// readResponse reads one response. last reports whether the server closes the connection after it.
func (c *connection) readResponse() (status int, body []byte, last bool, err error) {
	filled, headEnd := 0, -1
	for headEnd < 0 {
		n, err := c.read(filled)
		if err != nil {
			return 0, nil, true, err
		}
		from := max(filled-3, 0)
		filled += n
		if i := bytes.Index(c.buffer[from:filled], []byte("\r\n\r\n")); i >= 0 {
			headEnd = from + i + 4
		}
	}
	status, length, last, err := parseHead(c.buffer[:headEnd])
	if err != nil {
		return 0, nil, true, err
	}
	end := headEnd + length
	for filled < end {
		n, err := c.read(filled)
		if err != nil {
			return 0, nil, true, err
		}
		filled += n
	}
	if filled > end {
		return 0, nil, true, fmt.Errorf("%w: %d bytes too many", errResponse, filled-end)
	}
	c.head = c.buffer[:headEnd]
	return status, c.buffer[headEnd:end], last, nil
}

// read does one read into the buffer at offset filled, growing the buffer first if it is full.
func (c *connection) read(filled int) (int, error) {
	if filled == len(c.buffer) {
		if filled >= maxResponse {
			return 0, fmt.Errorf("%w: more than %d bytes", errResponse, maxResponse)
		}
		c.buffer = append(c.buffer, make([]byte, filled)...)
	}
	n, err := c.conn.Read(c.buffer[filled:])
	if n == 0 && err == nil {
		err = io.ErrNoProgress
	}
	if n == 0 {
		return 0, fmt.Errorf("read response: %w", err)
	}
	return n, nil
}

// parseHead returns the status code and Content-Length of a response. last reports a "Connection: close" header.
func parseHead(head []byte) (status, length int, last bool, err error) {
	const statusAt = len("HTTP/1.1 ")
	if len(head) < statusAt+3 || !bytes.HasPrefix(head, []byte("HTTP/1.1 ")) {
		return 0, 0, false, fmt.Errorf("%w: no status line", errResponse)
	}
	if status, err = number(head[statusAt : statusAt+3]); err != nil {
		return 0, 0, false, err
	}
	length = -1
	for rest := head; ; {
		i := bytes.IndexByte(rest, '\n')
		if i < 0 || i+1 >= len(rest) {
			break
		}
		rest = rest[i+1:]
		switch rest[0] {
		case 'C', 'c':
			if v, ok := header(rest, "content-length:"); ok {
				if length, err = number(v); err != nil {
					return 0, 0, false, err
				}
			} else if v, ok := header(rest, "connection:"); ok {
				last = bytes.EqualFold(v, []byte("close"))
			}
		}
	}
	if length < 0 {
		return 0, 0, false, fmt.Errorf("%w: no Content-Length", errResponse)
	}
	return status, length, last, nil
}

// header returns the value of the first line of b if that line is the named header. name must be in lower case and end
// in a colon.
func header(b []byte, name string) ([]byte, bool) {
	if len(b) < len(name) || !bytes.EqualFold(b[:len(name)], []byte(name)) {
		return nil, false
	}
	value := b[len(name):]
	if i := bytes.IndexByte(value, '\n'); i >= 0 {
		value = value[:i]
	}
	return bytes.TrimSpace(value), true
}

func number(b []byte) (int, error) {
	if len(b) == 0 || len(b) > 9 {
		return 0, fmt.Errorf("%w: bad number", errResponse)
	}
	n := 0
	for _, c := range b {
		if c < '0' || c > '9' {
			return 0, fmt.Errorf("%w: bad number", errResponse)
		}
		n = 10*n + int(c-'0')
	}
	return n, nil
}
