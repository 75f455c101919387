package queuecmd

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/trouble"
)

// The functions in this file add hints to the output of a redrive. A hint is omitted if the user lacks permission to
// read the data for it. Parameters named queue hold the queue's admin port URL.

// maxRedriveHints is the maximum number of commands suggested in one error message.
const maxRedriveHints = 10

// topicRedriveHint suggests a topic redrive command for each subscription that uses queue as its dead-letter queue. If
// there is none, the queue may hold the dead letters of targets.
func topicRedriveHint(out *cmdutil.Console, address, queue string) string {
	var found admin.QueueTopics
	_ = adminclient.Call(out.Ctx, http.MethodGet, queue+"/topics", nil, adminclient.ReadTimeout, &found)
	var commands []string
	for _, arn := range found.DeadLetterSubscriptions {
		commands = append(commands, trouble.CommandLine("holdfast", "topic", "redrive", arn, "--admin", adminclient.WithoutUser(adminclient.CurrentAdmin(out.Ctx, address))))
	}
	if more := len(commands) - maxRedriveHints; more > 0 {
		commands = append(commands[:maxRedriveHints], fmt.Sprintf("# and %d more subscriptions", more))
	}
	if len(commands) == 0 {
		return "\nFor the dead letters of a rule or schedule, use holdfast bus redrive or holdfast schedule redrive."
	}
	return "\nTopic subscriptions use this dead-letter queue. To redeliver their messages, run:\n  " + strings.Join(commands, "\n  ")
}

func topicURL(address, account, name string) string {
	return adminclient.URL(address) + "/topics/" + url.PathEscape(account) + "/" + url.PathEscape(name)
}

// remainingAfterTask waits until the queried node has applied the end of task, then returns remainingText. The task
// status comes from the leader, but message counts come from the queried node, which may lag behind.
func remainingAfterTask(out *cmdutil.Console, queue string, task *admin.MoveTask) string {
	for deadline := time.Now().Add(adminclient.ReadTimeout); time.Now().Before(deadline); time.Sleep(taskPoll) {
		var tasks []admin.MoveTask
		if adminclient.Call(out.Ctx, http.MethodGet, queue+"/tasks", nil, adminclient.ReadTimeout, &tasks) != nil {
			break
		}
		if slices.ContainsFunc(tasks, func(t admin.MoveTask) bool { return t.TaskID == task.TaskID && !t.Active() }) {
			return remainingText(out, queue)
		}
	}
	return ""
}

// remainingForSubscription returns remainingText for a subscription's dead-letter queue.
func remainingForSubscription(out *cmdutil.Console, address, subscription string) string {
	arn, _ := arns.Parse(subscription)
	topic, _, _ := strings.Cut(arn.Resource, ":")
	subscriptions, _ := readSubscriptions(out, topicURL(address, arn.Account, topic), adminclient.StaleFlag{})
	for _, s := range subscriptions {
		if queue, ok := arns.Parse(s.DeadLetterQueue); ok && s.ARN == subscription {
			return remainingText(out, adminclient.QueueURL(address, queue.Account, queue.Resource))
		}
	}
	return ""
}

// remainingText returns a line with the number of messages left in a queue, or "" if it is empty.
func remainingText(out *cmdutil.Console, queue string) string {
	var q admin.Queue
	_ = adminclient.Call(out.Ctx, http.MethodGet, queue, nil, adminclient.ReadTimeout, &q)
	switch n := q.Visible + q.InFlight + q.Delayed; n {
	case 0:
		return ""
	case 1:
		return "\n1 message remains in queue " + q.Name
	default:
		return fmt.Sprintf("\n%d messages remain in queue %s", n, q.Name)
	}
}
