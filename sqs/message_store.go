package sqs

import "time"

// messageStore holds the messages of a queue and hides the differences between standard and FIFO queues. The two
// implementations of a method are kept together, in the file for that subject. For how each store works, see the
// comments on the types messages (standard) and fifo.
type messageStore interface {
	traffic
	controls
	moves
	timers
	inspection

	// salvage rebuilds the index after a panic.
	salvage(now Time)
	// freeze captures the messages for a snapshot, and thaw restores them from one.
	freeze(now Time) frozenQueue
	thaw(w *queueWalk)
}

// traffic is the part of messageStore that serves producers and consumers. A freed result reports that a FIFO group has
// become available, or will do so earlier than before.
type traffic interface {
	checkSend(entries []SendEntry) *Error
	isDuplicate(at Moment, e *SendEntry) bool
	send(at Moment, e SendEntry, body uint64, from origin) SendResult
	// receive delivers messages. If movable, it removes those already received tooOften times, for dead-lettering.
	receive(at Moment, c ReceiveMessage, left steps, movable bool, tooOften uint32) (delivery, *Error)
	delete(now Time, receipt Receipt) (freed bool, err *Error)
	// changeVisibility reports whether the message is visible afterwards.
	changeVisibility(now Time, e *VisibilityEntry) (visible bool, err *Error)
	lose(c MarkMessageDamaged) (freed bool)
}

// controls is the part of messageStore used by ControlMessages and parking. Each slot must hold an in-flight message.
type controls interface {
	// uncountReceive subtracts the latest receive from the receive count. It is idempotent.
	uncountReceive(slot uint32)
	// release undoes a receive. It returns false if the message is gone or was received again.
	release(now Time, receipt Receipt) bool
	// leaveAttempt records that one request with a given ReceiveRequestAttemptId has failed. It reports whether another
	// request may have received the same receipts.
	leaveAttempt(c ReleaseMessages) (shared bool)
	packInFlight(now Time, slot uint32, receipt Receipt) movedMessage
	// parkable returns the store as a FIFO queue, or an error for a standard queue, which cannot park groups.
	parkable() (*fifoQueue, *Error)
}

// moves is the part of messageStore that transfers messages between queues.
type moves interface {
	// look finds a visible message by sequence number, and lookNext finds the message that a receive would return
	// first. The caller must then call either leave, to put the message back, or pack, to remove it from the queue.
	look(now Time, sequence, body uint64) (slot uint32, o origin, err *Error)
	lookNext(now Time) (slot uint32, o origin, ok bool)
	leave(now Time, slot uint32)
	pack(slot uint32) movedMessage
	// mayOvertake reports whether moving the message could reorder the dead letters of its FIFO group.
	mayOvertake(slot uint32) bool
	// unpack adds a message that was moved from another queue. It bypasses the delay and deduplication.
	unpack(now Time, p movedMessage)
	// knownOrigins returns the table of origins that the queue's messages refer to.
	knownOrigins() *names[origin]
}

// timers is the part of messageStore that does time-driven work, limited by a step budget. A freed result reports that
// a FIFO group may have become available.
type timers interface {
	// oldest returns the enqueue time of the message that expires first, or never if the queue is empty.
	oldest() Time
	dropExpired(now Time, left *steps) (expired dropped, freed bool)
	// advance drops expired messages like dropExpired, and also ends visibility timeouts and delays.
	advance(now Time, left *steps) (expired dropped, freed bool)
	// upkeep does a tick's work other than expiry. upkeepDue returns when such work is next due, or never.
	// upkeepAfterSend returns when the work caused by the latest send is due.
	upkeep(at Moment, left *steps)
	upkeepDue(now Time, window time.Duration) Time
	upkeepAfterSend(at Moment) Time
}

// inspection is the read-only part of messageStore.
type inspection interface {
	counts(now Time) counts
	// held counts the stored messages, including expired ones that were not dropped yet.
	held() int
	// memory estimates the bytes of memory that the messages use, excluding their bodies.
	memory() int
	// receivable counts the visible messages or, in a FIFO queue, the groups whose first message is visible.
	receivable(now Time) int
	// atLimit reports whether at least limit messages are in flight. A limit of 0 means unlimited.
	atLimit(now Time, limit int) bool
	// wake returns the earliest time after now at which a message becomes available, or never.
	wake(now Time, limit int) Time
	// live returns the slot of a receipt's message. It returns an error if the message exists but the receipt is stale.
	live(now Time, receipt Receipt) (slot uint32, ok bool, err *Error)
	repeats(now Time, c ReceiveMessage) bool
	// census returns the queue's statistics. It adds ages and group data to the message counts n.
	census(now Time, n counts) QueueCensus
	describeGroups(d *QueueDescription, now Time)
	// timeoutsEnding counts the visibility timeouts that end in the interval (after, until].
	timeoutsEnding(after, until Time) int
	peek(p *peek)
	// stretches returns all unexpired messages, unsorted.
	stretches(p *peek) []stretch
}

// standardQueue is the messageStore of a standard queue.
type standardQueue struct {
	*header
	messages messages
}

// fifoQueue is the messageStore of a FIFO queue.
type fifoQueue struct {
	*header
	fifo *fifo
}

// empty gives the queue a new, empty message store. A FIFO queue also loses its deduplication and receive attempt IDs.
func (q *queue) empty() {
	if q.settings.fifo {
		q.messageStore = &fifoQueue{header: &q.header, fifo: &fifo{}}
	} else {
		q.messageStore = &standardQueue{header: &q.header}
	}
}
