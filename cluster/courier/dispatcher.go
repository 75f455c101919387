package courier

import (
	"cmp"
	"context"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"holdfast.internal/internal/cluster/invocation"
	"holdfast.internal/internal/lib/semaphore"
	"holdfast.internal/internal/pure/arns"
	accountshare "holdfast.internal/internal/pure/share"
	"holdfast.internal/internal/raftfsm/function"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/pure/schedule"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

const (
	// maxTaken limits the jobs that are running or whose report is not yet applied, so that attempts stop when commits
	// do. Reports of overdue jobs may use all but maxRunning of this limit.
	maxTaken = 3 * maxRunning

	// roundSteps limits the iterations of each phase of a scheduling round, because a round blocks the state machine.
	roundSteps = 256

	// leaseEvery is how often the dispatcher rechecks the leader lease while it is not valid.
	leaseEvery = 20 * time.Millisecond

	// maxSleep caps the dispatcher's sleep, so that it notices when cluster time steps forward.
	maxSleep = time.Second
)

// dispatcher holds a Courier's scheduling state for one term of leadership.
type dispatcher struct {
	Config
	refused *atomic.Uint64
	workers sync.WaitGroup
	reports chan sns.Report // input of the report goroutine; holds maxTaken reports, so sends never block
	wake    chan struct{}

	// These bound the messages that are being read and rendered. Signed ones wait for a core while they hold a slot.
	signed, unsigned semaphore.Fair
	ending           semaphore.Fair // bounds the expired events that are on their way to failure destinations

	mu        sync.Mutex // guards the fields below; taken after the state machine's lock
	lanes     map[sns.SubscriptionKey]*lane
	timers    schedule.Schedule[*lane]
	endpoints endpoints
	granted   map[*endpoint]func() // function slots acquired for waiting endpoints, as release functions
	functions functions
	expired   []*attempt         // found in this round, to be ended by goroutines
	taken     int                // sum of len(lane.taken) over all lanes
	overdue   accountshare.Usage // the taken jobs that are overdue, by account
	revision  uint64             // state revision up to which outbox changes have been processed
}

// view holds the replicated state and the cluster time that one scheduling round uses.
type view struct {
	raftfsm.View
	now      sns.Time
	fallback sns.HTTPPolicy
	scope    arns.Scope
}

func newDispatcher(c Config, refused *atomic.Uint64) *dispatcher {
	return &dispatcher{
		Config:    c,
		refused:   refused,
		signed:    semaphore.Fair{Limit: 4 * runtime.GOMAXPROCS(0)},
		unsigned:  semaphore.Fair{Limit: 4 * runtime.GOMAXPROCS(0)},
		ending:    semaphore.Fair{Limit: maxEnding},
		reports:   make(chan sns.Report, maxTaken),
		wake:      make(chan struct{}, 1),
		lanes:     map[sns.SubscriptionKey]*lane{},
		timers:    schedule.New(func(a, b *lane) int { return a.key.Compare(b.key) }),
		endpoints: endpoints{byName: map[string]*endpoint{}},
		granted:   map[*endpoint]func(){},
		overdue:   accountshare.Usage{},
		functions: functions{directory: &invocation.Directory{}, lanes: map[function.Key]map[*lane]struct{}{}, awaitRole: map[string]*deniedRole{}},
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

// round processes the outboxes that have changed or whose timer is due, and starts attempts. It returns how long the
// dispatcher may sleep.
func (d *dispatcher) round(ctx context.Context, state raftfsm.View, now sns.Time) time.Duration {
	d.mu.Lock()
	defer d.mu.Unlock()
	settings := state.Settings()
	v := &view{View: state, now: max(now, state.Now()), fallback: settings.HTTPPolicy, scope: settings.ARNs()}
	defer d.endExpired(ctx)
	d.followDefinitions(v)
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

// bind attaches a lane to its subscription's endpoint, and releases the lane's previous endpoint, if any.
func (d *dispatcher) bind(v *view, l *lane, o *sns.Outbox) {
	protocol, address := o.Endpoint()
	d.functions.remove(l)
	if from, ok := v.Topics().Invoker(v.scope, l.key); ok {
		l.callee = &callee{Function: d.functions.directory.Find(from, address), from: from}
		d.functions.add(l)
	}
	t := targetOf(protocol, address, l.callee, d.functions.directory.Settings.Delivery.Timeout)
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
				d.lanes[key] = &lane{key: key, account: o.Subscriber(), breaker: breakerOf(o.Health()), createdAt: v.now, taken: map[uint64]bool{}}
			}
			d.look(v, d.lanes[key])
		}
		if left--; left == 0 {
			d.revision = revision
			return
		}
	}
	d.revision = v.Topics().Revision()
}

// look reschedules a lane: it queues the lane at its endpoint, sets its timer, or deletes it if it is idle.
func (d *dispatcher) look(v *view, l *lane) {
	d.timers.Remove(l)
	o := v.Topics().Outbox(l.key)
	switch _, at := d.next(v, l, o); {
	case at <= v.now && l.held(v.now): // finish reschedules the lane when its running attempt ends
		d.timers.Note(l, d.reportOverdue(v, l, o))
	case at <= v.now:
		if l.running == 0 {
			l.waitingSince = cmp.Or(l.waitingSince, v.now)
		}
		d.endpoints.enqueue(l)
		d.timers.Note(l, l.expiry(o))
	case at != clustertime.Never:
		d.timers.Note(l, at)
	case len(l.taken) > 0 || l.waiting != nil: // release or dispatch will reschedule the lane
	case v.now < l.usedAt.Add(laneLinger):
		d.timers.Note(l, l.usedAt.Add(laneLinger))
	default:
		delete(d.lanes, l.key)
		d.functions.remove(l)
		d.endpoints.release(l.endpoint)
	}
}

// next is like lane.next, but first reports the jobs that have reached their age limit as overdue. It never returns
// such a job, nor one whose function is denied or throttled, and a time in the future is no later than the next job's age
// limit.
func (d *dispatcher) next(v *view, l *lane, o *sns.Outbox) (number uint64, at sns.Time) {
	if o != nil && l.isOutdated(v, o) {
		d.bind(v, l, o)
	}
	if number, at = l.next(v, o); at == clustertime.Never {
		return number, at
	}
	if until := d.functions.blockedUntil(v, l); until != 0 {
		at, l.blockedAt = max(at, until), v.now
	}
	if expiry := l.expiry(o); expiry > v.now {
		return number, min(at, expiry)
	}
	if again := d.reportOverdue(v, l, o); l.expiry(o) <= v.now {
		return 0, again
	}
	return d.next(v, l, o)
}

// reportOverdue reports as many of a lane's overdue jobs as the limits allow, and returns when to check again. Those of
// a function with failure destinations are left to endExpired.
func (d *dispatcher) reportOverdue(v *view, l *lane, o *sns.Outbox) (again sns.Time) {
	// An account stops when it holds as many as are free, because a lane starts nothing while it has an overdue job left.
	free := maxTaken - maxRunning - d.taken
	jobs, again := l.overdue(v, o, (free-d.overdue[l.account]+1)/2)
	d.overdue.Add(l.account, len(jobs))
	for _, j := range jobs {
		d.take(l, j.Number, true)
		if _, verdict := l.callee.expiry(o, j); l.callee.hasDestinations() {
			a := newAttempt(v, l, o, j.Number)
			a.verdict = verdict
			d.expired = append(d.expired, a)
		} else {
			d.reports <- sns.Report{Subscription: l.key, Job: j.Number, Attempt: j.Attempts, Verdict: verdict}
		}
	}
	return again
}

// dispatch starts up to roundSteps attempts, one per lane in round-robin order, and reports whether more may be due.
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
		if number, at := d.next(v, l, o); at <= v.now && !l.held(v.now) && l.endpoint == from.endpoint {
			l.noteWait(v.now, o)
			a := newAttempt(v, l, o, number)
			a.line, a.releaseSlot = from, releaseSlot
			l.throttle.spend()
			d.take(l, number, false)
			l.running++
			d.endpoints.begin(from, l.account)
			d.workers.Go(func() { d.finish(a, d.attempt(ctx, a)) })
		} else {
			releaseSlot()
		}
		l.waitingSince = 0
		d.look(v, l)
	}
	return true
}

// finish frees an attempt's concurrency slot and queues its report. The job stays taken until the report is applied. If
// the report has no verdict, the job is released as if the attempt had never started.
func (d *dispatcher) finish(a *attempt, r sns.Report) {
	a.releaseSlot()
	now := d.Now()
	d.mu.Lock()
	d.endpoints.end(a.line, a.lane.account)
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

func (d *dispatcher) take(l *lane, number uint64, overdue bool) {
	l.taken[number] = overdue
	d.taken++
}

// release marks the reported jobs as no longer taken, so that the replicated state decides whether they are retried.
func (d *dispatcher) release(reports ...sns.Report) {
	now := d.Now()
	d.mu.Lock()
	defer d.mu.Unlock()
	for i := range reports {
		l := d.lanes[reports[i].Subscription]
		if l.taken[reports[i].Job] {
			d.overdue.Add(l.account, -1)
		}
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
