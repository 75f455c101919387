package cloudwatchapi

import (
	"holdfast.internal/httpapi/audit"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/awsshape"
)

// auditResources logs the parameters that say what a request is about, and whom an alarm notifies.
func auditResources(r *awsapi.Request, p awsapi.Parameters, account string) []audit.Resource {
	p.Texts("AlarmName", "StateValue", "Namespace", "MetricName", "ResourceARN")
	p.List("alarmNames", awsshape.ListOf("AlarmNames"))
	p.List("alarmActions", awsshape.ListOf("AlarmActions"))
	p.List("oKActions", awsshape.ListOf("OKActions"))
	p.List("insufficientDataActions", awsshape.ListOf("InsufficientDataActions"))
	p.List("tagKeys", awsshape.ListOf("TagKeys"))
	return auditAlarms(r, p, account)
}
