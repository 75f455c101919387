package httpapi

import (
	"strings"

	"holdfast.internal/internal/arns"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// queueARN is the Amazon Resource Name of a queue. A cluster is one region.
func (r *request) queueARN(queue sqs.QueueKey) string { return r.settings.ARNs().Queue(queue) }

// topicARN is the Amazon Resource Name of a topic.
func (r *request) topicARN(topic sns.TopicKey) string { return r.settings.ARNs().Topic(topic) }

// parseARN is arns.Parse for the parameters of SQS, in which no part may be empty.
func parseARN(text string) (arns.ARN, bool) {
	a, ok := arns.Parse(text)
	if !ok || !isLabel(a.Partition) || a.Service == "" || !isLabel(a.Region) || a.Account == "" || a.Resource == "" {
		return arns.ARN{}, false
	}
	return a, true
}

// isLabel reports whether s may name a partition or a region. It bounds them,
// since an ARN is kept as it was given.
func isLabel(s string) bool {
	return s != "" && len(s) <= 32 && strings.Trim(s, "abcdefghijklmnopqrstuvwxyz0123456789-") == ""
}
