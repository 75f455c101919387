package events

import (
	"cmp"
	"strings"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/policy"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/sns"
)

// RuleKey identifies a rule.
type RuleKey struct {
	Bus  BusKey
	Name string
}

// ARN returns the ARN of the rule. For a rule on the default bus, the ARN omits the bus name.
func (k RuleKey) ARN(scope arns.Scope) string {
	if k.Bus.Name == DefaultBus {
		return arn(scope, k.Bus.Account, "rule/"+k.Name)
	}
	return arn(scope, k.Bus.Account, "rule/"+k.Bus.Name+"/"+k.Name)
}

// ResourceID names the rule for authorization.
func (k RuleKey) ResourceID() fsm.ResourceID {
	return fsm.ResourceID{Type: RuleType, Account: k.Bus.Account, Name: k.Bus.Name + "/" + k.Name}
}

// ruleKeyOf is the inverse of RuleKey.ResourceID. It relies on rule names containing no slash.
func ruleKeyOf(id fsm.ResourceID) RuleKey {
	i := strings.LastIndexByte(id.Name, '/')
	return RuleKey{BusKey{id.Account, id.Name[:max(i, 0)]}, id.Name[i+1:]}
}

func (k RuleKey) compare(other RuleKey) int {
	return cmp.Or(k.Bus.compare(other.Bus), cmp.Compare(k.Name, other.Name))
}

// RuleState specifies whether a rule is enabled.
type RuleState string

// The states of a rule. Holdfast has no CloudTrail events, so EnabledWithCloudTrail behaves like Enabled.
const (
	Enabled               RuleState = "ENABLED"
	Disabled              RuleState = "DISABLED"
	EnabledWithCloudTrail RuleState = "ENABLED_WITH_ALL_CLOUDTRAIL_MANAGEMENT_EVENTS"
)

// RuleConfig is the part of a rule that PutRule replaces.
type RuleConfig struct {
	Pattern, Schedule string // at least one of the two is set
	State             RuleState
	Description       string
	RoleARN           string // stored and returned, but has no effect: as in AWS, only a target's own role is assumed
}

// Rule is a rule with its targets. Its slices are shared with the state, and must not be changed.
type Rule struct {
	RuleKey
	RuleConfig
	Tags    []policy.Tag // sorted by key
	Targets []Target     // sorted by ID

	Created clustertime.Time
	arn     string // constant, because the region cannot change while the rule exists

	// Due is a lower bound on the time of the next occurrence. It is valid only if TimerRunning; see timer.Timer.
	Due      clustertime.Time
	wake     clustertime.Time // when to try firing; later than Due if the occurrence was postponed
	revision uint64           // timer revision: the index of the log entry that started the timer

	Counters RuleCounters // populated only in the results of the Rules function

	pattern *sns.EventPattern
}

// Enabled reports whether the rule matches events and follows its schedule.
func (r Rule) Enabled() bool { return r.State != Disabled }

// CompiledPattern returns the parsed pattern, or nil if the rule has none or was decoded from a command result.
func (r Rule) CompiledPattern() *sns.EventPattern { return r.pattern }

func (r *Rule) compile() (err error) {
	if r.pattern = nil; r.Pattern != "" {
		r.pattern, err = sns.ParseEventPattern(r.Pattern)
	}
	return err
}

// configure replaces the configuration. A timer keeps its due time unless the schedule changes or
// the rule becomes enabled.
func (r *Rule) configure(e fsm.Entry, c RuleConfig) {
	if c.Schedule != r.Schedule || !r.Enabled() {
		from := e.Now()
		if r.revision != 0 { // start 1 ms later, because an occurrence may already have fired in this millisecond
			from++
		}
		r.startTimer(e, from)
	}
	r.RuleConfig = c
}

type (
	// PutRule creates a rule, or replaces its configuration. As in AWS, Tags is ignored if the rule already exists.
	PutRule struct {
		RuleKey
		Config RuleConfig
		Tags   []policy.Tag
	}
	// SetRuleState enables or disables a rule.
	SetRuleState struct {
		RuleKey
		State RuleState
	}
	// DeleteRule deletes a rule that has no targets. It does nothing if the bus has no such rule.
	DeleteRule struct{ RuleKey }
	// TagRule sets and removes tags.
	TagRule struct {
		RuleKey
		TagChange
	}
)

func (s *State) findRule(key RuleKey) *Rule {
	r, _ := s.rules.Find(&Rule{RuleKey: key})
	return r
}

// rule returns a copy of a rule, or the error BusNotFound or RuleNotFound.
func (s *State) rule(key RuleKey) (Rule, error) {
	if r := s.findRule(key); r != nil {
		return *r, nil
	}
	if _, err := s.bus(key.Bus); err != nil {
		return Rule{}, err
	}
	return Rule{}, &Error{RuleNotFound}
}

func (s *State) putRule(e fsm.Entry, c PutRule) error {
	b, err := s.bus(c.Bus)
	if err != nil {
		return err
	}
	r := Rule{RuleKey: c.RuleKey, Created: e.Now(), arn: c.ARN(e.ARNs())}
	if old := s.findRule(c.RuleKey); old != nil {
		r = *old
	} else if b.Rules >= MaxRules {
		return &Error{TooManyRules}
	} else if r.Tags, err = (TagChange{Set: c.Tags}).applyTo(nil); err != nil {
		return err
	}
	r.configure(e, c.Config)
	if r.compile() != nil {
		return &Error{Invalid}
	}
	if err := s.checkMemory(&r); err != nil {
		return err
	}
	s.keepFormerPattern(e, &r)
	s.storeRule(&r)
	return nil
}

func (s *State) setRuleState(e fsm.Entry, c SetRuleState) error {
	r, err := s.rule(c.RuleKey)
	if err != nil {
		return err
	}
	config := r.RuleConfig
	config.State = c.State
	r.configure(e, config)
	s.keepFormerPattern(e, &r)
	s.storeRule(&r)
	return nil
}

func (s *State) deleteRule(e fsm.Entry, c DeleteRule) error {
	r := s.findRule(c.RuleKey)
	switch {
	case r == nil:
		_, err := s.bus(c.Bus)
		return err
	case len(r.Targets) > 0:
		return &Error{RuleHasTargets}
	}
	e.Invalidate(r.ResourceID())
	s.removeRule(r)
	return nil
}

func (s *State) tagRule(e fsm.Entry, c TagRule) error {
	r, err := s.rule(c.RuleKey)
	if err != nil {
		return err
	}
	if r.Tags, err = c.applyTo(r.Tags); err != nil {
		return err
	}
	if err := s.checkMemory(&r); err != nil {
		return err
	}
	e.Invalidate(r.ResourceID())
	s.storeRule(&r)
	return nil
}
