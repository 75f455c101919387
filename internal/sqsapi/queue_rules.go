package httpapi

import (
	"cmp"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/arns"
	"holdfast.internal/policy"
	"holdfast.internal/sqs"
)

var sqsRules = map[string]rule{
	"AddPermission":                onQueue,
	"CancelMessageMoveTask":        onTaskHandle,
	"ChangeMessageVisibility":      onQueue,
	"ChangeMessageVisibilityBatch": onQueue,
	"CreateQueue":                  onNewQueue,
	"DeleteMessage":                onQueue,
	"DeleteMessageBatch":           onQueue,
	"DeleteQueue":                  onQueue,
	"GetQueueAttributes":           onQueue,
	"GetQueueUrl":                  onQueueName,
	"ListDeadLetterSourceQueues":   onQueue,
	"ListMessageMoveTasks":         onTaskSource,
	"ListQueueTags":                onQueue,
	"ListQueues":                   onAccount,
	"PurgeQueue":                   onQueue,
	"ReceiveMessage":               onQueue,
	"RemovePermission":             onQueue,
	"SendMessage":                  onQueue,
	"SendMessageBatch":             onSendBatch,
	"SetQueueAttributes":           onQueue,
	"StartMessageMoveTask":         onNewTask,
	"TagQueue":                     onQueueTags,
	"UntagQueue":                   onQueueTagKeys,
}

// useQueue authorizes the queue that a request is about; the zero key if it names none.
func (r *request) useQueue(action string, queue sqs.QueueKey) error {
	if queue.Name == "" {
		return onNothing(r, action)
	}
	r.decision.queue = queue
	return r.authorizeQueue(action, queue)
}

func onQueue(r *request, action string) error { return r.useQueue(action, r.namedQueue()) }

func onQueueName(r *request, action string) error {
	name, _ := r.in.Text("QueueName")
	owner, given := r.in.Text("QueueOwnerAWSAccountId")
	if !given {
		owner = r.caller.account
	}
	if !arns.IsAccountID(owner) || !sqs.ValidQueueName(name) {
		return onNothing(r, action)
	}
	return r.useQueue(action, sqs.QueueKey{Account: owner, Name: name})
}

func onNewQueue(r *request, action string) error {
	name, _ := r.in.Text("QueueName")
	if !sqs.ValidQueueName(name) {
		return onNothing(r, action)
	}
	tags, _ := r.in.TextMap(createTagsMap)
	queue := sqs.QueueKey{Account: r.caller.account, Name: name}
	if err := r.noteQueueTags(action, queue, tags); err != nil {
		return err
	}
	if err := r.useQueue(action, queue); err != nil || len(tags) == 0 {
		return err
	}
	return r.authorizeQueue("sqs:TagQueue", queue)
}

func onQueueTags(r *request, action string) error {
	tags, _ := r.in.TextMap(tagsMap)
	if err := r.noteQueueTags(action, r.namedQueue(), tags); err != nil {
		return err
	}
	return onQueue(r, action)
}

// noteQueueTags rejects invalid tags before any policy sees them.
func (r *request) noteQueueTags(action string, queue sqs.QueueKey, tags []wire.Pair) error {
	if invalid := sqs.ValidateTags(queue.Name, asTags(tags)); invalid != nil {
		return cmp.Or(onNothing(r, action), error(invalid))
	}
	r.noteTags(policy.Tags(tags))
	return nil
}

func onQueueTagKeys(r *request, action string) error {
	r.decision.tagKeys, _ = r.in.Texts(tagKeys)
	return onQueue(r, action)
}

func onTaskSource(r *request, action string) error {
	source, _ := r.in.Text("SourceArn")
	return r.useQueue(action, r.queueOf(source))
}

func onTaskHandle(r *request, action string) error {
	handle, _ := r.in.Text("TaskHandle")
	_, source, _ := parseTaskHandle(handle)
	return r.useQueue(action, r.queueOf(source))
}

// onNewTask asks for all that the caller would need to move the messages itself.
func onNewTask(r *request, action string) error {
	for _, needed := range []string{action, "sqs:ReceiveMessage", "sqs:DeleteMessage", "sqs:GetQueueAttributes"} {
		if err := onTaskSource(r, needed); err != nil || !r.decision.allowed {
			return err
		}
	}
	destinations, err := r.taskDestinations()
	if err != nil {
		return err
	}
	for _, queue := range destinations {
		if err := r.authorizeQueue("sqs:SendMessage", queue); err != nil {
			return err
		}
	}
	return nil
}

func (r *request) taskDestinations() ([]sqs.QueueKey, error) {
	if text, directed := r.in.Text("DestinationArn"); directed {
		if queue := r.queueOf(text); queue.Name != "" {
			return []sqs.QueueKey{queue}, nil
		}
		return nil, nil // no task will start
	}
	if err := r.server.broker.Sync(r.server.context); err != nil { // no premise covers the origins
		return nil, err
	}
	return r.server.broker.Origins(r.decision.queue), nil
}
