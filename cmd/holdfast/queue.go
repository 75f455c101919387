package main

import (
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
	"holdfast.internal/internal/awsclient"
	"holdfast.internal/sqs"
)

// queueTimeout is how long a change may take, and a look at move tasks: they are log
// entries, and may have to wait for a leader.
const queueTimeout = 30 * time.Second

type queueCommand struct {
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
}

// oneQueue is embedded in commands about one queue of a running node.
type oneQueue struct {
	oneNode
	jsonFlag
	Account string `placeholder:"ID" help:"Account that owns the queue (default: your user's account, or the cluster's default account)."`
	Name    string `arg:"" complete:"queues" help:"Name of the queue."`
}

// url is where the admin port has the queue.
func (c *oneQueue) url(out *console, stale staleFlag) (string, error) {
	if err := checkQueueName(c.Name); err != nil {
		return "", err
	}
	account, err := accountOr(out, c.Admin, c.Account, stale)
	if err != nil {
		return "", err
	}
	return queueURL(c.Admin, account, c.Name), nil
}

// clients returns the SDK clients for the queue's account.
func (c *oneQueue) clients(out *console) (*awsclient.Clients, error) {
	if err := checkQueueName(c.Name); err != nil {
		return nil, err
	}
	return awsClients(out, c.Admin, c.Account)
}

func checkQueueName(name string) error {
	switch {
	case sqs.ValidQueueName(name):
		return nil
	case strings.HasPrefix(name, "arn:") || strings.Contains(name, "://"):
		return usageError("invalid queue name %q: pass the name instead of the ARN or URL, and the account with --account", name)
	}
	return usageError("invalid queue name %q: expected 1 to 80 letters, digits, hyphens or underscores, and .fifo at the end for a FIFO queue", name)
}

// queueError names the queue that an SQS request failed for.
func queueError(name string, err error) error {
	return fmt.Errorf("queue %s: %w", name, awsclient.Cause(err))
}

// accountOr is the account that was given, or that of the user who signs, or the cluster's own.
func accountOr(out *console, address, account string, stale staleFlag) (string, error) {
	if account != "" {
		return account, nil
	}
	var caller admin.Caller
	err := callAdmin(out.ctx, http.MethodGet, adminURL(address)+"/caller"+stale.query(url.Values{}), nil, lookTimeout, &caller)
	if !isRefusal(err, http.StatusNotFound) {
		return caller.Account, err
	}
	settings, err := readSettings(out, address, stale) // of an older version
	return settings["account"], err
}

// queueLook is embedded in commands that look into one queue.
type queueLook struct {
	oneQueue
	staleFlag
}

// look asks for what is at path below the queue.
func (c *queueLook) look(out *console, path string, query url.Values, answer any) error {
	target, err := c.url(out, c.staleFlag)
	if err != nil {
		return err
	}
	if err := callAdmin(out.ctx, http.MethodGet, target+path+c.query(query), nil, lookTimeout, answer); err != nil {
		return fmt.Errorf("queue %s: %w", c.Name, err)
	}
	return nil
}

type queueList struct {
	oneNode
	jsonFlag
	staleFlag
	Account string `placeholder:"ID" help:"List only queues in this account."`
	Prefix  string `placeholder:"TEXT" help:"List only queues whose names start with this prefix."`
}

func (c *queueList) Run(out *console) error {
	query := url.Values{"account": {c.Account}, "prefix": {c.Prefix}}
	queues := []admin.Queue{}
	if err := callAdmin(out.ctx, http.MethodGet, adminURL(c.Admin)+"/queues"+c.query(query), nil, lookTimeout, &queues); err != nil {
		return err
	}
	if c.JSON {
		return writeJSON(out.stdout, queues)
	}
	table := tabwriter.NewWriter(out.stdout, 0, 0, 2, ' ', 0)
	_, _ = fmt.Fprintln(table, "account\tname\tvisible\tin flight\tdelayed\toldest\tdead-letter queue")
	for _, q := range queues {
		_, _ = fmt.Fprintf(table, "%s\t%s\t%d\t%d\t%d\t%s\t%s%s\n",
			q.Account, q.Name, q.Visible, q.InFlight, q.Delayed, ageText(q.MaxAgeMS()), deadLetterText(&q), poisonRemark(&q)+damageText(&q))
	}
	return flush(table)
}

func flush(table *tabwriter.Writer) error {
	if err := table.Flush(); err != nil {
		return fmt.Errorf("write output: %w", err)
	}
	return nil
}

// ageText is an age in whole seconds.
func ageText(ms int64) string {
	if ms == 0 {
		return "-"
	}
	return (time.Duration(ms) * time.Millisecond).Truncate(time.Second).String()
}

// deadLetterText is the name of the dead-letter queue, with a mark if there is
// no such queue.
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

// damageText is a remark on a queue that a panic closed.
func damageText(q *admin.Queue) string {
	if q.Damaged {
		return "\tdamaged: delete it and create it again"
	}
	return ""
}

type queueShow struct{ queueLook }

func (c *queueShow) Run(out *console) error {
	var q admin.QueueDetails
	if err := c.look(out, "", url.Values{}, &q); err != nil {
		return err
	}
	if c.JSON {
		return writeJSON(out.stdout, q)
	}
	return writeQueue(out.stdout, &q)
}

// usageText is empty without a quota.
func usageText(messages, quota int) string {
	if quota == 0 {
		return ""
	}
	return fmt.Sprintf("%d of %d messages", messages, quota)
}

func writeQueue(w io.Writer, q *admin.QueueDetails) error {
	purged := "never"
	if q.PurgedMS != 0 {
		purged = timeText(q.PurgedMS)
	}
	rows := [][2]string{
		{"queue", q.Name + damageText(&q.Queue)},
		{"account", q.Account},
		{"created", timeText(q.CreatedMS)},
		{"modified", timeText(q.ModifiedMS)},
		{"last purge", purged},
		{"messages", fmt.Sprintf("%d visible, %d in flight, %d delayed", q.Visible, q.InFlight, q.Delayed)},
		{"queue quota", usageText(q.Visible+q.InFlight+q.Delayed, q.Quotas.MaxMessages)},
		{"account quota", usageText(q.Quotas.AccountMessages, q.Quotas.AccountMaxMessages)},
		{"oldest", ageText(q.MaxAgeMS())},
		{"poison", poisonText(&q.Queue)},
		{"dead-letter queue", deadLetterText(&q.Queue)},
		{"source queues", strings.Join(q.Sources, ", ")},
		{"sent", fmt.Sprintf("%d, %s", q.Sent, sizeText(int64(q.SentBytes)))},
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
		rows = append(rows, [2]string{name, oneLine(q.Attributes[name])})
	}
	for _, key := range slices.Sorted(maps.Keys(q.Tags)) {
		rows = append(rows, [2]string{"tag " + oneLine(key), oneLine(q.Tags[key])})
	}
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	for _, row := range rows {
		if row[1] != "" {
			_, _ = fmt.Fprintf(table, "%s\t%s\n", row[0], row[1])
		}
	}
	return flush(table)
}

type queuePurge struct{ oneQueue }

func (c *queuePurge) Run(out *console) error {
	target, err := c.url(out, staleFlag{})
	if err != nil {
		return err
	}
	var answer map[string]uint64
	if err := callAdmin(out.ctx, http.MethodDelete, target+"/messages", nil, queueTimeout, &answer); err != nil {
		return fmt.Errorf("queue %s: %w", c.Name, err)
	}
	if c.JSON {
		return writeJSON(out.stdout, answer)
	}
	_, err = fmt.Fprintf(out.stdout, "purged queue %s\n", c.Name)
	return err
}

// timeText is a time of the cluster, to the millisecond.
func timeText(ms int64) string {
	return time.UnixMilli(ms).UTC().Format("2006-01-02T15:04:05.000Z")
}
