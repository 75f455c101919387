package raftfsm

import (
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/sns"
)

// policyBytesPerStep sets the steps charged for parsing a policy. Every use is charged, though only the first parses.
const policyBytesPerStep = 1024

// denies reports whether the policy of a queue or topic explicitly denies a sender during apply. Verdicts are not
// cached, and steps is the same whether or not the policy was already parsed.
func (m *Machine) denies(from target.Sender, to fsm.ResourceID) (denied bool, steps int) {
	if m.state.settings.Access != PoliciesEnforce {
		return false, 0
	}
	r := m.resourceLocked(KeyOf(to))
	if target.DenialOf(true, from.HonorsDeny, r.PolicyPredatesDeny) == target.Exempt {
		return false, 0
	}
	denied, steps = r.Parsed().DeniesService(sendAction(to), from.ARN, m.state.now)
	steps += len(r.text) / policyBytesPerStep
	m.denialSteps += steps
	return denied, steps
}

func sendAction(to fsm.ResourceID) string {
	switch to.Type {
	case fsm.Topic:
		return "sns:Publish"
	case fsm.EventBus:
		return "events:PutEvents"
	}
	return "sqs:SendMessage"
}

// Denies implements fsm.Entry.
func (e applying) Denies(from target.Sender, to fsm.ResourceID) bool {
	denied, _ := e.m.denies(from, to)
	return denied
}

// DenialSteps implements fsm.Entry.
func (e applying) DenialSteps() int { return e.m.denialSteps }

// DeniesPublish implements target.Owner.
func (o topicOwners) DeniesPublish(from target.Sender, account, topic string) (denied bool, steps int) {
	return o.m.denies(from, topicID(sns.TopicKey{Account: account, Name: topic}))
}

// Denial returns the effect of the policy of a queue or topic on a sender.
func (v View) Denial(now sns.Time, from target.Sender, to fsm.ResourceID) target.Denial {
	r := v.machine.resourceLocked(KeyOf(to))
	if denied, _ := r.Parsed().DeniesService(sendAction(to), from.ARN, now); !denied {
		return target.NotDenied
	}
	return target.DenialOf(v.state.settings.Access == PoliciesEnforce, from.HonorsDeny, r.PolicyPredatesDeny)
}
