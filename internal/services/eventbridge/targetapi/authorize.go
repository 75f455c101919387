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

// Bind binds a target of the rule or schedule sourceARN to the role that roleARN names, if that role exists, and
// authorizes passing it. An action and its Rule must both call Bind, which gives them the same result.
func Bind(r *awsapi.Request, t *target.Spec, roleARN, sourceARN string) error {
	role, err := r.PassRole(roleARN, sourceARN)
	if role != nil {
		t.RoleARN = role.ARNIn(r.Settings.Partition)
	}
	return err
}

// Authorize checks that the caller may deliver to a target's dead-letter queue and, unless the target is bound to a
// role, to its destination. t must come from Parse and Bind. If the destination is an event bus, event describes what
// the bus will receive.
func Authorize(r *awsapi.Request, t target.Spec, event Event) (err error) {
	switch {
	case t.RoleARN == "":
		err = mayDeliver(r, t.ARN, &event)
	case target.ParseDestination(t.ARN).Kind == target.Function:
		err = mayUseFunction(r, t.ARN)
	}
	if err != nil || t.DeadLetterARN == "" {
		return err
	}
	return mayDeliver(r, t.DeadLetterARN, &event)
}

// mayUseFunction rejects another account than the cluster's unless the function is its own. That also applies to bound
// targets, because an account can give its own roles any permission.
func mayUseFunction(r *awsapi.Request, arn string) error {
	if r.Caller.Account == r.Settings.Account {
		return nil
	}
	f, err := awsapi.FindFunction(r, arn)
	if err == nil && !f.HasURL() {
		return awsapi.AccessDenied.With("While access is enforced, only the cluster's own account can have a function as a target, " +
			"unless the function was created in the target's account or is bound as ACCOUNT/NAME. Create the function first.")
	}
	return err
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
	if err := mayUseFunction(r, arn); err != nil {
		return err
	}
	// Normalize the ARN, so that a Deny on the function matches whichever partition the request used.
	function := policy.Resource{ARN: r.Settings.Partition.Normalize(arn), Account: r.Caller.Account}
	if err := r.Authorize("lambda:InvokeFunction", &function, nil); err != nil {
		return err
	}
	return awsapi.MayReachFunction(r, arn)
}
