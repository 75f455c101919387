package events

import (
	"slices"
	"strings"

	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/pure/clustertime"
)

type (
	// GetBus is a read that returns a Bus.
	GetBus struct{ BusKey }
	// GetRule is a read that returns a Rule.
	GetRule struct{ RuleKey }

	// ListBuses is a read that returns a BusPage of an account's buses.
	ListBuses struct {
		Account string
		Range
	}
	// BusPage is the result of ListBuses. It omits tags.
	BusPage struct {
		Buses []Bus
		More  bool
	}

	// ListRules is a read that returns a RulePage of a bus's rules.
	ListRules struct {
		Bus       BusKey
		TargetARN string // if set, selects only the rules that have a target with this ARN
		Range
	}
	// RulePage is the result of ListRules. It omits tags and targets, which could add megabytes.
	RulePage struct {
		Rules []Rule
		More  bool
	}
)

// Range selects a page of a list that is sorted by name.
type Range struct {
	Prefix, After string
	Limit         int
}

// maxPagePatterns is the total size of rule patterns, in bytes, at which a page ends early.
const maxPagePatterns = 256 << 10

// Read implements fsm.State.
func (s *State) Read(_ clustertime.Time, command any) (any, error) {
	switch c := command.(type) {
	case GetBus:
		return resultOf(s.bus(c.BusKey))
	case GetRule:
		return resultOf(s.rule(c.RuleKey))
	case ListBuses:
		return s.listBuses(c), nil
	case ListRules:
		return resultOf(s.listRules(c))
	}
	return nil, fsm.ErrNeedsLog
}

func resultOf[T any](result T, err error) (any, error) {
	if err != nil {
		return nil, err
	}
	return result, nil
}

func (s *State) listBuses(c ListBuses) BusPage {
	defaultBus, _ := s.bus(BusKey{c.Account, DefaultBus})
	buses := append(s.customBuses(c.Account), defaultBus)
	buses = slices.DeleteFunc(buses, func(b Bus) bool { return b.Name <= c.After || !strings.HasPrefix(b.Name, c.Prefix) })
	slices.SortFunc(buses, compareBuses)
	for i := range buses {
		buses[i].Tags = nil
	}
	return BusPage{buses[:min(len(buses), c.Limit)], len(buses) > c.Limit}
}

func (s *State) listRules(c ListRules) (page RulePage, err error) {
	if _, err := s.bus(c.Bus); err != nil {
		return page, err
	}
	size, isWanted := 0, func(t Target) bool { return t.ARN == c.TargetARN }
	for r := range s.rules.From(&Rule{RuleKey: RuleKey{c.Bus, max(c.Prefix, c.After)}}) {
		switch {
		case r.Bus != c.Bus || !strings.HasPrefix(r.Name, c.Prefix):
			return page, nil
		case r.Name == c.After, c.TargetARN != "" && !slices.ContainsFunc(r.Targets, isWanted):
			continue
		case len(page.Rules) >= c.Limit || size >= maxPagePatterns:
			page.More = true
			return page, nil
		}
		page.Rules = append(page.Rules, Rule{RuleKey: r.RuleKey, RuleConfig: r.RuleConfig})
		size += len(r.Pattern)
	}
	return page, nil
}
