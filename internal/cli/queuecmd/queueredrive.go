package queuecmd

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/httpapi/words"
	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/sqs"
)

// taskPoll is the interval for polling the status of a move task. Each poll costs a Raft log entry.
const taskPoll = 200 * time.Millisecond

type queueRedrive struct {
	oneQueue
	To           string  `placeholder:"QUEUE" help:"Name or ARN of the destination queue (default: each message's source queue)."`
	Rate         *int    `placeholder:"N" help:"Messages per second, 1 to 500 (default: unlimited)."`
	Limit        *uint64 `xor:"messages" env:"HOLDFAST_REDRIVE_LIMIT" placeholder:"N" help:"Maximum number of messages to move (default: all)."`
	MessageID    string  `name:"message-id" xor:"messages" placeholder:"ID" help:"Move only this message."`
	StopOnReturn *uint64 `placeholder:"N" help:"Stop when N moved messages have been dead-lettered again. Use it with a low --rate."`
	Cancel       bool    `help:"Cancel the running redrive. Messages that were already moved are not moved back."`
}

// Validate checks the flags. Kong calls it after parsing. A zero --rate or --limit is rejected, because the node would
// interpret it as unlimited.
func (c *queueRedrive) Validate() error {
	switch _, ok := admin.ParseMessageID(c.MessageID); {
	case c.Cancel && (c.To != "" || c.Rate != nil || c.Limit != nil || c.StopOnReturn != nil || c.MessageID != ""):
		return errors.New("--cancel cannot be combined with flags that start a redrive")
	case c.Rate != nil && (*c.Rate < 1 || *c.Rate > sqs.MaxMoveRate):
		return fmt.Errorf("--rate %d: expected 1 to %d", *c.Rate, sqs.MaxMoveRate)
	case c.Limit != nil && *c.Limit == 0:
		return errors.New("--limit 0: expected 1 or more")
	case c.StopOnReturn != nil && *c.StopOnReturn == 0:
		return errors.New("--stop-on-return 0: expected 1 or more")
	case c.MessageID == "":
		return nil
	case !ok:
		return fmt.Errorf("--message-id %q: expected a MessageId such as 5fea7756-0ea4-451a-a703-a558b933e274", c.MessageID)
	case c.Rate != nil:
		return errors.New("--rate cannot be combined with --message-id")
	case c.StopOnReturn != nil:
		return errors.New("--stop-on-return cannot be combined with --message-id")
	}
	return nil
}

// Run starts a redrive and waits for it. It succeeds only if the move task completes without skipping messages.
func (c *queueRedrive) Run(out *cmdutil.Console) error {
	queue, err := c.url(out, adminclient.StaleFlag{})
	if err != nil {
		return err
	}
	target := queue + "/redrive"
	if c.Cancel {
		return c.cancel(out, queue)
	}
	wanted := admin.Redrive{To: c.To, MessageID: c.MessageID}
	if sqs.ValidQueueName(c.To) {
		clients, err := c.clients(out)
		if err != nil {
			return err
		}
		wanted.To = clients.QueueARN(c.To)
	}
	if c.Rate != nil {
		wanted.Rate = *c.Rate
	}
	if c.Limit != nil {
		wanted.Limit = *c.Limit
	}
	if c.StopOnReturn != nil {
		wanted.StopOnReturn = *c.StopOnReturn
	}
	body, err := json.Marshal(wanted)
	if err != nil {
		return fmt.Errorf("encode request: %w", err)
	}
	var done admin.Redriven
	if err := adminclient.Call(out.Ctx, http.MethodPost, target, bytes.NewReader(body), adminclient.QueueTimeout, &done); err != nil {
		return c.explainRejection(out, queue, err)
	}
	if done.TaskID == "" {
		return c.writeMessage(out.Stdout, &done)
	}
	task, err := c.follow(out, target, done.TaskID)
	if err != nil && out.Ctx.Err() != nil {
		return fmt.Errorf("interrupted, but the redrive continues: GET %s shows its progress, and queue redrive --cancel stops it", target)
	}
	if err != nil {
		return fmt.Errorf("queue %s: the redrive may still be running (GET %s shows its progress): %w", c.Name, target, err)
	}
	return c.writeTask(out, queue, task)
}

// explainRejection rewords the errors typical of a subscription's dead-letter queue, and suggests topic redrive.
func (c *queueRedrive) explainRejection(out *cmdutil.Console, queue string, err error) error {
	switch err.Error() {
	case words.SQS(sqs.Invalid(sqs.ReasonNotADeadLetterQueue)):
		return fmt.Errorf("queue %s is not the dead-letter queue of another queue%s", c.Name, topicRedriveHint(out, c.Admin, queue))
	case words.SQS(sqs.Invalid(sqs.ReasonNoOrigin)):
		return fmt.Errorf("queue %s: the message has no source queue; choose a destination with --to%s", c.Name, topicRedriveHint(out, c.Admin, queue))
	}
	return fmt.Errorf("queue %s: %w", c.Name, err)
}

// cancel cancels the running move task and waits until it has stopped.
func (c *queueRedrive) cancel(out *cmdutil.Console, queue string) error {
	target := queue + "/redrive"
	var task admin.MoveTask
	if err := adminclient.Call(out.Ctx, http.MethodDelete, target, nil, adminclient.QueueTimeout, &task); err != nil {
		return fmt.Errorf("queue %s: %w", c.Name, err)
	}
	ended, err := c.follow(out, target, task.TaskID)
	if err != nil {
		return fmt.Errorf("queue %s: the cancellation was accepted but could not be confirmed (GET %s shows the status): %w", c.Name, target, err)
	}
	if c.JSON {
		return cmdutil.WriteJSON(out.Stdout, ended)
	}
	_, err = fmt.Fprintf(out.Stdout, "%s after %s%s\n", ended.Status, moveTaskText(ended), remainingAfterTask(out, queue, ended))
	return err
}

func (c *queueRedrive) writeMessage(w io.Writer, moved *admin.Redriven) error {
	if c.JSON {
		return cmdutil.WriteJSON(w, moved)
	}
	_, err := fmt.Fprintf(w, "%s moved to %s with the new MessageId %s\n", c.MessageID, moved.To, moved.MessageID)
	return err
}

// follow polls the move task until it ends, and prints progress to stderr.
func (c *queueRedrive) follow(out *cmdutil.Console, target, id string) (*admin.MoveTask, error) {
	told := time.Now()
	for {
		task, err := readTask(out.Ctx, target, id)
		if err != nil || !task.Active() {
			return task, err
		}
		if time.Since(told) >= cmdutil.ProgressEvery {
			told = time.Now()
			_, _ = fmt.Fprintln(out.Stderr, moveTaskText(task))
		}
		if !ctxtime.Sleep(out.Ctx, taskPoll) {
			return nil, out.Ctx.Err()
		}
	}
}

func readTask(ctx context.Context, target, id string) (*admin.MoveTask, error) {
	var tasks []admin.MoveTask
	if err := adminclient.Call(ctx, http.MethodGet, target, nil, adminclient.QueueTimeout, &tasks); err != nil {
		return nil, err
	}
	for i := range tasks {
		if tasks[i].TaskID == id {
			return &tasks[i], nil
		}
	}
	return nil, errors.New("the redrive is no longer listed: the queue was deleted, or ten newer redrives were started")
}

func (c *queueRedrive) writeTask(out *cmdutil.Console, queue string, task *admin.MoveTask) error {
	var err error
	if c.JSON {
		err = cmdutil.WriteJSON(out.Stdout, task)
	} else {
		_, err = fmt.Fprintln(out.Stdout, moveTaskText(task)+remainingAfterTask(out, queue, task))
	}
	switch {
	case err != nil || task.Status == "completed":
		return err
	case task.FailureReason == string(sqs.CouldNotDetermineMessageSource):
		return fmt.Errorf("the redrive failed: %s%s", failureText(task.FailureReason), topicRedriveHint(out, c.Admin, queue))
	case task.FailureReason != "":
		return fmt.Errorf("the redrive failed: %s", failureText(task.FailureReason))
	}
	return fmt.Errorf("the redrive was %s", task.Status)
}

// moveTaskText formats the progress of a move task.
func moveTaskText(task *admin.MoveTask) string {
	text := fmt.Sprintf("%d of %d moved", task.Moved, task.ToMove)
	if task.Skipped > 0 {
		text += fmt.Sprintf(", %d skipped (no source queue)", task.Skipped)
	}
	if task.Busy > 0 {
		text += fmt.Sprintf(", %d skipped (in flight, or blocked in a FIFO group)", task.Busy)
	}
	if task.Returned > 0 {
		text += fmt.Sprintf(", %d dead-lettered again", task.Returned)
	}
	return text
}

// failureText turns a FailureReason code of ListMessageMoveTasks into an explanation for the user.
func failureText(code string) string {
	switch sqs.Code(code) {
	case sqs.CouldNotDetermineMessageSource:
		return "some messages have no source queue; choose a destination with --to"
	case sqs.QueueDoesNotExist:
		return "a message's destination queue does not exist; create the queue, or choose another with --to"
	case sqs.MessagesCameBack:
		return "moved messages were dead-lettered again (--stop-on-return); fix the consumer first"
	case sqs.MoveTaskTimedOut:
		return "the time limit of 36 hours was exceeded; run the command again"
	}
	return code
}
