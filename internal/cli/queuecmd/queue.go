package queuecmd

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/httpapi/awsclient"
	"holdfast.internal/sqs"
)

// QueueCommand is the command holdfast queue.
type QueueCommand struct {
	Create  queueCreate  `cmd:"" help:"Create a queue and print its URL."`
	Set     queueSet     `cmd:"" help:"Change a queue's attributes or dead-letter queue."`
	Send    queueSend    `cmd:"" help:"Send a message and print its MessageId."`
	Receive queueReceive `cmd:"" help:"Receive messages and print their bodies. Deletes them only with --delete."`

	List  queueList  `cmd:"" help:"List queues with their message counts and dead-letter queues."`
	Show  queueShow  `cmd:"" help:"Show a queue's statistics, attributes and tags."`
	Peek  queuePeek  `cmd:"" help:"List messages, oldest first, without receiving them."`
	Find  queueFind  `cmd:"" help:"Search for messages without receiving them."`
	Purge queuePurge `cmd:"" help:"Delete all messages in a queue."`
	Trace queueTrace `cmd:"" help:"Show a message's history and current location."`
	Tail  queueTail  `cmd:"" help:"Print a queue's message events as they happen."`

	Redrive queueRedrive `cmd:"" help:"Move messages from a dead-letter queue to their source queues or to another queue."`

	Pause  queuePause  `cmd:"" help:"Stop delivering a queue's messages to consumers."`
	Resume queueResume `cmd:"" help:"Resume a paused queue."`
	Park   queuePark   `cmd:"" help:"Stop delivering one message group of a FIFO queue."`
	Unpark queueUnpark `cmd:"" help:"Resume delivery of parked message groups."`
	Parked queueParked `cmd:"" help:"List the parked message groups of a FIFO queue, the longest parked first."`
}

// oneQueue is embedded in commands about one queue of a running node.
type oneQueue struct {
	adminclient.OneNode
	cmdutil.JSONFlag
	Account string `placeholder:"ID" help:"Account that owns the queue (default: your user's account, or the cluster's default account)."`
	Name    string `arg:"" complete:"queues" help:"Name of the queue."`
}

// url returns the queue's URL on the admin port.
func (c *oneQueue) url(out *cmdutil.Console, stale adminclient.StaleFlag) (string, error) {
	if err := checkQueueName(c.Name); err != nil {
		return "", err
	}
	account, err := adminclient.AccountOr(out, c.Admin, c.Account, stale)
	if err != nil {
		return "", err
	}
	return adminclient.QueueURL(c.Admin, account, c.Name), nil
}

// post sends request as JSON to path, which is relative to the queue's admin URL.
func (c *oneQueue) post(out *cmdutil.Console, path string, request, response any) error {
	queue, err := c.url(out, adminclient.StaleFlag{})
	if err != nil {
		return err
	}
	return c.postTo(out, queue+path, request, response)
}

func (c *oneQueue) postTo(out *cmdutil.Console, target string, request, response any) error {
	body, err := json.Marshal(request)
	if err != nil {
		return fmt.Errorf("encode request: %w", err)
	}
	if err := adminclient.Call(out.Ctx, http.MethodPost, target, bytes.NewReader(body), adminclient.QueueTimeout, response); err != nil {
		return fmt.Errorf("queue %s: %w", c.Name, err)
	}
	return nil
}

// clients returns the SDK clients for the queue's account.
func (c *oneQueue) clients(out *cmdutil.Console) (*awsclient.Clients, error) {
	if err := checkQueueName(c.Name); err != nil {
		return nil, err
	}
	return adminclient.AWSClients(out, c.Admin, c.Account)
}

func checkQueueName(name string) error {
	switch {
	case sqs.ValidQueueName(name):
		return nil
	case strings.HasPrefix(name, "arn:") || strings.Contains(name, "://"):
		return cmdutil.UsageError("invalid queue name %q: pass the name instead of the ARN or URL, and the account with --account", name)
	}
	return cmdutil.UsageError("invalid queue name %q: expected 1 to 80 letters, digits, hyphens or underscores, and .fifo at the end for a FIFO queue", name)
}

// queueError wraps the error of an SQS request with the name of the queue.
func queueError(name string, err error) error {
	return fmt.Errorf("queue %s: %w", name, awsclient.Cause(err))
}

// queueLook is embedded in the read-only commands that inspect one queue.
type queueLook struct {
	oneQueue
	adminclient.StaleFlag
}

// look sends a GET request to path, which is relative to the queue's admin URL, and decodes the response.
func (c *queueLook) look(out *cmdutil.Console, path string, query url.Values, response any) error {
	target, err := c.url(out, c.StaleFlag)
	if err != nil {
		return err
	}
	if err := adminclient.Call(out.Ctx, http.MethodGet, target+path+c.Query(query), nil, adminclient.ReadTimeout, response); err != nil {
		return fmt.Errorf("queue %s: %w", c.Name, err)
	}
	return nil
}

type queueList struct {
	adminclient.OneNode
	cmdutil.JSONFlag
	adminclient.StaleFlag
	Account string `placeholder:"ID" help:"List only queues in this account."`
	Prefix  string `placeholder:"TEXT" help:"List only queues whose names start with this prefix."`
}

func (c *queueList) Run(out *cmdutil.Console) error {
	query := url.Values{"account": {c.Account}, "prefix": {c.Prefix}}
	queues := []admin.Queue{}
	if err := adminclient.Call(out.Ctx, http.MethodGet, adminclient.URL(c.Admin)+"/queues"+c.Query(query), nil, adminclient.ReadTimeout, &queues); err != nil {
		return err
	}
	if c.JSON {
		return cmdutil.WriteJSON(out.Stdout, queues)
	}
	table := tabwriter.NewWriter(out.Stdout, 0, 0, 2, ' ', 0)
	_, _ = fmt.Fprintln(table, "account\tname\tvisible\tin flight\tdelayed\toldest\tdead-letter queue")
	for _, q := range queues {
		_, _ = fmt.Fprintf(table, "%s\t%s\t%d\t%d\t%d\t%s\t%s%s\n",
			q.Account, q.Name, q.Visible, q.InFlight, q.Delayed, ageText(q.MaxAgeMS()), deadLetterText(&q), controlRemarks(&q)+poisonRemark(&q)+damageText(&q))
	}
	return cmdutil.Flush(table)
}

// ageText formats an age in milliseconds, truncated to whole seconds. It returns "-" for zero.
func ageText(ms int64) string {
	if ms == 0 {
		return "-"
	}
	return (time.Duration(ms) * time.Millisecond).Truncate(time.Second).String()
}

// deadLetterText returns the name of q's dead-letter queue, marked "(missing)" if that queue does not exist.
func deadLetterText(q *admin.Queue) string {
	name := strings.TrimPrefix(q.DeadLetterQueue, q.Account+"/")
	switch {
	case name == "":
		return "-"
	case q.Dangling:
		return name + " (missing)"
	}
	return name
}

// damageText returns a note for a queue that was disabled after a panic, or "" for a healthy queue.
func damageText(q *admin.Queue) string {
	if q.Damaged {
		return "\tdamaged: delete it and create it again"
	}
	return ""
}

type queueShow struct{ queueLook }

func (c *queueShow) Run(out *cmdutil.Console) error {
	var q admin.QueueDetails
	if err := c.look(out, "", url.Values{}, &q); err != nil {
		return err
	}
	if c.JSON {
		return cmdutil.WriteJSON(out.Stdout, q)
	}
	return writeQueue(out.Stdout, &q)
}

// usageText formats a message count against its quota. It returns "" if there is no quota.
func usageText(messages, quota int) string {
	if quota == 0 {
		return ""
	}
	return fmt.Sprintf("%d of %d messages", messages, quota)
}

func writeQueue(w io.Writer, q *admin.QueueDetails) error {
	purged := "never"
	if q.PurgedMS != 0 {
		purged = cmdutil.TimeText(q.PurgedMS)
	}
	rows := [][2]string{
		{"queue", q.Name + damageText(&q.Queue)},
		{"account", q.Account},
		{"created", cmdutil.TimeText(q.CreatedMS)},
		{"modified", cmdutil.TimeText(q.ModifiedMS)},
		{"last purge", purged},
		{"messages", fmt.Sprintf("%d visible, %d in flight, %d delayed", q.Visible, q.InFlight, q.Delayed)},
		{"paused", pauseText(q.PauseState)},
		{"parked", parkedText(&q.Queue)},
		{"queue quota", usageText(q.Visible+q.InFlight+q.Delayed, q.Quotas.MaxMessages)},
		{"account quota", usageText(q.Quotas.AccountMessages, q.Quotas.AccountMaxMessages)},
		{"oldest", ageText(q.MaxAgeMS())},
		{"poison", poisonText(&q.Queue)},
		{"dead-letter queue", deadLetterText(&q.Queue)},
		{"source queues", strings.Join(q.Sources, ", ")},
		{"sent", fmt.Sprintf("%d, %s", q.Sent, cmdutil.SizeText(int64(q.SentBytes)))},
		{"received", fmt.Sprintf("%d, empty receives %d", q.Received, q.EmptyReceives)},
		{"deleted", fmt.Sprint(q.Deleted)},
		{"dead-lettered", fmt.Sprint(q.Moved)},
	}
	if q.Stranded > 0 {
		rows = append(rows, [2]string{"not dead-lettered", fmt.Sprintf("%d (redelivered because the dead-letter queue was missing)", q.Stranded)})
	}
	if q.ConsoleURL != "" {
		rows = slices.Insert(rows, 2, [2]string{"console", q.ConsoleURL})
	}
	if q.Expired > 0 {
		rows = append(rows, [2]string{"expired", fmt.Sprintf("%d (retention period exceeded)", q.Expired)})
	}
	if q.Purged > 0 {
		rows = append(rows, [2]string{"purged messages", fmt.Sprint(q.Purged)})
	}
	if q.Lost > 0 {
		rows = append(rows, [2]string{"lost", fmt.Sprintf("%d (corrupt on every node)", q.Lost)})
	}
	rows = slices.Concat(rows, activityRows(&q.Queue), groupRows(q))
	for _, name := range slices.Sorted(maps.Keys(q.Attributes)) {
		rows = append(rows, [2]string{name, cmdutil.OneLine(q.Attributes[name])})
	}
	for _, key := range slices.Sorted(maps.Keys(q.Tags)) {
		rows = append(rows, [2]string{"tag " + cmdutil.OneLine(key), cmdutil.OneLine(q.Tags[key])})
	}
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	for _, row := range rows {
		if row[1] != "" {
			_, _ = fmt.Fprintf(table, "%s\t%s\n", row[0], row[1])
		}
	}
	return cmdutil.Flush(table)
}

type queuePurge struct{ oneQueue }

func (c *queuePurge) Run(out *cmdutil.Console) error {
	target, err := c.url(out, adminclient.StaleFlag{})
	if err != nil {
		return err
	}
	var response map[string]uint64
	if err := adminclient.Call(out.Ctx, http.MethodDelete, target+"/messages", nil, adminclient.QueueTimeout, &response); err != nil {
		return fmt.Errorf("queue %s: %w", c.Name, err)
	}
	if c.JSON {
		return cmdutil.WriteJSON(out.Stdout, response)
	}
	_, err = fmt.Fprintf(out.Stdout, "purged queue %s\n", c.Name)
	return err
}
