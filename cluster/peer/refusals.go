package peer

import (
	"log/slog"
	"net"
	"sync"
	"time"
)

// refusals logs rejected connections. A misconfigured node retries constantly, so at most one line per minute is
// logged, with the number of rejections that were skipped.
type refusals struct {
	log *slog.Logger
	now func() time.Time

	mu      sync.Mutex
	last    time.Time
	skipped int
}

const refusalEvery = time.Minute

func (r *refusals) note(remote net.Addr, h hello, reason string) {
	r.mu.Lock()
	now := r.now()
	if !r.last.IsZero() && now.Sub(r.last) < refusalEvery {
		r.skipped++
		r.mu.Unlock()
		return
	}
	skipped := r.skipped
	r.last, r.skipped = now, 0
	r.mu.Unlock()
	log := r.log
	if h != (hello{}) { // h is zero if the connection failed before its hello was read
		log = log.With("from", h.from, "to", h.to, "cluster", h.cluster)
	}
	log.Warn("peer connection rejected", "remote", remote.String(), "reason", reason, "refused_since_last", skipped)
}
