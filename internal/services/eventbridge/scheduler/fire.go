package scheduler

import (
	"iter"
	"strings"
	"time"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/internal/services/eventbridge/timer"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/sns"
)

var (
	_ timer.Owner    = (*State)(nil)
	_ fsm.TopicOwner = (*State)(nil)
)

// retryHandicap is added to a postponed schedule's wake time when ordering it against schedules that are due for the
// first time. It is finite, so that neither retries nor first attempts can starve.
const retryHandicap = 5 * time.Minute

// NextTimer implements timer.Owner.
func (s *State) NextTimer() clustertime.Time {
	if sc := s.earliest(); sc != nil {
		return sc.wake
	}
	return clustertime.Never
}

// earliest returns the active schedule with the earliest wake time, or nil.
func (s *State) earliest() *schedule {
	first, _ := s.timers.First()
	for retry := range s.retries() {
		if retry.wake < first.wake {
			return retry
		}
		break
	}
	return first
}

// retries yields the postponed schedules, by wake time.
func (s *State) retries() iter.Seq[*schedule] { return s.timers.From(&schedule{due: 1}) }

// DueTimers implements timer.Owner. It merges the first attempts and the postponed schedules in State.timers.
func (s *State) DueTimers(now clustertime.Time) iter.Seq[timer.Timer] {
	return func(yield func(timer.Timer) bool) {
		next, stop := iter.Pull(s.retries())
		defer stop()
		retry, more := next()
		yieldRetries := func(until clustertime.Time) bool {
			for ; more && retry.wake <= until; retry, more = next() {
				if !yield(retry.timer()) {
					return false
				}
			}
			return true
		}
		for sc := range s.timers.All {
			if sc.postponed() || sc.wake > now {
				break
			}
			if !yieldRetries(sc.wake.Add(-retryHandicap)) || !yield(sc.timer()) {
				return
			}
		}
		yieldRetries(now)
	}
}

func (s *schedule) timer() timer.Timer {
	key := s.key() // read now, because the closure below runs without the state's lock, which guards s.group
	return timer.Timer{
		ID: key.ResourceID(), Revision: s.revision, Due: s.due, Earliest: s.earliest, Stored: true, Body: s.revision, Define: s.definition,
		Delivery: func(scope arns.Scope, _ uint32, _ clustertime.Time, payload []byte) sns.DeliverToTargets {
			return delivery(scope, key, s.decodeConfig().Target, payload)
		},
	}
}

func delivery(scope arns.Scope, key Key, spec target.Spec, payload []byte) sns.DeliverToTargets {
	return sns.DeliverToTargets{Topic: key.Group.Topic(), Entries: []sns.TargetEntry{{Target: targetOf(scope, key, spec), Body: payload}}}
}

func (s *schedule) definition(stored []byte) (timer.Definition, error) {
	details, err := ParseDetails(stored)
	return Definition(s.decodeConfig(), details), err
}

// FireCommand implements timer.Owner.
func (*State) FireCommand(b timer.Batch) any { return Fire(b) }

// current returns the schedule that a firing refers to, or nil if the firing is stale or not yet due.
func (s *State) current(f timer.Firing, now clustertime.Time) *schedule {
	if sc := s.find(keyOf(f.ID)); sc != nil && sc.active() && sc.revision == f.Revision && sc.due == f.Due && sc.wake <= now {
		return sc
	}
	return nil
}

func (s *State) fire(e fsm.Entry, c Fire, bodies [][]byte) {
	before := e.DenialSteps()
	for f, payload := range timer.Batch(c).All(bodies) {
		if e.DenialSteps()-before >= sns.MaxSteps {
			return // the timer worker will propose the remaining firings again
		}
		switch sc := s.current(f, e.Now()); {
		case sc == nil:
		case sc.group.Deleting:
			s.remove(sc)
		case f.Action == timer.Unreadable:
			s.postpone(sc, Unreadable, e.Now())
		case f.Action == timer.Invalid:
			s.postpone(sc, Invalid, e.Now())
		case f.Action == timer.Throttled:
			s.postpone(sc, Throttled, e.Now())
		case f.Action == timer.Reschedule:
			s.advance(e, sc, sc.earliest, f.Next)
		case sc.awaitsRole(e, payload):
			s.postpone(sc, AwaitingRole, e.Now())
		default:
			s.deliver(e, sc, f, payload)
		}
	}
}

// roleGrace is how long after a schedule was written a denied occurrence waits instead of failing. A rate() schedule is
// due at once, and Terraform attaches a role's policies concurrently with creating the schedule.
const roleGrace = time.Minute

func (s *schedule) awaitsRole(e fsm.Entry, payload []byte) bool {
	if s.function || e.Now() >= s.modified.Add(roleGrace) { // denied invocations are retried anyway
		return false
	}
	spec := s.decodeConfig().Target
	return spec.RoleARN != "" && e.DeniesRole(new(targetOf(e.ARNs(), s.key(), spec)), payload)
}

func (s *State) deliver(e fsm.Entry, sc *schedule, f timer.Firing, payload []byte) {
	key := sc.key()
	_, err := e.Apply(delivery(e.ARNs(), key, sc.decodeConfig().Target, nil), payload)
	sc = s.find(key) // reload, because DeliveryFinished may have replaced the schedule
	if timer.LacksCapacity(err) {
		s.postpone(sc, Throttled, e.Now())
		return
	}
	if err != nil { // a panic; do not retry, as that could deliver twice and each panic drops the group's pending deliveries
		s.disableAfterPanic(e, sc)
		return
	}
	counters := s.counters[key.Group.Account]
	counters.Fired++
	if f.Missed > 0 {
		counters.Missed, counters.LastMiss = counters.Missed+f.Missed, e.Now()
	}
	s.counters[key.Group.Account] = counters
	if sc.function {
		sc = s.setOutcome(sc, Outcome{Time: e.Now(), Result: Pending})
	}
	s.advance(e, sc, earliestAfter(f, e.Now()), f.Next)
}

// earliestAfter returns the timer.Timer.Earliest to use after a delivery: halfway to the next occurrence. If new time
// zone data puts an occurrence before that point, it is the occurrence that just fired, and must not fire again.
func earliestAfter(f timer.Firing, now clustertime.Time) clustertime.Time {
	done := f.Due
	if f.Missed > 0 {
		done = now
	}
	return f.Next - (f.Next-done)/2
}

func (s *State) disableAfterPanic(e fsm.Entry, sc *schedule) {
	s.setOutcome(sc, Outcome{Time: e.Now(), Result: Panicked})
	s.Disable(e, sc.key().ResourceID())
}

func (s *State) advance(e fsm.Entry, sc *schedule, earliest, due clustertime.Time) {
	next := *sc
	next.setDue(e, earliest, due)
	s.deleteIfFinished(e, s.replace(sc, next))
}

// postpone sets a later retry time for an occurrence, which stays due, so that other schedules can fire first.
func (s *State) postpone(sc *schedule, why Result, now clustertime.Time) {
	next := *sc
	next.wake, next.last = timer.RetryTime(sc.due, now), Outcome{Time: now, Result: why}
	s.replace(sc, next)
}

func (s *State) setOutcome(sc *schedule, o Outcome) *schedule {
	next := *sc
	next.last = o
	return s.replace(sc, next)
}

// OwnsTopic implements fsm.TopicOwner.
func (s *State) OwnsTopic(account, name string) bool {
	g := s.lookupGroup(GroupKey{account, name})
	return g != nil && !g.Deleting
}

// MatchTarget implements fsm.TopicOwner. It matches nothing, because no events are published to a group's topic.
func (*State) MatchTarget(fsm.Entry, target.Ref, *target.Event) target.Match { return target.Match{} }

var resultOfStatus = map[target.Status]Result{
	target.Delivered: Delivered, target.DeadLettered: DeadLettered, target.Lost: Lost, target.Dropped: Dropped,
}

// DeliveryFinished implements fsm.TopicOwner.
func (s *State) DeliveryFinished(e fsm.Entry, r target.Ref, result target.Result) {
	sc := s.findTarget(r)
	if sc == nil {
		return
	}
	o := Outcome{Time: e.Now(), Result: resultOfStatus[result.Status]}
	if o.Result == DeadLettered || o.Result == Lost {
		o.Cause = sns.Outcome(result.Cause)
		sc.group.LastFailure = Failure{sc.name(), o}
		counters := s.counters[r.Account]
		counters.Failed++
		s.counters[r.Account] = counters
	}
	if !result.Former {
		s.setOutcome(sc, o)
	}
}

// TargetDrained implements fsm.TopicOwner.
func (s *State) TargetDrained(e fsm.Entry, r target.Ref) (remove bool) {
	sc := s.findTarget(r)
	if sc != nil && sc.awaitsDeletion() {
		s.removeCompleted(sc, e.Now())
		return true
	}
	return sc == nil
}

func (s *State) findTarget(r target.Ref) *schedule {
	return s.find(Key{GroupKey{r.Account, r.Name}, r.SourceARN[strings.LastIndexByte(r.SourceARN, '/')+1:]})
}
