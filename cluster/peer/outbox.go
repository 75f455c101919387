package peer

import (
	"context"
	"errors"
	"math"
	"net"
	"runtime"
	"sync"
	"time"
)

// outbox is the send queue of a connection. One goroutine writes all queued frames at once, so that many small frames
// cost one system call.
type outbox struct {
	conn net.Conn
	now  func() time.Time
	wake chan struct{} // wakes the writer goroutine

	mu     sync.Mutex
	buf    []byte        // encoded frames that the writer has not yet taken
	batch  uint64        // number of buffers that the writer has taken
	spare  []byte        // written buffer that is kept for reuse
	room   chan struct{} // closed when buf is taken or the outbox fails; nil if no sender is waiting
	failed error
}

// outboxLimit is the number of queued bytes above which senders block. The writer may hold as many bytes again.
const outboxLimit = MaxFrame

const (
	writePiece = 256 << 10 // most bytes written under one write deadline
	spareLimit = 1 << 20   // buffers with a larger capacity are not reused
)

// roomTimeout is how long a request waits for space in the send queue. It then fails as definitely not sent, and the
// caller can decide whether there is time to retry.
const roomTimeout = time.Second

var errNoRoom = errors.New("the send queue is full")

func newOutbox(conn net.Conn, now func() time.Time) *outbox {
	return &outbox{conn: conn, now: now, wake: make(chan struct{}, 1)}
}

// ticket locates a queued frame, so that recall can withdraw it.
type ticket struct {
	batch  uint64
	offset int
}

// add queues a copy of f, and waits for space if necessary. It fails if ctx is done first or the connection has failed,
// in which case f is never written.
func (o *outbox) add(ctx context.Context, f frame) (ticket, error) {
	for {
		t, room, err := o.tryAdd(f, outboxLimit)
		if room == nil {
			return t, err
		}
		select {
		case <-room:
		case <-ctx.Done():
			return ticket{}, context.Cause(ctx)
		}
	}
}

// addSoon is like add, but waits for at most roomTimeout. It is used for requests.
func (o *outbox) addSoon(ctx context.Context, f frame) (ticket, error) {
	t, room, err := o.tryAdd(f, outboxLimit)
	if room == nil {
		return t, err
	}
	ctx, cancel := context.WithTimeoutCause(ctx, roomTimeout, errNoRoom)
	defer cancel()
	return o.add(ctx, f)
}

// addNow queues a small frame even if the queue is full. If the connection has failed, the frame is silently dropped.
func (o *outbox) addNow(f frame) { _, _, _ = o.tryAdd(f, math.MaxInt) }

// tryAdd queues f unless more than limit bytes are queued. In that case, it returns a channel that is closed when the
// caller should retry.
func (o *outbox) tryAdd(f frame, limit int) (ticket, <-chan struct{}, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.failed != nil {
		return ticket{}, nil, o.failed
	}
	if len(o.buf) > limit {
		if o.room == nil {
			o.room = make(chan struct{})
		}
		return ticket{}, o.room, nil
	}
	if o.buf == nil {
		o.buf, o.spare = o.spare, nil
	}
	t := ticket{o.batch, len(o.buf)}
	o.buf = appendFrame(o.buf, f)
	if t.offset == 0 {
		o.wakeWriter()
	}
	return t, nil, nil
}

func (o *outbox) wakeWriter() {
	select {
	case o.wake <- struct{}{}:
	default:
	}
}

// recall withdraws a queued frame. It returns false if any part of the frame may already have been written.
func (o *outbox) recall(t ticket) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.batch != t.batch {
		return false
	}
	o.buf[t.offset+frameTypeAt] = byte(frameVoid)
	return true
}

// run writes queued frames until the outbox fails, and returns the error.
func (o *outbox) run() error {
	for {
		<-o.wake
		runtime.Gosched() // let other runnable senders add their frames to this write
		buf, err := o.take()
		if err == nil {
			err = o.write(buf)
		}
		if err != nil {
			o.fail(err)
			return err
		}
		o.giveBack(buf)
	}
}

func (o *outbox) take() ([]byte, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.failed != nil {
		return nil, o.failed
	}
	buf := o.buf
	o.buf = nil
	o.batch++
	o.makeRoom()
	return buf, nil
}

func (o *outbox) makeRoom() {
	if o.room != nil {
		close(o.room)
		o.room = nil
	}
}

func (o *outbox) write(buf []byte) error {
	for len(buf) > 0 {
		n := min(len(buf), writePiece)
		if err := o.conn.SetWriteDeadline(o.now().Add(stallTimeout)); err != nil {
			return err
		}
		if _, err := o.conn.Write(buf[:n]); err != nil {
			return err
		}
		buf = buf[n:]
	}
	return nil
}

// giveBack keeps buf for later use unless it is large.
func (o *outbox) giveBack(buf []byte) {
	if cap(buf) > spareLimit {
		return
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.spare = buf[:0]
}

// fail stops the outbox. Queued frames are never written, and recall still reports them as unsent.
func (o *outbox) fail(err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.failed == nil {
		o.failed = err
	}
	o.makeRoom()
	o.wakeWriter()
}
