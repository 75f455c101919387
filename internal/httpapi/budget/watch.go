package budget

import "time"

// A client has stalled if it transfers less than minProgress bytes in one stallPeriod.
const (
	stallPeriod = 2 * time.Second
	minProgress = 256 << 10
)

// watch is the state of Lease.Watch. It is guarded by the budget's mutex.
type watch struct {
	timer     *time.Timer
	moved     int    // bytes transferred in this period
	shortages uint64 // Budget.shortages at the start of this period
}

// Watch declares that the lease is now held for a transfer to or from a client. If the client
// stalls while another lease lacks memory, abort is called once, on another goroutine. It must
// make the transfer fail, so that the holder releases the lease. It must not block or use the
// budget, and is never called after Unwatch or Release has returned.
func (l *Lease) Watch(abort func()) {
	b := l.budget
	b.mu.Lock()
	defer b.mu.Unlock()
	w := &watch{shortages: b.shortages}
	l.watch = w
	w.timer = time.AfterFunc(stallPeriod, func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		contended := len(b.waiters) > 0 || b.shortages != w.shortages
		switch {
		case l.watch != w:
		case contended && w.moved < minProgress && l.size > 0 && !l.waiting:
			abort()
		default:
			w.moved, w.shortages = 0, b.shortages
			w.timer.Reset(stallPeriod)
		}
	})
}

// Progress records that n more bytes of a watched transfer have moved.
func (l *Lease) Progress(n int) {
	l.budget.mu.Lock()
	defer l.budget.mu.Unlock()
	if l.watch != nil {
		l.watch.moved += n
	}
}

// Unwatch declares that the transfer has ended.
func (l *Lease) Unwatch() {
	l.budget.mu.Lock()
	defer l.budget.mu.Unlock()
	if l.watch != nil {
		l.watch.timer.Stop()
		l.watch = nil
	}
}
