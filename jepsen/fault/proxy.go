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

// Proxy carries the connections between the nodes of a Cluster on loopback, so that each link
// can be cut and slowed, each way on its own, without root. It sees streams, not packets: a cut
// holds bytes back until it ends, and Loss and Duplicate do nothing.
//
// Members learn each other's addresses from the log, so all reach a node at the same one. Which
// link a connection belongs to is read from its hello.
type Proxy struct {
	ctx     context.Context // ends with Close
	cancel  context.CancelFunc
	running sync.WaitGroup

	mu      sync.Mutex
	random  *rand.Rand
	links   map[way]Link
	busy    map[way]time.Time // until when, of links with a Rate
	changed chan struct{}     // closed and replaced when links change
}

// way is from one node to another, by name.
type way struct{ from, to string }

// NewProxy returns a proxy for ClusterOptions. Seed decides the jitter. The caller must Close it.
func NewProxy(seed uint64) *Proxy {
	p := &Proxy{random: rand.New(rand.NewPCG(seed, 0)), links: map[way]Link{}, busy: map[way]time.Time{}, changed: make(chan struct{})}
	p.ctx, p.cancel = context.WithCancel(context.Background())
	return p
}

// Set says how the link from one node to another is. The way back is a link of its own.
func (p *Proxy) Set(from, to string, l Link) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.links[way{from, to}] = l
	delete(p.busy, way{from, to})
	close(p.changed)
	p.changed = make(chan struct{})
}

// Close ends all connections.
func (p *Proxy) Close() {
	p.cancel()
	p.running.Wait()
}

// front returns a new address that leads to the peer port of a node.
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
				time.Sleep(readyPoll) // out of descriptors, or closed
			}
		}
	})
	return l.Addr().String(), nil
}

// connect carries one connection until either side ends it.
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

// peekSender finds the name in a hello: after seven bytes come cluster and sender, each behind
// a byte with its length.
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

// carry copies one way. It reads ahead, so that the delays of a stream do not add up.
func (p *Proxy) carry(ctx context.Context, w way, from io.Reader, to io.Writer) {
	underWay := make(chan latePacket, 16)
	p.running.Go(func() {
		defer close(underWay)
		buffer := make([]byte, 16<<10)
		for {
			n, err := from.Read(buffer)
			select { // the end of the stream is under way too, as an empty piece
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

// due is when so many bytes arrive that leave now.
func (p *Proxy) due(w way, size int) time.Time {
	p.mu.Lock()
	defer p.mu.Unlock()
	l := p.links[w]
	p.busy[w] = time.Now().Add(max(time.Until(p.busy[w]), 0) + l.transmission(size))
	return p.busy[w].Add(l.Delay + time.Duration(p.random.Int64N(int64(l.Jitter)+1)))
}

// await waits until the link is good, or is not cut and the time has come; false if ctx ends first.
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
