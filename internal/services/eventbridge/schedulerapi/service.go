// Package schedulerapi is the AWS API of EventBridge Scheduler: schedules, their groups, and tags.
package schedulerapi

import (
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/services/eventbridge/scheduler"
)

// Service returns the EventBridge Scheduler API.
func Service() *awsapi.Service {
	actions := awsapi.Actions(scheduler.Name, []awsapi.Action{
		{Name: "CreateSchedule", Rule: mayPutSchedule, Run: putSchedule, Output: true},
		{Name: "GetSchedule", Rule: onSubject, Run: getSchedule, Output: true},
		{Name: "UpdateSchedule", Rule: mayPutSchedule, Run: putSchedule, Output: true},
		{Name: "DeleteSchedule", Rule: onSubject, Run: deleteSchedule, Output: true},
		{Name: "ListSchedules", Rule: mayListSchedules, Run: listSchedules, Output: true},

		{Name: "CreateScheduleGroup", Rule: mayCreateGroup, Run: createGroup, Output: true},
		{Name: "GetScheduleGroup", Rule: onSubject, Run: getGroup, Output: true},
		{Name: "DeleteScheduleGroup", Rule: mayDeleteGroup, Run: deleteGroup, Output: true},
		{Name: "ListScheduleGroups", Rule: mayListGroups, Run: listGroups, Output: true},

		{Name: "TagResource", Rule: mayTag, Run: tagResource, Output: true},
		{Name: "UntagResource", Rule: mayUntag, Run: untagResource, Output: true},
		{Name: "ListTagsForResource", Rule: onSubject, Run: listTags, Output: true},
	})
	return &awsapi.Service{
		Name: scheduler.Name, Actions: actions, Claim: claim(actions),
		Conditions: conditions, Code: errorOfCode, Message: errorMessage, AppendError: appendError,
		AuditResources: auditResources, AuditResults: []string{"ScheduleArn", "ScheduleGroupArn"},
	}
}
