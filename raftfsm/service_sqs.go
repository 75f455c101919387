package raftfsm

import (
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/policy"
	"holdfast.internal/sqs"
)

// ImportVersion is the state version that introduced sqs.ImportRedrivePolicy.
const ImportVersion = 5

// errPanicked is the error returned when an SQS command or one of the machine's own commands panics.
var errPanicked = sqs.Error{Code: sqs.InternalFailure, Reason: sqs.ReasonPanicked}

// SQS is the built-in queue service, for NewRegistry.
var SQS = &fsm.Service{
	Name: "sqs",
	Commands: []fsm.Kind{
		fsm.KindOf(1, "SendMessageBatch", sendMessageBatchFields),
		fsm.KindOf(2, "ReceiveMessage", receiveMessageFields),
		fsm.KindOf(3, "DeleteMessageBatch", deleteMessageBatchFields),
		fsm.KindOf(4, "ChangeMessageVisibilityBatch", changeMessageVisibilityBatchFields),
		fsm.KindOf(6, "GetQueueUrl", getQueueURLFields),
		fsm.KindOf(7, "GetQueueAttributes", getQueueAttributesFields),
		fsm.KindOf(8, "SetQueueAttributes", setQueueAttributesFields),
		fsm.KindOf(9, "CreateQueue", createQueueFields),
		fsm.KindOf(10, "DeleteQueue", deleteQueueFields),
		fsm.KindOf(11, "PurgeQueue", purgeQueueFields),
		fsm.KindOf(12, "ListQueues", listQueuesFields),
		fsm.KindOf(13, "ListDeadLetterSourceQueues", listDeadLetterSourceQueuesFields),
		fsm.KindOf(14, "ListQueueTags", listQueueTagsFields),
		fsm.KindOf(15, "TagQueue", tagQueueFields),
		fsm.KindOf(16, "UntagQueue", untagQueueFields),
		fsm.KindOf(17, "StartMessageMoveTask", startMessageMoveTaskFields),
		fsm.KindOf(18, "CancelMessageMoveTask", cancelMessageMoveTaskFields),
		fsm.KindOf(19, "ListMessageMoveTasks", listMessageMoveTasksFields),
		fsm.KindOf(20, "ReplacePolicy", replacePolicyFields),
		fsm.KindOf(21, "RedriveMessage", redriveMessageFields),
		fsm.KindOf(23, "MarkMessageDamaged", markMessageDamagedFields),
		fsm.KindOf(24, "DiscardMessage", discardMessageFields).Since(2),
		fsm.KindOf(29, "ImportRedrivePolicy", importRedrivePolicyFields).Since(ImportVersion),
		fsm.KindOf(131, "StartCarefulMoveTask", startCarefulMoveTaskFields).Since(4),
		fsm.KindOf(132, "ControlMessages", controlMessagesFields).Since(sqs.ControlsVersion),
		fsm.KindOf(133, "ParkGroup", parkGroupFields).Since(sqs.ControlsVersion),
		fsm.KindOf(134, "UnparkGroup", unparkGroupFields).Since(sqs.ControlsVersion),
		fsm.KindOf(135, "UnparkGroups", unparkGroupsFields).Since(sqs.ControlsVersion),
		fsm.KindOf(138, "SendAttempt", sendAttemptFields).Since(4),
		fsm.KindOf(139, "ReleaseMessages", releaseMessagesFields).Since(sqs.ReleaseVersion),
	},
	Results: []fsm.Kind{
		fsm.KindOf(1, "SendMessageBatchResult", sendMessageBatchResultFields),
		fsm.KindOf(2, "ReceiveMessageResult", receiveMessageResultFields),
		fsm.KindOf(3, "BatchResult", batchResultFields),
		fsm.KindOf(4, "Done", doneFields),
		fsm.KindOf(5, "GetQueueAttributesResult", getQueueAttributesResultFields),
		fsm.KindOf(6, "ListQueuesResult", listQueuesResultFields),
		fsm.KindOf(7, "ListDeadLetterSourceQueuesResult", listDeadLetterSourceQueuesResultFields),
		fsm.KindOf(8, "ListQueueTagsResult", listQueueTagsResultFields),
		fsm.KindOf(9, "CancelMessageMoveTaskResult", cancelMessageMoveTaskResultFields),
		fsm.KindOf(10, "ListMessageMoveTasksResult", listMessageMoveTasksResultFields),
		fsm.KindOf(11, "ReplacePolicyResult", replacePolicyResultFields),
		fsm.KindOf(12, "RedriveMessageResult", redriveMessageResultFields),
		fsm.KindOf(13, "UnparkGroupsResult", unparkGroupsResultFields),
	},
	Errors:        []fsm.Kind{fsm.ErrorKindOf(255, "QueueError", errorFields)},
	ResourceTypes: map[fsm.ResourceType]uint32{fsm.Queue: 1},
	PanicError:    &errPanicked,
	Describe:      describeQueueCommand,
	New:           func() fsm.State { return queueState{sqs.New()} },
	Restore: func(section []byte, version uint32) (fsm.State, error) {
		s, err := sqs.Thaw(section, version)
		return queueState{s}, err
	},
}

func describeQueueCommand(c any) fsm.CommandInfo {
	info := fsm.CommandInfo{Resource: queueID(c.(sqs.Command).Target())}
	switch c := c.(type) {
	case sqs.SendMessageBatch:
		info.Grows, info.Bodies = true, len(c.Entries)
	case sqs.SendAttempt:
		info.Grows, info.Bodies = true, len(c.Batch.Entries)
	case sqs.TagQueue:
		info.Grows, info.Defines = true, c.Queue.Account
	case sqs.SetQueueAttributes, sqs.ReplacePolicy:
		if newPolicy(c) != "" {
			info.Defines = info.Resource.Account
		}
	case sqs.CreateQueue:
		info.Creates = true
	case sqs.Read:
		info.Read = true
	}
	return info
}

func queueID(k sqs.QueueKey) fsm.ResourceID {
	return fsm.ResourceID{Type: fsm.Queue, Account: k.Account, Name: k.Name}
}

// queueState adapts sqs.State to fsm.State.
type queueState struct{ *sqs.State }

func (s queueState) Apply(e fsm.Entry, command any, _ [][]byte) (any, error) {
	m, c := machineOf(e), command.(sqs.Command)
	switch command.(type) {
	case sqs.DeleteQueue, sqs.CreateQueue, sqs.SetQueueAttributes, sqs.ReplacePolicy, sqs.TagQueue, sqs.UntagQueue:
		e.Invalidate(queueID(c.Target()))
	}
	result, events, err := s.State.Apply(m.momentFor(c), c)
	m.addEvents(e.Index(), events)
	return resultOrError(result, err)
}

// afterApply stores the bodies of a send, and pins those of a receive.
func (queueState) afterApply(m *Machine, o *Outcome, c Command, bodies [][]byte) {
	m.followPolicy(o.Index, c.(sqs.Command))
	switch result := o.Result.(type) {
	case sqs.SendMessageBatchResult:
		for i := range result.Entries {
			if number := result.Entries[i].Body; number != 0 {
				m.store(number, bodies[i])
			}
		}
	case sqs.ReceiveMessageResult:
		o.Bodies = m.pin(result.Messages)
	}
}

func (s queueState) Read(now sqs.Time, c any) (any, error) {
	if q, ok := c.(sqs.Read); ok {
		return resultOrError(s.State.Read(now, q))
	}
	if result, err, missing := s.Missing(c.(sqs.Command)); missing {
		return resultOrError(result, err)
	}
	return nil, ErrNeedsLog
}

func (s queueState) Tick(e fsm.Entry) {
	m := machineOf(e)
	m.addEvents(e.Index(), s.State.Tick(m.moment()))
}

func (s queueState) Recover(e fsm.Entry, c any, bodies [][]byte) fsm.ResourceID {
	for _, body := range bodies { // a send that panicked may already have assigned these body numbers
		e.Store(body)
	}
	queue, _ := s.Working()
	if c != nil {
		queue = c.(sqs.Command).Target()
	}
	return s.damage(queue)
}

func (s queueState) damage(queue sqs.QueueKey) fsm.ResourceID {
	s.Damage(queue)
	return queueID(queue)
}

func (s queueState) Resource(scope arns.Scope, id fsm.ResourceID) fsm.Resource {
	k := sqs.QueueKey{Account: id.Account, Name: id.Name}
	text, exists := s.Policy(k)
	return fsm.Resource{
		Exists: exists, ARN: scope.Queue(k), Tags: policy.Tags(s.Tags(k)),
		Policy: text, LegacyPolicy: s.HasLegacyPolicy(k), PolicyPredatesDeny: s.PolicyPredatesDeny(k),
	}
}

func (s queueState) Snapshot() fsm.Snapshot { return s.Freeze() }
