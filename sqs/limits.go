package sqs

import "time"

// The limits of Amazon SQS (SQS developer guide, "Amazon SQS quotas").
const (
	// MaxMessageSize is the maximum size of a message in bytes, counting its body and the names, types and values of
	// its attributes. It also limits the total size of a batch, regardless of the queue's MaximumMessageSize (AWS
	// recording test_send_message_batch_with_oversized_contents_with_updated_maximum_message_size).
	MaxMessageSize = 1 << 20
	// MaxBatchEntries is the maximum number of entries in a batch request.
	MaxBatchEntries = 10
	// MaxReceivedMessages is the maximum number of messages that one receive returns.
	MaxReceivedMessages = 10
	// MaxMessageAttributes is the maximum number of attributes per message.
	MaxMessageAttributes = 10
	// MaxMessageAttributeName is the maximum length of a message attribute's name or type, in bytes.
	MaxMessageAttributeName = 256
	// MaxQueueName is the maximum length of a queue name in characters, including the .fifo suffix.
	MaxQueueName = 80
	// MaxBatchEntryID is the maximum length of a batch entry's ID, in characters.
	MaxBatchEntryID = 80
	// MaxIDLength is the maximum length of a MessageGroupId, MessageDeduplicationId or ReceiveRequestAttemptId, in
	// characters.
	MaxIDLength = 128
	// MaxTags is the maximum number of tags per queue.
	MaxTags = 50
	// MaxTagKey is the maximum length of a tag key, in characters.
	MaxTagKey = 128
	// MaxTagValue is the maximum length of a tag value, in characters.
	MaxTagValue = 256
	// MaxPageSize is the maximum number of names in one page of a listing.
	MaxPageSize = 1000
	// MaxPolicySize is the largest access policy, in bytes.
	MaxPolicySize = 8192
	// MaxRedriveSources is the maximum number of source queues in a RedriveAllowPolicy.
	MaxRedriveSources = 10
	// MaxRedriveCount is the largest maxReceiveCount of a RedrivePolicy.
	MaxRedriveCount = 1000

	// MaxMoveRate is the largest MaxNumberOfMessagesPerSecond of a move task.
	MaxMoveRate = 500
	// MaxListedTasks is the maximum number of move tasks that are kept per queue.
	MaxListedTasks = 10
	// MaxActiveTasks is the maximum number of active move tasks per account.
	MaxActiveTasks = 100
	// MaxMoveTaskTime is the maximum running time of a move task.
	MaxMoveTaskTime = 36 * time.Hour

	// MaxDelay is the longest delay of a message.
	MaxDelay = 15 * time.Minute
	// MaxVisibilityTimeout is the maximum total time that one receive can keep a message in flight.
	MaxVisibilityTimeout = 12 * time.Hour
	// MaxWaitTime is the maximum wait time of a long poll.
	MaxWaitTime = 20 * time.Second

	// FIFOSuffix is the suffix that FIFO queue names must have and standard queue names must not have.
	FIFOSuffix = ".fifo"
)
