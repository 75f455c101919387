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

// TargetConfig is a target's configuration, as supplied to PutTargets.
type TargetConfig struct {
	ID           string
	GivenRoleARN string // the request's RoleArn, which is a placeholder unless Spec.RoleARN is set
	target.Spec
	HasMaxRetries, HasMaxAge bool // whether the request set Spec.MaxRetries and Spec.MaxAgeSeconds explicitly
	Input                    eventrule.InputConfig
}

// Target is a target of a rule. When it is decoded from a command result, only TargetConfig is set.
type Target struct {
	TargetConfig
	Subscription sns.SubscriptionID // subscription to the bus's topic; derived from the rule and target ID, so it is stable

	input *eventrule.Input
}

// CompiledInput returns the target's input transformation, or nil if the target receives the whole event.
func (t Target) CompiledInput() *eventrule.Input { return t.input }

func newTarget(rule RuleKey, c TargetConfig) (Target, error) {
	input, err := eventrule.Compile(c.Input)
	return Target{c, sns.SubscriptionID(target.NewID(rule.Bus.Account, rule.Bus.Name, rule.Name, c.ID)), input}, err
}

// delivery converts one of the rule's targets to the form that package sns uses.
func (r Rule) delivery(t Target) target.Target {
	return target.Target{ID: target.ID(t.Subscription), SourceARN: r.arn, Spec: t.Spec}
}

type (
	// PutTargets adds targets to a rule, replacing existing targets with the same IDs. It is atomic.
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

// putTargets and removeTargets change the subscriptions first, which fails only if package sns panics. The rule is then
// left unchanged, and retrying the request completes the change.

func (s *State) putTargets(e fsm.Entry, c PutTargets) error {
	r, err := s.rule(c.RuleKey)
	if err != nil {
		return err
	}
	if len(r.Targets) == 0 && r.Due < e.Now() { // skip the occurrences that passed while the rule had no targets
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

// mergeTargets adds or replaces targets in r, which must be a copy of the stored rule, and returns the new targets.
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
