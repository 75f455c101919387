package cluster

import (
	"context"
	"net"
	"os"
	"slices"
	"syscall"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
)

// simNetwork connects the peer ports with buffered streams. As with TCP, data may arrive late or the connection may
// break, but nothing is lost from the middle of a stream. It is guarded by simWorld.mu.
type simNetwork struct {
	w     *simWorld
	lan   *lan // used only for its listeners
	links map[lanLink]*simLink
	conns []*simConn // open connections

	raftBytes int64 // total bytes written to Raft connections
}

// simLink is a one-way network link between two members.
type simLink struct {
	cuts  int           // number of active cuts; data is held back while it is nonzero
	delay time.Duration // maximum delay added to each write
	loss  float64       // probability that a write breaks its connection

	distance time.Duration // constant delay of a link between the sites
}

func newSimNetwork(w *simWorld) *simNetwork {
	return &simNetwork{w: w, lan: newLAN(), links: map[lanLink]*simLink{}}
}

func (n *simNetwork) link(from, to *simMember) *simLink {
	key := lanLink{from.name, to.name}
	if n.links[key] == nil {
		n.links[key] = &simLink{}
		if from.distant != to.distant {
			n.links[key].distance = n.w.plan.distance
		}
	}
	return n.links[key]
}

// changed wakes all blocked readers, so that they recheck the state of their links.
func (n *simNetwork) changed() {
	for _, c := range n.conns {
		c.wake()
	}
}

// disconnect closes the connections of a process that has crashed.
func (n *simNetwork) disconnect(p *simProcess, powerLoss bool) {
	for _, c := range slices.Clone(n.conns) {
		if c.owner != p {
			continue
		}
		if powerLoss {
			c.peer.inbox = nil
			c.peer.breakAfter(simDelay(n.w.dice))
		}
		c.close()
	}
}

// reset breaks all connections of a member.
func (n *simNetwork) reset(m *simMember) {
	for _, c := range n.conns {
		if c.owner.simMember == m {
			c.breakAfter(0)
			c.peer.breakAfter(0)
		}
	}
}

func (p *simProcess) dial(ctx context.Context, address string) (net.Conn, error) {
	for n := p.w.net; ; {
		var near, far *simConn
		cut := false
		p.w.locked(func() {
			i := slices.IndexFunc(p.w.members, func(m *simMember) bool { return m.target().Address == address })
			if i < 0 || p.crashed() {
				return
			}
			to := p.w.members[i]
			if cut = n.link(p.simMember, to).cuts+n.link(to, p.simMember).cuts > 0; !cut && to.process != nil {
				near, far = n.newConn(p, to), n.newConn(to.process, p.simMember)
				near.peer, far.peer = far, near
			}
		})
		switch {
		case cut && ctxtime.Sleep(ctx, 200*time.Millisecond):
			continue
		case cut:
			return nil, os.ErrDeadlineExceeded
		case near == nil:
			return nil, syscall.ECONNREFUSED
		}
		select {
		case far.owner.listener.conns <- far:
			return near, nil
		case <-far.owner.listener.closed:
		case <-ctx.Done():
		}
		_, _ = near.Close(), far.Close()
		return nil, syscall.ECONNREFUSED
	}
}

// simConn is one end of a connection.
type simConn struct {
	owner   *simProcess
	peer    *simConn
	in, out *simLink
	woken   chan struct{} // wakes a blocked reader; capacity 1

	inbox                       []simSegment
	broken                      bool // the inbox ends with an error and accepts no more data
	closed                      bool
	hello                       []byte // the connection's handshake: the first write to either end
	readDeadline, writeDeadline time.Time
}

type simSegment struct {
	due  time.Time
	data []byte // nil marks the point where the connection breaks
}

func (n *simNetwork) newConn(owner *simProcess, to *simMember) *simConn {
	c := &simConn{owner: owner, in: n.link(to, owner.simMember), out: n.link(owner.simMember, to), woken: make(chan struct{}, 1)}
	n.conns = append(n.conns, c)
	return c
}

func (c *simConn) wake() {
	select {
	case c.woken <- struct{}{}:
	default:
	}
}

func (c *simConn) deliver(after time.Duration, data []byte) {
	if !c.broken {
		c.inbox = append(c.inbox, simSegment{time.Now().Add(after), data})
		c.wake()
	}
}

// breakAfter makes reads fail once the data in transit has arrived and at least d has passed.
func (c *simConn) breakAfter(d time.Duration) {
	c.broken = c.broken && len(c.inbox) > 0
	c.deliver(d, nil)
	c.broken = true
}

func (c *simConn) Write(b []byte) (int, error) {
	if err := c.send(b); err != nil {
		return 0, err
	}
	c.owner.pause()
	return len(b), nil
}

func (c *simConn) send(b []byte) error {
	w := c.owner.w
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case c.closed:
		return net.ErrClosed
	case isPast(c.writeDeadline):
		return os.ErrDeadlineExceeded
	case c.broken && c.in.cuts == 0 && isPast(c.inbox[len(c.inbox)-1].due):
		return syscall.EPIPE
	case c.out.loss > 0 && w.dice.Float64() < c.out.loss:
		w.reach("connection broken by a lost packet")
		stall := oneOf(w.dice, 0, simDelay(w.dice))
		c.breakAfter(stall)
		c.peer.breakAfter(stall)
	}
	b = append([]byte{}, b...)
	if c.hello == nil {
		c.hello, c.peer.hello = b, b
	}
	if isRaftHello(c.hello) {
		w.net.raftBytes += int64(len(b))
	}
	c.peer.deliver(c.out.distance+between(w.dice, w.plan.latency/4, w.plan.latency+c.out.delay), b)
	return nil
}

// isRaftHello reports whether a handshake opens a Raft connection. The kind byte follows the magic and the format
// version (see package peer).
func isRaftHello(hello []byte) bool { return len(hello) > 5 && hello[5] == 1 }

func isPast(t time.Time) bool { return !t.IsZero() && !time.Now().Before(t) }

func (c *simConn) Read(b []byte) (int, error) {
	for {
		n, retry, err := c.receive(b)
		if n > 0 || err != nil || len(b) == 0 {
			return n, err
		}
		if retry.IsZero() {
			<-c.woken
			continue
		}
		timer := time.NewTimer(time.Until(retry))
		select {
		case <-c.woken:
		case <-timer.C:
		}
		timer.Stop()
	}
}

// receive reads the data that has arrived. If there is none, retry is the time at which to try again.
func (c *simConn) receive(b []byte) (n int, retry time.Time, err error) {
	c.owner.w.mu.Lock()
	defer c.owner.w.mu.Unlock()
	switch {
	case c.closed:
		return 0, retry, net.ErrClosed
	case isPast(c.readDeadline):
		return 0, retry, os.ErrDeadlineExceeded
	case len(c.inbox) == 0 || c.in.cuts > 0:
		return 0, c.readDeadline, nil
	}
	next := &c.inbox[0]
	switch {
	case !isPast(next.due) && !c.readDeadline.IsZero() && c.readDeadline.Before(next.due):
		return 0, c.readDeadline, nil
	case !isPast(next.due):
		return 0, next.due, nil
	case next.data == nil:
		return 0, retry, syscall.ECONNRESET
	}
	n = copy(b, next.data)
	if next.data = next.data[n:]; len(next.data) == 0 {
		c.inbox = c.inbox[1:]
	}
	return n, time.Now(), nil
}

func (c *simConn) Close() error {
	c.owner.w.locked(c.close)
	return nil
}

func (c *simConn) close() {
	w := c.owner.w
	c.closed = true
	c.wake()
	c.peer.breakAfter(w.plan.latency)
	w.net.conns = slices.DeleteFunc(w.net.conns, func(other *simConn) bool { return other == c })
}

func (c *simConn) SetDeadline(t time.Time) error {
	c.SetWriteDeadline(t)
	return c.SetReadDeadline(t)
}

func (c *simConn) SetReadDeadline(t time.Time) error {
	c.owner.w.locked(func() { c.readDeadline = t })
	c.wake()
	return nil
}

func (c *simConn) SetWriteDeadline(t time.Time) error {
	c.owner.w.locked(func() { c.writeDeadline = t })
	return nil
}

func (c *simConn) LocalAddr() net.Addr  { return c.owner.listener.Addr() }
func (c *simConn) RemoteAddr() net.Addr { return c.peer.LocalAddr() }
