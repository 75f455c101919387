package queuecmd

import (
	"fmt"
	"io"
	"net/http"
	"net/url"
	"text/tabwriter"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/pure/arns"
)

// TopicCommand is the command holdfast topic.
type TopicCommand struct {
	Create    topicCreate    `cmd:"" help:"Create a topic and print its ARN."`
	Subscribe topicSubscribe `cmd:"" help:"Subscribe a queue or an endpoint to a topic and print the subscription's ARN."`
	Set       topicSet       `cmd:"" help:"Change the attributes of a topic or a subscription."`
	Publish   topicPublish   `cmd:"" help:"Publish a message and print its MessageId."`

	List          topicList          `cmd:"" help:"List topics with their delivery statistics."`
	Subscriptions topicSubscriptions `cmd:"" help:"List the subscriptions of a topic."`
	Match         topicMatch         `cmd:"" help:"Test a message against the filter policies without publishing it."`
	Jobs          topicJobs          `cmd:"" help:"List pending deliveries to HTTP, Lambda and email endpoints, including those of rules and schedules."`
	Retry         topicRetry         `cmd:"" help:"Retry one pending delivery, or all of a subscription's, immediately."`
	Drop          topicDrop          `cmd:"" help:"Discard a pending delivery without sending it to the dead-letter queue."`
	Pause         topicPause         `cmd:"" help:"Pause delivery to a subscription's endpoint. Messages stay pending."`
	Resume        topicResume        `cmd:"" help:"Resume delivery to a paused subscription."`
	Redrive       topicRedrive       `cmd:"" help:"Redeliver a subscription's messages from its dead-letter queue."`
	Archives      topicArchives      `cmd:"" help:"List the archives of FIFO topics and the progress of replays."`
	RotateKey     topicRotateKey     `cmd:"" help:"Rotate the key that signs SNS messages."`
}

type topicList struct {
	adminclient.OneNode
	cmdutil.JSONFlag
	adminclient.StaleFlag
	Account string `placeholder:"ID" help:"List only topics in this account."`
	Prefix  string `placeholder:"TEXT" help:"List only topics whose names start with this prefix."`
}

func (c *topicList) Run(out *cmdutil.Console) error {
	query := url.Values{"account": {c.Account}, "prefix": {c.Prefix}}
	topics := []admin.Topic{}
	if err := adminclient.Call(out.Ctx, http.MethodGet, adminclient.URL(c.Admin)+"/topics"+c.Query(query), nil, adminclient.ReadTimeout, &topics); err != nil {
		return err
	}
	if c.JSON {
		return cmdutil.WriteJSON(out.Stdout, topics)
	}
	table := tabwriter.NewWriter(out.Stdout, 0, 0, 2, ' ', 0)
	_, _ = fmt.Fprintln(table, "account\tname\tsubscriptions\tunconfirmed\tpublished\tdelivered\tfiltered\tfailed\tdead-lettered")
	for _, t := range topics {
		remark := ""
		if t.Damaged {
			remark = "\tdamaged: delete it and create it again"
		}
		_, _ = fmt.Fprintf(table, "%s\t%s\t%d\t%d\t%d\t%d\t%d\t%d\t%d%s\n", t.Account, t.Name, t.Confirmed, t.Pending,
			t.Published, t.Delivered, t.Filtered, t.Failed, t.Redriven, remark)
	}
	return cmdutil.Flush(table)
}

// oneTopic is embedded in the commands that inspect one topic.
type oneTopic struct {
	adminclient.OneNode
	cmdutil.JSONFlag
	adminclient.StaleFlag
	Account string `placeholder:"ID" help:"Account that owns the topic (default: your user's account, or the cluster's default account)."`
	Name    string `arg:"" complete:"topics" help:"Name or ARN of the topic."`
}

// url returns the topic's URL on the admin port.
func (c *oneTopic) url(out *cmdutil.Console) (string, error) {
	account, name := c.Account, c.Name
	if arn, ok := arns.Parse(c.Name); ok && arn.Service == "sns" {
		account, name = arn.Account, arn.Resource
	}
	if name == "" {
		return "", cmdutil.UsageError("expected the name or ARN of a topic")
	}
	account, err := adminclient.AccountOr(out, c.Admin, account, c.StaleFlag)
	return topicURL(c.Admin, account, name), err
}

type topicSubscriptions struct{ oneTopic }

func (c *topicSubscriptions) Run(out *cmdutil.Console) error {
	topic, err := c.url(out)
	if err != nil {
		return err
	}
	all, err := readSubscriptions(out, topic, c.StaleFlag)
	if err != nil {
		return fmt.Errorf("topic %s: %w", c.Name, err)
	}
	if c.JSON {
		return cmdutil.WriteJSON(out.Stdout, all)
	}
	return writeSubscriptions(out.Stdout, all)
}

// readSubscriptions fetches all pages of a topic's subscriptions. topic is the topic's admin port URL.
func readSubscriptions(out *cmdutil.Console, topic string, stale adminclient.StaleFlag) ([]admin.Subscription, error) {
	all := []admin.Subscription{}
	for after, more := "", true; more; more = after != "" {
		var page admin.TopicSubscriptions
		target := topic + "/subscriptions" + stale.Query(url.Values{"after": {after}})
		if err := adminclient.Call(out.Ctx, http.MethodGet, target, nil, adminclient.ReadTimeout, &page); err != nil {
			return nil, err
		}
		all, after = append(all, page.Subscriptions...), page.Next
	}
	return all, nil
}

// writeSubscriptions writes a table of subscriptions, followed by details of those that need attention.
func writeSubscriptions(w io.Writer, all []admin.Subscription) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	_, _ = fmt.Fprintln(table, "protocol\tendpoint\tstate\tsubscription")
	for _, s := range all {
		state := "confirmed"
		switch {
		case s.Pending:
			state = "pending"
		case s.Paused:
			state = "paused"
		case s.Silent:
			state = "replay ended"
		}
		_, _ = fmt.Fprintf(table, "%s\t%s\t%s\t%s\n", s.Protocol, cmdutil.OneLine(s.Endpoint), state, s.ARN)
	}
	for _, s := range all {
		if !s.Pending && !s.Silent && s.Jobs == 0 && s.Problem == "" && s.LastFailure == (admin.Failure{}) {
			continue
		}
		_, _ = fmt.Fprintf(table, "\n%s %s\n", s.Protocol, cmdutil.OneLine(s.Endpoint))
		switch {
		case s.Pending:
			_, _ = fmt.Fprintf(table, "  pending confirmation: %s\n  token: %s\n", s.PendingReason, cmdutil.OrDash(s.Token))
		case s.Silent:
			_, _ = fmt.Fprintln(table, "  receives no messages: the EndingPoint of its ReplayPolicy has passed; remove the EndingPoint, or set the policy to {}")
		default:
			_, _ = fmt.Fprintf(table, "  pending deliveries: %d\n", s.Jobs)
		}
		writeProblem(table, s.Problem)
		writeFailure(table, s.LastFailure)
	}
	return cmdutil.Flush(table)
}

type topicRotateKey struct {
	adminclient.OneNode
	cmdutil.JSONFlag
}

func (c *topicRotateKey) Run(out *cmdutil.Console) error {
	var response map[string]string
	if err := adminclient.Call(out.Ctx, http.MethodPost, adminclient.URL(c.Admin)+"/signing-keys", nil, adminclient.QueueTimeout, &response); err != nil {
		return err
	}
	if c.JSON {
		return cmdutil.WriteJSON(out.Stdout, response)
	}
	_, err := fmt.Fprintf(out.Stdout, "the new signing certificate is %s\n", response["certificate"])
	return err
}
