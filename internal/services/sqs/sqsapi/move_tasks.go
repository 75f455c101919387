package sqsapi

import (
	"encoding/base64"
	"encoding/json"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/sqs"
)

var moveTasks = wire.List{JSON: "Results", Query: "ListMessageMoveTasksResultEntry"}

func startMessageMoveTask(r *request) error {
	source, _ := r.In.Text("SourceArn")
	destination, directed := r.In.Text("DestinationArn")
	rate, limited := r.In.Int("MaxNumberOfMessagesPerSecond")
	if err := r.In.Err(); err != nil {
		return awsapi.Malformed(err)
	}
	c := sqs.StartMessageMoveTask{Task: r.Config.NewID()}
	var invalid *sqs.Error
	if c.Source, invalid = taskQueue(r, "SourceArn", source); invalid != nil {
		return invalid
	}
	if directed {
		key, invalid := taskQueue(r, "DestinationArn", destination)
		if invalid != nil {
			return invalid
		}
		c.Destination = &key
	}
	if limited {
		if rate < 1 || rate > sqs.MaxMoveRate {
			return sqs.Invalid(sqs.ReasonMoveRateRange)
		}
		c.MaxPerSecond = int(rate)
	}
	if _, err := doTask[any](r, c.Source, c); err != nil {
		return err
	}
	r.Out.Text("TaskHandle", taskHandle(c.Task, source))
	return nil
}

func cancelMessageMoveTask(r *request) error {
	handle, _ := r.In.Text("TaskHandle")
	if err := r.In.Err(); err != nil {
		return awsapi.Malformed(err)
	}
	if handle == "" {
		return sqs.Refuse(sqs.MissingParameter, sqs.ReasonNoTaskHandle)
	}
	task, source, ok := parseTaskHandle(handle)
	if !ok {
		return sqs.Invalid(sqs.ReasonBadTaskHandle)
	}
	c := sqs.CancelMessageMoveTask{Source: ownQueue(r, source), Task: task}
	done, err := doTask[sqs.CancelMessageMoveTaskResult](r, c.Source, c)
	if err != nil {
		return err
	}
	r.Out.Int("ApproximateNumberOfMessagesMoved", int64(done.Moved))
	return nil
}

func listMessageMoveTasks(r *request) error {
	source, _ := r.In.Text("SourceArn")
	most, limited := r.In.Int("MaxResults")
	if err := r.In.Err(); err != nil {
		return awsapi.Malformed(err)
	}
	key, invalid := taskQueue(r, "SourceArn", source)
	if invalid != nil {
		return invalid
	}
	c := sqs.ListMessageMoveTasks{Source: key, Limit: 1}
	if limited {
		if most < 1 || most > sqs.MaxListedTasks {
			return sqs.Invalid(sqs.ReasonTaskMaxResultsRange)
		}
		c.Limit = int(most)
	}
	done, err := doTask[sqs.ListMessageMoveTasksResult](r, c.Source, c)
	if err != nil {
		return err
	}
	tasks := done.Tasks
	if len(tasks) == 0 {
		return nil
	}
	r.Out.OpenList(moveTasks)
	for i := range tasks {
		writeTask(r, &tasks[i], source)
	}
	r.Out.CloseList(moveTasks)
	return nil
}

// taskStatuses maps move task statuses to their names in the AWS API.
var taskStatuses = map[sqs.MoveTaskStatus]string{
	sqs.TaskRunning:    "RUNNING",
	sqs.TaskCompleted:  "COMPLETED",
	sqs.TaskCancelling: "CANCELLING",
	sqs.TaskCancelled:  "CANCELLED",
	sqs.TaskFailed:     "FAILED",
}

// writeTask writes one move task to the response. TaskHandle is included only while the task can be canceled (AWS
// recordings test_basic_move_task_workflow, test_move_task_cancel).
func writeTask(r *request, t *sqs.MoveTask, source string) {
	r.Out.OpenStruct(moveTasks)
	if t.Status == sqs.TaskRunning {
		r.Out.Text("TaskHandle", taskHandle(t.ID, source))
	}
	r.Out.Text("Status", taskStatuses[t.Status])
	r.Out.Text("SourceArn", source)
	if t.Destination != nil {
		r.Out.Text("DestinationArn", queueARN(r, *t.Destination))
	}
	if t.MaxPerSecond != 0 {
		r.Out.Int("MaxNumberOfMessagesPerSecond", int64(t.MaxPerSecond))
	}
	r.Out.Int("ApproximateNumberOfMessagesMoved", int64(t.Moved))
	r.Out.Int("ApproximateNumberOfMessagesToMove", int64(t.ToMove))
	if t.Status == sqs.TaskFailed {
		r.Out.Text("FailureReason", failureReason(t.FailureReason))
	}
	r.Out.Int("StartedTimestamp", int64(t.StartedAt))
	r.Out.CloseStruct(moveTasks)
}

// failureReason returns a failed task's FailureReason, which is the API error code of the step that failed (AWS
// recording test_move_task_delete_destination_queue_while_running).
func failureReason(code sqs.Code) string {
	if shape, ok := errorShapes[code]; ok {
		return shape.Code
	}
	return string(code)
}

// taskQueue parses a move task's source or destination ARN. The key is zero if the caller cannot own that queue.
func taskQueue(r *request, parameter, text string) (sqs.QueueKey, *sqs.Error) {
	if text == "" && parameter == "SourceArn" {
		return sqs.QueueKey{}, sqs.MissingParameterError(parameter)
	}
	if a, ok := parseARN(text); !ok || a.Service != "sqs" {
		return sqs.QueueKey{}, sqs.Invalid(sqs.ReasonBadTaskARN, parameter)
	}
	return ownQueue(r, text), nil
}

// ownQueue returns the queue that an ARN names, or the zero key if it is not in the caller's account and region.
func ownQueue(r *request, text string) sqs.QueueKey { return own(r, queueOf(r, text)) }

// queueOf parses a queue ARN. It returns the zero key if the ARN is invalid or in another region.
func queueOf(r *request, text string) sqs.QueueKey {
	a, ok := parseARN(text)
	key := sqs.QueueKey{Account: a.Account, Name: a.Resource}
	if !ok || a.Service != "sqs" || !r.IsOwnRegion(a.Region) || !arns.IsAccountID(key.Account) || !sqs.ValidQueueName(key.Name) {
		return sqs.QueueKey{}
	}
	return key
}

// doTask executes a move task command. If source is the zero key, it fails without executing the command.
func doTask[R any](r *request, source sqs.QueueKey, c sqs.Command) (result R, err error) {
	if source.Name == "" {
		return result, sqs.NoTaskSource()
	}
	return awsapi.Do[R](r, c)
}

// taskHandle returns a move task's TaskHandle, which is base64-encoded JSON as in AWS (AWS recording
// test_cancel_with_invalid_task_id_in_task_handle).
func taskHandle(task sqs.TaskID, source string) string {
	text := append([]byte(nil), `{"taskId":"`...)
	text = wire.AppendUUID(text, task)
	text = append(text, `","sourceArn":`...)
	quoted, _ := json.Marshal(source) // marshaling a string cannot fail
	return base64.StdEncoding.EncodeToString(append(append(text, quoted...), '}'))
}

// parseTaskHandle decodes a TaskHandle. A taskId that is not a UUID yields the zero ID, which matches no task.
func parseTaskHandle(handle string) (task sqs.TaskID, source string, ok bool) {
	if len(handle) > maxDocumentSize {
		return task, "", false
	}
	text, err := base64.StdEncoding.DecodeString(handle)
	if err != nil {
		return task, "", false
	}
	d, ok := parseDocument(string(text))
	if !ok {
		return task, "", false
	}
	id, hasID := d.text("taskId")
	source, hasSource := d.text("sourceArn")
	if parsed, ok := wire.ParseUUID(id); ok {
		task = parsed
	}
	return task, source, hasID && hasSource
}
