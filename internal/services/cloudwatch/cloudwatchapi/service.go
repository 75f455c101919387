// Package cloudwatchapi is the AWS API of CloudWatch metrics and alarms. Each action is written
// once, against package awsshape, and serves the JSON, CBOR and Query protocols.
package cloudwatchapi

import (
	"slices"

	"holdfast.internal/httpapi/audit"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/awsshape"
)

// shapeName names the service in X-Amz-Target and in the paths of the CBOR protocol.
const shapeName = "GraniteServiceVersion20100801"

// Service returns the CloudWatch API.
func Service() *awsapi.Service {
	byName := awsapi.Actions("cloudwatch", slices.Concat(actions, unsupportedActions()))
	return &awsapi.Service{
		Name: "monitoring", Actions: byName,
		Claim: awsapi.ClaimCBOR(shapeName, byName), TargetPrefix: shapeName + ".",
		Version: "2010-08-01", Namespace: "http://monitoring.amazonaws.com/doc/2010-08-01/",
		ClaimsUnparsed: true, Bulk: true, ConditionKey: conditionKey,
		Code: errorOfCode, Message: errorMessage, AppendError: appendError, QueryCompatible: true,
		AuditResources: auditResources,
	}
}

func inputOf(r *awsapi.Request) awsshape.Input { return awsshape.Read(r.In, errValidation) }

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

// auditResources records the parameters that identify a request's resources and the topics that an alarm notifies.
func auditResources(r *awsapi.Request, p awsapi.Parameters, account string) []audit.Resource {
	p.Texts("AlarmName", "StateValue", "Namespace", "MetricName", "ResourceARN")
	p.List("alarmNames", awsshape.ListOf("AlarmNames"))
	p.List("alarmActions", awsshape.ListOf("AlarmActions"))
	p.List("oKActions", awsshape.ListOf("OKActions"))
	p.List("insufficientDataActions", awsshape.ListOf("InsufficientDataActions"))
	p.List("tagKeys", awsshape.ListOf("TagKeys"))
	return auditAlarms(r, p, account)
}
