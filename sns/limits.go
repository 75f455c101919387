package sns

import "time"

// The limits of Amazon SNS (SNS endpoints and quotas; API reference), and Holdfast's own limits.
const (
	// MaxMessageSize is the size limit in bytes of a message, and of all messages of a batch together, unless the topic
	// sets MaximumMessageSize.
	MaxMessageSize = 262_144
	// MaxLargeMessageSize is the largest allowed value of the topic attribute MaximumMessageSize.
	MaxLargeMessageSize = 1 << 20
	// minMaximumMessageSize is the smallest allowed value of the topic attribute MaximumMessageSize.
	minMaximumMessageSize = 1024
	// MaxBatchEntries is the maximum number of entries in a PublishBatch.
	MaxBatchEntries = 10
	// MaxBatchEntryID is the maximum length of a batch entry's ID, in characters.
	MaxBatchEntryID = 80
	// MaxTopicName is the maximum length of a topic name, including any ".fifo" suffix.
	MaxTopicName = 256
	// MaxIDLength is the maximum length of a MessageGroupId or MessageDeduplicationId.
	MaxIDLength = 128
	// MaxTags is the maximum number of tags on a topic.
	MaxTags = 50
	// MaxPage is the page size of the List actions.
	MaxPage = 100
	// MaxPolicySize is the maximum size of an access policy or data protection policy, in bytes.
	MaxPolicySize = 30_720
	// MaxFIFOSubscriptions limits the number of subscriptions of a FIFO topic, and of any topic whose
	// MaximumMessageSize exceeds MaxMessageSize.
	MaxFIFOSubscriptions = 100
	// MaxQueueAttributes is the maximum number of attributes on an SQS message, and therefore on a raw delivery.
	MaxQueueAttributes = 10

	// TokenLife is how long a confirmation token remains valid.
	TokenLife = 48 * time.Hour
	// pendingLife is how long an unconfirmed subscription is kept before it is deleted.
	pendingLife = 72 * time.Hour

	// confirmationGap is the minimum interval between confirmation requests from one topic to one endpoint.
	confirmationGap = time.Minute

	// MaxJobs is the cluster-wide number of pending deliveries at which publishes that would add more are throttled.
	MaxJobs = 1_000_000
	// MaxSubscriptionJobs limits the pending deliveries of one subscription. Further deliveries fail permanently.
	MaxSubscriptionJobs = 100_000
	// MaxReports is the maximum number of reports in one ReportAttempts command.
	MaxReports = MaxSteps

	// maxReference is the maximum length of a KMS key or IAM role identifier, in bytes (AWS KMS and IAM API references:
	// 2048).
	maxReference = 2048
	// maxURL is the maximum length of an HTTP or HTTPS endpoint, in bytes. Holdfast imposes this limit because one page
	// of a subscription list holds a hundred endpoints.
	maxURL = 8192
	// maxQueueName is the maximum length of a queue name (SQS API reference, CreateQueue).
	maxQueueName = 80
	maxQueueARN  = 256 // bytes; allows for long partition and region names

	// FIFOSuffix is required at the end of the name of a FIFO topic or queue, and forbidden in other names.
	FIFOSuffix = ".fifo"

	// MaxSteps is the work budget that the publishes and ticks of one log entry share. A step is one publish to one
	// subscription, or equivalent work in a filter policy or an Outlet. Remaining work waits for the next tick.
	MaxSteps = 1000

	// TickSteps is the part of MaxSteps that a tick may spend on fan-outs. It also limits the first part of a publish
	// to more than MaxSteps subscriptions. It is lower because such a fan-out finds none of its queues in the CPU
	// caches.
	TickSteps = MaxSteps * 7 / 10

	// maxUnfinished limits the unfinished fan-outs of one topic, and maxUnfinishedBytes limits the size of their
	// records across all topics. Beyond either limit, publishes are throttled (see isBacklogged).
	maxUnfinished      = 1000
	maxUnfinishedBytes = 64 << 20
)
