package scheduler

import (
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/share"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/sns"
)

func (s *State) createSchedule(e fsm.Entry, c PutSchedule, details []byte) error {
	switch old := s.find(c.Key); {
	case old != nil && old.group.Deleting:
		return &Error{Code: GroupDeleting}
	case old != nil && c.Token.repeats(old.token), s.recent.has(c.Token, e.Now()):
		return nil
	case old != nil:
		return &Error{Code: ScheduleExists}
	case s.count >= MaxSchedules && share.Limit(MaxSchedules).Free(e.Version(), s.usage(), c.Group.Account) == 0:
		return &Error{Code: TooManySchedules}
	}
	g, err := s.openGroup(c.Group, e.Now())
	if err != nil {
		return err
	}
	next := schedule{group: g, token: c.Token, created: e.Now()}
	next.start(e, c, e.Now())
	s.define(e, nil, next, c, details)
	return nil
}

// updateSchedule keeps the due time unless the timing changes or the schedule was disabled. An update therefore does
// not shift a rate() schedule, lose an overdue occurrence, or fire a completed schedule again.
func (s *State) updateSchedule(e fsm.Entry, c PutSchedule, details []byte) error {
	old, err := s.lookup(c.Key)
	if err != nil {
		return err
	}
	if old.group.Deleting {
		return &Error{Code: GroupDeleting}
	}
	if _, err := e.Apply(sns.PutTarget{Topic: c.Group.Topic(), Config: targetOf(e.ARNs(), c.Key, c.Target), Transient: true}); err != nil {
		return &Error{Code: Internal}
	}
	next := *old
	next.wake = next.due
	before := old.decodeConfig()
	if c.Target.ARN != before.Target.ARN {
		next.last = Outcome{}
	}
	if c.Timing != before.Timing || !old.enabled && !old.completed() {
		next.start(e, c, e.Now()+1) // start 1 ms later, because an occurrence may already have fired in this millisecond
	}
	s.define(e, old, next, c, details)
	return nil
}

// start makes the schedule due at its first occurrence at or after from. That is c.First only if from lies between
// c.PlannedAt and c.First. Otherwise from is stored as a lower bound, and the leader computes the exact time. So
// neither the proposer's clock nor a slow commit can skip or repeat an occurrence.
func (s *schedule) start(e fsm.Entry, c PutSchedule, from clustertime.Time) {
	due := from
	if c.PlannedAt <= from && from <= c.First {
		due = c.First
	}
	s.setDue(e, from, due)
}

// earliestVersion is the state version from which a schedule records timer.Timer.Earliest.
const earliestVersion = 6

func (s *schedule) setDue(e fsm.Entry, earliest, due clustertime.Time) {
	s.due, s.wake = due, due
	if e.Version() >= earliestVersion {
		s.earliest = min(earliest, due)
	}
}

// define applies the definition in c to next, and stores next in place of old, which may be nil.
func (s *State) define(e fsm.Entry, old *schedule, next schedule, c PutSchedule, details []byte) {
	next.setText(encodeConfig(c.Config), c.Name)
	next.revision, next.modified = e.Store(details), e.Now()
	if e.Version() >= sizeVersion {
		next.bodySize = uint32(len(details))
	}
	next.enabled, next.function, next.honorsDeny = c.Enabled, isFunction(c.Target), c.Target.HonorsDeny
	next.paused = next.paused && next.enabled && next.function
	s.deleteIfFinished(e, s.replace(old, next))
}

func targetOf(scope arns.Scope, key Key, spec target.Spec) target.Target {
	return target.Target{ID: key.targetID(), SourceARN: key.ARN(scope), Spec: spec}
}

func (s *State) deleteSchedule(e fsm.Entry, c DeleteSchedule) error {
	if s.recent.has(c.Token, e.Now()) {
		return nil
	}
	old, err := s.lookup(c.Key)
	if err != nil {
		return err
	}
	s.remove(old)
	s.recent.add(c.Token, e.Now())
	removeTarget(e, c.Key)
	return nil
}

func removeTarget(e fsm.Entry, key Key) {
	// Ignore the error: RemoveTarget fails only after a panic, which also drops the topic's pending deliveries.
	_, _ = e.Apply(sns.RemoveTarget{Topic: key.Group.Topic(), ID: key.targetID()})
}

// deleteIfFinished deletes a completed schedule whose ActionAfterCompletion is DELETE. If deliveries are still pending,
// TargetDrained deletes the schedule later.
func (s *State) deleteIfFinished(e fsm.Entry, sc *schedule) {
	if !sc.awaitsDeletion() {
		return
	}
	if d, _ := e.Topics().Deliveries(e.Now(), sc.key().Subscription()); d.Jobs == 0 {
		s.removeCompleted(sc, e.Now())
		removeTarget(e, sc.key())
	}
}

func (s *schedule) awaitsDeletion() bool {
	return s.enabled && s.completed() && s.decodeConfig().DeleteAfterCompletion
}

func (s *State) removeCompleted(sc *schedule, now clustertime.Time) {
	s.remove(sc)
	if now < sc.created.Add(retryWindow) {
		s.recent.add(sc.token, now)
	}
}
