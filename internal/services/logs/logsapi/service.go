// Package logsapi is the AWS API of CloudWatch Logs: log groups and delivery sources as metadata, and their tags.
package logsapi

import (
	"fmt"
	"net/http"

	"holdfast.internal/httpapi/audit"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/services/logs"
)

// Service returns the CloudWatch Logs API.
func Service() *awsapi.Service {
	return &awsapi.Service{
		Name: logs.Name, TargetPrefix: "Logs_20140328.", JSON11: true,
		Actions: awsapi.Actions(logs.Name, []awsapi.Action{
			action("CreateLogGroup", groupName, createLogGroup),
			action("DeleteLogGroup", groupName, deleteResource),
			action("PutRetentionPolicy", groupName, putRetentionPolicy),
			action("DeleteRetentionPolicy", groupName, deleteRetentionPolicy),
			{Name: "DescribeLogGroups", Rule: awsapi.OnAccount, Run: describeLogGroups, Output: true, ReadOnly: true},

			action("PutDeliverySource", sourceName, putDeliverySource),
			action("GetDeliverySource", sourceName, getDeliverySource),
			action("DeleteDeliverySource", sourceName, deleteResource),
			{Name: "DescribeDeliverySources", Rule: awsapi.OnAccount, Run: describeDeliverySources, Output: true, ReadOnly: true},

			action("TagResource", resourceARN, tagResource),
			action("UntagResource", resourceARN, untagResource),
			action("ListTagsForResource", resourceARN, listTags),
			action("TagLogGroup", groupName, tagResource),
			action("UntagLogGroup", groupName, untagResource),
			action("ListTagsLogGroup", groupName, listTags),
		}),
		Code: func(code string) awsapi.Error { return *stateErrors[code] }, Message: errorMessage,
		AppendError: appendError, AuditResources: auditParameters,
	}
}

var (
	errInvalid  = awsapi.Error{Code: "InvalidParameterException", Status: http.StatusBadRequest}
	errNotFound = awsapi.Error{Code: "ResourceNotFoundException", Status: http.StatusBadRequest}
)

// stateErrors maps state machine error codes to API errors. An unlisted code is reported as an internal error.
var stateErrors = map[string]*awsapi.Error{
	logs.NotFound:    errNotFound.With("The specified log group or delivery source does not exist."),
	logs.GroupExists: {Code: "ResourceAlreadyExistsException", Status: http.StatusBadRequest, Message: "The specified log group already exists"},
	logs.OtherSource: {Code: "ConflictException", Status: http.StatusBadRequest, Message: "The delivery source already exists for another resource."},
	logs.TooManyTags: {Code: "TooManyTagsException", Status: http.StatusBadRequest, Message: fmt.Sprintf("A resource can have at most %d tags.", logs.MaxTags)},
	logs.TooManyResources: {
		Code: "LimitExceededException", Status: http.StatusBadRequest,
		Message: fmt.Sprintf("The cluster has reached its limit of %d log groups and delivery sources.", logs.MaxResources),
	},
}

func errorMessage(_ *awsapi.Request, err awsapi.ServiceError) (string, bool) {
	if e, ok := stateErrors[err.ErrorCode()]; ok {
		return e.Message, true
	}
	return "", false
}

func appendError(r *awsapi.Request, buf []byte, e awsapi.Error) []byte {
	if e.Code == "InvalidAction" {
		e.Message = "Holdfast does not support " + awsapi.Bounded(string(r.HTTP.Request.Header.Peek("X-Amz-Target"))) +
			". It stores no logs: log groups and delivery sources are only metadata."
	}
	return awsapi.AppendJSONError(buf, e)
}

func auditParameters(_ *awsapi.Request, p awsapi.Parameters, _ string) []audit.Resource {
	p.Texts("logGroupName", "name", "resourceArn", "logType")
	p.Numbers("retentionInDays")
	return nil
}
