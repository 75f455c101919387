package sns

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
)

// messageOptions are the parts of a message that only a universal target can set. A dead letter's record keeps them, so
// that a redrive restores them.
type messageOptions struct {
	subject, groupID, deduplicationID string
	texts                             []ProtocolText
	attributes                        []MessageAttribute
}

func optionsOf(m *Message) messageOptions {
	return messageOptions{m.Subject, m.GroupID, m.DeduplicationID, m.Texts, m.Attributes}
}

// body returns the entry's body, without an ID. It reports false if the delivery must fail.
func (e *TargetEntry) body() (b targetBody, valid bool) {
	if !e.Target.Universal.Set {
		return targetBody{text: e.Body}, !e.Invalid
	}
	m, err := ParseMessage(e.Body)
	return targetBody{text: m.Text, trace: m.TraceHeader, messageOptions: optionsOf(&m)}, err == nil && !e.Invalid
}

// message returns the body as a message of a topic.
func (b *targetBody) message(topicARN string) Message {
	return Message{
		ID: b.id, TopicARN: topicARN, Subject: b.subject, Text: b.text, Texts: b.texts, Attributes: b.attributes,
		GroupID: b.groupID, DeduplicationID: b.deduplicationID, TraceHeader: b.trace,
	}
}

// size returns the bytes that count against MaximumMessageSize.
func (b *targetBody) size() int {
	n := Size(b.text, b.attributes)
	for _, t := range b.texts {
		n += len(t.Text)
	}
	return n
}

// fifoID returns the body's deduplication ID, or else the SHA-256 of its texts in hex.
func (b *targetBody) fifoID() (id string, sum [sha256.Size]byte) {
	digest := sha256.New()
	digest.Write(b.text)
	for _, t := range b.texts {
		digest.Write(t.Text)
	}
	digest.Sum(sum[:0])
	return cmp.Or(b.deduplicationID, hex.EncodeToString(sum[:])), sum
}

// sequenceFor returns the next sequence number of a FIFO topic for m, or 0 if m is a duplicate. It also sets
// m.DeduplicationID. A redriven message gets a new one, so that it is never dropped as a duplicate.
func (s *State) sequenceFor(at *Moment, dest *topic, b *targetBody, m *Message) uint64 {
	e := PublishEntry{MessageID: m.ID, GroupID: b.groupID, DeduplicationID: b.deduplicationID}
	m.DeduplicationID, e.SHA256 = b.fifoID()
	if b.redriven {
		m.DeduplicationID = hex.EncodeToString(m.ID[:])
		e.DeduplicationID = m.DeduplicationID
	}
	if _, duplicate := dest.sequence(at, &e); duplicate {
		return 0
	}
	s.schedule.Note(dest, at.Now.WindowEnd(at.Rules.DedupWindow))
	return dest.lastSequence
}
