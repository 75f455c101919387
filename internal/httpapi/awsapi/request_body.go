package awsapi

import (
	"errors"
	"io"
	"time"

	"github.com/valyala/fasthttp"

	"holdfast.internal/internal/httpapi/budget"
	"holdfast.internal/internal/lib/bufpool"
)

// Conn is the connection that a body is read from.
type Conn interface {
	// AbortRead makes a blocked read fail.
	AbortRead()
	// ExtendRead postpones the read deadline. It does not undo AbortRead.
	ExtendRead(by time.Duration)
}

// bodyReader reads a request body into a buffer that grows as the bytes arrive, so that a client
// cannot reserve memory by announcing a body.
type bodyReader struct {
	server *Server
	conn   Conn
	length int // from Content-Length; negative if the body is chunked
	limit  int

	buf   []byte
	lease *budget.Lease // nil while buf is at most freeBody
}

// ReadBody replaces the body stream of a request with its content. The caller must pass the buffer
// to bufpool.Put and release the lease, also after an error. The lease is nil for a body of at most freeBody.
// An upload is not kept, and does not count toward limit.
func (s *Server) ReadBody(ctx *fasthttp.RequestCtx, c Conn, route Route, limit int) ([]byte, *budget.Lease, error) {
	stream, h := ctx.RequestBodyStream(), &ctx.Request.Header
	if stream == nil {
		return nil, nil, nil
	}
	b := bodyReader{server: s, conn: c, length: h.ContentLength(), limit: limit}
	if route.HasUpload() {
		stream, b.length = filterUpload(ctx, route, pacedBody{stream, c}, b.length), -1
	}
	err := b.readFrom(stream)
	if b.lease != nil {
		b.lease.Unwatch()
	}
	ctx.Request.SetBodyRaw(b.buf)
	return b.buf, b.lease, err
}

func (b *bodyReader) readFrom(stream io.Reader) error {
	for len(b.buf) != b.length {
		if len(b.buf) == cap(b.buf) {
			if err := b.grow(); err != nil {
				return err
			}
		}
		n, err := stream.Read(b.buf[len(b.buf):cap(b.buf)])
		b.buf = b.buf[:len(b.buf)+n]
		if b.lease != nil {
			b.lease.Progress(n)
		}
		switch {
		case len(b.buf) > b.limit:
			return fasthttp.ErrBodyTooLarge
		case errors.Is(err, io.EOF) && len(b.buf) < b.length:
			return io.ErrUnexpectedEOF
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return err
		}
	}
	return nil
}

// grow doubles the buffer, up to the body's maximum length.
func (b *bodyReader) grow() error {
	most := b.length
	if most < 0 {
		most = b.limit + 1 // the extra byte detects a body over the limit
	}
	size := bufpool.Capacity(min(max(2*cap(b.buf), freeBody), most))
	if size > freeBody && !b.charge(size) {
		return ErrRequestMemory
	}
	old := b.buf
	b.buf = append(bufpool.Get(size), old...)
	bufpool.Put(old)
	return nil
}

// charge resizes the lease, and reports whether the budget allowed it.
func (b *bodyReader) charge(size int) bool {
	from := b.server.budgets.forRequest(max(size, b.length))
	if b.lease == nil {
		b.lease = from.Lease()
		b.lease.Watch(b.conn.AbortRead)
	} else if b.length < 0 && cap(b.buf) == smallBody {
		// A chunked body turns out to be large. It must not wait, because it would hold memory
		// that is reserved for small requests.
		b.lease.Release()
		b.lease = from.Lease()
		b.lease.Watch(b.conn.AbortRead)
		return b.lease.TryResize(size)
	}
	return b.server.resize(b.lease, size)
}

// chargeParsed charges the parsed request to the budget. Many short values make it far larger than the body.
func (r *Request) chargeParsed(size int) error {
	if size <= freeBuffer {
		return nil
	}
	r.large, r.parsed = true, r.server.budgets.forRequest(size).Lease()
	if !r.parsed.TryResize(size) {
		return ErrRequestMemory
	}
	return nil
}
