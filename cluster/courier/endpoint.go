package courier

import (
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"holdfast.internal/sns"
)

// Limits on concurrent attempts.
const (
	maxRunning         = 1024
	maxFailingRunning  = 256 // across all subscriptions whose last attempt failed
	maxEndpointRunning = 32  // per endpoint; functions use their configured concurrency instead

	// freePerAttempt is how many slots must be free for each concurrent attempt of an endpoint beyond its first. A
	// hanging endpoint counts as healthy until its first timeout, and must not take every slot in the meantime.
	freePerAttempt = 16
)

// target identifies a subscription's endpoint, and holds the endpoint's configured limits.
type target struct {
	name        string
	function    string // key in Config.FunctionSlots; empty unless the endpoint is a function
	concurrency int
	timeout     time.Duration
}

// targetOf returns the target for an address. URLs that differ only in credentials or query share one, as does all
// email.
func targetOf(p sns.Protocol, address string, f *callee, timeout time.Duration) target {
	t := target{name: address, concurrency: maxEndpointRunning, timeout: timeout}
	switch p {
	case sns.Email, sns.EmailJSON:
		t.name = "relay"
	case sns.Lambda:
		if f.HasURL() {
			t = target{name: "function " + f.Group, function: f.Group, concurrency: f.Concurrency, timeout: f.FunctionLimits.Timeout}
		}
	default:
		if u, err := url.Parse(address); err == nil {
			t.name = u.Scheme + "://" + strings.ToLower(u.Host) + u.Path
		}
	}
	return t
}

// endpoint is the concurrency limit shared by all subscriptions with the same target. They share nothing else: each has
// its own circuit breaker.
type endpoint struct {
	name             string
	function         string // key in Config.FunctionSlots; empty unless the endpoint is a function
	awaitsSlot       bool   // a goroutine is waiting for a slot of Config.FunctionSlots
	concurrency      int
	lanes            int
	healthy, failing line
	warnedAt         atomic.Int64 // cluster time of the last warning about any rule or schedule target
}

func (e *endpoint) running() int { return e.healthy.running + e.failing.running }

// line queues an endpoint's healthy lanes or its failing lanes. Each endpoint has one line per share.
type line struct {
	endpoint *endpoint
	share    *share
	running  int          // running attempts that were started from this line
	due      queue[*lane] // lanes that have a job due
	queued   bool         // whether the line is in share.lines
}

// share is the part of the total concurrency used by either the failing subscriptions or the healthy ones.
type share struct {
	running int
	lines   accountQueue[*line] // each under the account of its first lane
}

// endpoints picks the next lane to run, by round-robin over the two shares, a share's accounts, an account's endpoints
// and an endpoint's lanes.
type endpoints struct {
	byName           map[string]*endpoint
	healthy, failing share
	failingFirst     bool
}

// acquire returns the endpoint for t, creating it if necessary, and counts one more lane as using it.
func (s *endpoints) acquire(t target) *endpoint {
	e := s.byName[t.name]
	if e == nil {
		e = &endpoint{name: t.name, function: t.function}
		e.healthy, e.failing = line{endpoint: e, share: &s.healthy}, line{endpoint: e, share: &s.failing}
		s.byName[t.name] = e
	}
	e.concurrency = t.concurrency
	e.lanes++
	return e
}

func (s *endpoints) release(e *endpoint) {
	e.lanes--
	s.dropIfUnused(e)
}

func (s *endpoints) dropIfUnused(e *endpoint) {
	if e.lanes == 0 && e.running() == 0 {
		delete(s.byName, e.name)
	}
}

func (s *endpoints) running() int { return s.healthy.running + s.failing.running }

// free returns how many more attempts a share may start.
func (s *endpoints) free(of *share) int {
	if of == &s.failing {
		return min(maxRunning-s.running(), maxFailingRunning-of.running)
	}
	return maxRunning - s.running()
}

// hasRoom reports whether a line may start an attempt. Failing subscriptions may use only half of an endpoint's
// concurrency, which leaves the rest to healthy ones.
func (s *endpoints) hasRoom(q *line) bool {
	e, most := q.endpoint, 1+s.free(q.share)/freePerAttempt
	if q.share == &s.failing {
		most = min(most, (e.concurrency+1)/2)
	}
	return q.running < most && e.running() < e.concurrency
}

// enqueue adds a lane to its endpoint's healthy or failing line, unless it is already there.
func (s *endpoints) enqueue(l *lane) {
	q := &l.endpoint.healthy
	if l.failing() {
		q = &l.endpoint.failing
	}
	if l.line != q {
		l.leaveLine()
		l.line = q
		q.due.push(l)
	}
	q.lineUp()
}

func (l *lane) leaveLine() {
	if l.line != nil {
		l.line.due.remove(l)
		l.line = nil
	}
}

func (e *endpoint) lineUp() {
	e.healthy.lineUp()
	e.failing.lineUp()
}

func (q *line) lineUp() {
	if !q.queued && len(q.due) > 0 {
		q.queued = true
		q.share.lines.push(q.due[0].key.Topic.Account, q)
	}
}

// next dequeues the next lane that may start an attempt, and returns it with its line, or nil if there is none.
// takeSlot is the final check; it has succeeded exactly once if a lane is returned.
func (s *endpoints) next(takeSlot func(*endpoint) bool) (*lane, *line) {
	first, second := &s.healthy, &s.failing
	if s.failingFirst {
		first, second = second, first
	}
	l, q := s.nextOf(first, takeSlot)
	if l == nil {
		return s.nextOf(second, takeSlot)
	}
	s.failingFirst = !s.failingFirst
	return l, q
}

// nextOf is like next, but for one share. A line at its limit is dropped from the share's queue until an attempt of its
// endpoint ends or a function slot is granted.
func (s *endpoints) nextOf(sh *share, takeSlot func(*endpoint) bool) (*lane, *line) {
	for !sh.lines.isEmpty() && s.free(sh) > 0 {
		q := sh.lines.pop()
		q.queued = false
		if len(q.due) > 0 && s.hasRoom(q) && takeSlot(q.endpoint) {
			l := q.due.pop()
			l.line = nil
			q.lineUp()
			return l, q
		}
	}
	return nil, nil
}

func (s *endpoints) begin(q *line) {
	q.running++
	q.share.running++
}

func (s *endpoints) end(q *line) {
	q.running--
	q.share.running--
	q.endpoint.lineUp()
	s.dropIfUnused(q.endpoint)
}
