package sqs

import "time"

// messageStore is the messages of a queue, with all rules in which standard and FIFO queues
// differ. Both forms of a method stand in the file of their subject.
type messageStore interface {
	traffic
	controls
	moves
	timers
	inspection

	// salvage builds the index anew after a panic.
	salvage(now Time)
	// freeze returns the messages for a snapshot, and thaw reads them.
	freeze(now Time) frozenQueue
	thaw(w *queueWalk)
}

// traffic is what senders and receivers do. freed reports that a FIFO group has become
// available, or will sooner than before.
type traffic interface {
	checkSend(entries []SendEntry) *Error
	isDuplicate(at Moment, e *SendEntry) bool
	send(at Moment, e SendEntry, body uint64, from origin) SendResult
	// receive packs what was received tooOften, if it is movable to a dead-letter queue.
	receive(at Moment, c ReceiveMessage, left steps, movable bool, tooOften uint32) (delivery, *Error)
	delete(now Time, receipt Receipt) (freed bool, err *Error)
	// changeVisibility reports whether the message is visible afterwards.
	changeVisibility(now Time, e *VisibilityEntry) (visible bool, err *Error)
	lose(c MarkMessageDamaged) (freed bool)
}

// controls are what ControlMessages and parking need. A slot is that of a message in flight.
type controls interface {
	// uncountReceive takes the latest receive out of the receive count, once.
	uncountReceive(slot uint32)
	// release reports false if the message is gone, or was received again.
	release(now Time, receipt Receipt) bool
	// leaveAttempt notes that one request of a receive attempt has failed, and reports whether
	// another may have got the same receipts.
	leaveAttempt(c ReleaseMessages) (shared bool)
	packInFlight(now Time, slot uint32, receipt Receipt) movedMessage
	// parkable returns the queue if its groups can be parked.
	parkable() (*fifoQueue, *Error)
}

// moves take a message from one queue to another.
type moves interface {
	// look finds a visible message by its sequence number, lookNext the one that a receive
	// would find first. Afterwards leave must put it back, or pack take it away.
	look(now Time, sequence, body uint64) (slot uint32, o origin, err *Error)
	lookNext(now Time) (slot uint32, o origin, ok bool)
	leave(now Time, slot uint32)
	pack(slot uint32) movedMessage
	// mayOvertake reports whether to move the message could change the order of the dead
	// letters of a FIFO group.
	mayOvertake(slot uint32) bool
	// unpack adds a message from another queue, whatever the delay and deduplication ids.
	unpack(now Time, p movedMessage)
	// knownOrigins are those that any message has.
	knownOrigins() *names[origin]
}

// timers do what time alone has brought about, as far as the steps go. freed reports
// that a FIFO group may have become available.
type timers interface {
	// oldest is the enqueue time of the message that expires first, or never.
	oldest() Time
	dropExpired(now Time, left *steps) (expired dropped, freed bool)
	// advance is dropExpired, and ends leases and delays besides.
	advance(now Time, left *steps) (expired dropped, freed bool)
	// upkeep is what a pulse does beside expiry. upkeepDue is when there is some, or
	// never; upkeepAfterSend is the same of what a send has just added.
	upkeep(at Moment, left *steps)
	upkeepDue(now Time, window time.Duration) Time
	upkeepAfterSend(at Moment) Time
}

// inspection only reads.
type inspection interface {
	counts(now Time) counts
	// held counts the messages whose bodies are kept, expired ones included.
	held() int
	// memory estimates the bytes that the messages take, without their bodies.
	memory() int
	// receivable counts the visible messages, or the FIFO groups whose head is one.
	receivable(now Time) int
	// atLimit reports whether limit messages are in flight; 0 is no limit.
	atLimit(now Time, limit int) bool
	// wake is the earliest time after now at which something becomes available, or never.
	wake(now Time, limit int) Time
	// live finds the message that a receipt still holds. It returns an error if the message is
	// there but the receipt is outdated.
	live(now Time, receipt Receipt) (slot uint32, ok bool, err *Error)
	repeats(now Time, c ReceiveMessage) bool
	// census fills in ages and groups, given the counts.
	census(now Time, n counts) QueueCensus
	describeGroups(d *QueueDescription, now Time)
	// timeoutsEnding counts the leases that end after one time, and not after another.
	timeoutsEnding(after, until Time) int
	peek(p *peek)
	// stretches lists all messages that have not expired, in no order.
	stretches(p *peek) []stretch
}

// standardQueue is the discipline of a standard queue.
type standardQueue struct {
	*header
	messages messages
}

// fifoQueue is the discipline of a FIFO queue.
type fifoQueue struct {
	*header
	fifo *fifo
}

// empty gives a queue the discipline of its type, without messages. A FIFO queue forgets
// deduplication and attempt ids, too.
func (q *queue) empty() {
	if q.settings.fifo {
		q.messageStore = &fifoQueue{header: &q.header, fifo: &fifo{}}
	} else {
		q.messageStore = &standardQueue{header: &q.header}
	}
}
