package queuecmd

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/lib/ctxtime"
)

type topicRedrive struct {
	oneSubscription
	Rate   *int   `placeholder:"N" help:"Messages per second (default: unlimited)."`
	Former string `placeholder:"ARN" help:"Redeliver the dead letters of this deleted subscription of the same topic instead."`
	Cancel bool   `help:"Cancel the running redrive. Messages that were already moved are not moved back."`
}

// Validate checks the flags. Kong calls it after parsing.
func (c *topicRedrive) Validate() error { return c.options().Check() }

func (c *topicRedrive) options() RedriveOptions { return RedriveOptions{c.Rate, c.Former, c.Cancel} }

func (c *topicRedrive) Run(out *cmdutil.Console) error {
	d, err := c.deliveries(c.Subscription)
	if err != nil {
		return err
	}
	return d.Redrive(out, c.options())
}

// RedriveOptions holds the flags of a redrive.
type RedriveOptions struct {
	Rate   *int
	Former string
	Cancel bool
}

// Check validates the flags. A zero --rate is rejected, because the node would interpret it as unlimited.
func (c RedriveOptions) Check() error {
	switch {
	case c.Cancel && c.Former != "":
		return errors.New("--cancel cannot be combined with --former")
	case c.Rate == nil:
		return nil
	case c.Cancel:
		return errors.New("--cancel cannot be combined with --rate")
	case *c.Rate < 1 || *c.Rate > admin.MaxRedriveRate:
		return fmt.Errorf("--rate %d: expected 1 to %d", *c.Rate, admin.MaxRedriveRate)
	}
	return nil
}

// Redrive succeeds once the redrive has scanned the whole dead-letter queue. The moved messages have become pending
// deliveries by then, but may not have been delivered yet.
func (d Deliveries) Redrive(out *cmdutil.Console, c RedriveOptions) error {
	target, command := d.url()+"/redrive", d.command()
	var committed admin.Committed
	if err := c.startOrCancel(out, target, &committed); err != nil {
		return err
	}
	progress, err := followRedrive(out, target, command, committed.Index)
	if err != nil {
		return fmt.Errorf("the redrive may still be running (GET %s shows its progress, and %s redrive --cancel stops it): %w", target, command, err)
	}
	text := ProgressText(progress, command) + skippedText(progress, command != "topic") + remainingForSubscription(out, d.Admin, d.ARN)
	switch err := d.WriteResult(out, progress, text); {
	case err != nil || c.Cancel:
		return err
	case progress.Failure != "":
		return fmt.Errorf("the redrive failed: %s", progress.Failure)
	case progress.Cancelled:
		return errors.New("the redrive was cancelled")
	}
	return nil
}

func (c RedriveOptions) startOrCancel(out *cmdutil.Console, target string, response *admin.Committed) error {
	if c.Cancel {
		return adminclient.Call(out.Ctx, http.MethodDelete, target, nil, adminclient.QueueTimeout, response)
	}
	wanted := admin.SubscriptionRedrive{Former: c.Former}
	if c.Rate != nil {
		wanted.Rate = *c.Rate
	}
	body, err := json.Marshal(wanted)
	if err != nil {
		return fmt.Errorf("encode request: %w", err)
	}
	return adminclient.Call(out.Ctx, http.MethodPost, target, bytes.NewReader(body), adminclient.QueueTimeout, response)
}

// followRedrive polls a redrive until it ends. It ignores responses from nodes that have not yet applied the log entry
// at index, which started or cancelled the redrive.
func followRedrive(out *cmdutil.Console, target, command string, index uint64) (*admin.RedriveProgress, error) {
	told := time.Now()
	for {
		var progress admin.RedriveProgress
		switch err := adminclient.Call(out.Ctx, http.MethodGet, target, nil, adminclient.ReadTimeout, &progress); {
		case err != nil:
			return nil, err
		case progress.Applied < index:
		case !progress.Running:
			return &progress, nil
		case time.Since(told) >= cmdutil.ProgressEvery:
			told = time.Now()
			_, _ = fmt.Fprintln(out.Stderr, ProgressText(&progress, command))
		}
		if !ctxtime.Sleep(out.Ctx, taskPoll) {
			return nil, out.Ctx.Err()
		}
	}
}

// ProgressText formats the progress of a subscription redrive. command is topic, bus or schedule.
func ProgressText(p *admin.RedriveProgress, command string) string {
	switch {
	case p.Cancelled:
		return fmt.Sprintf("%d moved, then cancelled", p.Moved)
	case p.Paused:
		return fmt.Sprintf("%d moved; delivery is paused, so the redrive is waiting for holdfast %s resume", p.Moved, command)
	}
	return fmt.Sprintf("%d moved", p.Moved)
}

// skippedText returns one line for each reason why messages stayed in the dead-letter queue.
func skippedText(p *admin.RedriveProgress, ofTarget bool) (text string) {
	skipped := "in flight, or in an SNS envelope although the subscription uses raw message delivery"
	foreign := "not from this subscription; use --former ARN for a deleted subscription, or holdfast queue redrive for a queue"
	if ofTarget {
		skipped = "still undeliverable, or in flight"
		foreign = "not from this target; redrive their own target, or use holdfast queue redrive --to if it has been deleted"
	}
	if p.Skipped > 0 {
		text += fmt.Sprintf("\n%d skipped: %s", p.Skipped, skipped)
	}
	if p.Foreign > 0 {
		text += fmt.Sprintf("\n%d skipped: %s", p.Foreign, foreign)
	}
	return text
}
