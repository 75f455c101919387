package eventcmd

import (
	"errors"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/cli/queuecmd"
)

// deliveryCommands manage the deliveries of a rule's or schedule's target. A target is a subscription of an internal
// topic, so they look up its ARN and then do what the topic commands do.
type deliveryCommands[T targetName] struct {
	Deliveries listDeliveries[T] `cmd:"" help:"List a target's pending deliveries."`
	Retry      retry[T]          `cmd:"" help:"Retry a target's pending deliveries immediately."`
	Drop       drop[T]           `cmd:"" help:"Discard a pending delivery without sending it to the dead-letter queue."`
	Pause      pause[T]          `cmd:"" help:"Pause delivery to a target's function. Deliveries stay pending."`
	Resume     resume[T]         `cmd:"" help:"Resume delivery to a paused target."`
	Redrive    redrive[T]        `cmd:"" help:"Redeliver a target's messages from its dead-letter queue."`
}

// oneTarget is embedded in the commands that operate on one target.
type oneTarget[T targetName] struct {
	adminclient.OneNode
	cmdutil.JSONFlag
	Target T `embed:""`
}

// with looks up the target and calls do with its deliveries.
func (c *oneTarget[T]) with(out *cmdutil.Console, do func(queuecmd.Deliveries) error) error {
	arn, err := c.Target.subscription(out, &reader{OneNode: c.OneNode})
	if err != nil {
		return err
	}
	return do(queuecmd.Deliveries{Admin: c.Admin, JSONFlag: c.JSONFlag, ARN: arn})
}

type listDeliveries[T targetName] struct {
	oneTarget[T]
	adminclient.StaleFlag
	Limit int    `default:"100" env:"-" placeholder:"N" help:"Maximum number of deliveries (default: ${default})."`
	After string `env:"-" placeholder:"CURSOR" help:"Continue from the cursor that an earlier run printed."`
}

func (c *listDeliveries[T]) Run(out *cmdutil.Console) error {
	if c.Limit < 1 {
		return cmdutil.UsageError("--limit %d: expected 1 or more", c.Limit)
	}
	arn, err := c.Target.subscription(out, &reader{OneNode: c.OneNode, StaleFlag: c.StaleFlag})
	if errors.Is(err, errIdleSchedule) {
		return c.WriteResult(out, admin.JobPage{Jobs: []admin.Job{}}, "no pending deliveries")
	} else if err != nil {
		return err
	}
	deliveries := queuecmd.Deliveries{Admin: c.Admin, JSONFlag: c.JSONFlag, ARN: arn}
	return deliveries.List(out, queuecmd.DeliveryQuery{StaleFlag: c.StaleFlag, Limit: c.Limit, After: c.After, Numbered: true})
}

type retry[T targetName] struct {
	oneTarget[T]
	Delivery *uint64 `env:"-" placeholder:"NUMBER" help:"Retry only this delivery, as listed by the deliveries command."`
}

func (c *retry[T]) Run(out *cmdutil.Console) error {
	return c.with(out, func(d queuecmd.Deliveries) error { return d.Retry(out, c.Delivery) })
}

type drop[T targetName] struct {
	oneTarget[T]
	Delivery uint64 `required:"" env:"-" placeholder:"NUMBER" help:"Delivery to discard, as listed by the deliveries command."`
}

func (c *drop[T]) Run(out *cmdutil.Console) error {
	return c.with(out, func(d queuecmd.Deliveries) error { return d.Drop(out, c.Delivery) })
}

type pause[T targetName] struct{ oneTarget[T] }

func (c *pause[T]) Run(out *cmdutil.Console) error {
	return c.with(out, func(d queuecmd.Deliveries) error { return d.Pause(out) })
}

type resume[T targetName] struct{ oneTarget[T] }

func (c *resume[T]) Run(out *cmdutil.Console) error {
	return c.with(out, func(d queuecmd.Deliveries) error { return d.Resume(out) })
}

type redrive[T targetName] struct {
	oneTarget[T]
	Rate   *int `env:"-" placeholder:"N" help:"Messages per second (default: unlimited)."`
	Cancel bool `env:"-" help:"Cancel the running redrive. Messages that were already moved are not moved back."`
}

// Validate checks the flags. Kong calls it after parsing.
func (c *redrive[T]) Validate() error { return c.options().Check() }

func (c *redrive[T]) options() queuecmd.RedriveOptions {
	return queuecmd.RedriveOptions{Rate: c.Rate, Cancel: c.Cancel}
}

func (c *redrive[T]) Run(out *cmdutil.Console) error {
	return c.with(out, func(d queuecmd.Deliveries) error { return d.Redrive(out, c.options()) })
}
