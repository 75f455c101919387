package queuecmd

import (
	"fmt"
	"net/http"
	"net/url"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
)

// deliveryArgs is embedded in the commands that manage a subscription's deliveries.
type deliveryArgs struct {
	adminclient.OneNode
	cmdutil.JSONFlag
}

func (c *deliveryArgs) subscriptionURL(arn string) (string, error) {
	if !admin.IsSubscriptionARN(arn) {
		return "", cmdutil.UsageError("invalid subscription ARN %q: holdfast topic subscriptions TOPIC lists the ARNs, and holdfast bus rules BUS the target IDs", arn)
	}
	return adminclient.URL(c.Admin) + "/subscriptions/" + url.PathEscape(arn), nil
}

func (c *deliveryArgs) jobURL(id string) (string, error) {
	arn, number, ok := admin.ParseJobID(id)
	if !ok {
		return "", cmdutil.UsageError("invalid delivery ID %q: expected SUBSCRIPTION-ARN/NUMBER, as listed by holdfast topic jobs", id)
	}
	subscription, err := c.subscriptionURL(arn)
	return fmt.Sprintf("%s/jobs/%d", subscription, number), err
}

type topicRetry struct {
	deliveryArgs
	Subscription string `placeholder:"ARN" help:"Retry all pending deliveries of this subscription or target."`
	Job          string `arg:"" optional:"" help:"Delivery ID, as listed by holdfast topic jobs."`
}

func (c *topicRetry) Run(out *cmdutil.Console) error {
	target, err := c.url()
	if err != nil {
		return err
	}
	var done admin.Steered
	if err := adminclient.Call(out.Ctx, http.MethodPost, target+"/retry", nil, adminclient.QueueTimeout, &done); err != nil {
		return err
	}
	return c.WriteResult(out, done, fmt.Sprintf("deliveries scheduled for immediate retry: %d", done.Jobs))
}

func (c *topicRetry) url() (string, error) {
	switch {
	case (c.Job == "") == (c.Subscription == ""):
		return "", cmdutil.UsageError("specify either a delivery ID or --subscription")
	case c.Job != "":
		return c.jobURL(c.Job)
	}
	return c.subscriptionURL(c.Subscription)
}

type topicDrop struct {
	deliveryArgs
	Job string `arg:"" help:"Delivery ID, as listed by holdfast topic jobs."`
}

func (c *topicDrop) Run(out *cmdutil.Console) error {
	target, err := c.jobURL(c.Job)
	if err != nil {
		return err
	}
	var done admin.Steered
	if err := adminclient.Call(out.Ctx, http.MethodDelete, target, nil, adminclient.QueueTimeout, &done); err != nil {
		return err
	}
	return c.WriteResult(out, done, "dropped")
}

// oneSubscription is embedded in the commands that take a subscription.
type oneSubscription struct {
	deliveryArgs
	Subscription string `arg:"" help:"ARN of the subscription, or the target ID of a rule or schedule."`
}

func (c *oneSubscription) setPaused(out *cmdutil.Console, path, line string) error {
	target, err := c.subscriptionURL(c.Subscription)
	if err != nil {
		return err
	}
	var done admin.Paused
	if err := adminclient.Call(out.Ctx, http.MethodPost, target+path, nil, adminclient.QueueTimeout, &done); err != nil {
		return err
	}
	return c.WriteResult(out, done, line)
}

type topicPause struct{ oneSubscription }

func (c *topicPause) Run(out *cmdutil.Console) error {
	return c.setPaused(out, "/pause", "paused; messages stay pending until you run holdfast topic resume")
}

type topicResume struct {
	deliveryArgs
	All          bool   `help:"Resume all paused subscriptions, targets, schedules and event source mappings, for example after a restore."`
	Subscription string `arg:"" optional:"" help:"ARN of the subscription, or the target ID of a rule or schedule."`
}

// resumeAllTimeout is long because each subscription needs its own Raft commit, and there may be very many.
const resumeAllTimeout = 10 * time.Minute

func (c *topicResume) Run(out *cmdutil.Console) error {
	switch {
	case c.All == (c.Subscription != ""):
		return cmdutil.UsageError("specify either a subscription ARN or --all")
	case !c.All:
		return (&oneSubscription{c.deliveryArgs, c.Subscription}).setPaused(out, "/resume", "resumed")
	}
	var done admin.Resumed
	if err := adminclient.Call(out.Ctx, http.MethodPost, adminclient.URL(c.Admin)+"/subscriptions/resume", nil, resumeAllTimeout, &done); err != nil {
		return err
	}
	return c.WriteResult(out, done, fmt.Sprintf("%d resumed", done.Subscriptions))
}
