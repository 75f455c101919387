package events

import (
	"fmt"
	"iter"

	"holdfast.internal/internal/pure/sorted"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/pure/fields"
)

type snapshot struct {
	buses    sorted.List[Bus]
	rules    sorted.List[*Rule]
	counters sorted.List[countedRule]
	former   sorted.List[formerPattern]
	forgetAt clustertime.Time
}

// Snapshot implements fsm.State.
func (s *State) Snapshot() fsm.Snapshot {
	return &snapshot{s.buses.Freeze(), s.rules.Freeze(), s.counters.Freeze(), s.former.Freeze(), s.forgetAt}
}

func (s *snapshot) Encode(version uint32, write func([]byte)) {
	fields.Encode(version, write, func(f *fields.Walk) { s.walk(f, nil) })
}

func (*snapshot) Bodies() iter.Seq2[uint64, uint64] { return fsm.NoBodies }

func restore(section []byte, version uint32) (fsm.State, error) {
	s, f := newState(), fields.Walk{Data: section, Reading: true, Version: version}
	new(snapshot).walk(&f, s)
	return s, f.End()
}

// walk encodes the snapshot or, if f is reading, decodes a snapshot into the empty State into.
func (s *snapshot) walk(f *fields.Walk, into *State) {
	fields.Stream(f, s.buses.Len(), s.buses.All, func(b Bus) Bus { return storedBusFields(f, b) }, func(b Bus) { into.addBus(b) })
	fields.Stream(f, s.rules.Len(), s.rules.All, func(r *Rule) *Rule {
		if f.Reading {
			return new(ruleFields(f, Rule{}))
		}
		ruleFields(f, *r)
		return r
	}, func(r *Rule) {
		if err := into.restoreRule(r); err != nil {
			f.Fail(fmt.Errorf("restore rule %s: %w", r.arn, err))
		}
	})
	fields.Stream(f, s.counters.Len(), s.counters.All, func(c countedRule) countedRule {
		return countedRule{ruleKeyFields(f, c.RuleKey), RuleCounters{f.U64(c.Invocations), f.U64(c.FailedInvocations)}}
	}, func(c countedRule) {
		f.Check(into.findRule(c.RuleKey) != nil, "counters of an unknown rule")
		into.counters.Set(c)
	})
	if !f.Since(formerVersion) {
		return
	}
	fields.Stream(f, s.former.Len(), s.former.All, func(p formerPattern) formerPattern { return formerFields(f, p) }, func(p formerPattern) {
		f.Check(into.findRule(p.RuleKey) != nil, "former pattern of an unknown rule")
		into.addFormer(p)
	})
	if at := s.forgetAt.Walk(f); f.Reading {
		into.forgetAt = at
	}
}

func (s *State) restoreRule(r *Rule) error {
	if _, err := s.bus(r.Bus); err != nil {
		return err
	}
	err := r.compile()
	for i := 0; i < len(r.Targets) && err == nil; i++ {
		r.Targets[i], err = newTarget(r.RuleKey, r.Targets[i].TargetConfig)
	}
	if err == nil {
		s.storeRule(r)
	}
	return err
}
