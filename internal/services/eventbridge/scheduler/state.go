package scheduler

import (
	"cmp"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/semantics"
	"holdfast.internal/internal/pure/sorted"
	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/pure/clustertime"
)

// State implements fsm.State.
type State struct {
	groups   sorted.List[*group]
	counters map[string]Counters // keyed by account
	recent   recentTokens

	// These fields are derived from the groups.
	deleting sorted.List[*group]
	timers   sorted.List[*schedule] // the active schedules; see compareTimers
	count    int                    // total number of schedules
	ledger   usage.Ledger
}

func newState() *State {
	return &State{
		groups: sorted.New(compareGroups), counters: map[string]Counters{}, recent: recentTokens{added: map[Token]clustertime.Time{}},
		deleting: sorted.New(compareGroups), timers: sorted.New(compareTimers),
	}
}

// compareTimers orders by wake time, but puts all postponed schedules last.
func compareTimers(a, b *schedule) int {
	if a.postponed() != b.postponed() {
		if a.postponed() {
			return 1
		}
		return -1
	}
	return cmp.Or(cmp.Compare(a.wake, b.wake), cmp.Compare(a.revision, b.revision))
}

// find returns the schedule, or nil if it does not exist.
func (s *State) find(key Key) *schedule {
	sc, _ := s.lookup(key)
	return sc
}

func (s *State) lookup(key Key) (*schedule, error) {
	g := s.lookupGroup(key.Group)
	if g == nil {
		return nil, &Error{Code: GroupNotFound}
	}
	if sc, ok := g.schedules.Find(&schedule{text: key.Name}); ok {
		return sc, nil
	}
	return nil, &Error{Code: ScheduleNotFound}
}

// replace stores next in place of old, which may be nil, and returns the stored schedule.
func (s *State) replace(old *schedule, next schedule) *schedule {
	if old != nil {
		s.unindex(old)
	}
	next.group.schedules.Set(&next)
	next.group.count(&next, 1)
	s.count++
	s.recount(next.group)
	if next.active() {
		s.timers.Set(&next)
	}
	return &next
}

func (s *State) remove(sc *schedule) {
	s.unindex(sc)
	sc.group.schedules.Remove(sc)
	s.recount(sc.group)
}

func (s *State) unindex(sc *schedule) {
	sc.group.count(sc, -1)
	s.count--
	if sc.active() {
		s.timers.Remove(sc)
	}
}

// Apply implements fsm.State.
func (s *State) Apply(e fsm.Entry, command any, bodies [][]byte) (any, error) {
	switch c := command.(type) {
	case CreateGroup:
		return nil, s.createGroup(c, e.Now())
	case DeleteGroup:
		return nil, s.deleteGroup(e, c)
	case TagGroup:
		return nil, s.tagGroup(c, e.Now())
	case PutSchedule:
		c.Target.HonorsDeny = !semantics.PredatesDeny(e.Version())
		if c.Update {
			return nil, s.updateSchedule(e, c, bodies[0])
		}
		return nil, s.createSchedule(e, c, bodies[0])
	case DeleteSchedule:
		return nil, s.deleteSchedule(e, c)
	case Fire:
		s.fire(e, c, bodies)
		return nil, nil
	case ResumeSchedules:
		s.resume()
		return nil, nil
	}
	return s.Read(e.Now(), command)
}

// Tick continues the deletion of a group.
func (s *State) Tick(fsm.Entry) {
	if g, ok := s.deleting.First(); ok {
		s.continueDeletion(g)
	}
}

// NextTick implements fsm.State.
func (s *State) NextTick() (clustertime.Time, bool) {
	if g, ok := s.deleting.First(); ok {
		return g.Modified, true
	}
	return 0, false
}

// Recover runs after a panic and stops work that would otherwise be retried forever: it disables the schedule that was
// being fired, or drops the group that a tick was deleting.
func (s *State) Recover(e fsm.Entry, command any, _ [][]byte) fsm.ResourceID {
	if g, ok := s.deleting.First(); ok && command == nil {
		s.dropGroup(g)
		return g.ResourceID()
	}
	c, _ := command.(Fire)
	for _, f := range c.Firings {
		if sc := s.current(f, e.Now()); sc != nil { // earlier firings are already applied, so the first current firing panicked
			s.disableAfterPanic(e, sc)
			return f.ID
		}
	}
	return fsm.ResourceID{}
}

// SkipIdentifiers does nothing, because no client-visible identifier comes from a counter.
func (*State) SkipIdentifiers(uint64) {}

// Resource implements fsm.State. As in AWS, a schedule has the tags of its group. Exists is always false, so that the
// state machine does not cache these resources: there may be a million, and none has a policy.
func (s *State) Resource(scope arns.Scope, id fsm.ResourceID) fsm.Resource {
	key := keyOf(id)
	r := fsm.Resource{ARN: key.Group.ARN(scope)}
	if id.Type == ScheduleType {
		r.ARN = key.ARN(scope)
	}
	if g, stored := s.storedGroup(key.Group); stored {
		r.Tags = g.Tags
	}
	return r
}
