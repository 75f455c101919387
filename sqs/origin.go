package sqs

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"slices"
)

// origin records how a message entered its queue, if not by a plain send. Messages with the same history share one
// origin, which records and lists refer to by name ID.
type origin struct {
	copy   Copy     // set if the message shares its body with others, as after a publish to a topic
	source QueueKey // queue that the message was dead-lettered from, if any
	// task is the last move task that redrove the message, and passage is the number of times that task has done so.
	task    TaskID
	passage uint32
}

func (o origin) compare(p origin) int {
	return cmp.Or(
		o.source.compare(p.source), slices.Compare(o.task[:], p.task[:]), cmp.Compare(o.passage, p.passage), o.copy.compare(p.copy),
	)
}

// isNoted reports whether the message is a dead letter of another service.
func (o origin) isNoted() bool { return o.copy.Note != "" }

// deadLetterOf returns the message's origin after it is dead-lettered from source. The message ID does not change.
func (o origin) deadLetterOf(source QueueKey) origin {
	o.source = source
	return o
}

// redrivenBy returns the origin of the new message that task creates by redriving this one.
func (o origin) redrivenBy(task TaskID) origin {
	passage := uint32(1)
	if o.task == task {
		passage = o.passage + 1
	}
	return origin{task: task, passage: passage, copy: o.copy}
}

// messageID returns the ID that the message got from its latest redrive, or zero if it was never redriven. The stored
// content is never rewritten and holds the original ID, so the new ID is derived from the task, the body number and the
// copy. The last two are unique among the messages that the task can reach. The ID is a version 8 UUID (RFC 9562).
func (o origin) messageID(body uint64) (id MessageID) {
	if o.task == (TaskID{}) {
		return id
	}
	var room [2 * maxSeed]byte
	seed := append(room[:0], o.task[:]...)
	seed = binary.BigEndian.AppendUint32(seed, o.passage)
	seed = binary.BigEndian.AppendUint64(seed, body)
	if !o.copy.none() {
		seed = o.copy.append(seed)
	}
	return derivedID(seed)
}

// maxSeed is an upper bound on the bytes that either a task or a copy contributes to the seed of a derived ID.
const maxSeed = 32

// derivedID returns a version 8 UUID (RFC 9562) that is derived from seed.
func derivedID(seed []byte) (id MessageID) {
	sum := sha256.Sum256(seed)
	copy(id[:], sum[:])
	id[6] = id[6]&0x0f | 0x80
	id[8] = id[8]&0x3f | 0x80
	return id
}
