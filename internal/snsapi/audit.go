package snsapi

import (
	"net/url"
	"strings"

	"holdfast.internal/httpapi/audit"
	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/arns"
	"holdfast.internal/internal/awsapi"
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

// auditedEndpoint is an ARN, or scheme and host of a URL: webhooks keep their secret in path or
// query. Mail addresses and phone numbers are hidden, and so is a URL with an @ behind its host,
// which may then be the beginning of a password.
func auditedEndpoint(endpoint string) string {
	if _, ok := arns.Parse(endpoint); ok {
		return endpoint
	}
	u, err := url.Parse(endpoint)
	if err != nil || u.Host == "" || strings.Contains(u.Path+u.RawQuery+u.Fragment, "@") {
		return audit.Hidden
	}
	return u.Scheme + "://" + u.Host
}
