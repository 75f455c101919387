package sqsapi

import (
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/sqs"
)

// queueARN returns a queue's ARN in the cluster's only region.
func queueARN(r *request, queue sqs.QueueKey) string { return r.Settings.ARNs().Queue(queue) }

// parseARN is like arns.Parse, but rejects an ARN with an empty part, as SQS parameters require.
func parseARN(text string) (arns.ARN, bool) {
	a, ok := arns.Parse(text)
	if !ok || !awsapi.IsLabel(a.Partition) || a.Service == "" || !awsapi.IsLabel(a.Region) || a.Account == "" || a.Resource == "" {
		return arns.ARN{}, false
	}
	return a, true
}
