package cloudwatchapi

import (
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/awsshape"
)

// Logs returns a stub CloudWatch Logs API for the health check of Grafana's CloudWatch data source. Its only operation,
// DescribeLogGroups, returns an empty list.
func Logs() *awsapi.Service {
	return &awsapi.Service{
		Name: "logs", TargetPrefix: "Logs_20140328.", JSON11: true,
		Actions: awsapi.Actions("logs", []awsapi.Action{
			{Name: "DescribeLogGroups", Rule: awsapi.OnAccount, Run: describeLogGroups, Output: true, ReadOnly: true},
		}),
		AppendError: appendLogsError,
	}
}

func describeLogGroups(r *awsapi.Request) error {
	awsshape.Write(r).Texts("logGroups", nil)
	return nil
}

func appendLogsError(r *awsapi.Request, buf []byte, e awsapi.Error) []byte {
	if e.Code == "InvalidAction" {
		e.Message = "Holdfast does not support " + awsapi.Bounded(string(r.HTTP.Request.Header.Peek("X-Amz-Target"))) + ". It stores no logs."
	}
	return awsapi.AppendJSONError(buf, e)
}
