package sqsapi

import (
	"cmp"
	"strings"

	"holdfast.internal/httpapi/audit"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/services/sqs/sqsdraft"
	"holdfast.internal/sqs"
)

func auditParameters(p awsapi.Parameters) {
	p.Texts("QueueUrl", "QueueName", "QueueNamePrefix", "QueueOwnerAWSAccountId", "Label", "SourceArn", "DestinationArn", "TaskHandle")
	p.Numbers("DelaySeconds", "VisibilityTimeout", "MaxNumberOfMessages", "WaitTimeSeconds", "MaxNumberOfMessagesPerSecond")
	p.Hidden("MessageBody", "ReceiptHandle")
}

func auditResources(r *request, p awsapi.Parameters, account string) (resources []audit.Resource) {
	queue := func(key sqs.QueueKey) {
		if key.Account = cmp.Or(key.Account, account); arns.IsAccountID(key.Account) && sqs.ValidQueueName(key.Name) {
			resources = append(resources, audit.Resource{ARN: queueARN(r, key), Account: key.Account, Type: "AWS::SQS::Queue"})
		}
	}
	tags := tagsMap
	switch {
	case r.Action.Name == "CreateQueue":
		tags = createTagsMap
		queue(sqs.QueueKey{Name: p.Text("QueueName")})
	case r.Action.Name == "GetQueueUrl":
		queue(sqs.QueueKey{Account: p.Text("QueueOwnerAWSAccountId"), Name: p.Text("QueueName")})
	case strings.Contains(r.Action.Name, "MessageMoveTask"):
		for _, parameter := range []string{"SourceArn", "DestinationArn"} {
			a, _ := parseARN(p.Text(parameter))
			queue(sqs.QueueKey{Account: a.Account, Name: a.Resource})
		}
	default:
		key, _ := sqsdraft.ParseQueueURL(p.Text("QueueUrl"))
		queue(cmp.Or(key, pathQueue(r)))
	}
	p.Map("attributes", attributesMap)
	p.Map("tags", tags)
	p.List("tagKeys", tagKeys)
	p.List("aWSAccountIds", accountIDs)
	p.List("actions", permittedAction)
	return resources
}
