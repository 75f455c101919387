package courier

import (
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"holdfast.internal/delivery"
	"holdfast.internal/sns"
)

// The most attempts that run at a time.
const (
	maxRunning         = 1024
	maxFailingRunning  = 256 // of all subscriptions that failed last
	maxEndpointRunning = 32  // unless it is a function, which has a setting

	// freePerAttempt is how many places must be free for each attempt that an endpoint runs
	// beyond its first. Endpoints that hang have not failed until their timeout; this keeps
	// them from taking all places meanwhile.
	freePerAttempt = 16
)

// target names the endpoint of a subscription, with the limits that the settings give it.
type target struct {
	name        string
	function    string // its key in Config.FunctionSlots; empty unless it is a function
	concurrency int
	timeout     time.Duration
}

// targetOf is the same for URLs that differ only in credentials or query, and for all mail.
func targetOf(p sns.Protocol, address string, functions delivery.Functions, timeout time.Duration) target {
	t := target{name: address, concurrency: maxEndpointRunning, timeout: timeout}
	switch p {
	case sns.Email, sns.EmailJSON:
		t.name = "relay"
	case sns.Lambda:
		if f, ok := functions.Limits(address); ok {
			t = target{name: "function " + f.Group, function: f.Group, concurrency: f.Concurrency, timeout: f.Timeout}
		}
	default:
		if u, err := url.Parse(address); err == nil {
			t.name = u.Scheme + "://" + strings.ToLower(u.Host) + u.Path
		}
	}
	return t
}

// endpoint is the concurrency limit that the subscriptions of one target share. They share
// nothing else: each has its own circuit breaker.
type endpoint struct {
	name             string
	function         string // as in target
	awaitsSlot       bool   // of Config.FunctionSlots
	concurrency      int
	lanes            int
	healthy, failing line
	warnedAt         atomic.Int64 // as in lane, for all targets of rules and schedules
}

func (e *endpoint) running() int { return e.healthy.running + e.failing.running }

// line is the part of an endpoint that belongs to one share.
type line struct {
	endpoint *endpoint
	share    *share
	running  int          // attempts that began in this line
	due      queue[*lane] // that have a job to attempt
	queued   bool         // in its share
}

// share is the subscriptions that failed last, or the others.
type share struct {
	running int
	lines   queue[*line]
}

// endpoints decides whose turn it is: the shares take turns, as do the endpoints of a
// share and the lanes of an endpoint.
type endpoints struct {
	byName           map[string]*endpoint
	healthy, failing share
	failingFirst     bool
}

// acquire returns the endpoint for a lane.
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

// free is how many more attempts a share may run.
func (s *endpoints) free(of *share) int {
	if of == &s.failing {
		return min(maxRunning-s.running(), maxFailingRunning-of.running)
	}
	return maxRunning - s.running()
}

// hasRoom reports whether a line may begin an attempt. Failing subscriptions leave half of
// an endpoint to the healthy ones.
func (s *endpoints) hasRoom(q *line) bool {
	e, most := q.endpoint, 1+s.free(q.share)/freePerAttempt
	if q.share == &s.failing {
		most = min(most, (e.concurrency+1)/2)
	}
	return q.running < most && e.running() < e.concurrency
}

// enqueue has a lane wait for its turn, in the line that its health and endpoint call for.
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
		q.share.lines.push(q)
	}
}

// next returns the lane whose turn it is, and the line that it has left; nil if none may
// begin an attempt. takeSlot is the last check, and has succeeded once if there is a lane.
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

// nextOf is next within a share. A line without room leaves it until an attempt of its
// endpoint ends, or a function slot arrives.
func (s *endpoints) nextOf(sh *share, takeSlot func(*endpoint) bool) (*lane, *line) {
	for len(sh.lines) > 0 && s.free(sh) > 0 {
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

// queue is first in, first out.
type queue[T comparable] []T

func (q *queue[T]) push(item T) { *q = append(*q, item) }

func (q *queue[T]) pop() T {
	item := (*q)[0]
	clear((*q)[:1])
	*q = (*q)[1:]
	return item
}

func (q *queue[T]) remove(item T) {
	*q = slices.DeleteFunc(*q, func(other T) bool { return other == item })
}
