package raftfsm

import (
	"strconv"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/jsonscan"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/internal/raftfsm/servicerole"
	"holdfast.internal/sns"
)

// busTagsPerStep sets the steps charged for looking up an event bus, which unlike a queue or topic is not cached.
const busTagsPerStep = 4

var destinationTypes = map[target.Kind]fsm.ResourceType{target.Queue: fsm.Queue, target.Topic: fsm.Topic, target.Bus: fsm.EventBus}

// decideRole decides whether a bound target's role may send to its queue, topic or bus. The caller holds mu.
func (m *Machine) decideRole(now sns.Time, t *target.Target, keys *eventKeys) servicerole.Result {
	d := target.ParseDestination(t.ARN)
	to := fsm.ResourceID{Type: destinationTypes[d.Kind], Account: d.Account, Name: d.Name}
	r := m.currentResource(KeyOf(to))
	keys.toBus = d.Kind == target.Bus
	result := m.permissions.roles.Decide(m.assumption(now, t), r.Parsed(), keys, sendAction(to))
	if result.Steps += (len(r.text) + keys.scanned) / policyBytesPerStep; keys.toBus {
		result.Steps += len(r.parsed.Tags) / busTagsPerStep
	}
	return result
}

func (m *Machine) assumption(now sns.Time, t *target.Target) servicerole.Assumption {
	return servicerole.Assumption{RoleARN: t.RoleARN, SourceARN: t.SourceARN, Identities: m.state.identities.State, Scope: m.state.settings.ARNs(), Now: now}
}

// DeniesRole implements target.Owner.
func (o topicOwners) DeniesRole(t *target.Target, body []byte) (denied bool, steps int) {
	if o.m.state.settings.Access != PoliciesEnforce {
		return false, 0
	}
	result := o.m.decideRole(o.m.state.now, t, &eventKeys{sourceARN: t.SourceARN, event: body})
	o.m.denialSteps += result.Steps
	return result.Denial != "", result.Steps
}

// DeniesRole implements fsm.Entry.
func (e applying) DeniesRole(t *target.Target, body []byte) bool {
	denied, _ := topicOwners(e).DeniesRole(t, body)
	return denied
}

// RoleDenial returns why a bound target's role cannot deliver to its queue, topic or bus while access is enforced. It
// returns "" if the role can, or if that depends on the event.
func (v View) RoleDenial(now sns.Time, t *target.Target) string {
	keys := eventKeys{sourceARN: t.SourceARN}
	if denial := v.machine.decideRole(now, t, &keys).Denial; !keys.needsEvent {
		return denial
	}
	return ""
}

// eventKeys supplies the condition keys of events:PutEvents. It reads the event only if a policy asks.
type eventKeys struct {
	sourceARN string
	event     []byte
	toBus     bool

	needsEvent bool // a policy has asked for a member of the event
	scanned    int  // bytes
}

// Values implements policy.Facts.
func (k *eventKeys) Values(key string) []string {
	switch {
	case !k.toBus:
	case key == "events:source":
		return k.member("source")
	case key == "events:detail-type":
		return k.member("detail-type")
	case key == "events:eventbusinvocation":
		source, _ := arns.Parse(k.sourceARN)
		return []string{strconv.FormatBool(source.Service == target.Events)}
	}
	return nil
}

// member returns the value of a top-level string member of the event.
func (k *eventKeys) member(name string) []string {
	k.needsEvent, k.scanned = true, k.scanned+len(k.event)
	text, isNext := string(k.event), false
	for s := jsonscan.New(text); ; {
		t, err := s.Next()
		switch {
		case err != nil, t.Kind == jsonscan.EndOfText:
			return nil
		case isNext && t.Kind == jsonscan.String:
			return []string{jsonscan.Unquote(text[t.From:t.To])}
		}
		isNext = t.Kind == jsonscan.Name && s.Depth() == 1 && text[t.From:t.To] == name
	}
}
