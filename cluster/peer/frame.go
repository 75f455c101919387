package peer

import (
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"time"
)

// MaxFrame is the maximum size in bytes of a request or response.
const MaxFrame = 16 << 20

const (
	frameTypeAt = 4             // offset of the type byte within a frame
	frameHeader = 4 + 1 + 1 + 8 // header size: payload length, type, method and ID
)

type frameType byte

const (
	frameVoid     frameType = iota // ignored by the receiver: a request canceled before it was written
	frameRequest                   // the payload is passed to the method's handler
	frameResponse                  // the payload is the handler's result
	frameRefused                   // the request was not executed; the payload has the reason
	frameFailed                    // the request was executed but has no response; the payload has the reason
	frameCancel                    // the caller has abandoned the request with this ID
)

// frame is one message on a request connection.
type frame struct {
	kind    frameType
	method  byte // set only in requests
	id      uint64
	payload []byte
}

func appendFrame(b []byte, f frame) []byte {
	b = binary.LittleEndian.AppendUint32(b, uint32(len(f.payload)))
	b = append(b, byte(f.kind), f.method)
	b = binary.LittleEndian.AppendUint64(b, f.id)
	return append(b, f.payload...)
}

// frameReader reads frames from a connection. Between frames it waits indefinitely, and relies on TCP keep-alive to
// detect a dead peer. Within a frame, it fails if no byte arrives for stallTimeout.
type frameReader struct {
	conn  net.Conn
	now   func() time.Time
	buf   []byte // buf[start:end] has been read but not yet consumed
	start int
	end   int
	armed bool // a read deadline is set on conn
}

const frameBuffer = 64 << 10

func newFrameReader(conn net.Conn, now func() time.Time) *frameReader {
	return &frameReader{conn: conn, now: now, buf: make([]byte, frameBuffer)}
}

// next reads one frame. The caller owns the returned payload.
func (r *frameReader) next() (frame, error) {
	for r.end-r.start < frameHeader {
		if err := r.fill(); err != nil {
			return frame{}, err
		}
	}
	h := r.buf[r.start:r.end]
	size := binary.LittleEndian.Uint32(h)
	f := frame{kind: frameType(h[frameTypeAt]), method: h[5], id: binary.LittleEndian.Uint64(h[6:])}
	if size > MaxFrame {
		return frame{}, fmt.Errorf("read frame: %w: %d bytes", errTooLarge, size)
	}
	r.start += frameHeader
	if size == 0 {
		return f, nil
	}
	f.payload = make([]byte, size)
	n := copy(f.payload, r.buf[r.start:r.end])
	r.start += n
	for n < len(f.payload) {
		got, err := r.read(f.payload[n:], true)
		if err != nil {
			return frame{}, err
		}
		n += got
	}
	return f, nil
}

// fill reads more bytes into buf.
func (r *frameReader) fill() error {
	copy(r.buf, r.buf[r.start:r.end])
	r.end -= r.start
	r.start = 0
	n, err := r.read(r.buf[r.end:], r.end > 0)
	r.end += n
	return err
}

// read reads from the connection. If within is set, a frame has begun, and the read times out after stallTimeout.
func (r *frameReader) read(b []byte, within bool) (int, error) {
	if within != r.armed || within {
		var deadline time.Time
		if within {
			deadline = r.now().Add(stallTimeout)
		}
		if err := r.conn.SetReadDeadline(deadline); err != nil {
			return 0, fmt.Errorf("read frame: %w", err)
		}
		r.armed = within
	}
	n, err := r.conn.Read(b)
	if n > 0 {
		return n, nil
	}
	if err == nil {
		err = io.ErrNoProgress
	}
	return 0, fmt.Errorf("read frame: %w", err)
}
