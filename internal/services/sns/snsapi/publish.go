package snsapi

import (
	"strings"

	"holdfast.internal/httpapi/draft"
	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/sns"
)

// readDraft reads a message to publish to a topic.
func readDraft(r *request, in wire.Input, topic sns.TopicKey, path string, found *violations) *draft.Draft {
	stamp := sns.Message{ID: r.Config.NewID(), TopicARN: topicARN(r, topic), TraceHeader: r.TraceHeader()}
	return draft.Read(in, stamp, path, found.missing)
}

// publishTarget returns the topic to publish to. If the target is a phone number, publishTarget handles the message
// itself and toTopic is false.
func publishTarget(r *request) (topic sns.TopicKey, toTopic bool, err error) {
	var given []string
	for _, name := range []string{"TopicArn", "TargetArn", "PhoneNumber"} {
		if _, ok := r.In.Text(name); ok {
			given = append(given, name)
		}
	}
	switch {
	case r.In.Err() != nil:
		return topic, false, awsapi.Malformed(r.In.Err())
	case len(given) == 0:
		return topic, false, sns.Invalid(sns.ReasonNoTarget)
	case len(given) > 1:
		return topic, false, sns.Invalid(sns.ReasonTwoTargets)
	case given[0] == "PhoneNumber":
		return topic, false, publishToPhone(r)
	}
	text, err := arnParameter(r, given[0])
	if err != nil {
		return topic, false, err
	}
	if a, _ := arns.Parse(text); given[0] == "TargetArn" && strings.HasPrefix(a.Resource, "endpoint/") {
		return topic, false, sns.Invalid(sns.ReasonNoSuchTarget)
	}
	topic, err = topicParameter(r, given[0])
	return topic, true, err
}

// publishToPhone accepts an SMS message and logs that it did. The message is not sent.
func publishToPhone(r *request) error {
	phone, _ := r.In.Text("PhoneNumber")
	if _, ok := sns.PhoneNumber(phone); !ok {
		return sns.Invalid(sns.ReasonBadPhoneTarget, phone)
	}
	var found violations
	d := readDraft(r, r.In, sns.TopicKey{}, "", &found)
	if err := faultOf(r, d, found); err != nil {
		return err
	}
	r.Config.Logger.Info("text message accepted, and not sent", "account", r.Caller.Account, "message_bytes", len(d.Whole))
	if observe := r.Config.UnsentSMS; observe != nil {
		observe(r.State.Now())
	}
	r.Out.UUID("MessageId", d.Message.ID)
	return nil
}

// faultOf returns the first validation error of a message that is published singly rather than in a batch.
func faultOf(r *request, d *draft.Draft, found violations) error {
	switch {
	case r.In.Err() != nil:
		return awsapi.Malformed(r.In.Err())
	case found.err() != nil:
		return found.err()
	case d.Failure != nil:
		return d.Failure
	case d.Refusal != nil:
		return d.Refusal
	}
	return nil
}

func publish(r *request) error {
	topic, toTopic, err := publishTarget(r)
	if err != nil || !toTopic {
		return err
	}
	var found violations
	d := readDraft(r, r.In, topic, "", &found)
	if err := faultOf(r, d, found); err != nil {
		if len(found) > 0 {
			return err // AWS reports API model violations even before a missing topic
		}
		return refuseTo(r, topic, err)
	}
	entry, content := d.Finish(topic, r.Buffer)
	done, err := awsapi.Do[sns.PublishBatchResult](r, sns.PublishBatch{Topic: topic, Entries: []sns.PublishEntry{entry}, Single: true}, content)
	if err != nil {
		return err
	}
	writePublished(r, topic, &done.Entries[0])
	return nil
}

func writePublished(r *request, topic sns.TopicKey, done *sns.PublishResult) {
	r.Out.UUID("MessageId", done.MessageID)
	if sns.IsFIFO(topic.Name) {
		r.Out.Text("SequenceNumber", sns.SequenceText(done.SequenceNumber))
	}
}
