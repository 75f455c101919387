package sqs

import "time"

// This file has the constructors of errors that depend on the state.

// MessageTooLong returns the error for a message that is larger than limit bytes.
func MessageTooLong(limit int) *Error { return Invalid(ReasonMessageTooLong, limit) }

// expiredHandle returns the error for a FIFO receipt handle whose visibility timeout has ended (AWS recording
// test_fifo_delete_after_visibility_timeout).
func expiredHandle() *Error {
	return Invalid(ReasonHandleExpired)
}

func queueExists(name AttributeName) *Error {
	return Refuse(QueueNameExists, ReasonQueueExists, name)
}

func deletedRecently(wait time.Duration) *Error {
	return Refuse(QueueDeletedRecently, ReasonDeletedRecently, int(wait.Seconds()))
}

func purgeInProgress(name string, wait time.Duration) *Error {
	return Refuse(PurgeQueueInProgress, ReasonPurgeInProgress, name, int(wait.Seconds()))
}

func windowFull(limit int) *Error {
	return Refuse(OverLimit, ReasonTooManyInFlight, limit)
}

func foreignHandle() *Error {
	return Refuse(ReceiptHandleIsInvalid, ReasonBadHandle)
}

func messageGone() *Error {
	return Invalid(ReasonMessageGone)
}

func hiddenTooLong(timeout time.Duration) *Error {
	return Invalid(ReasonHiddenTooLong, int(timeout.Seconds()))
}

func tooManyTags(queue string) *Error { return Invalid(ReasonTooManyTags, queue) }

func damagedQueue() *Error {
	return Refuse(InternalFailure, ReasonQueueDamaged)
}

// NeedsDeduplicationID returns the error for a FIFO send without a deduplication ID when content-based deduplication is
// off (AWS recordings test_posting_to_fifo_requires_deduplicationid_group_id,
// test_send_batch_missing_deduplication_id_for_fifo_queue).
func NeedsDeduplicationID() *Error {
	return Invalid(ReasonNeedsDeduplicationID)
}

func fixedType() *Error {
	return Refuse(InvalidAttributeValue, ReasonQueueTypeFixed)
}

// NoTaskSource returns the error for a move task whose SourceArn names no existing queue (AWS recording
// test_cancel_with_invalid_source_arn_in_task_handle).
func NoTaskSource() *Error { return noResource("SourceArn") }

func noResource(parameter string) *Error {
	return Refuse(ResourceNotFoundException, ReasonNoSuchResource, parameter)
}

// noTaskID returns the error for a zero task ID, which is reserved to mean that a message was never redriven.
func noTaskID() *Error { return Invalid(ReasonNoTaskID) }

// The following errors are returned by RedriveMessage.

func notThere() *Error {
	return Refuse(ResourceNotFoundException, ReasonNoSuchMessage)
}

func farBehind() *Error {
	return Invalid(ReasonMessageFarBehind)
}

func noWayBack(reason Code) *Error {
	switch reason {
	case CouldNotDetermineMessageSource:
		return Invalid(ReasonNoOrigin)
	case QueueDoesNotExist:
		return Invalid(ReasonOriginGone)
	}
	return damagedQueue()
}

// NoSuchTask returns the error for an unknown task handle (AWS recording
// test_cancel_with_invalid_task_id_in_task_handle).
func NoSuchTask() *Error {
	return Refuse(ResourceNotFoundException, ReasonNoSuchTask)
}
