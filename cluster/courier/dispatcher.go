package courier

import (
	"cmp"
	"context"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"holdfast.internal/delivery"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/pure/schedule"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

const (
	// maxTaken bounds the jobs that run or wait for their report to be applied, so that
	// attempts stop when the log does. Overdue jobs leave maxRunning of it to attempts.
	maxTaken = 3 * maxRunning

	// roundSteps bounds each part of a round, during which no entry is applied.
	roundSteps = 256

	// leaseEvery is how often a lease that does not hold is looked at.
	leaseEvery = 20 * time.Millisecond

	// maxSleep keeps the timer in step with cluster time, which may leap.
	maxSleep = time.Second
)

// dispatcher is a Courier during one leadership.
type dispatcher struct {
	Config
	refused   *atomic.Uint64
	workers   sync.WaitGroup
	rendering chan struct{}   // a semaphore: signatures must not crowd raft off the processors
	reports   chan sns.Report // to the reporter; it has room for all taken jobs
	wake      chan struct{}

	mu        sync.Mutex // taken after the machine's lock
	lanes     map[sns.SubscriptionKey]*lane
	timers    schedule.Schedule[*lane]
	endpoints endpoints
	granted   map[*endpoint]func() // releases the function slot that an endpoint has waited for
	rules     delivery.Rules       // by which lanes were given their endpoints
	functions delivery.Functions   // of rules
	taken     int                  // jobs of all lanes
	revision  uint64               // of the state, up to which changes have been looked at
}

// view is what a round sees.
type view struct {
	raftfsm.View
	now      sns.Time
	fallback sns.HTTPPolicy
}

func newDispatcher(c Config, refused *atomic.Uint64) *dispatcher {
	return &dispatcher{
		Config:    c,
		refused:   refused,
		rendering: make(chan struct{}, 4*runtime.GOMAXPROCS(0)),
		reports:   make(chan sns.Report, maxTaken),
		wake:      make(chan struct{}, 1),
		lanes:     map[sns.SubscriptionKey]*lane{},
		timers:    schedule.New(func(a, b *lane) int { return a.key.Compare(b.key) }),
		endpoints: endpoints{byName: map[string]*endpoint{}},
		granted:   map[*endpoint]func(){},
	}
}

func (d *dispatcher) run(ctx context.Context) {
	defer d.releaseUnusedSlots()
	defer d.workers.Wait()
	d.workers.Go(func() { d.report(ctx) })
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-timer.C:
		case <-d.wake:
		case <-d.Machine.JobsChanged():
		}
		sleep := leaseEvery
		if d.MayCall() {
			now := d.Now()
			d.Machine.View(func(state raftfsm.View) { sleep = d.round(ctx, state, now) })
		}
		timer.Reset(sleep)
	}
}

// round looks at outboxes that have changed or whose time has come, and begins attempts. It
// returns how long there is nothing to do.
func (d *dispatcher) round(ctx context.Context, state raftfsm.View, now sns.Time) time.Duration {
	d.mu.Lock()
	defer d.mu.Unlock()
	settings := state.Settings()
	v := &view{View: state, now: max(now, state.Now()), fallback: settings.HTTPPolicy}
	d.followRules(v, delivery.Rules(settings.Delivery))
	d.followChanges(v)
	for left := roundSteps; left > 0 && d.timers.Next() <= v.now; left-- {
		d.look(v, d.timers.First())
	}
	if d.dispatch(ctx, v) {
		return 0
	}
	d.releaseUnusedSlots()
	if d.revision < v.Topics().Revision() {
		return 0
	}
	return min(d.timers.Next(), v.now.Add(maxSleep)).Sub(v.now)
}

// followRules gives the lanes the endpoints and limits of changed settings.
func (d *dispatcher) followRules(v *view, rules delivery.Rules) {
	if rules == d.rules {
		return
	}
	d.rules = rules
	d.functions, _ = rules.ParseFunctions() // every attempt reports the error
	for _, l := range d.lanes {
		if o := v.Topics().Outbox(l.key); o != nil {
			d.bind(l, o)
			d.timers.Note(l, v.now)
		}
	}
}

// bind gives a lane the endpoint of its subscription, in place of any that it had.
func (d *dispatcher) bind(l *lane, o *sns.Outbox) {
	protocol, address := o.Endpoint()
	t := targetOf(protocol, address, d.functions, d.rules.Timeout)
	before := l.endpoint
	l.address, l.endpoint, l.timeout = address, d.endpoints.acquire(t), t.timeout
	if l.endpoint != before {
		l.leaveLine()
	}
	if before != nil {
		d.endpoints.release(before)
	}
}

func (d *dispatcher) followChanges(v *view) {
	left := roundSteps
	for revision, key := range v.Topics().ChangedSince(d.revision) {
		if o := v.Topics().Outbox(key); o != nil {
			if d.lanes[key] == nil {
				d.lanes[key] = &lane{key: key, breaker: breakerOf(o.Health()), createdAt: v.now, taken: map[uint64]struct{}{}}
			}
			l := d.lanes[key]
			if _, address := o.Endpoint(); address != l.address { // a target can change its function
				d.bind(l, o)
			}
			d.look(v, l)
		}
		if left--; left == 0 {
			d.revision = revision
			return
		}
	}
	d.revision = v.Topics().Revision()
}

// look puts a lane where it belongs: in line, on a timer, or away.
func (d *dispatcher) look(v *view, l *lane) {
	d.timers.Remove(l)
	o := v.Topics().Outbox(l.key)
	switch _, at := d.next(v, l, o); {
	case at <= v.now && l.held(v.now): // the end of its attempt brings it back
		d.timers.Note(l, d.reportOverdue(v, l, o))
	case at <= v.now:
		if l.running == 0 {
			l.waitingSince = cmp.Or(l.waitingSince, v.now)
		}
		d.endpoints.enqueue(l)
		d.timers.Note(l, l.expiry(o))
	case at != clustertime.Never:
		d.timers.Note(l, at)
	case len(l.taken) > 0 || l.line != nil: // a release or its turn brings it back
	case v.now < l.usedAt.Add(laneLinger):
		d.timers.Note(l, l.usedAt.Add(laneLinger))
	default:
		delete(d.lanes, l.key)
		d.endpoints.release(l.endpoint)
	}
}

// next is lane.next, after reporting the jobs that have reached their age limit. It never returns one
// of those, and a future time is no later than when the next one does.
func (d *dispatcher) next(v *view, l *lane, o *sns.Outbox) (number uint64, at sns.Time) {
	if number, at = l.next(v, o); at == clustertime.Never {
		return number, at
	}
	if expiry := l.expiry(o); expiry > v.now {
		return number, min(at, expiry)
	}
	if again := d.reportOverdue(v, l, o); l.expiry(o) <= v.now {
		return 0, again
	}
	return d.next(v, l, o)
}

// reportOverdue reports as many overdue jobs of a lane as it may take, and returns when to look again.
func (d *dispatcher) reportOverdue(v *view, l *lane, o *sns.Outbox) (again sns.Time) {
	jobs, again := l.overdue(v, o, maxTaken-maxRunning-d.taken)
	for _, j := range jobs {
		d.take(l, j.Number)
		d.reports <- sns.Report{Subscription: l.key, Job: j.Number, Attempt: j.Attempts, Verdict: sns.Overdue}
	}
	return again
}

// dispatch begins attempts, one at each turn of a lane, and reports whether there may be more.
func (d *dispatcher) dispatch(ctx context.Context, v *view) (more bool) {
	for range roundSteps {
		if d.taken >= maxTaken {
			return false
		}
		var releaseSlot func()
		l, from := d.endpoints.next(func(e *endpoint) (ok bool) {
			releaseSlot, ok = d.takeSlot(ctx, e)
			return ok
		})
		if l == nil {
			return false
		}
		o := v.Topics().Outbox(l.key)
		if number, at := d.next(v, l, o); at <= v.now && !l.held(v.now) {
			l.noteWait(v.now, o)
			a := &attempt{Call: o.Call(number), lane: l, line: from, releaseSlot: releaseSlot, contentType: l.policy.ContentType}
			a.render = v.Render(&a.Call)
			l.throttle.spend()
			d.take(l, number)
			l.running++
			d.endpoints.begin(from)
			d.workers.Go(func() { d.finish(a, d.attempt(ctx, a)) })
		} else {
			releaseSlot()
		}
		l.waitingSince = 0
		d.look(v, l)
	}
	return true
}

// finish frees the place of an attempt. Its job stays taken until the report is applied;
// one without a verdict is as if it had not begun.
func (d *dispatcher) finish(a *attempt, r sns.Report) {
	a.releaseSlot()
	now := d.Now()
	d.mu.Lock()
	d.endpoints.end(a.line)
	a.lane.running--
	a.lane.note(now, r.Verdict)
	d.timers.Note(a.lane, now)
	d.mu.Unlock()
	if r.Verdict == 0 {
		d.release(r)
		return
	}
	d.reports <- r
	d.awaken()
}

func (d *dispatcher) take(l *lane, number uint64) {
	l.taken[number] = struct{}{}
	d.taken++
}

// release leaves jobs to what the state says of them.
func (d *dispatcher) release(reports ...sns.Report) {
	now := d.Now()
	d.mu.Lock()
	defer d.mu.Unlock()
	for i := range reports {
		l := d.lanes[reports[i].Subscription]
		delete(l.taken, reports[i].Job)
		l.usedAt = now
		d.timers.Note(l, now)
	}
	d.taken -= len(reports)
	d.awaken()
}

func (d *dispatcher) awaken() {
	select {
	case d.wake <- struct{}{}:
	default:
	}
}
