package cloudwatchapi

import "holdfast.internal/internal/httpapi/awsapi"

// actions are the supported operations.
var actions = []awsapi.Action{
	{Name: "GetMetricData", Rule: awsapi.OnAccount, Run: getMetricData, Output: true},
	{Name: "GetMetricStatistics", Rule: awsapi.OnAccount, Run: getMetricStatistics, Output: true},
	{Name: "ListMetrics", Rule: awsapi.OnAccount, Run: listMetrics, Output: true},
	{Name: "PutMetricData", Rule: awsapi.OnAccount, Run: putMetricData, Data: true},

	{Name: "PutMetricAlarm", Rule: mayPutAlarm, Run: putMetricAlarm},
	{Name: "DeleteAlarms", Rule: onEachAlarm, Run: deleteAlarms},
	{Name: "EnableAlarmActions", Rule: onEachAlarm, Run: setActionsEnabled(true)},
	{Name: "DisableAlarmActions", Rule: onEachAlarm, Run: setActionsEnabled(false)},
	{Name: "SetAlarmState", Rule: onAlarm, Run: setAlarmState},
	{Name: "DescribeAlarms", Rule: mayDescribeAlarms, Run: describeAlarms, Output: true, ReadOnly: true},
	{Name: "DescribeAlarmsForMetric", Rule: onAllAlarms, Run: describeAlarmsForMetric, Output: true, ReadOnly: true},
	{Name: "DescribeAlarmHistory", Rule: mayDescribeHistory, Run: describeAlarmHistory, Output: true, ReadOnly: true},
	{Name: "ListTagsForResource", Rule: onTaggedAlarm, Run: listTagsForResource, Output: true},
	{Name: "TagResource", Rule: mayTag, Run: tagResource, Output: true},
	{Name: "UntagResource", Rule: mayUntag, Run: untagResource, Output: true},
}
