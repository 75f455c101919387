package sqsapi

import (
	"cmp"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// useQueue authorizes an action on a queue. queue is the zero key if the request names no valid queue.
func useQueue(r *request, action string, queue sqs.QueueKey) error {
	if queue.Name == "" {
		return awsapi.OnNothing(r, action)
	}
	return authorizeQueue(r, action, queue)
}

func onQueue(r *request, action string) error { return useQueue(r, action, namedQueue(r)) }

func onQueueName(r *request, action string) error {
	name, _ := r.In.Text("QueueName")
	owner, given := r.In.Text("QueueOwnerAWSAccountId")
	if !given {
		owner = r.Caller.Account
	}
	if !arns.IsAccountID(owner) || !sqs.ValidQueueName(name) {
		return awsapi.OnNothing(r, action)
	}
	return useQueue(r, action, sqs.QueueKey{Account: owner, Name: name})
}

func onNewQueue(r *request, action string) error {
	name, _ := r.In.Text("QueueName")
	if !sqs.ValidQueueName(name) {
		return awsapi.OnNothing(r, action)
	}
	tags, _ := r.In.TextMap(createTagsMap)
	queue := sqs.QueueKey{Account: r.Caller.Account, Name: name}
	if err := noteQueueTags(r, action, queue, tags); err != nil {
		return err
	}
	if err := useQueue(r, action, queue); err != nil || len(tags) == 0 {
		return err
	}
	return authorizeQueue(r, "sqs:TagQueue", queue)
}

func onQueueTags(r *request, action string) error {
	tags, _ := r.In.TextMap(tagsMap)
	if err := noteQueueTags(r, action, namedQueue(r), tags); err != nil {
		return err
	}
	return onQueue(r, action)
}

// noteQueueTags validates a request's tags, and then makes them available to policy conditions.
func noteQueueTags(r *request, action string, queue sqs.QueueKey, tags []wire.Pair) error {
	if invalid := sqs.ValidateTags(queue.Name, asTags(tags)); invalid != nil {
		return cmp.Or(awsapi.OnNothing(r, action), error(invalid))
	}
	r.NoteTags(policy.Tags(tags))
	return nil
}

func onQueueTagKeys(r *request, action string) error {
	keys, _ := r.In.Texts(tagKeys)
	r.NoteTagKeys(keys)
	return onQueue(r, action)
}

func onTaskSource(r *request, action string) error {
	source, _ := r.In.Text("SourceArn")
	return useQueue(r, action, queueOf(r, source))
}

func onTaskHandle(r *request, action string) error {
	handle, _ := r.In.Text("TaskHandle")
	_, source, _ := parseTaskHandle(handle)
	return useQueue(r, action, queueOf(r, source))
}

// onNewTask authorizes StartMessageMoveTask. The caller needs every permission required to move the messages by hand.
func onNewTask(r *request, action string) error {
	for _, needed := range []string{action, "sqs:ReceiveMessage", "sqs:DeleteMessage", "sqs:GetQueueAttributes"} {
		if err := onTaskSource(r, needed); err != nil || !r.Allowed() {
			return err
		}
	}
	destinations, err := taskDestinations(r)
	if err != nil {
		return err
	}
	for _, queue := range destinations {
		if err := authorizeQueue(r, "sqs:SendMessage", queue); err != nil {
			return err
		}
	}
	return nil
}

func taskDestinations(r *request) ([]sqs.QueueKey, error) {
	if text, directed := r.In.Text("DestinationArn"); directed {
		if queue := queueOf(r, text); queue.Name != "" {
			return []sqs.QueueKey{queue}, nil
		}
		return nil, nil // the ARN is invalid, so no task will start
	}
	if err := r.State.Sync(r.Context()); err != nil { // the command's preconditions do not detect a stale result of Origins
		return nil, err
	}
	return r.State.Origins(requestQueue(r)), nil
}

func authorizeQueue(r *request, action string, queue sqs.QueueKey) error {
	return r.AuthorizeResource(action, raftfsm.QueueResource(queue), false)
}
