package events

import (
	"iter"

	"holdfast.internal/internal/raftfsm/fsm"
)

// The buses, rules and targets returned by this file's functions stay valid after the view ends.

func stateOf(v fsm.View) *State { return fsm.StateOf(v, Name, newState) }

// Buses yields the buses at or after from, by account and name. It omits the default buses that have
// no rules, tags or configuration.
func Buses(v fsm.View, from BusKey) iter.Seq[Bus] { return stateOf(v).buses.From(Bus{BusKey: from}) }

// LookupBus returns a bus. A default bus always exists.
func LookupBus(v fsm.View, key BusKey) (Bus, bool) {
	b, err := stateOf(v).bus(key)
	return b, err == nil
}

// Rules yields the rules of the bus from.Bus whose names are at or after from.Name.
func Rules(v fsm.View, from RuleKey) iter.Seq[Rule] {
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
