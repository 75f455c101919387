package httpapi

import (
	"errors"
	"io"

	"github.com/valyala/fasthttp"

	"holdfast.internal/internal/budget"
)

// maxBody is the largest body of the request of that head. The control characters of an imported
// envelope are escaped twice, which fills the usual limit by itself.
func (s *Server) maxBody(h *fasthttp.RequestHeader) int {
	if isImport(h) {
		return s.config.MaxBody + envelopeMargin
	}
	return s.config.MaxBody
}

// bodyReader reads a request body into a buffer that grows as the bytes arrive, so that a client
// cannot reserve memory by announcing a body.
type bodyReader struct {
	server *Server
	conn   *conn
	length int // from Content-Length; negative if the body is chunked
	limit  int

	buf   []byte
	lease *budget.Lease // nil while buf is at most freeBody
}

// readBody replaces the body stream of a request with its content. The caller must recycle the
// buffer and release the lease, also after an error. The lease is nil for a body of at most freeBody.
func (s *Server) readBody(ctx *fasthttp.RequestCtx, c *conn) ([]byte, *budget.Lease, error) {
	stream, h := ctx.RequestBodyStream(), &ctx.Request.Header
	if stream == nil {
		return nil, nil, nil
	}
	b := bodyReader{server: s, conn: c, length: h.ContentLength(), limit: s.maxBody(h)}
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

// grow doubles the buffer.
func (b *bodyReader) grow() error {
	most := b.length
	if most < 0 {
		most = b.limit + 1 // the extra byte detects a body over the limit
	}
	size := bufferSize(min(max(2*cap(b.buf), freeBody), most))
	if size > freeBody && !b.charge(size) {
		return errRequestMemory
	}
	old := b.buf
	b.buf = append(getBuffer(size), old...)
	putBuffer(old)
	return nil
}

// charge resizes the lease, and reports whether the budget allowed it.
func (b *bodyReader) charge(size int) bool {
	from := b.server.budgets.forRequest(max(size, b.length))
	if b.lease == nil {
		b.lease = from.Lease()
		b.lease.Watch(b.conn.abortRead)
	} else if b.length < 0 && cap(b.buf) == smallBody {
		// A chunked body turns out to be large. It must not wait, because it would hold memory
		// that is reserved for small requests.
		b.lease.Release()
		b.lease = from.Lease()
		b.lease.Watch(b.conn.abortRead)
		return b.lease.TryResize(size)
	}
	return b.server.resize(b.lease, size, memoryWait)
}

// chargeParsed charges for the parsed request, which many short values make far larger than its body.
func (r *request) chargeParsed(size int) error {
	if size <= freeBuffer {
		return nil
	}
	r.large, r.parsed = true, r.server.budgets.forRequest(size).Lease()
	if !r.parsed.TryResize(size) {
		return errRequestMemory
	}
	return nil
}
