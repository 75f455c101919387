package schedulerapi

import (
	"cmp"
	"encoding/json"
	"errors"
	"regexp"
	"strings"
	"time"

	"holdfast.internal/internal/httpapi/awsshape"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/services/eventbridge/calendar"
	"holdfast.internal/internal/services/eventbridge/scheduler"
	"holdfast.internal/internal/services/eventbridge/targetapi"
	"holdfast.internal/internal/services/eventbridge/timerworker"
	"holdfast.internal/internal/services/eventbridge/universal"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/sqs"
)

// Limits from AWS's API model. Lengths are in characters.
const (
	maxExpression    = 256
	maxZone          = 50
	maxDescription   = 512
	maxKeyARN        = 2048
	maxGroupID       = 128
	maxDetailType    = 128
	maxSource        = 256
	maxWindowMinutes = 1440
	maxYear          = 9999
)

// Values of the State, FlexibleTimeWindow.Mode and ActionAfterCompletion enums.
const (
	enabled, disabled         = "ENABLED", "DISABLED"
	windowOff, windowFlexible = "OFF", "FLEXIBLE"
	actionNone, actionDelete  = "NONE", "DELETE"
)

var (
	rolePattern = awsshape.MustPattern(`arn:aws[a-z-]*:iam::\d{12}:role\/[\w+=,.@\/-]+`)
	keyPattern  = awsshape.MustPattern(`arn:aws[a-z-]*:kms:[a-z0-9\-]+:\d{12}:(key|alias)\/[0-9a-zA-Z-_]*`)
	sourceStart = regexp.MustCompile(`^[/.\w-]`)
)

// unsupportedParameters are the target members that configure destination types that Holdfast does not support.
var unsupportedParameters = []string{
	"EcsParameters", "KinesisParameters", "SageMakerPipelineParameters", "EventBridgePutEventsV2Parameters", "EventBridgePutRawEventsParameters",
}

// definition is a CreateSchedule or UpdateSchedule request.
type definition struct {
	key         scheduler.Key
	config      scheduler.Config
	details     scheduler.Details
	enabled     bool
	clientToken string
}

// definition parses the request and runs all stateless validation, except for the checks in plan.
func (in input) definition() (d definition, err error) {
	in.Require("ScheduleExpression", "Target", "FlexibleTimeWindow")
	d.enabled, d.clientToken = in.Enum("State", enabled, disabled) != disabled, in.clientToken()
	d.config.Timing = scheduler.Timing{
		Expression: in.Text("ScheduleExpression", 1, maxExpression), Zone: cmp.Or(in.Text("ScheduleExpressionTimezone", 1, maxZone), "UTC"),
		Start: in.date("StartDate"), End: in.date("EndDate"),
	}
	d.config.DeleteAfterCompletion = in.Enum("ActionAfterCompletion", actionNone, actionDelete) == actionDelete
	d.details.Description, d.details.KMSKeyARN = in.Text("Description", 0, maxDescription), in.Matching("KmsKeyArn", 1, maxKeyARN, keyPattern)

	window, _ := in.Structure("FlexibleTimeWindow")
	window.Require("Mode")
	d.details.FlexibleWindow = window.Enum("Mode", windowOff, windowFlexible) == windowFlexible
	d.details.WindowMinutes = window.Positive("MaximumWindowInMinutes", maxWindowMinutes)

	t, _ := in.Structure("Target")
	spec := readTarget(t, &d.details)
	if d.key, err = in.subject(); err != nil {
		return d, err
	}
	d.details.ARN = d.key.ARN(in.scope)
	for _, member := range unsupportedParameters {
		if t.Has(member) {
			return d, targetapi.Unsupported(member, "")
		}
	}
	if universal.Supports(spec.ARN) {
		if spec.ARN, spec.Universal, err = in.resolve(spec.ARN, d.details.Input); err != nil {
			return d, err
		}
	}
	if d.config.Target, err = targetapi.Parse(spec, in.scope, in.account); err != nil {
		return d, err
	}
	return d, cmp.Or(d.checkTiming(), d.checkPayload())
}

// resolve returns the destination and the options of a universal target.
func (in input) resolve(arn, request string) (string, target.Universal, error) {
	destination, options, err := universal.Resolve(arn, request, in.scope.Region, in.account)
	if err != nil {
		return "", options, errValidation.With(err.Error())
	}
	if a, _ := arns.Parse(destination); in.offline {
		destination = strings.Join([]string{"arn", a.Partition, a.Service, in.scope.Region, in.account, a.Resource}, ":")
	}
	return destination, options, nil
}

// date reads and validates a timestamp member. It returns 0 if the member is absent.
func (in input) date(member string) clustertime.Time {
	if !in.Has(member) {
		return 0
	}
	t := in.Time(member)
	if t.UnixMilli() <= 0 || t.Year() > maxYear {
		in.Violate(member, t.Format(time.RFC3339), "be after 1970-01-01T00:00:00Z and before the year 10000")
	}
	return clustertime.Time(t.UnixMilli())
}

// readTarget returns the delivery settings of a Target, and stores its other members in d.
func readTarget(t awsshape.Input, d *scheduler.Details) targetapi.Spec {
	t.Require("Arn", "RoleArn")
	d.RoleARN, d.Input = t.Matching("RoleArn", 1, maxARN, rolePattern), t.Text("Input", 1, awsshape.Unlimited)

	bus, _ := t.Structure("EventBridgeParameters")
	bus.Require("DetailType", "Source")
	d.DetailType, d.Source = bus.Text("DetailType", 1, maxDetailType), bus.Text("Source", 1, maxSource)

	deadLetter, _ := t.Structure("DeadLetterConfig")
	queue, _ := t.Structure("SqsParameters")
	retry, _ := t.Structure("RetryPolicy")
	spec := targetapi.Spec{
		ARN: t.Text("Arn", 1, maxARN), DeadLetterARN: deadLetter.Text("Arn", 1, maxARN), GroupID: queue.Text("MessageGroupId", 1, maxGroupID),
	}
	if retry.Has("MaximumRetryAttempts") {
		spec.MaxRetries = new(retry.Int("MaximumRetryAttempts", 0, target.MaxRetries))
	}
	if retry.Has("MaximumEventAgeInSeconds") {
		spec.MaxAgeSeconds = new(retry.Int("MaximumEventAgeInSeconds", target.MinAgeSeconds, target.MaxAgeSeconds))
	}
	return spec
}

func (d *definition) checkTiming() error {
	switch {
	case d.config.End != 0 && d.config.End < d.config.Start:
		return validationError("The StartDate you specify must come before the EndDate.")
	case d.details.FlexibleWindow && d.details.WindowMinutes == 0:
		return validationError("MaximumWindowInMinutes must be provided when the mode of FlexibleTimeWindow is FLEXIBLE.")
	}
	return nil
}

// checkPayload rejects an Input or EventBridgeParameters that the target could never accept.
func (d *definition) checkPayload() error {
	kind, text, source := target.ParseDestination(d.config.Target.ARN).Kind, d.details.Input, d.details.Source
	switch {
	case len(text) > scheduler.MaxInputSize:
		return validationError("Target.Input must not exceed %d bytes.", scheduler.MaxInputSize)
	case kind == target.Bus && source == "":
		return validationError("An event bus as a target requires EventBridgeParameters.")
	case kind != target.Bus && source != "":
		return validationError("EventBridgeParameters is valid only for a target that is an event bus.")
	case strings.HasPrefix(source, "$"):
		return targetapi.Unsupported("A JSON path as the Source", "")
	case source != "" && (!sourceStart.MatchString(source) || strings.HasPrefix(source, "aws.")):
		return validationError("Source must begin with a letter, a digit or one of /.-_, and must not begin with aws.")
	case kind == target.Queue && !sqs.ValidText([]byte(text)):
		return validationError("Target.Input has characters that are not allowed in an SQS message.")
	case kind == target.Function && text != "" && !strings.Contains(text, "<aws.scheduler.") && !json.Valid([]byte(text)):
		return validationError("Target.Input must be valid JSON for a function.") // input with <aws.scheduler.*> variables is exempt, as it may be valid after substitution
	}
	return nil
}

// plan checks that the schedule can fire, and returns its first occurrence at or after now.
func (d *definition) plan(now clustertime.Time) (clustertime.Time, error) {
	first, err := timerworker.Plan(scheduler.Definition(d.config, d.details), now)
	switch {
	case errors.Is(err, calendar.ErrExpression):
		err = validationError("Invalid Schedule Expression %s. Reason: %s.", d.config.Expression, calendar.Reason(err))
	case errors.Is(err, calendar.ErrZone):
		err = validationError("Invalid timezone %s. Use a name from the IANA time zone database, such as Europe/Berlin.", d.config.Zone)
	case errors.Is(err, universal.ErrInput):
		err = errValidation.With(err.Error())
	case errors.Is(err, timerworker.ErrDetail):
		err = validationError("Target.Input must be a JSON object for an event bus.")
	case errors.Is(err, timerworker.ErrPayloadTooLarge):
		err = validationError("Target.Input must not exceed %d bytes after its variables are replaced.", target.MaxBodySize)
	}
	return first, err
}

// since returns the state version from which all nodes can fire the schedule, which must have passed plan.
func (d *definition) since() (since uint32) {
	if d.config.Target.Universal.Set {
		since = target.UniversalVersion
	}
	expression, _ := calendar.Parse(calendar.Scheduler, d.config.Expression, d.config.Zone)
	return max(since, expression.Since())
}
