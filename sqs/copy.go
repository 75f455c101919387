package sqs

import (
	"cmp"
	"encoding/binary"
	"slices"
	"time"
)

// Copy distinguishes messages that share one stored body: it identifies each message's receiver and format. State only
// stores it. The zero value marks a message that does not share its body.
type Copy struct {
	Receiver [16]byte // for a publish, the subscription ID
	Shape    uint8    // how the stored content is rendered as a message; never 0 for a copy
	// Generation distinguishes repeated deliveries of the same content to the same receiver. It is 0 for the first.
	Generation uint32
	// Note records why the message is a dead letter. Messages in a queue with equal Copy values share it. It does not
	// affect the MessageID.
	Note string
}

// CopyNoteVersion is the state version from which a copy can have a Note.
const CopyNoteVersion = 5

func (c Copy) none() bool { return c.Shape == 0 }

func (c Copy) compare(d Copy) int {
	return cmp.Or(
		slices.Compare(c.Receiver[:], d.Receiver[:]), cmp.Compare(c.Shape, d.Shape), cmp.Compare(c.Generation, d.Generation),
		cmp.Compare(c.Note, d.Note),
	)
}

func (c Copy) append(dst []byte) []byte {
	dst = append(dst, c.Receiver[:]...)
	return binary.BigEndian.AppendUint32(dst, c.Generation)
}

// MessageID derives the message ID of this copy of the given body. The ID is the same whether the copy goes to its
// intended queue or to a dead-letter queue.
func (c Copy) MessageID(body uint64) MessageID {
	var room [maxSeed]byte
	return derivedID(binary.BigEndian.AppendUint64(c.append(room[:0]), body))
}

// CopyEntry is a message to send whose content is already stored, under a body number that other messages may share.
type CopyEntry struct {
	Queue   QueueKey
	Copy    Copy
	Body    uint64
	Size    int    // bytes to add to Counters.SentBytes
	GroupID string // required on FIFO queues, optional on standard ones
	// DeduplicationID is empty on standard queues. From CopyDeduplicationVersion on, a FIFO
	// queue neither checks nor remembers a copy that has none.
	DeduplicationID string
	Delay           *time.Duration // overrides the delay of a standard queue; nil: no override
}

// CopyDeduplicationVersion is the state version from which a copy can bypass deduplication.
const CopyDeduplicationVersion = 5

// SendCopy sends a message like SendMessageBatch, but leaves the size checks to the caller that stored the content. A
// duplicate is not an error. The caller must wake any long polls on the queue.
func (s *State) SendCopy(at Moment, c CopyEntry) *Error {
	s.setTime(&at)
	q, err := s.sound(c.Queue)
	if err != nil {
		return err
	}
	s.observe(q)
	e := SendEntry{Size: c.Size, Delay: QueueDefault, GroupID: c.GroupID, DeduplicationID: c.DeduplicationID}
	if c.Delay != nil {
		e.Delay = *c.Delay
	}
	if q.send(at, e, c.Body, origin{copy: c.Copy}).Body != 0 {
		s.expectSent(at, q)
		s.recount(q)
	}
	return nil
}
