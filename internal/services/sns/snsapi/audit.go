package snsapi

import (
	"strings"

	"holdfast.internal/httpapi/audit"
	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/lib/redact"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/sns"
)

func auditParameters(p awsapi.Parameters) {
	p.Texts("Name", "TopicArn", "TargetArn", "ResourceArn", "SubscriptionArn", "Protocol", "AttributeName", "AttributeValue", "Label",
		"AuthenticateOnUnsubscribe", "DataProtectionPolicy")
	p.Hidden("Message", "Subject", "PhoneNumber", "Token")
	p.Filtered("Endpoint", auditedEndpoint)
}

func auditResources(r *request, p awsapi.Parameters, account string) (resources []audit.Resource) {
	topic := func(key sns.TopicKey) {
		if arns.IsAccountID(key.Account) && sns.ValidateTopicName(key.Name, sns.IsFIFO(key.Name)) == nil {
			resources = append(resources, audit.Resource{ARN: topicARN(r, key), Account: key.Account, Type: "AWS::SNS::Topic"})
		}
	}
	if r.Action.Name == "CreateTopic" {
		topic(sns.TopicKey{Account: account, Name: p.Text("Name")})
	} else {
		for _, parameter := range []string{"TopicArn", "TargetArn", "ResourceArn", "SubscriptionArn"} {
			a, _ := arns.Parse(p.Text(parameter))
			name, _, _ := strings.Cut(a.Resource, ":")
			topic(sns.TopicKey{Account: a.Account, Name: name})
		}
	}
	p.Map("attributes", topicAttributes)
	p.Map("tags", wire.Map{Query: topicTags.Query, Entry: topicTags.Member, Key: "Key", Value: "Value"})
	p.List("tagKeys", topicTagKeys)
	p.List("aWSAccountId", topicAccounts)
	p.List("actionName", topicActions)
	return resources
}

// auditedEndpoint redacts an endpoint like redact.Endpoint, but shows a fully masked value as audit.Hidden.
func auditedEndpoint(endpoint string) string {
	if short := redact.Endpoint(endpoint); short != redact.Mask {
		return short
	}
	return audit.Hidden
}
