package sqs

import (
	"cmp"
	"encoding/binary"
	"slices"
)

// Copy tells the messages apart that share one content: which of its receivers a
// message is for, and how it is to be shown. State only keeps it; the zero value is
// that of a message that has its content for itself.
type Copy struct {
	Receiver [16]byte // of a publish: the id of the subscription
	Shape    uint8    // how the message is made of the content; not 0
	// Generation tells deliveries of one content to one receiver apart; 0 for the
	// first.
	Generation uint32
	// Note says why the message is a dead letter. Messages of a queue with equal Copies share it.
	// It is no part of the MessageID.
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

// MessageID is the id of a copy of the content with that number: the same in the
// queue that it is for and in the dead-letter queue that takes its place.
func (c Copy) MessageID(body uint64) MessageID {
	var room [maxSeed]byte
	return derivedID(binary.BigEndian.AppendUint64(c.append(room[:0]), body))
}

// CopyEntry is a message to send whose content is stored already, under a number
// that other messages may have, too.
type CopyEntry struct {
	Queue   QueueKey
	Copy    Copy
	Body    uint64
	Size    int    // bytes that it counts in Counters.SentBytes
	GroupID string // required on FIFO queues, optional on standard ones
	// DeduplicationID is empty on standard queues. From CopyDeduplicationVersion on, a FIFO
	// queue neither checks nor remembers a copy that has none.
	DeduplicationID string
}

// CopyDeduplicationVersion is the state version from which a copy can bypass deduplication.
const CopyDeduplicationVersion = 5

// SendCopy sends a message as SendMessageBatch does, without its checks of size:
// they are for whoever stored the content. A duplicate is no error. Whoever waits
// for messages of the queue is to be told.
func (s *State) SendCopy(at Moment, c CopyEntry) *Error {
	s.setTime(&at)
	q, err := s.sound(c.Queue)
	if err != nil {
		return err
	}
	s.observe(q)
	e := SendEntry{Size: c.Size, Delay: QueueDefault, GroupID: c.GroupID, DeduplicationID: c.DeduplicationID}
	if q.send(at, e, c.Body, origin{copy: c.Copy}).Body != 0 {
		s.expectSent(at, q)
		s.recount(q)
	}
	return nil
}
