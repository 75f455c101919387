package main

import (
	"fmt"
	"io"
	"net/http"
	"net/url"
	"text/tabwriter"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/arns"
)

type topicCommand struct {
	Create    topicCreate    `cmd:"" help:"Create a topic and print its ARN."`
	Subscribe topicSubscribe `cmd:"" help:"Subscribe a queue or an endpoint to a topic and print the subscription's ARN."`
	Set       topicSet       `cmd:"" help:"Change the attributes of a topic or a subscription."`
	Publish   topicPublish   `cmd:"" help:"Publish a message and print its MessageId."`

	List          topicList          `cmd:"" help:"List topics with their delivery statistics."`
	Subscriptions topicSubscriptions `cmd:"" help:"List the subscriptions of a topic."`
	Match         topicMatch         `cmd:"" help:"Test a message against the filter policies without publishing it."`
	Jobs          topicJobs          `cmd:"" help:"List pending deliveries to HTTP, Lambda and email endpoints."`
	Retry         topicRetry         `cmd:"" help:"Retry one pending delivery, or all of a subscription's, immediately."`
	Drop          topicDrop          `cmd:"" help:"Discard a pending delivery without sending it to the dead-letter queue."`
	Pause         topicPause         `cmd:"" help:"Pause delivery to a subscription's endpoint. Messages stay pending."`
	Resume        topicResume        `cmd:"" help:"Resume delivery to a paused subscription."`
	Redrive       topicRedrive       `cmd:"" help:"Redeliver a subscription's messages from its dead-letter queue."`
	Archives      topicArchives      `cmd:"" help:"List the archives of FIFO topics and the progress of replays."`
	RotateKey     topicRotateKey     `cmd:"" help:"Rotate the key that signs SNS messages."`
}

type topicList struct {
	oneNode
	jsonFlag
	staleFlag
	Account string `placeholder:"ID" help:"List only topics in this account."`
	Prefix  string `placeholder:"TEXT" help:"List only topics whose names start with this prefix."`
}

func (c *topicList) Run(out *console) error {
	query := url.Values{"account": {c.Account}, "prefix": {c.Prefix}}
	topics := []admin.Topic{}
	if err := callAdmin(out.ctx, http.MethodGet, adminURL(c.Admin)+"/topics"+c.query(query), nil, lookTimeout, &topics); err != nil {
		return err
	}
	if c.JSON {
		return writeJSON(out.stdout, topics)
	}
	table := tabwriter.NewWriter(out.stdout, 0, 0, 2, ' ', 0)
	_, _ = fmt.Fprintln(table, "account\tname\tsubscriptions\tunconfirmed\tpublished\tdelivered\tfiltered\tfailed\tdead-lettered")
	for _, t := range topics {
		remark := ""
		if t.Damaged {
			remark = "\tdamaged: delete it and create it again"
		}
		_, _ = fmt.Fprintf(table, "%s\t%s\t%d\t%d\t%d\t%d\t%d\t%d\t%d%s\n", t.Account, t.Name, t.Confirmed, t.Pending,
			t.Published, t.Delivered, t.Filtered, t.Failed, t.Redriven, remark)
	}
	return flush(table)
}

// oneTopic is what commands about a topic have in common.
type oneTopic struct {
	oneNode
	jsonFlag
	staleFlag
	Account string `placeholder:"ID" help:"Account that owns the topic (default: your user's account, or the cluster's default account)."`
	Name    string `arg:"" complete:"topics" help:"Name or ARN of the topic."`
}

// url is that of the topic on the admin port.
func (c *oneTopic) url(out *console) (string, error) {
	account, name := c.Account, c.Name
	if arn, ok := arns.Parse(c.Name); ok && arn.Service == "sns" {
		account, name = arn.Account, arn.Resource
	}
	if name == "" {
		return "", usageError("expected the name or ARN of a topic")
	}
	account, err := accountOr(out, c.Admin, account, c.staleFlag)
	return topicURL(c.Admin, account, name), err
}

type topicSubscriptions struct{ oneTopic }

func (c *topicSubscriptions) Run(out *console) error {
	topic, err := c.url(out)
	if err != nil {
		return err
	}
	all, err := readSubscriptions(out, topic, c.staleFlag)
	if err != nil {
		return fmt.Errorf("topic %s: %w", c.Name, err)
	}
	if c.JSON {
		return writeJSON(out.stdout, all)
	}
	return writeSubscriptions(out.stdout, all)
}

// readSubscriptions reads all subscriptions of the topic with that admin port URL.
func readSubscriptions(out *console, topic string, stale staleFlag) ([]admin.Subscription, error) {
	all := []admin.Subscription{}
	for after, more := "", true; more; more = after != "" {
		var page admin.TopicSubscriptions
		target := topic + "/subscriptions" + stale.query(url.Values{"after": {after}})
		if err := callAdmin(out.ctx, http.MethodGet, target, nil, lookTimeout, &page); err != nil {
			return nil, err
		}
		all, after = append(all, page.Subscriptions...), page.Next
	}
	return all, nil
}

// writeSubscriptions writes a table, and below it what there is to say about single ones.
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
		_, _ = fmt.Fprintf(table, "%s\t%s\t%s\t%s\n", s.Protocol, oneLine(s.Endpoint), state, s.ARN)
	}
	for _, s := range all {
		if !s.Pending && !s.Silent && s.Jobs == 0 && s.LastFailure == (admin.Failure{}) {
			continue
		}
		_, _ = fmt.Fprintf(table, "\n%s %s\n", s.Protocol, oneLine(s.Endpoint))
		switch {
		case s.Pending:
			_, _ = fmt.Fprintf(table, "  pending confirmation: %s\n  token: %s\n", s.PendingReason, orDash(s.Token))
		case s.Silent:
			_, _ = fmt.Fprintln(table, "  receives no messages: the EndingPoint of its ReplayPolicy has passed; remove the EndingPoint, or set the policy to {}")
		default:
			_, _ = fmt.Fprintf(table, "  pending deliveries: %d\n", s.Jobs)
		}
		writeFailure(table, s.LastFailure)
	}
	return flush(table)
}

type topicRotateKey struct {
	oneNode
	jsonFlag
}

func (c *topicRotateKey) Run(out *console) error {
	var answer map[string]string
	if err := callAdmin(out.ctx, http.MethodPost, adminURL(c.Admin)+"/signing-keys", nil, queueTimeout, &answer); err != nil {
		return err
	}
	if c.JSON {
		return writeJSON(out.stdout, answer)
	}
	_, err := fmt.Fprintf(out.stdout, "the new signing certificate is %s\n", answer["certificate"])
	return err
}
