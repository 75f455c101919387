package targetapi

import (
	"strconv"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

// Event supplies the policy condition keys of events:PutEvents.
type Event struct {
	Source, DetailType string
	Forwarded          bool // the event was forwarded by a rule on another bus
}

// Values implements policy.Facts.
func (e *Event) Values(key string) []string {
	var value string
	switch key {
	case "events:source":
		value = e.Source
	case "events:detail-type":
		value = e.DetailType
	case "events:eventbusinvocation":
		value = strconv.FormatBool(e.Forwarded)
	}
	if value == "" {
		return nil
	}
	return []string{value}
}

// Authorize checks that the caller has the permissions that AWS requires of the target's role: delivering to the
// destination and to the dead-letter queue. t must come from Parse. If the destination is an event bus, event describes
// what the bus will receive.
func Authorize(r *awsapi.Request, t target.Spec, event Event) error {
	if err := mayDeliver(r, t.ARN, &event); err != nil || t.DeadLetterARN == "" {
		return err
	}
	return mayDeliver(r, t.DeadLetterARN, &event)
}

func mayDeliver(r *awsapi.Request, arn string, event *Event) error {
	switch d := target.ParseDestination(arn); d.Kind {
	case target.Queue:
		return r.AuthorizeResource("sqs:SendMessage", raftfsm.QueueResource(queueKey(d)), false)
	case target.Topic:
		return r.AuthorizeResource("sns:Publish", raftfsm.TopicResource(sns.TopicKey{Account: d.Account, Name: d.Name}), false)
	case target.Bus:
		r.NoteEntry(event)
		defer r.NoteEntry(nil)
		return r.AuthorizeResource("events:PutEvents", raftfsm.KeyOf(events.BusKey{Account: d.Account, Name: d.Name}.ResourceID()), false)
	}
	if r.Caller.Account != r.Settings.Account { // functions have no policies
		return awsapi.AccessDenied.With("While access is enforced, only the cluster's own account can have a function as a target.")
	}
	// Normalize the ARN, so that a Deny on the function matches whichever partition the request used.
	function := policy.Resource{ARN: r.Settings.Partition.Normalize(arn), Account: r.Caller.Account}
	if err := r.Authorize("lambda:InvokeFunction", &function, nil); err != nil {
		return err
	}
	return awsapi.MayReachFunction(r, arn)
}
