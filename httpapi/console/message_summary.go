package console

import (
	"cmp"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/httpapi/console/bodies"
	"holdfast.internal/trouble"
)

// serviceSenders names the services by the sender IDs of their messages.
var serviceSenders = map[string]string{
	"AIDAHOLDFASTSNS000000": "SNS", "AIDAHOLDFASTEVENTS000": "EventBridge", "AIDAHOLDFASTSCHEDULER": "EventBridge Scheduler",
}

// messageSummary is what lists and the message page say about a message's content and origin.
type messageSummary struct {
	bodies.Summary
	Service string // the service that sent the message; empty if a client did
	Failure *failedDelivery
}

// failedDelivery says why a rule or schedule sent a message to its target's dead-letter queue.
type failedDelivery struct {
	Source        trouble.Subject
	Target, Cause string
}

func summarize(m admin.Message) messageSummary {
	s := messageSummary{Summary: bodies.Summarize(m.Body, m.Body != "" && len(m.Body) < m.BodyBytes), Service: serviceSenders[m.SenderID]}
	if s.Service == "" || s.Service == "SNS" { // the attributes are those of a client
		return s
	}
	values := map[string]string{}
	for _, a := range m.Attributes {
		values[a.Name] = a.Value
	}
	if source := cmp.Or(values["RULE_ARN"], values["SCHEDULE_ARN"]); source != "" {
		s.Failure = &failedDelivery{trouble.SubjectOfSource(source), values["TARGET_ARN"], values["ERROR_MESSAGE"]}
	}
	return s
}
