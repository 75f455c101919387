package scheduler

import (
	"time"

	"holdfast.internal/pure/clustertime"
)

// Token is a digest of a request that has a ClientToken, or 0 for one without.
type Token uint64

func (t Token) repeats(earlier Token) bool { return t != 0 && t == earlier }

// A token is remembered for retryWindow, unless maxRecentTokens later ones displace it.
const (
	retryWindow     = 15 * time.Minute
	maxRecentTokens = 100_000
)

// recentTokens recognizes the retry of a request whose resource is gone: a deletion, or the creation
// of a schedule that has since completed and deleted itself, and must not fire again.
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

// add also forgets up to two old tokens, so expiry needs no ticks.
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
