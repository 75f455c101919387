package httpapi

import (
	"strings"

	"holdfast.internal/httpapi/draft"
	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/arns"
	"holdfast.internal/sns"
)

// readDraft reads a message to publish to a topic.
func (r *request) readDraft(in wire.Input, topic sns.TopicKey, path string, found *violations) *draft.Draft {
	stamp := sns.Message{ID: r.server.config.NewID(), TopicARN: r.topicARN(topic), TraceHeader: r.traceHeader()}
	return draft.Read(in, stamp, path, found.missing)
}

// publishTarget returns the topic to publish to; false if the message is for a
// phone, and published already.
func (r *request) publishTarget() (topic sns.TopicKey, toTopic bool, err error) {
	var given []string
	for _, name := range []string{"TopicArn", "TargetArn", "PhoneNumber"} {
		if _, ok := r.in.Text(name); ok {
			given = append(given, name)
		}
	}
	switch {
	case r.in.Err() != nil:
		return topic, false, malformed(r.in.Err())
	case len(given) == 0:
		return topic, false, sns.Invalid(sns.ReasonNoTarget)
	case len(given) > 1:
		return topic, false, sns.Invalid(sns.ReasonTwoTargets)
	case given[0] == "PhoneNumber":
		return topic, false, r.publishToPhone()
	}
	text, err := r.arnParameter(given[0])
	if err != nil {
		return topic, false, err
	}
	if a, _ := arns.Parse(text); given[0] == "TargetArn" && strings.HasPrefix(a.Resource, "endpoint/") {
		return topic, false, sns.Invalid(sns.ReasonNoSuchTarget)
	}
	topic, err = r.topicParameter(given[0])
	return topic, true, err
}

// publishToPhone accepts a text message, which goes to the log and no further.
func (r *request) publishToPhone() error {
	phone, _ := r.in.Text("PhoneNumber")
	if _, ok := sns.PhoneNumber(phone); !ok {
		return sns.Invalid(sns.ReasonBadPhoneTarget, phone)
	}
	var found violations
	d := r.readDraft(r.in, sns.TopicKey{}, "", &found)
	if err := r.faultOf(d, found); err != nil {
		return err
	}
	r.server.config.Logger.Info("text message accepted, and not sent", "account", r.caller.account, "message_bytes", len(d.Whole))
	if observe := r.server.config.UnsentSMS; observe != nil {
		observe(r.server.broker.Now())
	}
	r.out.UUID("MessageId", d.Message.ID)
	return nil
}

// faultOf is what is wrong with a message that is published alone.
func (r *request) faultOf(d *draft.Draft, found violations) error {
	switch {
	case r.in.Err() != nil:
		return malformed(r.in.Err())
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
	topic, toTopic, err := r.publishTarget()
	if err != nil || !toTopic {
		return err
	}
	var found violations
	d := r.readDraft(r.in, topic, "", &found)
	if err := r.faultOf(d, found); err != nil {
		if len(found) > 0 {
			return err // the framework looks at nothing else
		}
		return r.refuseTo(topic, err)
	}
	entry, content := d.Finish(topic, r.records.take)
	done, err := do[sns.PublishBatchResult](r, sns.PublishBatch{Topic: topic, Entries: []sns.PublishEntry{entry}, Single: true}, content)
	if err != nil {
		return err
	}
	r.writePublished(topic, &done.Entries[0])
	return nil
}

func (r *request) writePublished(topic sns.TopicKey, done *sns.PublishResult) {
	r.out.UUID("MessageId", done.MessageID)
	if sns.IsFIFO(topic.Name) {
		r.out.Text("SequenceNumber", sns.SequenceText(done.SequenceNumber))
	}
}
