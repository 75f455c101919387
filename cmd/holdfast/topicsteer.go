package main

import (
	"fmt"
	"net/http"
	"net/url"
	"time"

	"holdfast.internal/httpapi/admin"
)

// steering is embedded in the commands that change how a subscription is delivered.
type steering struct {
	oneNode
	jsonFlag
}

func (c *steering) subscriptionURL(arn string) (string, error) {
	if !admin.IsSubscriptionARN(arn) {
		return "", usageError("%q: want the ARN of a subscription, as topic subscriptions shows it", arn)
	}
	return adminURL(c.Admin) + "/subscriptions/" + url.PathEscape(arn), nil
}

func (c *steering) jobURL(id string) (string, error) {
	arn, number, ok := admin.ParseJobID(id)
	if !ok {
		return "", usageError("%q: want a job as topic jobs shows it, SUBSCRIPTION-ARN/NUMBER", id)
	}
	subscription, err := c.subscriptionURL(arn)
	return fmt.Sprintf("%s/jobs/%d", subscription, number), err
}

// tell writes the node's answer, or a line about it.
func (c *steering) tell(out *console, answer any, line string) error {
	if c.JSON {
		return writeJSON(out.stdout, answer)
	}
	_, err := fmt.Fprintln(out.stdout, line)
	return err
}

type topicRetry struct {
	steering
	Subscription string `placeholder:"ARN" help:"All jobs of this subscription."`
	Job          string `arg:"" optional:"" help:"The job, as topic jobs shows it."`
}

func (c *topicRetry) Run(out *console) error {
	target, err := c.url()
	if err != nil {
		return err
	}
	var done admin.Steered
	if err := callAdmin(out.ctx, http.MethodPost, target+"/retry", nil, queueTimeout, &done); err != nil {
		return err
	}
	return c.tell(out, done, fmt.Sprintf("%d made due", done.Jobs))
}

func (c *topicRetry) url() (string, error) {
	switch {
	case (c.Job == "") == (c.Subscription == ""):
		return "", usageError("want either a job or --subscription")
	case c.Job != "":
		return c.jobURL(c.Job)
	}
	return c.subscriptionURL(c.Subscription)
}

type topicDrop struct {
	steering
	Job string `arg:"" help:"The job, as topic jobs shows it."`
}

func (c *topicDrop) Run(out *console) error {
	target, err := c.jobURL(c.Job)
	if err != nil {
		return err
	}
	var done admin.Steered
	if err := callAdmin(out.ctx, http.MethodDelete, target, nil, queueTimeout, &done); err != nil {
		return err
	}
	return c.tell(out, done, "dropped")
}

// oneSubscription is embedded in the commands that take a subscription.
type oneSubscription struct {
	steering
	Subscription string `arg:"" help:"ARN of the subscription."`
}

func (c *oneSubscription) setPaused(out *console, path, line string) error {
	target, err := c.subscriptionURL(c.Subscription)
	if err != nil {
		return err
	}
	var done admin.Paused
	if err := callAdmin(out.ctx, http.MethodPost, target+path, nil, queueTimeout, &done); err != nil {
		return err
	}
	return c.tell(out, done, line)
}

type topicPause struct{ oneSubscription }

func (c *topicPause) Run(out *console) error {
	return c.setPaused(out, "/pause", "paused: its messages wait until topic resume")
}

type topicResume struct {
	steering
	All          bool   `help:"All subscriptions that are paused, as they are after a restore."`
	Subscription string `arg:"" optional:"" help:"ARN of the subscription."`
}

// resumeAllTimeout allows for a commit for each of very many subscriptions.
const resumeAllTimeout = 10 * time.Minute

func (c *topicResume) Run(out *console) error {
	switch {
	case c.All == (c.Subscription != ""):
		return usageError("want either the ARN of a subscription or --all")
	case !c.All:
		return (&oneSubscription{c.steering, c.Subscription}).setPaused(out, "/resume", "resumed")
	}
	var done admin.Resumed
	if err := callAdmin(out.ctx, http.MethodPost, adminURL(c.Admin)+"/subscriptions/resume", nil, resumeAllTimeout, &done); err != nil {
		return err
	}
	return c.tell(out, done, fmt.Sprintf("%d resumed", done.Subscriptions))
}
