package fault

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"sync"
	"time"
)

// Proxy carries the peer connections of a Cluster on loopback, so that links can be cut or slowed, separately in each
// direction, without root. It works on streams, not packets: a cut holds bytes back until the link is healed, and Loss
// and Duplicate have no effect.
//
// Members learn each other's addresses from the Raft log, so they all reach a node at the same address. The proxy
// therefore identifies the sender of a connection from its hello message.
type Proxy struct {
	ctx     context.Context // canceled by Close
	cancel  context.CancelFunc
	running sync.WaitGroup

	mu      sync.Mutex
	random  *rand.Rand
	links   map[way]Link
	busy    map[way]time.Time // time until which each rate-limited link is busy
	changed chan struct{}     // closed and replaced when links change
}

// way identifies one direction of a link by the names of its nodes.
type way struct{ from, to string }

// NewProxy returns a proxy for ClusterOptions. seed determines the jitter. The caller must Close the proxy.
func NewProxy(seed uint64) *Proxy {
	p := &Proxy{random: rand.New(rand.NewPCG(seed, 0)), links: map[way]Link{}, busy: map[way]time.Time{}, changed: make(chan struct{})}
	p.ctx, p.cancel = context.WithCancel(context.Background())
	return p
}

// Set configures the link from one node to another. The reverse direction is a separate link.
func (p *Proxy) Set(from, to string, l Link) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.links[way{from, to}] = l
	delete(p.busy, way{from, to})
	close(p.changed)
	p.changed = make(chan struct{})
}

// Close closes all listeners and connections.
func (p *Proxy) Close() {
	p.cancel()
	p.running.Wait()
}

// front listens on a new address, which it returns, and forwards its connections to the node's peer port at target.
func (p *Proxy) front(node, target string) (string, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", fmt.Errorf("open proxy of %s: %w", node, err)
	}
	context.AfterFunc(p.ctx, func() { _ = l.Close() })
	p.running.Go(func() {
		for p.ctx.Err() == nil {
			if conn, err := l.Accept(); err == nil {
				p.running.Go(func() { p.connect(conn, node, target) })
			} else {
				time.Sleep(readyPoll) // out of file descriptors, or the listener is closed
			}
		}
	})
	return l.Addr().String(), nil
}

// connect proxies one connection until either side closes it.
func (p *Proxy) connect(caller net.Conn, node, target string) {
	ctx, cancel := context.WithCancel(p.ctx)
	defer cancel()
	context.AfterFunc(ctx, func() { _ = caller.Close() })
	said := bufio.NewReader(caller)
	sender, err := peekSender(said)
	if err != nil {
		return
	}
	called, err := (&net.Dialer{}).DialContext(ctx, "tcp", target)
	if err != nil {
		return
	}
	context.AfterFunc(ctx, func() { _ = called.Close() })
	p.running.Go(func() {
		defer cancel()
		p.carry(ctx, way{node, sender}, called, caller)
	})
	p.carry(ctx, way{sender, node}, said, called)
}

// peekSender returns the sender's name from the hello message without consuming it. After the first seven bytes come
// the cluster and the sender, each prefixed with a one-byte length.
func peekSender(r *bufio.Reader) (string, error) {
	start, end := 0, 7
	for range 2 {
		b, err := r.Peek(end + 1)
		if err != nil {
			return "", err
		}
		start, end = end+1, end+1+int(b[end])
	}
	b, err := r.Peek(end)
	if err != nil {
		return "", err
	}
	return string(b[start:]), nil
}

// carry copies one direction of a connection. It reads ahead so that the delays of successive chunks do not add up.
func (p *Proxy) carry(ctx context.Context, w way, from io.Reader, to io.Writer) {
	underWay := make(chan latePacket, 16)
	p.running.Go(func() {
		defer close(underWay)
		buffer := make([]byte, 16<<10)
		for {
			n, err := from.Read(buffer)
			select { // the end of the stream is delayed too, as an empty chunk
			case underWay <- latePacket{due: p.due(w, n), bytes: bytes.Clone(buffer[:n])}:
			case <-ctx.Done():
				return
			}
			if err != nil {
				return
			}
		}
	})
	for piece := range underWay {
		if !p.await(ctx, w, piece.due) {
			return
		}
		if _, err := to.Write(piece.bytes); err != nil {
			return
		}
	}
}

// due returns the arrival time of size bytes that are sent now.
func (p *Proxy) due(w way, size int) time.Time {
	p.mu.Lock()
	defer p.mu.Unlock()
	l := p.links[w]
	p.busy[w] = time.Now().Add(max(time.Until(p.busy[w]), 0) + l.transmission(size))
	return p.busy[w].Add(l.Delay + time.Duration(p.random.Int64N(int64(l.Jitter)+1)))
}

// await waits until the link is healthy, or until due has passed and the link is not cut. It returns false if ctx is
// done first.
func (p *Proxy) await(ctx context.Context, w way, due time.Time) bool {
	for {
		p.mu.Lock()
		l, changed := p.links[w], p.changed
		p.mu.Unlock()
		if l == (Link{}) {
			return true
		}
		var arrived <-chan time.Time
		if !l.Cut {
			arrived = time.After(time.Until(due))
		}
		select {
		case <-arrived:
			return true
		case <-changed:
		case <-ctx.Done():
			return false
		}
	}
}
