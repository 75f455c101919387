package events

import (
	"holdfast.internal/internal/pure/semantics"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/internal/services/eventbridge/eventrule"
	"holdfast.internal/internal/services/eventbridge/timer"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/pure/fields"
)

func busKeyFields(f *fields.Walk, k BusKey) BusKey { return BusKey{f.Name(k.Account), f.Name(k.Name)} }

func ruleKeyFields(f *fields.Walk, k RuleKey) RuleKey {
	return RuleKey{busKeyFields(f, k.Bus), f.Text(k.Name)}
}

func busKeyOnlyFields[C ~struct{ BusKey }](f *fields.Walk, c C) C {
	return C{busKeyFields(f, struct{ BusKey }(c).BusKey)}
}

func ruleKeyOnlyFields[C ~struct{ RuleKey }](f *fields.Walk, c C) C {
	return C{ruleKeyFields(f, struct{ RuleKey }(c).RuleKey)}
}

func busConfigFields(f *fields.Walk, c BusConfig) BusConfig {
	return BusConfig{f.Text(c.Description), f.Text(c.KMSKey), f.Text(c.DeadLetterARN), f.Text(c.LogDetail), f.Text(c.LogLevel)}
}

// storedBusFields is the snapshot codec of a Bus: busFields plus the missed-occurrence statistics.
func storedBusFields(f *fields.Walk, b Bus) Bus {
	if b = busFields(f, b); f.Since(missedVersion) {
		b.Missed, b.LastMiss = f.U64(b.Missed), b.LastMiss.Walk(f)
	}
	return b
}

// busFields encodes or decodes a Bus, except for its rule count, which is recomputed on restore.
func busFields(f *fields.Walk, b Bus) Bus {
	b.BusKey = busKeyFields(f, b.BusKey)
	b.BusConfig = busConfigFields(f, b.BusConfig)
	b.Tags = fsm.TagsFields(f, b.Tags)
	b.Created = b.Created.Walk(f)
	b.Modified = b.Modified.Walk(f)
	return b
}

func ruleConfigFields(f *fields.Walk, c RuleConfig) RuleConfig {
	return RuleConfig{f.Text(c.Pattern), f.Text(c.Schedule), RuleState(f.Name(string(c.State))), f.Text(c.Description), f.Text(c.RoleARN)}
}

func targetConfigFields(f *fields.Walk, c TargetConfig) TargetConfig {
	c.ID = f.Text(c.ID)
	c.GivenRoleARN = f.Text(c.GivenRoleARN)
	c.Spec = target.SpecFields(f, c.Spec)
	c.HasMaxRetries = f.Bool(c.HasMaxRetries)
	c.HasMaxAge = f.Bool(c.HasMaxAge)
	c.Input = eventrule.WalkInputConfig(f, c.Input)
	return c
}

// ruleFields encodes or decodes a Rule, except for its counters and its compiled pattern and inputs.
func ruleFields(f *fields.Walk, r Rule) Rule {
	r.RuleKey = ruleKeyFields(f, r.RuleKey)
	r.RuleConfig = ruleConfigFields(f, r.RuleConfig)
	r.Tags = fsm.TagsFields(f, r.Tags)
	r.Targets = fields.Ascending(f, r.Targets, compareTargets, func(f *fields.Walk, t Target) Target {
		t.TargetConfig = targetConfigFields(f, t.TargetConfig)
		t.HonorsDeny = semantics.WalkHonorsDeny(f, t.HonorsDeny)
		return t
	})
	r.Created = r.Created.Walk(f)
	r.arn = f.Text(r.arn)
	r.Due = fields.UpTo(f, r.Due, clustertime.Never)
	r.wake = fields.UpTo(f, r.wake, clustertime.Never)
	r.revision = f.U64(r.revision)
	return r
}

func tagChangeFields(f *fields.Walk, c TagChange) TagChange {
	return TagChange{fsm.TagsFields(f, c.Set), fsm.TextsFields(f, c.Remove)}
}

func createBusFields(f *fields.Walk, c CreateBus) CreateBus {
	return CreateBus{busKeyFields(f, c.BusKey), busConfigFields(f, c.Config), fsm.TagsFields(f, c.Tags)}
}

func updateBusFields(f *fields.Walk, c UpdateBus) UpdateBus {
	return UpdateBus{busKeyFields(f, c.BusKey), busConfigFields(f, c.Config), f.Bool(c.KeepDescription), f.Bool(c.KeepDeadLetter), f.Bool(c.KeepLog)}
}

func tagBusFields(f *fields.Walk, c TagBus) TagBus {
	return TagBus{busKeyFields(f, c.BusKey), tagChangeFields(f, c.TagChange)}
}

func putRuleFields(f *fields.Walk, c PutRule) PutRule {
	return PutRule{ruleKeyFields(f, c.RuleKey), ruleConfigFields(f, c.Config), fsm.TagsFields(f, c.Tags)}
}

func setRuleStateFields(f *fields.Walk, c SetRuleState) SetRuleState {
	return SetRuleState{ruleKeyFields(f, c.RuleKey), RuleState(f.Name(string(c.State)))}
}

func tagRuleFields(f *fields.Walk, c TagRule) TagRule {
	return TagRule{ruleKeyFields(f, c.RuleKey), tagChangeFields(f, c.TagChange)}
}

func putTargetsFields(f *fields.Walk, c PutTargets) PutTargets {
	return PutTargets{ruleKeyFields(f, c.RuleKey), fields.Slice(f, c.Targets, targetConfigFields)}
}

func removeTargetsFields(f *fields.Walk, c RemoveTargets) RemoveTargets {
	return RemoveTargets{ruleKeyFields(f, c.RuleKey), fsm.TextsFields(f, c.IDs)}
}

func fireFields(f *fields.Walk, c Fire) Fire { return Fire(timer.BatchFields(f, timer.Batch(c))) }

func rangeFields(f *fields.Walk, r Range) Range {
	return Range{f.Text(r.Prefix), f.Text(r.After), fields.UpTo(f, r.Limit, MaxRules)}
}

func listBusesFields(f *fields.Walk, c ListBuses) ListBuses {
	return ListBuses{f.Text(c.Account), rangeFields(f, c.Range)}
}

func listRulesFields(f *fields.Walk, c ListRules) ListRules {
	return ListRules{busKeyFields(f, c.Bus), f.Text(c.TargetARN), rangeFields(f, c.Range)}
}

func busPageFields(f *fields.Walk, p BusPage) BusPage {
	return BusPage{fields.Slice(f, p.Buses, busFields), f.Bool(p.More)}
}

func rulePageFields(f *fields.Walk, p RulePage) RulePage {
	return RulePage{fields.Slice(f, p.Rules, ruleFields), f.Bool(p.More)}
}

func errorFields(f *fields.Walk, e Error) Error { return Error{f.Text(e.Code)} }
