package scheduler

import (
	"time"

	"holdfast.internal/pure/clustertime"
)

// Token is an idempotency token: a digest of a request that has a ClientToken, or 0 if the request has none.
type Token uint64

func (t Token) repeats(earlier Token) bool { return t != 0 && t == earlier }

// A token is remembered for retryWindow, unless maxRecentTokens newer tokens evict it first.
const (
	retryWindow     = 15 * time.Minute
	maxRecentTokens = 100_000
)

// recentTokens detects retries of requests whose resource no longer exists: a deletion, or the creation of a schedule
// that has since completed and deleted itself, and must not fire again.
type recentTokens struct {
	queue []usedToken // oldest first; items never change, so snapshots share them
	added map[Token]clustertime.Time
}

type usedToken struct {
	token Token
	time  clustertime.Time
}

func (r *recentTokens) has(t Token, now clustertime.Time) bool {
	added, ok := r.added[t]
	return ok && now < added.Add(retryWindow)
}

// add records a token. It also evicts up to two old tokens, so that expiry needs no ticks.
func (r *recentTokens) add(t Token, now clustertime.Time) {
	if t == 0 {
		return
	}
	for n := 0; n < 2 && len(r.queue) > 0 && (len(r.queue) >= maxRecentTokens || r.queue[0].time.Add(retryWindow) <= now); n++ {
		if oldest := r.queue[0]; r.added[oldest.token] == oldest.time {
			delete(r.added, oldest.token)
		}
		r.queue = r.queue[1:]
	}
	if r.added[t] != now {
		r.push(usedToken{t, now})
	}
}

func (r *recentTokens) push(u usedToken) {
	r.queue, r.added[u.token] = append(r.queue, u), u.time
}
