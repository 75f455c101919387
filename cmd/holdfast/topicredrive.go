package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/ctxtime"
)

type topicRedrive struct {
	oneSubscription
	Rate   *int   `placeholder:"N" help:"Messages per second (default: unlimited)."`
	Former string `placeholder:"ARN" help:"Redeliver the dead letters of this deleted subscription of the same topic instead."`
	Cancel bool   `help:"Cancel the running redrive. Messages that were already moved are not moved back."`
}

// Validate is called by kong when all flags have their values. A zero is refused,
// since the node takes one for "no limit".
func (c *topicRedrive) Validate() error {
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

// Run answers yes when the redrive has gone through the queue. What it has moved are
// jobs then, which may not be delivered yet.
func (c *topicRedrive) Run(out *console) error {
	target, err := c.subscriptionURL(c.Subscription)
	if err != nil {
		return err
	}
	target += "/redrive"
	var committed admin.Committed
	if err := c.startOrCancel(out, target, &committed); err != nil {
		return err
	}
	progress, err := followRedrive(out, target, committed.Index)
	if err != nil {
		return fmt.Errorf("the redrive may still be running (GET %s shows its progress, and topic redrive --cancel stops it): %w", target, err)
	}
	text := progressText(progress) + skippedText(progress) + remainingForSubscription(out, c.Admin, c.Subscription)
	switch err := c.writeResult(out, progress, text); {
	case err != nil || c.Cancel:
		return err
	case progress.Failure != "":
		return fmt.Errorf("the redrive failed: %s", progress.Failure)
	case progress.Cancelled:
		return errors.New("the redrive was cancelled")
	}
	return nil
}

func (c *topicRedrive) startOrCancel(out *console, target string, answer *admin.Committed) error {
	if c.Cancel {
		return callAdmin(out.ctx, http.MethodDelete, target, nil, queueTimeout, answer)
	}
	wanted := admin.SubscriptionRedrive{Former: c.Former}
	if c.Rate != nil {
		wanted.Rate = *c.Rate
	}
	body, err := json.Marshal(wanted)
	if err != nil {
		return fmt.Errorf("encode request: %w", err)
	}
	return callAdmin(out.ctx, http.MethodPost, target, bytes.NewReader(body), queueTimeout, answer)
}

// followRedrive looks at a redrive until it has ended. It passes over the answers of
// nodes that have not applied the entry at index yet.
func followRedrive(out *console, target string, index uint64) (*admin.RedriveProgress, error) {
	told := time.Now()
	for {
		var progress admin.RedriveProgress
		switch err := callAdmin(out.ctx, http.MethodGet, target, nil, lookTimeout, &progress); {
		case err != nil:
			return nil, err
		case progress.Applied < index:
		case !progress.Running:
			return &progress, nil
		case time.Since(told) >= progressEvery:
			told = time.Now()
			_, _ = fmt.Fprintln(out.stderr, progressText(&progress))
		}
		if !ctxtime.Sleep(out.ctx, taskPoll) {
			return nil, out.ctx.Err()
		}
	}
}

func progressText(p *admin.RedriveProgress) string {
	switch {
	case p.Cancelled:
		return fmt.Sprintf("%d moved, then cancelled", p.Moved)
	case p.Paused:
		return fmt.Sprintf("%d moved; the subscription is paused, so the redrive is waiting for holdfast topic resume", p.Moved)
	}
	return fmt.Sprintf("%d moved", p.Moved)
}

// skippedText has a line for each reason why messages stayed in the dead-letter queue.
func skippedText(p *admin.RedriveProgress) (text string) {
	if p.Skipped > 0 {
		text += fmt.Sprintf("\n%d skipped: in flight, or in an SNS envelope although the subscription uses raw message delivery", p.Skipped)
	}
	if p.Foreign > 0 {
		text += fmt.Sprintf("\n%d skipped: not from this subscription; use --former ARN for a deleted subscription, or holdfast queue redrive for a queue", p.Foreign)
	}
	return text
}
