package events

import (
	"iter"

	"holdfast.internal/internal/fsm"
)

// View is the part of raftfsm.View that this package needs. The iterators in this file are valid only
// as long as the view is. The buses, rules and targets may be kept.
type View interface {
	State(service string) fsm.State
}

func stateOf(v View) *State {
	if s, ok := v.State(Name).(*State); ok {
		return s
	}
	return newState()
}

// Buses yields the buses at or after from, by account and name. It omits the default buses that have
// no rules, tags or configuration.
func Buses(v View, from BusKey) iter.Seq[Bus] { return stateOf(v).buses.From(Bus{BusKey: from}) }

// LookupBus returns a bus. A default bus always exists.
func LookupBus(v View, key BusKey) (Bus, bool) {
	b, err := stateOf(v).bus(key)
	return b, err == nil
}

// Rules yields the rules of the bus from.Bus whose names are at or after from.Name.
func Rules(v View, from RuleKey) iter.Seq[Rule] {
	return func(yield func(Rule) bool) {
		s := stateOf(v)
		for r := range s.rules.From(&Rule{RuleKey: from}) {
			counted := *r
			if counted.Counters = s.countersOf(r.RuleKey); r.Bus != from.Bus || !yield(counted) {
				return
			}
		}
	}
}
