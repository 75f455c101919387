package scheduler

import (
	"holdfast.internal/internal/pure/binding"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/internal/services/eventbridge/timer"
	"holdfast.internal/pure/fields"
)

// Name is the name of the service.
const Name = target.Scheduler

// The resource types of the service.
const (
	GroupType    fsm.ResourceType = 6
	ScheduleType fsm.ResourceType = 7
)

// Service registers the Scheduler's commands, results and state with the replicated state machine.
var Service = &fsm.Service{
	Name:  Name,
	Since: 5,
	Commands: []fsm.Kind{
		fsm.KindOf(210, "CreateScheduleGroup", createGroupFields),
		fsm.KindOf(211, "DeleteScheduleGroup", deleteGroupFields),
		fsm.KindOf(212, "TagScheduleGroup", tagGroupFields),
		fsm.KindOf(213, "PutSchedule", putScheduleFields),
		fsm.KindOf(214, "DeleteSchedule", deleteScheduleFields),
		fsm.KindOf(215, "FireSchedules", func(f *fields.Walk, c Fire) Fire { return Fire(timer.BatchFields(f, timer.Batch(c))) }),
		fsm.KindOf(216, "ResumeSchedules", func(_ *fields.Walk, c ResumeSchedules) ResumeSchedules { return c }),
		fsm.KindOf(217, "GetScheduleGroup", func(f *fields.Walk, c GetGroup) GetGroup { return GetGroup{groupKeyFields(f, c.GroupKey)} }),
		fsm.KindOf(218, "ListScheduleGroups", listGroupsFields),
		fsm.KindOf(219, "ListSchedules", listSchedulesFields),
	},
	Results: []fsm.Kind{
		fsm.KindOf(210, "ScheduleGroup", groupFields),
		fsm.KindOf(211, "ScheduleGroupPage", groupPageFields),
		fsm.KindOf(212, "SchedulePage", pageFields),
	},
	Errors:        []fsm.Kind{fsm.ErrorKindOf(213, "SchedulerError", func(f *fields.Walk, e Error) Error { return Error{f.Text(e.Code)} })},
	ResourceTypes: map[fsm.ResourceType]uint32{GroupType: 5, ScheduleType: 5},
	PanicError:    &Error{Code: Internal},
	Describe:      describe,
	New:           func() fsm.State { return newState() },
	Restore:       restore,
}

// maxUnthrottledSize is the largest body for which an update that disables a schedule is exempt from backpressure.
// Every update stores its body, so larger bodies could fill the reserved disk space.
const maxUnthrottledSize = 4 << 10

func describe(command any) (info fsm.CommandInfo) {
	if c, ok := command.(interface{ ResourceID() fsm.ResourceID }); ok {
		info.Resource = c.ResourceID()
	}
	switch c := command.(type) {
	case CreateGroup:
		info.Grows = true
	case TagGroup:
		info.Grows = len(c.Set) > 0
	case PutSchedule:
		info.Bodies, info.Grows = 1, c.Enabled || !c.Update || c.Size > maxUnthrottledSize
		if c.Target.Universal.Set {
			info.Since = target.UniversalVersion
		}
		if c.Target.RoleARN != "" {
			info.Since = binding.Version
		}
	case Fire:
		info.Bodies, info.Since = timer.Batch(c).Bodies(), timer.Batch(c).Since()
		info.Grows, info.Accepted = info.Bodies > 0, true
	case GetGroup, ListGroups, ListSchedules:
		info.Read = true
	}
	if info.Grows && !info.Accepted {
		info.Defines = info.Resource.Account
	}
	return info
}
