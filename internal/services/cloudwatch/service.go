package cloudwatch

import "holdfast.internal/internal/raftfsm/fsm"

// Name is the name of the service.
const Name = "cloudwatch"

const resourceType fsm.ResourceType = 3

// Service registers CloudWatch's commands, results and state with the replicated state machine.
var Service = &fsm.Service{
	Name:  Name,
	Since: 5,
	Commands: []fsm.Kind{
		fsm.KindOf(160, "PutMetricAlarm", putFields),
		fsm.KindOf(161, "DeleteAlarms", deleteFields),
		fsm.KindOf(162, "SetAlarmActionsEnabled", setActionsEnabledFields),
		fsm.KindOf(163, "TagAlarm", tagFields),
		fsm.KindOf(164, "SetAlarmState", setStateFields),
		fsm.KindOf(165, "RecordAlarmTransitions", recordTransitionsFields),
		fsm.KindOf(166, "GetAlarm", getFields),
		fsm.KindOf(167, "ListAlarms", listAlarmsFields),
		fsm.KindOf(168, "ListAlarmHistory", listHistoryFields),
		fsm.KindOf(175, "PutMetricData", putMetricDataFields),
	},
	Results: []fsm.Kind{
		fsm.KindOf(161, "Alarm", alarmFields),
		fsm.KindOf(162, "AlarmPage", alarmPageFields),
		fsm.KindOf(163, "AlarmHistoryPage", historyPageFields),
		fsm.KindOf(164, "AlarmTransitionsRecorded", recordedFields),
	},
	Errors:        []fsm.Kind{fsm.ErrorKindOf(160, "CloudWatchError", errorFields)},
	ResourceTypes: map[fsm.ResourceType]uint32{resourceType: 5},
	PanicError:    &Error{Code: Internal},
	Describe:      describe,
	New:           func() fsm.State { return newState() },
	Restore:       restore,
}

func describe(command any) (info fsm.CommandInfo) {
	if c, ok := command.(interface{ ResourceID() fsm.ResourceID }); ok {
		info.Resource = c.ResourceID()
	}
	switch c := command.(type) {
	case PutAlarm:
		info.Creates = true
	case SetAlarmState: // each call may publish a notification, so backpressure must apply
		info.Grows = true
	case PutMetricData:
		info.Grows = true
	case TagAlarm:
		info.Grows = len(c.Set) > 0
	case GetAlarm, ListAlarms, ListHistory:
		info.Read = true
	}
	return info
}
