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

// envelopeOverhead is the approximate size in bytes of an SNS envelope, excluding the message text.
const envelopeOverhead = 1024

// withoutGroup is the bit in sqs.Copy.Shape for a copy that does not get the publish's MessageGroupId, because it went
// from a FIFO topic to a standard queue.
const withoutGroup = 0x40

// replayedMark is the bit in sqs.Copy.Shape that records sns.Copy.Replayed.
const replayedMark = 0x80

// The low bits of sqs.Copy.Shape hold the sns.Shape and sns.Copy.Protocol.
const (
	shapeMask     = 0x03
	protocolMask  = 0x3c
	protocolShift = 2
)

// unsignedMark takes the place of the protocol in sqs.Copy.Shape if the protocol is SQS and the envelope has no
// signature. Because each copy records it, a change of the setting sns-queue-signatures alters no stored message.
const unsignedMark = protocolMask

// unsignedVersion is the state version that introduced unsignedMark.
const unsignedVersion = 6

// IsSigned reports whether reading a queue's message is likely to compute a signature.
func IsSigned(c sqs.Copy) bool {
	shape := sns.Shape(c.Shape & shapeMask)
	return shape == sns.Confirming || shape == sns.Enveloped && !isUnsigned(c)
}

func isUnsigned(c sqs.Copy) bool { return c.Shape&protocolMask == unsignedMark }

// protocolOf returns the protocol that selects the copy's message text. The default is SQS.
func protocolOf(c sqs.Copy) sns.Protocol {
	if isUnsigned(c) {
		return sns.SQS
	}
	return cmp.Or(sns.Protocol(c.Shape&protocolMask>>protocolShift), sns.SQS)
}

// isRaw reports whether a copy is delivered without an envelope. A failed delivery is dead-lettered without reading its
// record, so the check happens here: content that is not a valid SQS message keeps its envelope.
func isRaw(c sqs.Copy, m *sns.Message) bool {
	if sns.Shape(c.Shape&shapeMask) != sns.Raw {
		return false
	}
	p := protocolOf(c)
	return len(m.Attributes) <= sns.MaxQueueAttributes && (p == sns.SQS || sqs.ValidateBody(m.TextFor(p)) == nil)
}

// shapeOf packs a copy's shape, protocol and flags into the byte stored in sqs.Copy.Shape.
func shapeOf(s *Settings, c *sns.Copy) uint8 {
	shape := uint8(c.Shape) | uint8(c.Protocol)<<protocolShift
	if c.Shape == sns.Enveloped && c.Protocol == 0 && s.Version >= unsignedVersion && (s.UnsignedInQueues || sns.IsFIFO(c.Topic.Name)) {
		shape |= unsignedMark
	}
	if c.GroupID == "" {
		shape |= withoutGroup
	}
	if c.Replayed {
		shape |= replayedMark
	}
	return shape
}

// resolve pins a message's content. A copy from a topic is rendered when it is fetched, outside the lock. Later
// settings changes do not alter the result (see SigningKey.From and SNSHosts.From).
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

// render converts the stored record of a publish into a queue message's content, in the format of sqs.AppendContent.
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
	} else if isFromFunction(&stored.Message) {
		text = deadLetterText(text)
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
	// The body comes last in the encoding. Write the envelope in place first, then the header, which contains its MD5.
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

// attributesMD5 returns the MD5 of the attributes, or zero if there are none, as sqs.Content requires.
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
	if key := s.signingKeyAt(stored.At); key != nil && stored.SignatureVersion != 0 && !isUnsigned(c) {
		var err error
		e.Signature, err = m.signPublish(key, number, stored, e.Protocol)
		if err != nil {
			return nil, err
		}
	}
	return sns.AppendEnvelope(dst, stored, &e), nil
}

// signPublish returns the signature of a publish. It is computed once for all protocols that share a message text.
func (m *Machine) signPublish(key *SigningKey, number uint64, stored *sns.Stored, p sns.Protocol) ([]byte, error) {
	return m.signatures.of(signedText{number, stored.Message.Variant(p)}, func() ([]byte, error) {
		return m.sign(key, stored, sns.AppendStringToSign(nil, stored, p))
	})
}

// signedText is the signature cache's key: a publish's body number, and which per-protocol text was signed.
type signedText struct {
	record  uint64
	variant sns.Protocol
}

// signaturesKept is the capacity of the signature cache. Signing takes nearly a millisecond, and all subscriptions of a
// publish share the signature.
const signaturesKept = 4096

// signatures caches the signatures of recent publishes.
type signatures struct {
	mu    sync.Mutex
	known map[signedText]*signature
	order []signedText // ring buffer of the keys in known, for eviction
	next  int
}

type signature struct {
	once sync.Once
	text []byte
	err  error
}

// of returns the cached signature for text. The first caller computes it with sign, while concurrent callers wait.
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
