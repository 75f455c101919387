package sqsapi

import (
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/sqs"
)

// queueARN is the Amazon Resource Name of a queue. A cluster is one region.
func queueARN(r *request, queue sqs.QueueKey) string { return r.Settings.ARNs().Queue(queue) }

// parseARN is arns.Parse for the parameters of SQS, in which no part may be empty.
func parseARN(text string) (arns.ARN, bool) {
	a, ok := arns.Parse(text)
	if !ok || !awsapi.IsLabel(a.Partition) || a.Service == "" || !awsapi.IsLabel(a.Region) || a.Account == "" || a.Resource == "" {
		return arns.ARN{}, false
	}
	return a, true
}
