package queuecmd

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/trouble"
)

type topicRedrive struct {
	oneSubscription
	Rate   *int   `placeholder:"N" help:"Messages per second (default: unlimited)."`
	Former string `placeholder:"ARN" help:"Redeliver the dead letters of this deleted subscription of the same topic instead."`
	Cancel bool   `help:"Cancel the running redrive. Messages that were already moved are not moved back."`
}

// Validate checks the flags. Kong calls it after parsing. A zero --rate is rejected, because the node would interpret
// it as unlimited.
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

// Run succeeds once the redrive has scanned the whole dead-letter queue. The moved messages have become pending
// deliveries by then, but may not have been delivered yet.
func (c *topicRedrive) Run(out *cmdutil.Console) error {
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
	text := ProgressText(progress) + skippedText(progress, isTargetID(c.Subscription)) + remainingForSubscription(out, c.Admin, c.Subscription)
	switch err := c.WriteResult(out, progress, text); {
	case err != nil || c.Cancel:
		return err
	case progress.Failure != "":
		return fmt.Errorf("the redrive failed: %s", progress.Failure)
	case progress.Cancelled:
		return errors.New("the redrive was cancelled")
	}
	return nil
}

func (c *topicRedrive) startOrCancel(out *cmdutil.Console, target string, response *admin.Committed) error {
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
func followRedrive(out *cmdutil.Console, target string, index uint64) (*admin.RedriveProgress, error) {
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
			_, _ = fmt.Fprintln(out.Stderr, ProgressText(&progress))
		}
		if !ctxtime.Sleep(out.Ctx, taskPoll) {
			return nil, out.Ctx.Err()
		}
	}
}

// ProgressText formats the progress of a subscription redrive.
func ProgressText(p *admin.RedriveProgress) string {
	switch {
	case p.Cancelled:
		return fmt.Sprintf("%d moved, then cancelled", p.Moved)
	case p.Paused:
		return fmt.Sprintf("%d moved; the subscription is paused, so the redrive is waiting for holdfast topic resume", p.Moved)
	}
	return fmt.Sprintf("%d moved", p.Moved)
}

// isTargetID reports whether the ARN of a subscription names the target of a rule or schedule.
func isTargetID(subscription string) bool {
	arn, _ := arns.Parse(subscription)
	topic, _, _ := strings.Cut(arn.Resource, ":")
	return trouble.SubjectOfTopic(arns.Key{Account: arn.Account, Name: topic}).Type != trouble.TopicSubject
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
