package events

import (
	"slices"

	"holdfast.internal/internal/pure/binding"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/internal/services/eventbridge/timer"
)

// Name is the name of the service.
const Name = target.Events

// The types of the service's resources.
const (
	BusType                   = fsm.EventBus
	RuleType fsm.ResourceType = 5
)

// Service registers EventBridge's commands, results and state with the replicated state machine.
var Service = &fsm.Service{
	Name:  Name,
	Since: 5,
	Commands: []fsm.Kind{
		fsm.KindOf(180, "CreateEventBus", createBusFields),
		fsm.KindOf(181, "UpdateEventBus", updateBusFields),
		fsm.KindOf(182, "DeleteEventBus", busKeyOnlyFields[DeleteBus]),
		fsm.KindOf(183, "TagEventBus", tagBusFields),
		fsm.KindOf(184, "PutRule", putRuleFields),
		fsm.KindOf(185, "SetRuleState", setRuleStateFields),
		fsm.KindOf(186, "DeleteRule", ruleKeyOnlyFields[DeleteRule]),
		fsm.KindOf(187, "TagRule", tagRuleFields),
		fsm.KindOf(188, "PutRuleTargets", putTargetsFields),
		fsm.KindOf(189, "RemoveRuleTargets", removeTargetsFields),
		fsm.KindOf(190, "FireRules", fireFields),
		fsm.KindOf(191, "GetEventBus", busKeyOnlyFields[GetBus]),
		fsm.KindOf(192, "ListEventBuses", listBusesFields),
		fsm.KindOf(193, "GetRule", ruleKeyOnlyFields[GetRule]),
		fsm.KindOf(194, "ListRules", listRulesFields),
	},
	Results: []fsm.Kind{
		fsm.KindOf(180, "EventBus", busFields),
		fsm.KindOf(181, "EventBusPage", busPageFields),
		fsm.KindOf(182, "Rule", ruleFields),
		fsm.KindOf(183, "RulePage", rulePageFields),
	},
	Errors:        []fsm.Kind{fsm.ErrorKindOf(184, "EventsError", errorFields)},
	ResourceTypes: map[fsm.ResourceType]uint32{BusType: 5, RuleType: 5},
	PanicError:    &Error{Internal},
	Describe:      describe,
	New:           func() fsm.State { return newState() },
	Restore:       restore,
}

func describe(command any) (info fsm.CommandInfo) {
	if c, ok := command.(interface{ ResourceID() fsm.ResourceID }); ok {
		info.Resource = c.ResourceID()
	}
	switch c := command.(type) {
	case CreateBus, PutRule:
		info.Grows = true
	case PutTargets:
		info.Grows = true
		if slices.ContainsFunc(c.Targets, func(t TargetConfig) bool { return t.RoleARN != "" }) {
			info.Since = binding.Version
		}
	case TagBus:
		info.Grows = len(c.Set) > 0
	case TagRule:
		info.Grows = len(c.Set) > 0
	case Fire:
		info.Bodies, info.Since = timer.Batch(c).Bodies(), timer.Batch(c).Since()
		info.Grows, info.Accepted = info.Bodies > 0, true
	case GetBus, ListBuses, GetRule, ListRules:
		info.Read = true
	}
	if info.Grows && !info.Accepted {
		info.Defines = info.Resource.Account
	}
	return info
}
