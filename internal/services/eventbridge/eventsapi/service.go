// Package eventsapi is the AWS API of EventBridge: event buses, rules, targets and PutEvents.
package eventsapi

import (
	"slices"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/services/eventbridge/events"
)

var actions = []awsapi.Action{
	{Name: "CreateEventBus", Rule: mayCreate, Run: createEventBus, Output: true},
	{Name: "DescribeEventBus", Rule: onSubject, Run: describeEventBus, Output: true, ReadOnly: true},
	{Name: "UpdateEventBus", Rule: onSubject, Run: updateEventBus, Output: true},
	{Name: "DeleteEventBus", Rule: onSubject, Run: deleteEventBus},
	{Name: "ListEventBuses", Rule: onAllBuses, Run: listEventBuses, Output: true},

	{Name: "PutRule", Rule: mayPutRule, Run: putRule, Output: true},
	{Name: "DescribeRule", Rule: onSubject, Run: describeRule, Output: true, ReadOnly: true},
	{Name: "EnableRule", Rule: mayEnableRule, Run: setRuleState(events.Enabled)},
	{Name: "DisableRule", Rule: onSubject, Run: setRuleState(events.Disabled)},
	{Name: "DeleteRule", Rule: onSubject, Run: deleteRule},
	{Name: "ListRules", Rule: onAllRules, Run: listRules, Output: true},
	{Name: "ListRuleNamesByTarget", Rule: onAllRules, Run: listRuleNamesByTarget, Output: true},

	{Name: "PutTargets", Rule: mayPutTargets, Run: putTargets, Output: true},
	{Name: "RemoveTargets", Rule: onSubject, Run: removeTargets, Output: true},
	{Name: "ListTargetsByRule", Rule: onSubject, Run: listTargetsByRule, Output: true},

	{Name: "PutEvents", Rule: mayPutEvents, Run: putEvents, Output: true, Data: true},
	{Name: "TestEventPattern", Rule: awsapi.OnAccount, Run: testEventPattern, Output: true, ReadOnly: true},

	{Name: "TagResource", Rule: mayTag, Run: tagResource, Output: true},
	{Name: "UntagResource", Rule: mayUntag, Run: untagResource, Output: true},
	{Name: "ListTagsForResource", Rule: onSubject, Run: listTagsForResource, Output: true},
}

// Service returns the EventBridge API.
func Service() *awsapi.Service {
	return &awsapi.Service{
		Name: events.Name, Actions: awsapi.Actions(events.Name, slices.Concat(actions, unsupportedActions())),
		TargetPrefix: "AWSEvents.", JSON11: true, ClaimsUnparsed: true,
		Code: errorOfCode, Message: errorMessage,
		AuditResources: auditResources, AuditResults: []string{"EventBusArn", "RuleArn"},
	}
}
