package queuecmd

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/trouble"
)

// Deliveries manages the deliveries of one subscription, which may be the target of a rule or schedule. The topic, bus
// and schedule commands share it.
type Deliveries struct {
	Admin string
	cmdutil.JSONFlag
	ARN string
}

func (d Deliveries) url() string {
	return adminclient.URL(d.Admin) + "/subscriptions/" + url.PathEscape(d.ARN)
}

// command returns the name of the command that manages the subscription: topic, bus or schedule.
func (d Deliveries) command() string {
	arn, _ := arns.Parse(d.ARN)
	topic, _, _ := strings.Cut(arn.Resource, ":")
	switch trouble.SubjectOfTopic(arns.Key{Account: arn.Account, Name: topic}).Type {
	case trouble.BusSubject:
		return "bus"
	case trouble.ScheduleGroupSubject:
		return "schedule"
	}
	return "topic"
}

// Retry makes the pending delivery with the given number due immediately, or all of them if number is nil.
func (d Deliveries) Retry(out *cmdutil.Console, number *uint64) error {
	target := d.url()
	if number != nil {
		target += fmt.Sprintf("/jobs/%d", *number)
	}
	var done admin.Steered
	if err := adminclient.Call(out.Ctx, http.MethodPost, target+"/retry", nil, adminclient.QueueTimeout, &done); err != nil {
		return err
	}
	return d.WriteResult(out, done, fmt.Sprintf("deliveries scheduled for immediate retry: %d", done.Jobs))
}

// Drop discards a pending delivery.
func (d Deliveries) Drop(out *cmdutil.Console, number uint64) error {
	var done admin.Steered
	if err := adminclient.Call(out.Ctx, http.MethodDelete, fmt.Sprintf("%s/jobs/%d", d.url(), number), nil, adminclient.QueueTimeout, &done); err != nil {
		return err
	}
	return d.WriteResult(out, done, "dropped")
}

// Pause holds the deliveries until Resume.
func (d Deliveries) Pause(out *cmdutil.Console) error {
	return d.setPaused(out, "/pause", fmt.Sprintf("paused; messages stay pending until you run holdfast %s resume", d.command()))
}

// Resume ends a pause.
func (d Deliveries) Resume(out *cmdutil.Console) error { return d.setPaused(out, "/resume", "resumed") }

func (d Deliveries) setPaused(out *cmdutil.Console, path, line string) error {
	var done admin.Paused
	if err := adminclient.Call(out.Ctx, http.MethodPost, d.url()+path, nil, adminclient.QueueTimeout, &done); err != nil {
		return err
	}
	return d.WriteResult(out, done, line)
}
