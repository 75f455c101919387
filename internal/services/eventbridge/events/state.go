package events

import (
	"cmp"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/sorted"
	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/sns"
)

// State implements fsm.State. A stored rule never changes: a command stores a modified copy.
// A snapshot therefore only has to freeze the lists.
type State struct {
	buses    sorted.List[Bus]
	rules    sorted.List[*Rule]
	counters sorted.List[countedRule] // has entries only for rules that have been invoked
	former   sorted.List[formerPattern]
	forgetAt clustertime.Time // when Tick next checks for former patterns to remove

	// These fields are derived from the rules. The maps are never iterated, so that apply stays deterministic.
	timers  sorted.List[*Rule] // rules with a running timer, sorted by wake time
	targets map[sns.SubscriptionID]ruleTarget
	usage   usage.Ledger
}

type ruleTarget struct {
	rule   *Rule
	target *Target
}

func newState() *State {
	return &State{
		buses:    sorted.New(compareBuses),
		rules:    sorted.New(compareRules),
		counters: sorted.New(func(a, b countedRule) int { return a.compare(b.RuleKey) }),
		timers:   sorted.New(func(a, b *Rule) int { return cmp.Or(cmp.Compare(a.wake, b.wake), compareRules(a, b)) }),
		targets:  map[sns.SubscriptionID]ruleTarget{},
		former:   sorted.New(compareFormer),
	}
}

func compareBuses(a, b Bus) int   { return a.compare(b.BusKey) }
func compareRules(a, b *Rule) int { return a.compare(b.RuleKey) }

// storeRule adds or replaces a rule on an existing bus. The caller must not modify r afterward.
func (s *State) storeRule(r *Rule) {
	if old := s.findRule(r.RuleKey); old != nil {
		s.unindex(old)
	} else {
		s.addToRuleCount(r.Bus, 1)
	}
	s.rules.Set(r)
	s.index(r)
}

func (s *State) removeRule(r *Rule) {
	s.unindex(r)
	s.rules.Remove(r)
	s.forgetFormerPatterns(r.RuleKey)
	s.counters.Remove(countedRule{RuleKey: r.RuleKey})
	s.addToRuleCount(r.Bus, -1)
}

func (s *State) addToRuleCount(key BusKey, n int) {
	b, _ := s.bus(key)
	b.Rules += n
	s.storeBus(b)
}

func (s *State) index(r *Rule) {
	if r.TimerRunning() {
		s.timers.Set(r)
	}
	for i := range r.Targets {
		s.targets[r.Targets[i].Subscription] = ruleTarget{r, &r.Targets[i]}
	}
	s.usage.Add(r.Bus.Account, kindRules, r.amount())
}

func (s *State) unindex(r *Rule) {
	s.timers.Remove(r)
	for i := range r.Targets {
		delete(s.targets, r.Targets[i].Subscription)
	}
	s.usage.Add(r.Bus.Account, kindRules, r.amount().Times(-1))
}

// Apply implements fsm.State.
func (s *State) Apply(e fsm.Entry, command any, bodies [][]byte) (any, error) {
	switch c := command.(type) {
	case CreateBus:
		return nil, s.createBus(c, e.Now())
	case UpdateBus:
		return s.updateBus(c, e.Now())
	case DeleteBus:
		return nil, s.deleteBus(e, c)
	case TagBus:
		return nil, s.tagBus(e, c)
	case PutRule:
		return nil, s.putRule(e, c)
	case SetRuleState:
		return nil, s.setRuleState(e, c)
	case DeleteRule:
		return nil, s.deleteRule(e, c)
	case TagRule:
		return nil, s.tagRule(e, c)
	case PutTargets:
		return nil, s.putTargets(e, c)
	case RemoveTargets:
		return nil, s.removeTargets(e, c)
	case Fire:
		s.fire(e, c, bodies)
		return nil, nil
	}
	return s.Read(e.Now(), command)
}

// Recover disables the rule whose firing panicked, which would otherwise block all other timers. Other commands need no
// recovery, because they change the state only in their last step.
func (s *State) Recover(e fsm.Entry, command any, _ [][]byte) fsm.ResourceID {
	c, _ := command.(Fire)
	for _, f := range c.Firings {
		if s.ruleToFire(f, e.Now()) != nil { // earlier firings are already applied, so the first pending firing panicked
			s.Disable(e, f.ID)
			return f.ID
		}
	}
	return fsm.ResourceID{}
}

// SkipIdentifiers does nothing, because this service derives no identifiers from a counter.
func (*State) SkipIdentifiers(uint64) {}

// Resource implements fsm.State.
func (s *State) Resource(scope arns.Scope, id fsm.ResourceID) fsm.Resource {
	if id.Type == BusType {
		key := BusKey{id.Account, id.Name}
		b, err := s.bus(key)
		return fsm.Resource{Exists: err == nil, ARN: key.ARN(scope), Tags: b.Tags}
	}
	key := ruleKeyOf(id)
	r, err := s.rule(key)
	return fsm.Resource{Exists: err == nil, ARN: key.ARN(scope), Tags: r.Tags}
}
