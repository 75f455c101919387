package scheduler

import (
	"iter"
	"maps"
	"slices"

	"holdfast.internal/internal/pure/share"
	"holdfast.internal/internal/raftfsm/fsm"
)

// The values returned by this file's functions stay valid after the view ends.

func stateOf(v fsm.View) *State { return fsm.StateOf(v, Name, newState) }

// Groups yields the stored groups at or after from, by account and name.
func Groups(v fsm.View, from GroupKey) iter.Seq[Group] {
	return func(yield func(Group) bool) {
		for g := range stateOf(v).groups.From(probe(from)) {
			if !yield(g.Group) {
				return
			}
		}
	}
}

// LookupGroup returns the group with the given key. A default group is always found, even if it is not stored.
func LookupGroup(v fsm.View, key GroupKey) (Group, bool) {
	if g := stateOf(v).lookupGroup(key); g != nil {
		return g.Group, true
	}
	return Group{}, false
}

// Schedules yields the schedules of the group from.Group at or after from.Name, by name.
func Schedules(v fsm.View, from Key) iter.Seq[Schedule] {
	return func(yield func(Schedule) bool) {
		g := stateOf(v).lookupGroup(from.Group)
		if g == nil {
			return
		}
		for sc := range g.schedules.From(&schedule{text: from.Name}) {
			if !yield(sc.describe()) {
				return
			}
		}
	}
}

// Lookup returns the schedule with the given key, and whether it exists.
func Lookup(v fsm.View, key Key) (Schedule, bool) {
	if sc := stateOf(v).find(key); sc != nil {
		return sc.describe(), true
	}
	return Schedule{}, false
}

// EarliestDue returns the schedule with the earliest wake time.
func EarliestDue(v fsm.View) (Schedule, bool) {
	if sc := stateOf(v).earliest(); sc != nil {
		return sc.describe(), true
	}
	return Schedule{}, false
}

// Count returns the number of schedules in the cluster.
func Count(v fsm.View) int { return stateOf(v).count }

// Usage returns how many schedules each account has.
func Usage(v fsm.View) share.Usage { return stateOf(v).usage() }

func (s *State) usage() share.Usage {
	u := share.Usage{}
	for g := range s.groups.From(probe(GroupKey{})) {
		u.Add(g.Account, g.Schedules)
	}
	return u
}

// AccountCounters yields the counters of the accounts in which a schedule has fired, by account.
func AccountCounters(v fsm.View) iter.Seq2[string, Counters] {
	return func(yield func(string, Counters) bool) {
		counters := stateOf(v).counters
		for _, account := range slices.Sorted(maps.Keys(counters)) {
			if !yield(account, counters[account]) {
				return
			}
		}
	}
}
