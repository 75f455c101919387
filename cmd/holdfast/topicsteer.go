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
		return "", usageError("invalid subscription ARN %q: holdfast topic subscriptions TOPIC lists the ARNs", arn)
	}
	return adminURL(c.Admin) + "/subscriptions/" + url.PathEscape(arn), nil
}

func (c *steering) jobURL(id string) (string, error) {
	arn, number, ok := admin.ParseJobID(id)
	if !ok {
		return "", usageError("invalid delivery ID %q: expected SUBSCRIPTION-ARN/NUMBER, as listed by holdfast topic jobs", id)
	}
	subscription, err := c.subscriptionURL(arn)
	return fmt.Sprintf("%s/jobs/%d", subscription, number), err
}

type topicRetry struct {
	steering
	Subscription string `placeholder:"ARN" help:"Retry all pending deliveries of this subscription."`
	Job          string `arg:"" optional:"" help:"Delivery ID, as listed by holdfast topic jobs."`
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
	return c.writeResult(out, done, fmt.Sprintf("deliveries scheduled for immediate retry: %d", done.Jobs))
}

func (c *topicRetry) url() (string, error) {
	switch {
	case (c.Job == "") == (c.Subscription == ""):
		return "", usageError("specify either a delivery ID or --subscription")
	case c.Job != "":
		return c.jobURL(c.Job)
	}
	return c.subscriptionURL(c.Subscription)
}

type topicDrop struct {
	steering
	Job string `arg:"" help:"Delivery ID, as listed by holdfast topic jobs."`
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
	return c.writeResult(out, done, "dropped")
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
	return c.writeResult(out, done, line)
}

type topicPause struct{ oneSubscription }

func (c *topicPause) Run(out *console) error {
	return c.setPaused(out, "/pause", "paused; messages stay pending until you run holdfast topic resume")
}

type topicResume struct {
	steering
	All          bool   `help:"Resume all paused subscriptions, for example after a restore."`
	Subscription string `arg:"" optional:"" help:"ARN of the subscription."`
}

// resumeAllTimeout allows for a commit for each of very many subscriptions.
const resumeAllTimeout = 10 * time.Minute

func (c *topicResume) Run(out *console) error {
	switch {
	case c.All == (c.Subscription != ""):
		return usageError("specify either a subscription ARN or --all")
	case !c.All:
		return (&oneSubscription{c.steering, c.Subscription}).setPaused(out, "/resume", "resumed")
	}
	var done admin.Resumed
	if err := callAdmin(out.ctx, http.MethodPost, adminURL(c.Admin)+"/subscriptions/resume", nil, resumeAllTimeout, &done); err != nil {
		return err
	}
	return c.writeResult(out, done, fmt.Sprintf("%d resumed", done.Subscriptions))
}
