package fault

import (
	"container/heap"
	"io"
	"math/rand/v2"
	"net/netip"
	"sync"
	"time"
)

// Link describes the faults applied to packets from one host to another. The zero value is a healthy link.
type Link struct {
	Cut       bool          // drop all packets
	Loss      float64       // fraction of packets that are dropped
	Delay     time.Duration // latency added to every packet
	Jitter    time.Duration // maximum random extra latency; can reorder packets
	Duplicate float64       // fraction of packets that are delivered twice
	Rate      int           // bandwidth in bytes per second; 0 means unlimited
}

// transmission returns the time needed to send the given number of bytes at l.Rate.
func (l Link) transmission(bytes int) time.Duration {
	if l.Rate == 0 {
		return 0
	}
	return time.Duration(bytes) * time.Second / time.Duration(l.Rate)
}

// maxQueued is the longest queueing delay on a rate-limited link. Packets that would wait longer are dropped.
const maxQueued = time.Second

// maxPacket is the size of the buffer into which packets are read.
const maxPacket = 64 << 10

// router carries packets between the devices of hosts.
type router struct {
	devices map[netip.Addr]io.ReadWriteCloser
	readers sync.WaitGroup

	mu     sync.Mutex
	random *rand.Rand
	links  map[[2]netip.Addr]Link
	busy   map[[2]netip.Addr]time.Time // time until which each rate-limited link is busy
	late   latePackets
	wake   chan struct{} // signaled when a packet is added to late or the router is closed
	closed bool
}

// latePacket is a packet in transit on a link with a delay.
type latePacket struct {
	due   time.Time
	to    io.Writer
	bytes []byte
}

type latePackets []latePacket

func (p latePackets) Len() int           { return len(p) }
func (p latePackets) Less(i, j int) bool { return p[i].due.Before(p[j].due) }
func (p latePackets) Swap(i, j int)      { p[i], p[j] = p[j], p[i] }
func (p *latePackets) Push(x any)        { *p = append(*p, x.(latePacket)) }
func (p *latePackets) Pop() any {
	last := (*p)[len(*p)-1]
	*p = (*p)[:len(*p)-1]
	return last
}

// newRouter starts routing IPv4 packets between the devices, which are keyed by host address. seed determines which
// packets are lost.
func newRouter(devices map[netip.Addr]io.ReadWriteCloser, seed uint64) *router {
	r := &router{
		devices: devices, links: map[[2]netip.Addr]Link{}, wake: make(chan struct{}, 1),
		random: rand.New(rand.NewPCG(seed, 0)), busy: map[[2]netip.Addr]time.Time{},
	}
	for from, device := range devices {
		r.readers.Go(func() { r.read(from, device) })
	}
	r.readers.Go(r.deliverLate)
	return r
}

// read routes the packets that a host sends, until its device is closed.
func (r *router) read(from netip.Addr, device io.Reader) {
	packet := make([]byte, maxPacket)
	for {
		n, err := device.Read(packet)
		if err != nil {
			return
		}
		if n >= 20 && packet[0]>>4 == 4 {
			r.carry(from, netip.AddrFrom4([4]byte(packet[16:20])), packet[:n])
		}
	}
}

func (r *router) carry(from, to netip.Addr, packet []byte) {
	device := r.devices[to]
	if device == nil {
		return
	}
	r.mu.Lock()
	way := [2]netip.Addr{from, to}
	l := r.links[way]
	lost := l.Cut || l.Loss > 0 && r.random.Float64() < l.Loss
	delay := l.Delay
	if l.Jitter > 0 {
		delay += time.Duration(r.random.Int64N(int64(l.Jitter)))
	}
	if l.Rate > 0 && !lost {
		queued := max(time.Until(r.busy[way]), 0)
		if lost = queued > maxQueued; !lost {
			queued += l.transmission(len(packet))
			r.busy[way] = time.Now().Add(queued)
			delay += queued
		}
	}
	if !lost && l.Duplicate > 0 && r.random.Float64() < l.Duplicate {
		r.postpone(delay, device, packet)
	}
	if !lost && delay > 0 {
		r.postpone(delay, device, packet)
	}
	r.mu.Unlock()
	if !lost && delay == 0 {
		_, _ = device.Write(packet) // a full queue drops the packet, as on a real network
	}
}

// postpone schedules a copy of the packet for delivery after delay. The caller must hold mu.
func (r *router) postpone(delay time.Duration, to io.Writer, packet []byte) {
	heap.Push(&r.late, latePacket{time.Now().Add(delay), to, append([]byte(nil), packet...)})
	r.signal()
}

func (r *router) signal() {
	select {
	case r.wake <- struct{}{}:
	default:
	}
}

// deliverLate delivers packets when they are due, until the router is closed.
func (r *router) deliverLate() {
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()
	for {
		wait, closed := r.deliverDue()
		if closed {
			return
		}
		timer.Reset(wait)
		select {
		case <-timer.C:
		case <-r.wake:
		}
	}
}

// deliverDue delivers the packets that are due and returns the time until the next one is due.
func (r *router) deliverDue() (wait time.Duration, closed bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for len(r.late) > 0 {
		if wait := time.Until(r.late[0].due); wait > 0 {
			return wait, r.closed
		}
		p := heap.Pop(&r.late).(latePacket)
		_, _ = p.to.Write(p.bytes)
	}
	return time.Hour, r.closed
}

// set configures the link from one host to another, in that direction only.
func (r *router) set(from, to netip.Addr, l Link) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.links[[2]netip.Addr{from, to}] = l
}

// heal clears the faults on all links.
func (r *router) heal() {
	r.mu.Lock()
	defer r.mu.Unlock()
	clear(r.links)
}

// close closes the devices and waits for the router's goroutines to exit.
func (r *router) close() {
	r.mu.Lock()
	r.closed = true
	r.signal()
	r.mu.Unlock()
	for _, device := range r.devices {
		_ = device.Close()
	}
	r.readers.Wait()
}
