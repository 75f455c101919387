package console

import (
	"fmt"
	"net/http"
	"strings"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/services/eventbridge/events"
)

// The fields that the targets of rules and schedules have in common.
var (
	destinationFields = []field{
		{Name: "TargetType", Label: "Target type", Kind: choiceField, Parameter: true, Default: "queue", Choices: []choice{
			{"queue", "Queue"}, {"topic", "Topic"}, {"bus", "Event bus"}, {"function", "Function"}, {"arn", "Any, by ARN"},
		}},
		{
			Name: "Destination", Label: "Name or ARN", Kind: queueField, Parameter: true, Required: true, Help: "An ARN or a queue URL overrides the target type.",
			Aliases: []string{"Arn", "deduplication", "Target EventBus", "FIFO topic", "universal target", "A target in", "A target of", "API destination"},
		},
		{
			Name: "MessageGroupId", Label: "Message group ID", Member: "SqsParameters.MessageGroupId",
			Aliases: []string{"SqsParameters"}, Help: "Required for a FIFO queue.",
		},
	}
	targetFailureGroup = fieldGroup{Legend: "Failed deliveries", Fields: []field{
		{
			Name: "DeadLetterQueue", Label: "Dead-letter queue", Kind: queueField, Member: "DeadLetterConfig.Arn", Type: queueMember,
			Aliases: []string{"DeadLetterConfig", "dead-letter queue"}, Help: "Optional. A standard queue. Without one, failed deliveries are lost.",
		},
		{
			Name: "MaximumRetryAttempts", Label: "Maximum retries", Kind: numberField, Optional: true, Max: target.MaxRetries,
			Member: "RetryPolicy.MaximumRetryAttempts", Help: "0 to 185 (the default). Only function calls are retried.",
		},
		{
			Name: "MaximumEventAgeInSeconds", Label: "Maximum event age (seconds)", Kind: numberField, Optional: true, Member: "RetryPolicy.MaximumEventAgeInSeconds",
			Min: target.MinAgeSeconds, Max: target.MaxAgeSeconds, Help: "60 to 86,400 (the default). Retries end at this age.",
		},
	}}
)

// destinationARN returns the ARN for a name of the given target type, or for a queue's URL. It returns
// anything else unchanged.
func (a *api) destinationARN(kind, name string) string {
	key := arns.Key{Account: a.Account, Name: name}
	switch queue, isURL := a.queueAt(name); {
	case strings.HasPrefix(name, "arn:"):
	case isURL:
		return a.Scope.Queue(queue)
	case kind == "queue":
		return a.Scope.Queue(key)
	case kind == "topic":
		return a.Scope.Topic(key)
	case kind == "bus":
		return events.BusKey(key).ARN(a.Scope)
	case kind == "function":
		return a.Scope.Function(key)
	}
	return name
}

// destinationOf is the inverse of destinationARN.
func (a *api) destinationOf(arn string) (kind, name string) {
	name = target.ParseDestination(arn).Name
	for _, kind := range []string{"queue", "topic", "bus", "function"} {
		if a.destinationARN(kind, name) == arn {
			return kind, name
		}
	}
	return "arn", arn
}

// targetValues returns the values of a target's fields.
func (a *api) targetValues(t awsObject, groups []fieldGroup) map[string]string {
	values := t.fieldValues(a, groups)
	values["TargetType"], values["Destination"] = a.destinationOf(t.text("Arn"))
	values[roleField.Name] = a.shownRole(t)
	return values
}

// changeTarget copies the fields that the user changed to a target.
func (v *request) changeTarget(a *api, f *resourceForm, t awsObject, groups []fieldGroup) error {
	if f.changed("TargetType") || f.changed("Destination") {
		t["Arn"] = a.destinationARN(f.value("TargetType"), f.value("Destination"))
		if err := v.requireDestination(a, f, "Destination", t.text("Arn")); err != nil {
			return err
		}
	}
	if queue := f.value("DeadLetterQueue"); queue != "" && f.changed("DeadLetterQueue") {
		if err := v.requireDestination(a, f, "DeadLetterQueue", a.queueARN(queue)); err != nil {
			return err
		}
	}
	if err := v.changeRole(a, f, t); err != nil {
		return err
	}
	return f.overlay(a, t, groups)
}

// requireDestination rejects a destination that does not exist. The API accepts it, and then every delivery fails.
func (v *request) requireDestination(a *api, f *resourceForm, field, arn string) error {
	if missing := v.missingDestination(a, arn); missing != "" && f.Denied == nil { // the API denies and audits
		return f.reject(field, "%s; create it first", missing)
	}
	return nil
}

// missingDestination says that a queue, topic, bus or function does not exist, if the user can see that. It returns ""
// otherwise.
func (v *request) missingDestination(a *api, arn string) string {
	kind, name := a.destinationOf(arn)
	route := map[string]string{
		"queue": pathOf("queues", a.Account, name), "topic": pathOf("topics", a.Account, name), "bus": busRef{a.Account, name}.route("", nil, "limit", 1),
		"function": functionRoute(a.Account, name),
	}[kind]
	if route == "" || v.may(http.MethodGet, route) != nil || !isMissing(v.get(route, nil)) {
		return ""
	}
	return fmt.Sprintf("the %s %.80q does not exist", kind, name)
}

// targetLossText says what is lost with the targets of a rule or schedule.
func targetLossText(pending int) string {
	const text = "Dead letters stay in their queue, but can no longer be redriven to the target."
	if pending == 0 {
		return "No deliveries are pending. " + text
	}
	return "Pending deliveries (" + number(pending) + ") are dropped, not dead-lettered. " + text
}
