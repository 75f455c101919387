// Package sqsapi serves the SQS API over the JSON and Query protocols. It handles queue URLs, stateless validation, and
// the JSON documents in queue attributes.
//
// An action reads all its parameters before it validates any, because AWS reports a value of the wrong type first, then
// a missing queue, then the first validation error.
//
// The package has no test files. The tests of httpapi, internal/services and jepsen/conformance cover it.
package sqsapi

import (
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/sqs"
)

type request = awsapi.Request

// Service returns the SQS API.
func Service() *awsapi.Service {
	return &awsapi.Service{
		Name: "sqs", Actions: actions,
		Version: "2012-11-05", Namespace: "http://queue.amazonaws.com/doc/2012-11-05/", QueryAction: queryAction,
		TargetPrefix: "AmazonSQS.", QueryCompatible: true,
		Conditions: conditions, Code: func(code string) awsapi.Error { return shapeOf(sqs.Code(code)) },
		Message: errorMessage, Deny: deny, AppendError: appendError,
		AuditParameters: auditParameters, AuditResources: auditResources, AuditResults: []string{"QueueUrl", "TaskHandle"},
	}
}

var actions = awsapi.Actions("sqs", []awsapi.Action{
	{Name: "AddPermission", Run: addPermission, Rule: onQueue},
	{Name: "CancelMessageMoveTask", Run: cancelMessageMoveTask, Rule: onTaskHandle, Output: true},
	{Name: "ChangeMessageVisibility", Run: changeMessageVisibility, Rule: onQueue, Data: true},
	{Name: "ChangeMessageVisibilityBatch", Run: changeMessageVisibilityBatch, Rule: onQueue, Output: true, Data: true},
	{Name: "CreateQueue", Run: createQueue, Rule: onNewQueue, Output: true},
	{Name: "DeleteMessage", Run: deleteMessage, Rule: onQueue, Data: true},
	{Name: "DeleteMessageBatch", Run: deleteMessageBatch, Rule: onQueue, Output: true, Data: true},
	{Name: "DeleteQueue", Run: deleteQueue, Rule: onQueue},
	{Name: "GetQueueAttributes", Run: getQueueAttributes, Rule: onQueue, Output: true},
	{Name: "GetQueueUrl", Run: getQueueURL, Rule: onQueueName, Output: true},
	{Name: "ListDeadLetterSourceQueues", Run: listDeadLetterSourceQueues, Rule: onQueue, Output: true},
	{Name: "ListMessageMoveTasks", Run: listMessageMoveTasks, Rule: onTaskSource, Output: true},
	{Name: "ListQueueTags", Run: listQueueTags, Rule: onQueue, Output: true},
	{Name: "ListQueues", Run: listQueues, Rule: awsapi.OnAccount, Output: true},
	{Name: "PurgeQueue", Run: purgeQueue, Rule: onQueue},
	{Name: "ReceiveMessage", Run: receiveMessage, Rule: onQueue, Output: true, Data: true},
	{Name: "RemovePermission", Run: removePermission, Rule: onQueue},
	{Name: "SendMessage", Run: sendMessage, Rule: onQueue, Output: true, Data: true},
	{Name: "SendMessageBatch", Run: sendMessageBatch, Rule: onSendBatch, Output: true, Data: true},
	{Name: "SetQueueAttributes", Run: setQueueAttributes, Rule: onQueue},
	{Name: "StartMessageMoveTask", Run: startMessageMoveTask, Rule: onNewTask, Output: true},
	{Name: "TagQueue", Run: tagQueue, Rule: onQueueTags},
	{Name: "UntagQueue", Run: untagQueue, Rule: onQueueTagKeys},
})

// queryAction returns a Query request's action. CreateQueue and ListQueues are rejected when sent to a queue URL.
func queryAction(r *request) (*awsapi.Action, error) {
	name, ok := r.In.Text("Action")
	if !ok {
		return nil, &errNoAction
	}
	a := actions[name]
	if a == nil || (name == "CreateQueue" || name == "ListQueues") && AtQueueURL(r) {
		return nil, awsapi.UnknownOperation.With("The action " + name + " is not valid for this endpoint.")
	}
	return a, nil
}
