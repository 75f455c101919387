package courier

import (
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	accountshare "holdfast.internal/internal/pure/share"
	"holdfast.internal/sns"
)

// Limits on concurrent attempts. One account can reach the first two, so the shares of the other accounts come on top
// of them (see package share).
const (
	maxRunning         = 1024
	maxFailingRunning  = 256 // across all subscriptions whose last attempt failed
	maxEndpointRunning = 32  // per endpoint; functions use their configured concurrency instead

	// freePerAttempt is how many slots must be free for each concurrent attempt of an endpoint beyond an account's first.
	// A hanging endpoint counts as healthy until its first timeout, and must not take every slot in the meantime.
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

// load counts running attempts.
type load struct {
	running   int
	byAccount accountshare.Usage
}

func (l *load) add(account string, n int) {
	if l.byAccount == nil {
		l.byAccount = accountshare.Usage{}
	}
	l.running += n
	l.byAccount.Add(account, n)
}

// line queues an endpoint's healthy lanes or its failing lanes. Each endpoint has one line per share.
type line struct {
	endpoint *endpoint
	share    *share
	load                     // attempts that were started from this line
	accounts queue[*waiting] // the accounts that have lanes with a job due
}

// waiting holds one account's lanes in a line, so that an account at its limit does not block the others.
type waiting struct {
	line    *line
	account string
	lanes   queue[*lane]
	queued  bool // whether it is in share.waiting
}

// share is the part of the total concurrency used by either the failing subscriptions or the healthy ones.
type share struct {
	load
	waiting accountQueue[*waiting]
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

// free returns how many more attempts an account may start in a share.
func (s *endpoints) free(of *share, account string) int {
	n := freeOf(maxRunning, s.running(), s.healthy.byAccount[account]+s.failing.byAccount[account])
	if of == &s.failing {
		return min(n, freeOf(maxFailingRunning, of.running, of.byAccount[account]))
	}
	return n
}

// freeOf returns how much of a limit an account may still use, if it uses own and all accounts together use total.
func freeOf(limit, total, own int) int {
	return max(limit-total, min(accountshare.Limit(limit).Share()-own, accountshare.OverallFactor*limit-total))
}

// hasRoom reports whether an account may start an attempt in a line. Failing subscriptions may use only half of an endpoint's
// concurrency, which leaves the rest to healthy ones.
func (s *endpoints) hasRoom(q *line, account string) bool {
	e := q.endpoint
	if q.share == &s.failing && q.running >= (e.concurrency+1)/2 {
		return false
	}
	return q.byAccount[account] <= s.free(q.share, account)/freePerAttempt && e.running() < e.concurrency
}

// enqueue adds a lane to its endpoint's healthy or failing line, unless it is already there.
func (s *endpoints) enqueue(l *lane) {
	q := &l.endpoint.healthy
	if l.failing() {
		q = &l.endpoint.failing
	}
	if l.waiting == nil || l.waiting.line != q {
		l.leaveLine()
		l.waiting = q.waitingOf(l.account)
		l.waiting.lanes.push(l)
	}
	l.waiting.lineUp()
}

func (q *line) waitingOf(account string) *waiting {
	if i := slices.IndexFunc(q.accounts, func(w *waiting) bool { return w.account == account }); i >= 0 {
		return q.accounts[i]
	}
	w := &waiting{line: q, account: account}
	q.accounts.push(w)
	return w
}

func (l *lane) leaveLine() {
	if w := l.waiting; w != nil {
		if w.lanes.remove(l); len(w.lanes) == 0 {
			w.line.accounts.remove(w)
		}
		l.waiting = nil
	}
}

func (e *endpoint) lineUp() {
	e.healthy.lineUp()
	e.failing.lineUp()
}

func (q *line) lineUp() {
	for _, w := range q.accounts {
		w.lineUp()
	}
}

func (w *waiting) lineUp() {
	if !w.queued {
		w.queued = true
		w.line.share.waiting.push(w.account, w)
	}
}

// pop removes the first lane, and moves the account to the end of the line.
func (w *waiting) pop() *lane {
	l := w.lanes.pop()
	l.waiting = nil
	if w.line.accounts.remove(w); len(w.lanes) > 0 {
		w.line.accounts.push(w)
		w.lineUp()
	}
	return l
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
	for {
		w, ok := sh.waiting.pop(func(account string) bool { return s.free(sh, account) > 0 })
		if !ok {
			return nil, nil
		}
		w.queued = false
		if len(w.lanes) > 0 && s.hasRoom(w.line, w.account) && takeSlot(w.line.endpoint) {
			return w.pop(), w.line
		}
	}
}

func (s *endpoints) begin(q *line, account string) {
	q.add(account, 1)
	q.share.add(account, 1)
}

func (s *endpoints) end(q *line, account string) {
	q.add(account, -1)
	q.share.add(account, -1)
	q.endpoint.lineUp()
	s.dropIfUnused(q.endpoint)
}
