// Package snsapi serves the SNS API over the Query protocol. A person who opens a confirmation or unsubscribe link in a
// browser gets an HTML page instead of XML (pages.go).
//
// Only endpoint normalization is tested here. The tests of httpapi, internal/services and jepsen/conformance cover the
// rest.
package snsapi

import (
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/services/sqs/sqsapi"
	"holdfast.internal/sns"
)

type request = awsapi.Request

// Service returns the SNS API.
func Service() *awsapi.Service {
	return &awsapi.Service{
		Name: "sns", Actions: actions,
		Version: "2010-03-31", Namespace: "http://sns.amazonaws.com/doc/2010-03-31/", MatchQuery: matchQuery, QueryAction: queryAction,
		ClaimsUnparsed: true, ConditionKey: conditionKey,
		Code: func(code string) awsapi.Error { return shapeOf(sns.Code(code)) }, Message: errorMessage, Deny: deny, AppendError: appendError,
		AuditParameters: auditParameters, AuditResources: auditResources, AuditResults: []string{"TopicArn", "SubscriptionArn"},
	}
}

var actions = awsapi.Actions("sns", []awsapi.Action{
	{Name: "AddPermission", Run: addTopicPermission, Rule: onTopic},
	{Name: "CheckIfPhoneNumberIsOptedOut", Run: checkIfPhoneNumberIsOptedOut, Rule: awsapi.OnAccount, Output: true},
	{Name: "ConfirmSubscription", Run: orPage(confirmSubscription), Rule: unlessLink(onConfirmation), Output: true, Open: true},
	{Name: "CreatePlatformApplication", Run: refusePush, Rule: awsapi.OnAccount, Output: true},
	{Name: "CreatePlatformEndpoint", Run: refusePush, Rule: awsapi.OnAccount, Output: true},
	{Name: "CreateSMSSandboxPhoneNumber", Run: refuseSandbox, Rule: awsapi.OnAccount, Output: true},
	{Name: "CreateTopic", Run: createTopic, Rule: onNewTopic, Output: true},
	{Name: "DeleteEndpoint", Run: refusePush, Rule: awsapi.OnAccount},
	{Name: "DeletePlatformApplication", Run: refusePush, Rule: awsapi.OnAccount},
	{Name: "DeleteSMSSandboxPhoneNumber", Run: refuseSandbox, Rule: awsapi.OnAccount, Output: true},
	{Name: "DeleteTopic", Run: deleteTopic, Rule: onTopic},
	{Name: "GetDataProtectionPolicy", Run: getDataProtectionPolicy, Rule: onResource, Output: true},
	{Name: "GetEndpointAttributes", Run: refusePush, Rule: awsapi.OnAccount, Output: true},
	{Name: "GetPlatformApplicationAttributes", Run: refusePush, Rule: awsapi.OnAccount, Output: true},
	{Name: "GetSMSAttributes", Run: getSMSAttributes, Rule: awsapi.OnAccount, Output: true},
	{Name: "GetSMSSandboxAccountStatus", Run: getSMSSandboxAccountStatus, Rule: awsapi.OnAccount, Output: true},
	{Name: "GetSubscriptionAttributes", Run: getSubscriptionAttributes, Rule: onSubscription, Output: true},
	{Name: "GetTopicAttributes", Run: getTopicAttributes, Rule: onTopic, Output: true},
	{Name: "ListEndpointsByPlatformApplication", Run: refusePush, Rule: awsapi.OnAccount, Output: true},
	{Name: "ListOriginationNumbers", Run: listNothing("PhoneNumbers"), Rule: awsapi.OnAccount, Output: true},
	{Name: "ListPhoneNumbersOptedOut", Run: listNothing("phoneNumbers"), Rule: awsapi.OnAccount, Output: true}, // AWS uses lower case for this member
	{Name: "ListPlatformApplications", Run: listNothing("PlatformApplications"), Rule: awsapi.OnAccount, Output: true},
	{Name: "ListSMSSandboxPhoneNumbers", Run: listNothing("PhoneNumbers"), Rule: awsapi.OnAccount, Output: true},
	{Name: "ListSubscriptions", Run: listSubscriptions, Rule: awsapi.OnAccount, Output: true},
	{Name: "ListSubscriptionsByTopic", Run: listSubscriptionsByTopic, Rule: onTopic, Output: true},
	{Name: "ListTagsForResource", Run: listTagsForResource, Rule: onResource, Output: true},
	{Name: "ListTopics", Run: listTopics, Rule: awsapi.OnAccount, Output: true},
	{Name: "OptInPhoneNumber", Run: optInPhoneNumber, Rule: awsapi.OnAccount, Output: true},
	{Name: "Publish", Run: publish, Rule: onTarget, Output: true, Data: true},
	{Name: "PublishBatch", Run: publishBatch, Rule: onTopic, Output: true, Data: true},
	{Name: "PutDataProtectionPolicy", Run: putDataProtectionPolicy, Rule: onResource},
	{Name: "RemovePermission", Run: removeTopicPermission, Rule: onTopic},
	{Name: "SetEndpointAttributes", Run: refusePush, Rule: awsapi.OnAccount},
	{Name: "SetPlatformApplicationAttributes", Run: refusePush, Rule: awsapi.OnAccount},
	{Name: "SetSMSAttributes", Run: setSMSAttributes, Rule: awsapi.OnAccount, Output: true},
	{Name: "SetSubscriptionAttributes", Run: setSubscriptionAttributes, Rule: onSubscription},
	{Name: "SetTopicAttributes", Run: setTopicAttributes, Rule: onTopic},
	{Name: "Subscribe", Run: subscribe, Rule: maySubscribe, Output: true},
	{Name: "TagResource", Run: tagResource, Rule: onTopicTags, Output: true},
	{Name: "Unsubscribe", Run: orPage(unsubscribe), Rule: unlessLink(onSubscription), Open: true},
	{Name: "UntagResource", Run: untagResource, Rule: onTopicTagKeys, Output: true},
	{Name: "VerifySMSSandboxPhoneNumber", Run: refuseSandbox, Rule: awsapi.OnAccount, Output: true},
})

// matchQuery also matches the links in emails, which have neither Action nor Version. For a request sent to a queue
// URL, it ignores the credential scope.
func matchQuery(r *request, m awsapi.Match) awsapi.Match {
	if m&awsapi.ByScope != 0 && sqsapi.AtQueueURL(r) {
		m &^= awsapi.ByScope
	}
	if linkOf(r) != nil {
		m |= awsapi.ByAction
	}
	return m
}

func queryAction(r *request) (*awsapi.Action, error) {
	if link := linkOf(r); link != nil {
		return actions[link.action], nil
	}
	return awsapi.QueryAction(r)
}
