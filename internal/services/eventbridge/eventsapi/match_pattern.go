package eventsapi

import (
	"encoding/json"
	"slices"

	"holdfast.internal/httpapi/words"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/awsshape"
	"holdfast.internal/internal/pure/jsonscan"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/services/eventbridge/eventrule"
	"holdfast.internal/sns"
)

// requiredMembers are the members that AWS requires in the Event of TestEventPattern. The API reference also lists
// "resources", but the requests in the AWS recording test_event_pattern succeed without it.
var requiredMembers = []string{"id", "account", "source", "time", "region", "detail-type"}

// parsedBytes is the maximum memory, in bytes, that matching uses per byte of an event.
const parsedBytes = 48

func testEventPattern(r *awsapi.Request) error {
	in := inputOf(r)
	in.Require("EventPattern", "Event")
	text, event := in.Text("EventPattern", 0, maxPattern), in.Text("Event", 0, awsshape.Unlimited)
	if err := in.Err(); err != nil {
		return err
	}
	if len(event) > target.MaxBodySize {
		return validationError("Parameter Event is not valid. Reason: Event is larger than %d bytes.", target.MaxBodySize)
	}
	if err := r.ReserveResponse(parsedBytes * len(event)); err != nil {
		return err
	}
	if !isEvent(event) {
		return validationError("Parameter Event is not valid.")
	}
	pattern, err := sns.ParseEventPattern(text)
	if err != nil {
		return errInvalidPattern.With(words.EventPattern(err))
	}
	matched, _, failure := eventrule.NewEvent(event).Match(pattern)
	if failure != nil {
		return validationError("%s", failure.Message)
	}
	r.Out.Bool("Result", matched)
	return nil
}

func isEvent(text string) bool {
	var members map[string]json.RawMessage
	if _, err := jsonscan.Check(text); err != nil || json.Unmarshal([]byte(text), &members) != nil {
		return false
	}
	return !slices.ContainsFunc(requiredMembers, func(name string) bool { return members[name] == nil })
}
