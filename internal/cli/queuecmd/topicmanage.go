package queuecmd

import (
	"fmt"
	"net/http"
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

func (c *deliveryArgs) deliveries(arn string) (Deliveries, error) {
	if !admin.IsSubscriptionARN(arn) {
		return Deliveries{}, cmdutil.UsageError("invalid subscription ARN %q: holdfast topic subscriptions TOPIC lists the ARNs; "+
			"for the target of a rule or schedule, see holdfast bus --help or holdfast schedule --help", arn)
	}
	return Deliveries{c.Admin, c.JSONFlag, arn}, nil
}

// job returns the subscription and the number in a delivery ID.
func (c *deliveryArgs) job(id string) (Deliveries, uint64, error) {
	arn, number, ok := admin.ParseJobID(id)
	if !ok {
		return Deliveries{}, 0, cmdutil.UsageError("invalid delivery ID %q: expected SUBSCRIPTION-ARN/NUMBER, as listed by holdfast topic jobs", id)
	}
	return Deliveries{c.Admin, c.JSONFlag, arn}, number, nil
}

type topicRetry struct {
	deliveryArgs
	Subscription string `placeholder:"ARN" help:"Retry all pending deliveries of this subscription."`
	Job          string `arg:"" optional:"" help:"Delivery ID, as listed by holdfast topic jobs."`
}

func (c *topicRetry) Run(out *cmdutil.Console) error {
	if (c.Job == "") == (c.Subscription == "") {
		return cmdutil.UsageError("specify either a delivery ID or --subscription")
	}
	if c.Job != "" {
		d, number, err := c.job(c.Job)
		if err != nil {
			return err
		}
		return d.Retry(out, &number)
	}
	d, err := c.deliveries(c.Subscription)
	if err != nil {
		return err
	}
	return d.Retry(out, nil)
}

type topicDrop struct {
	deliveryArgs
	Job string `arg:"" help:"Delivery ID, as listed by holdfast topic jobs."`
}

func (c *topicDrop) Run(out *cmdutil.Console) error {
	d, number, err := c.job(c.Job)
	if err != nil {
		return err
	}
	return d.Drop(out, number)
}

// oneSubscription is embedded in the commands that take a subscription.
type oneSubscription struct {
	deliveryArgs
	Subscription string `arg:"" help:"ARN of the subscription."`
}

type topicPause struct{ oneSubscription }

func (c *topicPause) Run(out *cmdutil.Console) error {
	d, err := c.deliveries(c.Subscription)
	if err != nil {
		return err
	}
	return d.Pause(out)
}

type topicResume struct {
	deliveryArgs
	All          bool   `help:"Resume all paused subscriptions, targets, schedules and event source mappings, for example after a restore."`
	Subscription string `arg:"" optional:"" help:"ARN of the subscription."`
}

// resumeAllTimeout is long because each subscription needs its own Raft commit, and there may be very many.
const resumeAllTimeout = 10 * time.Minute

func (c *topicResume) Run(out *cmdutil.Console) error {
	switch {
	case c.All == (c.Subscription != ""):
		return cmdutil.UsageError("specify either a subscription ARN or --all")
	case !c.All:
		d, err := c.deliveries(c.Subscription)
		if err != nil {
			return err
		}
		return d.Resume(out)
	}
	var done admin.Resumed
	if err := adminclient.Call(out.Ctx, http.MethodPost, adminclient.URL(c.Admin)+"/subscriptions/resume", nil, resumeAllTimeout, &done); err != nil {
		return err
	}
	return c.WriteResult(out, done, fmt.Sprintf("%d resumed", done.Subscriptions))
}
