package sns

import (
	"fmt"
	"math"
	"strconv"

	"holdfast.internal/pure/fields"
)

// failureNote records why a delivery to a target failed. It is kept in the dead letter's Copy.Note rather than in its
// record, because other targets may share the record, and apply cannot read stored records.
type failureNote struct {
	cause                Outcome
	status               uint16 // HTTP status of the function's last response; 0: no response
	retries              uint32
	ofRule               bool // true for a rule's target, false for a schedule's
	sourceARN, targetARN string
}

func noteFields(f *fields.Walk, n failureNote) failureNote {
	n.cause = Outcome(f.Byte(byte(n.cause)))
	n.status = fields.UpTo(f, n.status, math.MaxUint16)
	n.retries = f.U32(n.retries)
	n.ofRule = f.Bool(n.ofRule)
	n.sourceARN = f.Text(n.sourceARN)
	n.targetARN = f.Text(n.targetARN)
	return n
}

func noteOf(t *topic, sub *subscription, j Job, why Outcome) string {
	n := failureNote{cause: why, status: j.Status, ofRule: t.isBus(), sourceARN: sub.target().SourceARN, targetARN: sub.target().ARN}
	if j.Number != 0 { // a pending delivery, perhaps to the target's former function
		n.retries, n.targetARN = max(j.Attempts, 1)-1, sub.endpoint
	}
	var f fields.Walk
	noteFields(&f, n)
	return string(f.Data)
}

// parseNote decodes a Copy.Note. An empty note yields the zero value.
func parseNote(note string) failureNote {
	return noteFields(&fields.Walk{Data: []byte(note), Reading: true}, failureNote{})
}

// NoteAttributes returns the message attributes of a dead letter with that Copy.Note (EventBridge
// user guide, "Using dead-letter queues to process undelivered events").
func NoteAttributes(note string) (list []MessageAttribute) {
	add := func(name, value string) {
		list = append(list, MessageAttribute{Name: name, DataType: "String", Value: []byte(value)})
	}
	n := parseNote(note)
	if n.ofRule {
		add("RULE_ARN", n.sourceARN)
	} else {
		add("SCHEDULE_ARN", n.sourceARN)
	}
	add("TARGET_ARN", n.targetARN)
	add("ERROR_CODE", n.cause.errorCode())
	if n.status == 0 {
		add("ERROR_MESSAGE", n.cause.String())
	} else {
		add("ERROR_MESSAGE", fmt.Sprintf("%s (last HTTP status: %d)", n.cause, n.status))
	}
	condition, exhausted := retryConditions[n.cause]
	if exhausted {
		add("EXHAUSTED_RETRY_CONDITION", condition)
	}
	if exhausted || n.retries > 0 {
		add("RETRY_ATTEMPTS", strconv.Itoa(int(n.retries)))
	}
	return list
}

const maximumAge = "MaximumEventAgeInSeconds"

var retryConditions = map[Outcome]string{
	RetriesExhausted: "MaximumRetryAttempts", eventTooOld: maximumAge, invocationExpired: maximumAge, invocationDenied: maximumAge, invocationThrottled: maximumAge,
}
