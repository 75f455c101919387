package httpapi

import (
	"net/url"
	"strings"

	"holdfast.internal/httpapi/audit"
	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/arns"
)

// The audit log has only the parameters that are listed here, so one that an action gains stays
// out of it until somebody has judged it.
var (
	auditedTexts = []string{
		"QueueUrl", "QueueName", "QueueNamePrefix", "QueueOwnerAWSAccountId", "Label", "SourceArn", "DestinationArn", "TaskHandle",
		"Name", "TopicArn", "TargetArn", "ResourceArn", "SubscriptionArn", "Protocol", "AttributeName", "AttributeValue",
		"AuthenticateOnUnsubscribe", "DataProtectionPolicy",
		"UserName", "NewUserName", "Path", "NewPath", "Status", "PolicyName", "PolicyArn", "PolicyDocument", "VersionId",
	}
	auditedNumbers = []string{"DelaySeconds", "VisibilityTimeout", "MaxNumberOfMessages", "WaitTimeSeconds", "MaxNumberOfMessagesPerSecond"}
	hiddenTexts    = []string{"MessageBody", "Message", "Subject", "PhoneNumber", "ReceiptHandle", "Token"}
)

// parameters are those of a request, by their names in the audit log.
type parameters map[string]any

func (r *request) auditParameters() parameters {
	p, in := parameters{}, r.in
	for _, name := range auditedTexts {
		if text, ok := in.Text(name); ok {
			p[lowerFirst(name)] = text
		}
	}
	for _, name := range auditedNumbers {
		if n, ok := in.Int(name); ok {
			p[lowerFirst(name)] = n
		}
	}
	for _, name := range hiddenTexts {
		if _, ok := in.Bytes(name); ok {
			p[lowerFirst(name)] = audit.Hidden
		}
	}
	if endpoint, ok := in.Text("Endpoint"); ok {
		p["endpoint"] = auditedEndpoint(endpoint)
	}
	if id, ok := in.Text("AccessKeyId"); ok && (r.trail.code == "" || awsKeyID.MatchString(id)) {
		p["accessKeyId"] = id
	}
	switch {
	case isDataAction(r.name):
	case r.service() == serviceSQS:
		p.addMap("attributes", in, attributesMap)
		if r.name == "CreateQueue" {
			p.addMap("tags", in, createTagsMap)
		} else {
			p.addMap("tags", in, tagsMap)
		}
		p.addList("tagKeys", in, tagKeys)
		p.addList("aWSAccountIds", in, accountIDs)
		p.addList("actions", in, permittedAction)
	default:
		p.addMap("attributes", in, topicAttributes)
		p.addMap("tags", in, wire.Map{Query: topicTags.Query, Entry: topicTags.Member, Key: "Key", Value: "Value"})
		p.addList("tagKeys", in, topicTagKeys)
		p.addList("aWSAccountId", in, topicAccounts)
		p.addList("actionName", in, topicActions)
	}
	return p
}

func (p parameters) addList(name string, in wire.Input, l wire.List) {
	if texts, _ := in.Texts(l); len(texts) > 0 {
		p[name] = texts
	}
}

func (p parameters) addMap(name string, in wire.Input, m wire.Map) {
	if pairs, _ := in.TextMap(m); len(pairs) > 0 {
		values := make(map[string]any, len(pairs))
		for _, pair := range pairs {
			values[pair.Key] = pair.Value
		}
		p[name] = values
	}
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

func lowerFirst(name string) string { return strings.ToLower(name[:1]) + name[1:] }

// auditResponse has the audit log learn from the response what the action has made.
func (r *request) auditResponse() {
	if log := r.server.config.Audit; log != nil && log.Takes(isDataAction(r.name), false) && !isReadOnly(r.name) {
		r.trail.response = map[string]any{}
		r.out = auditedOutput{r.out, r.trail.response}
	}
}

// auditedOutput notes names and ids on their way into a response.
type auditedOutput struct {
	wire.Output
	elements map[string]any
}

func (o auditedOutput) Text(name, value string) {
	o.Output.Text(name, value)
	switch name {
	case "QueueUrl", "TaskHandle", "TopicArn", "SubscriptionArn", "Arn", "AccessKeyId", "VersionId":
		o.elements[lowerFirst(name)] = value
	case "Code":
		o.add("failed", value)
	}
}

func (o auditedOutput) UUID(name string, id [16]byte) {
	o.Output.UUID(name, id)
	if name == "MessageId" {
		o.add("messageIds", string(wire.AppendUUID(nil, id)))
	}
}

func (o auditedOutput) add(list, item string) {
	items, _ := o.elements[list].([]string)
	o.elements[list] = append(items, item)
}
