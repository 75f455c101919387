package httpapi

import (
	"sync"
	"time"
)

// deadlineSlack is how far the deadline set on a socket may differ from the requested deadline. The server's shortest
// timeout is 30 s.
const deadlineSlack = time.Second

// deadline is a lazily applied read or write deadline. The next call that may block sets it on the socket, and only if
// it differs from the socket's deadline by deadlineSlack or more. The HTTP server renews deadlines three times per
// request; this reduces the cost on a busy connection to one update per second. A new deadline does not interrupt a
// call that is already blocked; use expire for that.
type deadline struct {
	mu     sync.Mutex
	wanted time.Time
	set    time.Time // deadline currently set on the socket
}

// want records a deadline for apply to set later. The zero Time means no deadline.
func (d *deadline) want(t time.Time) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.wanted = t
}

// extend postpones the wanted deadline, if there is one. After expire, it remains decades in the past.
func (d *deadline) extend(by time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !d.wanted.IsZero() {
		d.wanted = d.wanted.Add(by)
	}
}

// expire makes a blocked call fail, as well as all later calls until want sets a new deadline.
func (d *deadline) expire(set func(time.Time) error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	past := time.Unix(1, 0)
	d.wanted, d.set = past, past
	_ = set(past) // fails only if the connection is closed
}

// apply sets the wanted deadline on the socket, unless the socket's deadline is already within deadlineSlack of it.
func (d *deadline) apply(set func(time.Time) error) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.wanted.IsZero() == d.set.IsZero() && d.wanted.Sub(d.set).Abs() < deadlineSlack {
		return nil
	}
	d.set = d.wanted
	return set(d.wanted)
}
