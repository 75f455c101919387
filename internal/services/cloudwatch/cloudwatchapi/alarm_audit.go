package cloudwatchapi

import (
	"cmp"
	"strconv"

	"holdfast.internal/httpapi/audit"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/services/cloudwatch"
)

// auditAlarms records the parameters that control when an alarm fires, and returns the alarms named in the request.
func auditAlarms(r *awsapi.Request, p awsapi.Parameters, account string) (resources []audit.Resource) {
	p.Texts("Statistic", "ComparisonOperator", "TreatMissingData")
	p.Numbers("Period", "EvaluationPeriods", "DatapointsToAlarm")
	in := inputOf(r)
	if in.Has("Threshold") {
		p.Set("threshold", strconv.FormatFloat(in.Float("Threshold"), 'g', -1, 64)) // logged as a string because JSON cannot represent NaN
	}
	if in.Has("ActionsEnabled") {
		p.Set("actionsEnabled", in.Bool("ActionsEnabled", true))
	}
	tagged, _ := readTaggedKey(r, in)
	for _, name := range append(readAlarmNames(in), cmp.Or(readAlarmName(in), tagged.Name)) {
		if key := (cloudwatch.Key{Account: account, Name: name}); name != "" {
			resources = append(resources, audit.Resource{ARN: key.ARN(r.Settings.ARNs()), Account: account, Type: "AWS::CloudWatch::Alarm"})
		}
	}
	return resources
}
