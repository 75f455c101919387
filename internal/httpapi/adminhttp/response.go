package adminhttp

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"holdfast.internal/internal/httpapi/budget"
)

// response is the ResponseWriter passed to handlers. Except for streams, it buffers all output until send is called.
type response struct {
	ctx     context.Context
	client  http.ResponseWriter
	control *http.ResponseController // controller for the client field
	conn    *connection
	server  *Server

	class      Class
	classified bool

	status int
	buffer bytes.Buffer
	lease  *budget.Lease // nil while the response is small
	err    error         // set if the response did not fit in the memory budget
}

type responseKey struct{}

func (r *response) Header() http.Header { return r.client.Header() }

func (r *response) WriteHeader(status int) {
	if r.class == Streams {
		r.client.WriteHeader(status)
		return
	}
	r.status = cmp.Or(r.status, status)
}

func (r *response) Write(p []byte) (int, error) {
	if r.class == Streams {
		_ = r.control.SetWriteDeadline(after(streamTimeout)) // if the connection is closed, Write fails
		return r.client.Write(p)
	}
	r.WriteHeader(http.StatusOK)
	if size := r.buffer.Len() + len(p); r.err == nil && size > smallSize {
		r.err = r.charge(size)
	}
	if r.err != nil {
		return 0, r.err
	}
	return r.buffer.Write(p)
}

// charge grows the response's memory lease to size. A failed attempt disconnects stalled clients, which frees memory
// for this request or a retry.
func (r *response) charge(size int) error {
	p := &r.server.pools[r.class]
	if r.lease == nil {
		r.lease = p.responses.Lease()
	}
	if r.lease.TryResize(size) {
		return nil
	}
	ctx, cancel := context.WithTimeout(r.ctx, p.limits.wait)
	defer cancel()
	if r.lease.Resize(ctx, size) == nil {
		return nil
	}
	return fmt.Errorf("%w: large responses to %s are using their limit of %d MiB; try again", ErrBusy, p.limits.name, p.limits.responses>>20)
}

// FlushError implements flushing for http.ResponseController. Only streams can be flushed.
func (r *response) FlushError() error {
	if r.class != Streams {
		return http.ErrNotSupported
	}
	_ = r.control.SetWriteDeadline(after(streamTimeout))
	return r.control.Flush()
}

// Unwrap returns the underlying ResponseWriter, for http.ResponseController.
func (r *response) Unwrap() http.ResponseWriter { return r.client }

// send completes the response after the handler has returned.
func (r *response) send(request *http.Request) {
	_ = r.control.SetWriteDeadline(after(responseTimeout))
	if r.err != nil {
		r.reject(request)
	}
	if r.status == 0 { // a stream, a hijacked connection or an empty response
		return
	}
	if r.lease != nil {
		r.lease.Set(r.buffer.Cap())
		r.lease.Watch(func() { _ = r.control.SetWriteDeadline(after(0)) })
	}
	r.client.WriteHeader(r.status)
	for r.buffer.Len() > 0 {
		n, err := r.client.Write(r.buffer.Next(smallSize))
		if err != nil {
			return
		}
		if r.lease != nil {
			r.lease.Progress(n)
			r.conn.waitForClient()
		}
	}
}

// reject replaces the response with an error in the format of the admin port.
func (r *response) reject(request *http.Request) {
	r.release()
	header := r.Header()
	for _, name := range []string{"Content-Disposition", "Content-Encoding", "Content-Length"} {
		header.Del(name)
	}
	header.Set("Content-Type", "application/json")
	header.Set("Retry-After", "1")
	if request.Method != http.MethodGet {
		header.Set("x-holdfast-outcome", "unknown") // the handler has run, so its change may have been applied
	}
	r.status = http.StatusServiceUnavailable
	_ = json.NewEncoder(&r.buffer).Encode(map[string]string{"error": r.err.Error()})
}

// release frees the buffer. The request's context, which refers to r, can outlive the request.
func (r *response) release() {
	r.lease.Release()
	r.buffer, r.lease = bytes.Buffer{}, nil
}
