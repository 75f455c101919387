package policy

import (
	"strings"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/unicode15"
)

// accountActions are the supported actions of SQS, SNS and Lambda that name no resource.
var accountActions = []string{
	"sqs:ListQueues", "sns:ListTopics", "sns:ListSubscriptions",
	"sns:CheckIfPhoneNumberIsOptedOut", "sns:GetSMSAttributes", "sns:GetSMSSandboxAccountStatus", "sns:ListOriginationNumbers",
	"sns:ListPhoneNumbersOptedOut", "sns:ListPlatformApplications", "sns:ListSMSSandboxPhoneNumbers", "sns:OptInPhoneNumber",
	"sns:SetSMSAttributes", "lambda:CreateEventSourceMapping", "lambda:ListEventSourceMappings",
}

// IsAccountAction reports whether an action is evaluated against AccountResource.
func IsAccountAction(action string) bool { return containsFold(accountActions, action) }

// AccountResource is the resource of an action that names no queue or topic. Its ARN is the one in
// AWS's denials: without a name for SQS, and with the name * for other services.
func AccountResource(scope arns.Scope, account, action string) *Resource {
	var arn string
	switch service, _, _ := strings.Cut(action, ":"); {
	case unicode15.EqualFold(service, "sqs"):
		arn = scope.Queue(arns.Key{Account: account})
	case unicode15.EqualFold(service, "sns"):
		arn = scope.Topic(arns.Key{Account: account, Name: "*"})
	default:
		arn = "arn:" + scope.Partition.String() + ":" + service + ":" + scope.Region + ":" + account + ":*"
	}
	return &Resource{ARN: arn, LegacyARN: "*", Account: account}
}

// AccountRequests returns the value of Use.AccountActions for an account's identity policies.
func AccountRequests(scope arns.Scope, account string) []Request {
	requests := make([]Request, len(accountActions))
	for i, action := range accountActions {
		requests[i] = Request{Action: action, Resource: AccountResource(scope, account, action).ARN}
	}
	return requests
}
