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

// The functions in this file add lines to the result of a redrive. A line is left out if the caller
// may not read what it needs. Their queue arguments are admin port URLs.

// maxRedriveHints limits the commands that one error lists.
const maxRedriveHints = 10

// topicRedriveHint lists the commands that redrive the subscriptions whose dead letters go to the queue.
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
		return ""
	}
	return "\nTopic subscriptions use this dead-letter queue. To redeliver their messages, run:\n  " + strings.Join(commands, "\n  ")
}

func topicURL(address, account, name string) string {
	return adminclient.URL(address) + "/topics/" + url.PathEscape(account) + "/" + url.PathEscape(name)
}

// remainingAfterTask is remainingText once the node has applied the end of a task. The leader reports
// the task, but the counts come from the queried node, which may lag behind.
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

// remainingForSubscription is remainingText for a subscription's dead-letter queue.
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

// remainingText says how many messages a queue still holds, if any.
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
