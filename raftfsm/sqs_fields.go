package raftfsm

import (
	"holdfast.internal/pure/fields"
	"holdfast.internal/sqs"
)

// Maximum lengths of the lists in commands and results. They bound what a decoder allocates, and are large enough for
// any valid request.
const (
	maxBatchEntries = 10     // AWS limit for SendMessageBatch and the other batch actions
	maxReceived     = 10     // AWS limit for MaxNumberOfMessages
	maxAttributes   = 64     // AWS has 15 settable attributes
	maxTags         = 1_024  // AWS allows 50 on a queue, but a JSON request may carry this many
	maxTagKeys      = 16_384 // AWS has no limit, because it ignores unknown keys
	maxSources      = 10     // AWS limit for sourceQueueArns in a RedriveAllowPolicy
	maxNames        = 1_000  // AWS limit for MaxResults in the list actions
	maxTasks        = 10     // AWS limit for the results of ListMessageMoveTasks
)

// Fields that several commands share.

func queueKeyFields(f *fields.Walk, q sqs.QueueKey) sqs.QueueKey {
	q.Account = f.Name(q.Account)
	q.Name = f.Name(q.Name)
	return q
}

func stringFields(f *fields.Walk, s string) string { return f.Text(s) }

func attributeFields(f *fields.Walk, a sqs.Attribute) sqs.Attribute {
	a.Name = sqs.AttributeName(f.Name(string(a.Name)))
	a.Value = f.Text(a.Value)
	a.Redrive = fields.Optional(f, a.Redrive, redrivePolicyFields)
	a.RedriveAllow = fields.Optional(f, a.RedriveAllow, redriveAllowPolicyFields)
	return a
}

func redrivePolicyFields(f *fields.Walk, p sqs.RedrivePolicy) sqs.RedrivePolicy {
	p.Target = queueKeyFields(f, p.Target)
	p.MaxReceiveCount = f.Int(p.MaxReceiveCount)
	return p
}

func redriveAllowPolicyFields(f *fields.Walk, p sqs.RedriveAllowPolicy) sqs.RedriveAllowPolicy {
	p.Permission = sqs.RedrivePermission(f.Byte(byte(p.Permission)))
	p.Sources = fields.List(f, p.Sources, maxSources, queueKeyFields)
	return p
}

func receiptFields(f *fields.Walk, r sqs.Receipt) sqs.Receipt {
	r.Incarnation = f.U64(r.Incarnation)
	r.Sequence = f.U64(r.Sequence)
	r.ReceiveNumber = f.U32(r.ReceiveNumber)
	r.ReceivedAt = fields.Time(f, r.ReceivedAt)
	return r
}

func errorFields(f *fields.Walk, e sqs.Error) sqs.Error {
	e.Code = sqs.Code(f.Name(string(e.Code)))
	e.Reason, e.Args = reasonFields(f, e.Reason, e.Args)
	return e
}

func optionalErrorFields(f *fields.Walk, e *sqs.Error) *sqs.Error {
	return fields.Optional(f, e, errorFields)
}

// Queue commands.

func createQueueFields(f *fields.Walk, c sqs.CreateQueue) sqs.CreateQueue {
	c.Queue = queueKeyFields(f, c.Queue)
	c.Attributes = fields.List(f, c.Attributes, maxAttributes, attributeFields)
	c.Tags = fields.List(f, c.Tags, maxTags, fields.Tag)
	return c
}

func deleteQueueFields(f *fields.Walk, c sqs.DeleteQueue) sqs.DeleteQueue {
	c.Queue = queueKeyFields(f, c.Queue)
	return c
}

func getQueueURLFields(f *fields.Walk, c sqs.GetQueueUrl) sqs.GetQueueUrl {
	c.Queue = queueKeyFields(f, c.Queue)
	return c
}

func listQueuesFields(f *fields.Walk, c sqs.ListQueues) sqs.ListQueues {
	c.Account = f.Name(c.Account)
	c.Prefix = f.Text(c.Prefix)
	c.After = f.Text(c.After)
	c.Limit = f.Int(c.Limit)
	return c
}

func getQueueAttributesFields(f *fields.Walk, c sqs.GetQueueAttributes) sqs.GetQueueAttributes {
	c.Queue = queueKeyFields(f, c.Queue)
	return c
}

func importRedrivePolicyFields(f *fields.Walk, c sqs.ImportRedrivePolicy) sqs.ImportRedrivePolicy {
	c.Queue = queueKeyFields(f, c.Queue)
	c.Policy = attributeFields(f, c.Policy)
	return c
}

func setQueueAttributesFields(f *fields.Walk, c sqs.SetQueueAttributes) sqs.SetQueueAttributes {
	c.Queue = queueKeyFields(f, c.Queue)
	c.Attributes = fields.List(f, c.Attributes, maxAttributes, attributeFields)
	return c
}

func tagQueueFields(f *fields.Walk, c sqs.TagQueue) sqs.TagQueue {
	c.Queue = queueKeyFields(f, c.Queue)
	c.Tags = fields.List(f, c.Tags, maxTags, fields.Tag)
	return c
}

func untagQueueFields(f *fields.Walk, c sqs.UntagQueue) sqs.UntagQueue {
	c.Queue = queueKeyFields(f, c.Queue)
	c.Keys = fields.List(f, c.Keys, maxTagKeys, stringFields)
	return c
}

func listQueueTagsFields(f *fields.Walk, c sqs.ListQueueTags) sqs.ListQueueTags {
	c.Queue = queueKeyFields(f, c.Queue)
	return c
}

func listDeadLetterSourceQueuesFields(f *fields.Walk, c sqs.ListDeadLetterSourceQueues) sqs.ListDeadLetterSourceQueues {
	c.Queue = queueKeyFields(f, c.Queue)
	c.After = queueKeyFields(f, c.After)
	c.Limit = f.Int(c.Limit)
	return c
}

func purgeQueueFields(f *fields.Walk, c sqs.PurgeQueue) sqs.PurgeQueue {
	c.Queue = queueKeyFields(f, c.Queue)
	return c
}

func replacePolicyFields(f *fields.Walk, c sqs.ReplacePolicy) sqs.ReplacePolicy {
	c.Queue = queueKeyFields(f, c.Queue)
	c.Old = f.Text(c.Old)
	c.New = f.Text(c.New)
	return c
}

// Move task commands.

func startMessageMoveTaskFields(f *fields.Walk, c sqs.StartMessageMoveTask) sqs.StartMessageMoveTask {
	c.Source = queueKeyFields(f, c.Source)
	f.Fixed(c.Task[:])
	c.Destination = fields.Optional(f, c.Destination, queueKeyFields)
	c.MaxPerSecond = f.Int(c.MaxPerSecond)
	c.Limit = f.U64(c.Limit)
	return c
}

func startCarefulMoveTaskFields(f *fields.Walk, c sqs.StartCarefulMoveTask) sqs.StartCarefulMoveTask {
	c.Move = startMessageMoveTaskFields(f, c.Move)
	c.StopOnReturn = f.U64(c.StopOnReturn)
	return c
}

func redriveMessageFields(f *fields.Walk, c sqs.RedriveMessage) sqs.RedriveMessage {
	c.Source = queueKeyFields(f, c.Source)
	c.Sequence = f.U64(c.Sequence)
	c.Body = f.U64(c.Body)
	f.Fixed(c.Task[:])
	c.Destination = fields.Optional(f, c.Destination, queueKeyFields)
	return c
}

func discardMessageFields(f *fields.Walk, c sqs.DiscardMessage) sqs.DiscardMessage {
	c.Queue = queueKeyFields(f, c.Queue)
	c.Sequence = f.U64(c.Sequence)
	c.Body = f.U64(c.Body)
	return c
}

func markMessageDamagedFields(f *fields.Walk, c sqs.MarkMessageDamaged) sqs.MarkMessageDamaged {
	c.Queue = queueKeyFields(f, c.Queue)
	c.Sequence = f.U64(c.Sequence)
	c.Body = f.U64(c.Body)
	return c
}

func cancelMessageMoveTaskFields(f *fields.Walk, c sqs.CancelMessageMoveTask) sqs.CancelMessageMoveTask {
	c.Source = queueKeyFields(f, c.Source)
	f.Fixed(c.Task[:])
	return c
}

func listMessageMoveTasksFields(f *fields.Walk, c sqs.ListMessageMoveTasks) sqs.ListMessageMoveTasks {
	c.Source = queueKeyFields(f, c.Source)
	c.Limit = f.Int(c.Limit)
	return c
}

// Message commands.

func sendMessageBatchFields(f *fields.Walk, c sqs.SendMessageBatch) sqs.SendMessageBatch {
	c.Queue = queueKeyFields(f, c.Queue)
	c.Entries = fields.List(f, c.Entries, maxBatchEntries, sendEntryFields)
	return c
}

func sendAttemptFields(f *fields.Walk, c sqs.SendAttempt) sqs.SendAttempt {
	c.Batch = sendMessageBatchFields(f, c.Batch)
	f.Fixed(c.Call[:])
	c.Retry = f.Bool(c.Retry)
	return c
}

func sendEntryFields(f *fields.Walk, e sqs.SendEntry) sqs.SendEntry {
	f.Fixed(e.MessageID[:])
	e.Size = f.Int(e.Size)
	e.Delay = f.Duration(e.Delay)
	e.GroupID = f.Name(e.GroupID)
	e.DeduplicationID = f.Text(e.DeduplicationID)
	if f.Bool(e.BodySHA256 != [32]byte{}) {
		f.Fixed(e.BodySHA256[:])
	}
	return e
}

func receiveMessageFields(f *fields.Walk, c sqs.ReceiveMessage) sqs.ReceiveMessage {
	c.Queue = queueKeyFields(f, c.Queue)
	c.MaxMessages = f.Int(c.MaxMessages)
	c.VisibilityTimeout = f.Duration(c.VisibilityTimeout)
	c.Short = f.Bool(c.Short)
	c.AttemptID = f.Text(c.AttemptID)
	return c
}

func deleteMessageBatchFields(f *fields.Walk, c sqs.DeleteMessageBatch) sqs.DeleteMessageBatch {
	c.Queue = queueKeyFields(f, c.Queue)
	c.Receipts = fields.List(f, c.Receipts, maxBatchEntries, receiptFields)
	return c
}

func changeMessageVisibilityBatchFields(f *fields.Walk, c sqs.ChangeMessageVisibilityBatch) sqs.ChangeMessageVisibilityBatch {
	c.Queue = queueKeyFields(f, c.Queue)
	c.Entries = fields.List(f, c.Entries, maxBatchEntries, visibilityEntryFields)
	return c
}

func visibilityEntryFields(f *fields.Walk, e sqs.VisibilityEntry) sqs.VisibilityEntry {
	e.Receipt = receiptFields(f, e.Receipt)
	e.Timeout = f.Duration(e.Timeout)
	return e
}

func controlMessagesFields(f *fields.Walk, c sqs.ControlMessages) sqs.ControlMessages {
	c.Queue = queueKeyFields(f, c.Queue)
	c.Entries = fields.List(f, c.Entries, maxBatchEntries, controlEntryFields)
	return c
}

func controlEntryFields(f *fields.Walk, e sqs.ControlEntry) sqs.ControlEntry {
	e.Action = sqs.MessageAction(f.Byte(byte(e.Action)))
	e.Receipt = receiptFields(f, e.Receipt)
	e.Timeout = f.Duration(e.Timeout)
	return e
}

func releaseMessagesFields(f *fields.Walk, c sqs.ReleaseMessages) sqs.ReleaseMessages {
	c.Queue = queueKeyFields(f, c.Queue)
	c.AttemptID = f.Text(c.AttemptID)
	c.Receipts = fields.List(f, c.Receipts, maxBatchEntries, receiptFields)
	return c
}

// Commands for parked FIFO message groups.

func parkGroupFields(f *fields.Walk, c sqs.ParkGroup) sqs.ParkGroup {
	c.Queue = queueKeyFields(f, c.Queue)
	c.GroupID = f.Text(c.GroupID)
	return c
}

func unparkGroupFields(f *fields.Walk, c sqs.UnparkGroup) sqs.UnparkGroup {
	c.Queue = queueKeyFields(f, c.Queue)
	c.GroupID = f.Text(c.GroupID)
	c.Head = sqs.HeadAction(f.Byte(byte(c.Head)))
	return c
}

func unparkGroupsFields(f *fields.Walk, c sqs.UnparkGroups) sqs.UnparkGroups {
	c.Queue = queueKeyFields(f, c.Queue)
	c.Head = sqs.HeadAction(f.Byte(byte(c.Head)))
	c.After = parkedCursorFields(f, c.After)
	c.ParkedUpTo = fields.Time(f, c.ParkedUpTo)
	return c
}

func parkedCursorFields(f *fields.Walk, c sqs.ParkedCursor) sqs.ParkedCursor {
	c.Since = fields.Time(f, c.Since)
	c.HeadSequence = f.U64(c.HeadSequence)
	return c
}

// Command results.

func doneFields(_ *fields.Walk, r sqs.Done) sqs.Done { return r }

func listQueuesResultFields(f *fields.Walk, r sqs.ListQueuesResult) sqs.ListQueuesResult {
	r.Names = fields.List(f, r.Names, maxNames, stringFields)
	r.More = f.Bool(r.More)
	return r
}

func getQueueAttributesResultFields(f *fields.Walk, r sqs.GetQueueAttributesResult) sqs.GetQueueAttributesResult {
	r.Attributes = fields.List(f, r.Attributes, maxAttributes, attributeFields)
	r.CreatedAt = fields.Time(f, r.CreatedAt)
	r.ModifiedAt = fields.Time(f, r.ModifiedAt)
	r.Visible = f.Int(r.Visible)
	r.InFlight = f.Int(r.InFlight)
	r.Delayed = f.Int(r.Delayed)
	return r
}

func listQueueTagsResultFields(f *fields.Walk, r sqs.ListQueueTagsResult) sqs.ListQueueTagsResult {
	r.Tags = fields.List(f, r.Tags, maxTags, fields.Tag)
	return r
}

func listDeadLetterSourceQueuesResultFields(f *fields.Walk, r sqs.ListDeadLetterSourceQueuesResult) sqs.ListDeadLetterSourceQueuesResult {
	r.Queues = fields.List(f, r.Queues, maxNames, queueKeyFields)
	r.More = f.Bool(r.More)
	return r
}

func sendMessageBatchResultFields(f *fields.Walk, r sqs.SendMessageBatchResult) sqs.SendMessageBatchResult {
	r.Entries = fields.List(f, r.Entries, maxBatchEntries, sendResultFields)
	return r
}

func sendResultFields(f *fields.Walk, r sqs.SendResult) sqs.SendResult {
	r.Err = optionalErrorFields(f, r.Err)
	r.Body = f.U64(r.Body)
	f.Fixed(r.MessageID[:])
	r.SequenceNumber = f.U64(r.SequenceNumber)
	return r
}

func receiveMessageResultFields(f *fields.Walk, r sqs.ReceiveMessageResult) sqs.ReceiveMessageResult {
	r.Messages = fields.List(f, r.Messages, maxReceived, receivedFields)
	return r
}

func receivedFields(f *fields.Walk, r sqs.Received) sqs.Received {
	r.Receipt = receiptFields(f, r.Receipt)
	r.Body = f.U64(r.Body)
	r.SentAt = fields.Time(f, r.SentAt)
	r.FirstReceivedAt = fields.Time(f, r.FirstReceivedAt)
	r.ReceiveCount = f.Int(r.ReceiveCount)
	r.SequenceNumber = f.U64(r.SequenceNumber)
	r.DeadLetterSource = queueKeyFields(f, r.DeadLetterSource)
	if f.Bool(r.Redriven != sqs.MessageID{}) {
		f.Fixed(r.Redriven[:])
	}
	if f.Bool(r.Copy != sqs.Copy{}) {
		f.Fixed(r.Copy.Receiver[:])
		r.Copy.Shape = f.Byte(r.Copy.Shape)
		r.Copy.Generation = f.U32(r.Copy.Generation)
		if f.Since(sqs.CopyNoteVersion) {
			r.Copy.Note = f.Text(r.Copy.Note)
		}
	}
	return r
}

func batchResultFields(f *fields.Walk, r sqs.BatchResult) sqs.BatchResult {
	r.Errors = fields.List(f, r.Errors, maxBatchEntries, optionalErrorFields)
	return r
}

func redriveMessageResultFields(f *fields.Walk, r sqs.RedriveMessageResult) sqs.RedriveMessageResult {
	r.To = queueKeyFields(f, r.To)
	r.Sequence = f.U64(r.Sequence)
	f.Fixed(r.MessageID[:])
	return r
}

func unparkGroupsResultFields(f *fields.Walk, r sqs.UnparkGroupsResult) sqs.UnparkGroupsResult {
	r.Unparked = f.Int(r.Unparked)
	r.HeadsRemoved = f.Int(r.HeadsRemoved)
	r.Skipped = f.Int(r.Skipped)
	r.More = f.Bool(r.More)
	r.After = parkedCursorFields(f, r.After)
	r.ParkedUpTo = fields.Time(f, r.ParkedUpTo)
	return r
}

func cancelMessageMoveTaskResultFields(f *fields.Walk, r sqs.CancelMessageMoveTaskResult) sqs.CancelMessageMoveTaskResult {
	r.Moved = f.U64(r.Moved)
	return r
}

func listMessageMoveTasksResultFields(f *fields.Walk, r sqs.ListMessageMoveTasksResult) sqs.ListMessageMoveTasksResult {
	r.Tasks = fields.List(f, r.Tasks, maxTasks, moveTaskFields)
	return r
}

func moveTaskFields(f *fields.Walk, t sqs.MoveTask) sqs.MoveTask {
	f.Fixed(t.ID[:])
	t.Status = sqs.MoveTaskStatus(f.Byte(byte(t.Status)))
	t.Destination = fields.Optional(f, t.Destination, queueKeyFields)
	t.MaxPerSecond = f.Int(t.MaxPerSecond)
	t.ToMove = f.U64(t.ToMove)
	t.Moved = f.U64(t.Moved)
	t.FailureReason = sqs.Code(f.Text(string(t.FailureReason)))
	t.StartedAt = fields.Time(f, t.StartedAt)
	if f.Since(sqs.CarefulTasksVersion) {
		t.Skipped = f.U64(t.Skipped)
		t.Busy = f.U64(t.Busy)
		t.Returned = f.U64(t.Returned)
	}
	return t
}

func replacePolicyResultFields(f *fields.Walk, r sqs.ReplacePolicyResult) sqs.ReplacePolicyResult {
	r.Replaced = f.Bool(r.Replaced)
	r.Policy = f.Text(r.Policy)
	return r
}
