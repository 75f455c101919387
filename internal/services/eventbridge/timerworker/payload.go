package timerworker

import (
	"cmp"
	"encoding/hex"
	"errors"
	"strings"
	"time"

	"github.com/google/uuid"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/services/eventbridge/eventformat"
	"holdfast.internal/internal/services/eventbridge/timer"
	"holdfast.internal/internal/services/eventbridge/universal"
	"holdfast.internal/pure/clustertime"
)

// Errors for a definition that cannot produce a valid payload.
var (
	ErrPayloadTooLarge = errors.New("the payload exceeds 1 MiB after its variables are replaced")
	ErrDetail          = errors.New("the input for an event bus is not a JSON object")
)

// newPayload returns the payload of one occurrence.
func newPayload(d timer.Definition, scheduled clustertime.Time) (payload []byte, err error) {
	id := uuid.New()
	input := d.Input
	if strings.Contains(input, "<aws.scheduler.") {
		input = strings.NewReplacer(
			"<aws.scheduler.schedule-arn>", d.ARN,
			"<aws.scheduler.scheduled-time>", toTime(scheduled).Format(time.RFC3339),
			"<aws.scheduler.execution-id>", hex.EncodeToString(id[8:]),
			"<aws.scheduler.attempt-number>", "1", // always 1, because retries resend the same payload
		).Replace(input)
	}
	switch {
	case d.Rule:
		payload = eventformat.RuleEvent(id.String(), d.ARN, int64(scheduled))
	case d.Universal != "":
		if payload, err = universal.Message(d.Universal, input); err != nil {
			return nil, err
		}
	case d.Source != "":
		arn, _ := arns.Parse(d.ARN)
		event := eventformat.Event{
			ID: id.String(), DetailType: d.DetailType, Source: d.Source, Account: arn.Account, Region: arn.Region,
			Time: int64(scheduled), Resources: []string{d.ARN}, Detail: cmp.Or(input, "{}"),
		}
		if !eventformat.ValidDetail(event.Detail) {
			return nil, ErrDetail
		}
		payload = event.Append(nil)
	case input == "":
		payload = eventformat.ScheduleEvent(id.String(), d.ARN, int64(scheduled))
	default:
		payload = []byte(input)
	}
	if len(payload) > target.MaxBodySize {
		return nil, ErrPayloadTooLarge
	}
	return payload, nil
}
