package raftfsm

import (
	"cmp"
	"crypto/md5"
	"errors"
	"fmt"
	"sync"

	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

var errNoSigner = errors.New("key was not parsed")

// snsSenderID is the SenderId of every message that SNS has sent.
const snsSenderID = "AIDAHOLDFASTSNS000000"

// envelopeOverhead is about what an envelope has beside the text, in bytes.
const envelopeOverhead = 1024

// withoutGroup marks the shape of a copy in a queue that does not get the
// publish's MessageGroupId: a standard queue of a FIFO topic.
const withoutGroup = 0x40

// replayedMark marks the shape of a copy that is sns.Copy.Replayed.
const replayedMark = 0x80

// The lower bits of the shape of a copy are its sns.Shape and its sns.Copy.Protocol.
const (
	shapeMask     = 0x03
	protocolMask  = 0x3c
	protocolShift = 2
)

// protocolOf is the protocol whose text a copy has.
func protocolOf(c sqs.Copy) sns.Protocol {
	return cmp.Or(sns.Protocol(c.Shape&protocolMask>>protocolShift), sns.SQS)
}

// isRaw reports whether a copy is handed out raw. The dead letter of a job is made without
// a look at its record, so it is decided here that one which cannot be a message of a queue
// keeps its envelope.
func isRaw(c sqs.Copy, m *sns.Message) bool {
	if sns.Shape(c.Shape&shapeMask) != sns.Raw {
		return false
	}
	p := protocolOf(c)
	return p == sns.SQS || len(m.Attributes) <= sns.MaxQueueAttributes && sqs.ValidateBody(m.TextFor(p)) == nil
}

// shapeOf is how a copy is kept in its queue.
func shapeOf(c *sns.Copy) uint8 {
	shape := uint8(c.Shape) | uint8(c.Protocol)<<protocolShift
	if c.GroupID == "" {
		shape |= withoutGroup
	}
	if c.Replayed {
		shape |= replayedMark
	}
	return shape
}

// resolve takes hold of a message's content. That of a copy is rendered when it is
// read, outside of the lock; the settings that it is rendered with do not change
// what comes of it (SigningKey.From, SNSHosts.From).
func (m *Machine) resolve(number uint64, c sqs.Copy) (Fetch, bool) {
	fetch, ok := m.bodies.Pin(number)
	if !ok || c.Shape == 0 {
		return fetch, ok
	}
	settings := m.published.Load()
	return func() ([]byte, error) {
		record, err := fetch()
		if err != nil {
			return nil, err
		}
		return m.render(settings, number, c, record)
	}, true
}

// render makes a message of a queue from the record of a publish: its content, as
// sqs.AppendContent would have written it.
func (m *Machine) render(s *Settings, number uint64, c sqs.Copy, record []byte) ([]byte, error) {
	stored, err := sns.ParseStored(record)
	if err != nil {
		return nil, fmt.Errorf("render copy of body %d: %w", number, err)
	}
	content := sqs.Content{
		MessageID: c.MessageID(number), SenderID: senderOf(&stored.Message), TraceHeader: stored.Message.TraceHeader,
		DeduplicationID: stored.Message.DeduplicationID,
	}
	if c.Shape&withoutGroup == 0 {
		content.GroupID = stored.Message.GroupID
	}
	if c.Generation != 0 {
		content.DeduplicationID = sns.ReplayDeduplicationID(content.DeduplicationID, c.Generation, number)
	}
	text := stored.Message.TextFor(protocolOf(c))
	if c.Note != "" {
		text, stored.Message.Attributes = deadLetterText(text), sns.NoteAttributes(c.Note)
	}
	if isRaw(c, &stored.Message) {
		if c.Shape&replayedMark != 0 {
			stored.Message.Attributes = withReplayed(stored.Message.Attributes)
		}
		content.Attributes = queueAttributes(stored.Message.Attributes)
		content.AttributesMD5 = attributesMD5(content.Attributes)
		content.Body, content.BodyMD5 = text, md5.Sum(text)
		return sqs.AppendContent(make([]byte, 0, sqs.ContentSize(&content)), &content), nil
	}
	// A content ends with its body, so the envelope is written in place, and then the
	// head before it, which has its digest.
	head := sqs.ContentSize(&content)
	rendered := make([]byte, head, head+len(text)+len(text)/8+envelopeOverhead)
	if rendered, err = m.appendEnvelope(rendered, s, number, c, &stored); err != nil {
		return nil, fmt.Errorf("render copy of body %d: %w", number, err)
	}
	content.BodyMD5 = md5.Sum(rendered[head:])
	sqs.AppendContent(rendered[:0], &content)
	return rendered, nil
}

func queueAttributes(list []sns.MessageAttribute) []sqs.MessageAttribute {
	attributes := make([]sqs.MessageAttribute, len(list))
	for i := range list {
		attributes[i] = sqs.MessageAttribute(list[i])
	}
	sqs.SortMessageAttributes(attributes)
	return attributes
}

// attributesMD5 is zero without attributes, as in every content.
func attributesMD5(list []sqs.MessageAttribute) (digest [md5.Size]byte) {
	if len(list) == 0 {
		return digest
	}
	return sqs.AttributesDigest(list)
}

func (m *Machine) appendEnvelope(dst []byte, s *Settings, number uint64, c sqs.Copy, stored *sns.Stored) ([]byte, error) {
	if sns.Shape(c.Shape&shapeMask) == sns.Confirming {
		confirmation, err := m.renderCall(s, sns.QueuedConfirmation(stored), *stored)
		return append(dst, confirmation.Content...), err
	}
	e := m.envelopeOf(s, stored, c.Receiver, protocolOf(c))
	e.Replayed = c.Shape&replayedMark != 0
	if key := s.signingKeyAt(stored.At); key != nil && stored.SignatureVersion != 0 {
		var err error
		e.Signature, err = m.signPublish(key, number, stored, e.Protocol)
		if err != nil {
			return nil, err
		}
	}
	return sns.AppendEnvelope(dst, stored, &e), nil
}

// signPublish signs a publish once for all protocols that get the same text.
func (m *Machine) signPublish(key *SigningKey, number uint64, stored *sns.Stored, p sns.Protocol) ([]byte, error) {
	return m.signatures.of(signedText{number, stored.Message.Variant(p)}, func() ([]byte, error) {
		return key.sign(sns.AppendStringToSign(nil, stored, p), stored.SignatureVersion)
	})
}

// signedText names one text of a publish.
type signedText struct {
	record  uint64
	variant sns.Protocol
}

// signaturesKept is how many publishes' signatures are remembered: a signature
// takes most of a millisecond, and is the same for all subscriptions.
const signaturesKept = 4096

// signatures remembers the signatures of publishes.
type signatures struct {
	mu    sync.Mutex
	known map[signedText]*signature
	order []signedText // of known, a ring
	next  int
}

type signature struct {
	once sync.Once
	text []byte
	err  error
}

// of returns the signature of a publish. Whoever comes first makes it, and the
// others wait.
func (s *signatures) of(text signedText, sign func() ([]byte, error)) ([]byte, error) {
	known := s.entry(text)
	known.once.Do(func() { known.text, known.err = sign() })
	return known.text, known.err
}

func (s *signatures) entry(text signedText) *signature {
	s.mu.Lock()
	defer s.mu.Unlock()
	if known := s.known[text]; known != nil {
		return known
	}
	if s.known == nil {
		s.known = make(map[signedText]*signature)
	}
	known := &signature{}
	s.known[text] = known
	if len(s.order) < signaturesKept {
		s.order = append(s.order, text)
		return known
	}
	delete(s.known, s.order[s.next])
	s.order[s.next] = text
	s.next = (s.next + 1) % signaturesKept
	return known
}
