package events

import (
	"cmp"
	"slices"

	"holdfast.internal/internal/pure/semantics"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/internal/services/eventbridge/eventrule"
	"holdfast.internal/sns"
)

// TargetConfig is a target as PutTargets gives it.
type TargetConfig struct {
	ID      string
	RoleARN string // its only effect is on Spec.CheckPolicy
	target.Spec
	HasMaxRetries, HasMaxAge bool // the request has given these members of Spec
	Input                    eventrule.InputConfig
}

// Target is a target of a rule. In the result of a command, it has only its TargetConfig.
type Target struct {
	TargetConfig
	Subscription sns.SubscriptionID // in the topic of the bus; the same whenever the rule has a target with this ID

	input *eventrule.Input
}

// CompiledInput returns nil if the target gets the whole event.
func (t Target) CompiledInput() *eventrule.Input { return t.input }

func newTarget(rule RuleKey, c TargetConfig) (Target, error) {
	input, err := eventrule.Compile(c.Input)
	return Target{c, sns.SubscriptionID(target.NewID(rule.Bus.Account, rule.Bus.Name, rule.Name, c.ID)), input}, err
}

// delivery returns one of the rule's targets as package sns has it.
func (r Rule) delivery(t Target) target.Target {
	return target.Target{ID: target.ID(t.Subscription), SourceARN: r.arn, Spec: t.Spec}
}

type (
	// PutTargets adds targets to a rule, or replaces those with the same IDs. It applies all or none.
	PutTargets struct {
		RuleKey
		Targets []TargetConfig
	}
	// RemoveTargets removes targets, with their pending deliveries. It ignores unknown IDs.
	RemoveTargets struct {
		RuleKey
		IDs []string
	}
)

// Both commands change the subscriptions first, which fails only if package sns panics. The rule is
// then unchanged, and repeating the request completes the change.

func (s *State) putTargets(e fsm.Entry, c PutTargets) error {
	r, err := s.rule(c.RuleKey)
	if err != nil {
		return err
	}
	if len(r.Targets) == 0 && r.Due < e.Now() { // skip the occurrences that had no target
		r.startTimer(e, e.Now())
	}
	added, err := r.mergeTargets(c.Targets, !semantics.PredatesDeny(e.Version()))
	if err != nil {
		return &Error{Invalid}
	}
	if len(r.Targets) > MaxTargets {
		return &Error{TooManyTargets}
	}
	if err := s.checkMemory(&r); err != nil {
		return err
	}
	for _, t := range added {
		if _, err := e.Apply(sns.PutTarget{Topic: r.Bus.Topic(), Config: r.delivery(t)}); err != nil {
			return &Error{Internal}
		}
	}
	s.storeRule(&r)
	return nil
}

// mergeTargets adds or replaces targets in a copy of a rule, and returns them.
func (r *Rule) mergeTargets(configs []TargetConfig, honorsDeny bool) (added []Target, err error) {
	added = make([]Target, len(configs))
	for i, config := range configs {
		config.HonorsDeny = honorsDeny
		if added[i], err = newTarget(r.RuleKey, config); err != nil {
			return nil, err
		}
	}
	r.Targets = slices.Clone(r.Targets)
	for _, t := range added {
		if i, found := slices.BinarySearchFunc(r.Targets, t, compareTargets); found {
			r.Targets[i] = t
		} else {
			r.Targets = slices.Concat(r.Targets[:i], []Target{t}, r.Targets[i:])
		}
	}
	return added, nil
}

func compareTargets(a, b Target) int { return cmp.Compare(a.ID, b.ID) }

func (s *State) removeTargets(e fsm.Entry, c RemoveTargets) error {
	r, err := s.rule(c.RuleKey)
	if err != nil {
		return err
	}
	var kept []Target
	for _, t := range r.Targets {
		if !slices.Contains(c.IDs, t.ID) {
			kept = append(kept, t)
		} else if _, err := e.Apply(sns.RemoveTarget{Topic: r.Bus.Topic(), ID: target.ID(t.Subscription)}); err != nil {
			return &Error{Internal}
		}
	}
	r.Targets = kept
	s.storeRule(&r)
	return nil
}
