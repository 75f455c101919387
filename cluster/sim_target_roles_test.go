package cluster

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/iam"
	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/internal/pure/binding"
	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

const (
	simTargetRole = "sender"

	// simEnforcedEntries is the number of generated entries that are replayed with access enforced.
	simEnforcedEntries = 60
)

func (s *simEventBridge) hasRoles() bool { return s.w.plan.version >= binding.Version }

// bind binds the targets in commands to simTargetRole, except for functions.
func (s *simEventBridge) bind(commands []raftfsm.Command) {
	for _, command := range commands {
		if c, ok := command.(events.PutTargets); ok && s.hasRoles() && c.Targets[0].ID != simTargetFunction {
			c.Targets[0].RoleARN = "arn:aws:iam::" + simAccount + ":role/" + simTargetRole
		}
	}
}

func (s *simEventBridge) changeRole(ctx context.Context, c *simClient) {
	trust := func(service string) string {
		return `{"Statement":{"Effect":"Allow","Principal":{"Service":"` + service + `.amazonaws.com"},"Action":"sts:AssumeRole"}}`
	}
	allow := func(action string) iam.Change {
		return iam.PutRolePolicy{Account: simAccount, Role: simTargetRole, Policy: "send", Document: `{"Statement":{"Effect":"Allow","Action":"` + action + `","Resource":"*"}}`}
	}
	s.do(c, iam.Update{Changes: oneOf(c.random,
		[]iam.Change{iam.CreateRole{Account: simAccount, Role: simTargetRole, Trust: trust("events")}, allow("*")},
		[]iam.Change{allow(oneOf(c.random, "*", "sqs:*", "events:*"))},
		[]iam.Change{iam.UpdateRole{Account: simAccount, Role: simTargetRole, Trust: new(trust(oneOf(c.random, "events", "events", "lambda")))}},
		[]iam.Change{iam.DeleteRolePolicy{Account: simAccount, Role: simTargetRole, Policy: "send"}, iam.DeleteRole{Account: simAccount, Role: simTargetRole}},
	)})
	ctxtime.Sleep(ctx, time.Second)
}

// replayEnforced enforces access, which is open while the clients run, and repeats the log's events and identity
// updates. A restored machine has no cached roles, and must still reach the same verdicts.
func (p *simReplay) replayEnforced(log []*raft.Log) {
	var puts, updates [][]byte
	for _, entry := range log {
		if entry.Type != raft.LogCommand {
			continue
		}
		_, operations, _ := raftfsm.DecodeEntry(entry.Data)
		for _, o := range operations {
			switch c, _ := simServices.DecodeGuarded(o.Command); c.(type) {
			case sns.PublishEvents:
				puts = append(puts, o.Command)
			case iam.Update:
				updates = append(updates, o.Command)
			}
		}
	}
	if len(puts) == 0 || len(updates) == 0 || p.w.plan.version < binding.Version {
		return
	}
	var now sqs.Time
	p.replayed.View(func(v raftfsm.View) { now = v.Now() })
	enforce, err := simServices.AppendCommand(nil, raftfsm.SetSetting{Name: "access", Value: string(raftfsm.PoliciesEnforce)}, nil)
	p.must(err)
	var more []*raft.Log
	for i := range simEnforcedEntries {
		data, change := raftfsm.AppendEntryHeader(nil, p.replayed.Version(), now), oneOf(p.random, updates...)
		if i == 0 {
			change = enforce
		}
		for _, command := range [][]byte{change, oneOf(p.random, puts...)} {
			data = raftfsm.AppendOperation(data, raftfsm.Origin{}, command)
		}
		more = append(more, &raft.Log{Index: p.replayed.AppliedIndex() + 1 + uint64(i), Term: log[len(log)-1].Term, Data: data})
	}
	p.run(more, func(int) {
		effects := p.replayed.effects
		if slices.ContainsFunc(effects.TopicEvents, func(e sns.Event) bool { return strings.Contains(e.Outcome.String(), "role") }) {
			p.w.reach("delivery denied by the target's role")
		}
		if slices.ContainsFunc(effects.Steps, func(s raftfsm.Step) bool { return s.Kind == raftfsm.StepSent && s.Queue.Name == "shared" }) {
			p.w.reach("delivery allowed by the target's role")
		}
	})
}
