package sqs

// Event reports an effect of a command to parties other than its caller, such as long polls and observers.
type Event struct {
	Kind    EventKind
	Queue   QueueKey
	Move    *Move        // set only for MessageMoved
	Removal *Removal     // set only for MessagesRemoved
	Group   *GroupChange // set only for GroupParked and GroupUnparked
}

// Move describes the move of one message from Event.Queue to another queue.
type Move struct {
	Sequence   uint64 // sequence number of the message in Event.Queue
	Body       uint64
	Copy       Copy // see Received.Copy
	To         QueueKey
	ToSequence uint64 // sequence number of the message in the destination queue
}

// GroupChange identifies a FIFO group that was parked or unparked, and its first message at that time.
type GroupChange struct {
	GroupID     string
	Sequence    uint64
	Body        uint64
	Copy        Copy // see Received.Copy
	HeadDeleted bool // unparking deleted the group's first message (HeadDelete)
}

// EventKind says what happened to the queue of an Event.
type EventKind uint8

const (
	// MessagesAvailable means that a long poll may find a message now, or earlier than State.NextAvailable reported.
	MessagesAvailable EventKind = iota + 1
	// QueueDeleted means that the queue was deleted.
	QueueDeleted
	// MessageMoved means that one message moved to another queue. It is only for observers of individual messages.
	MessageMoved
	// DeadLetterTargetMissing means that messages were delivered again instead of being dead-lettered, because the
	// queue named in the RedrivePolicy does not exist.
	DeadLetterTargetMissing
	// MessagesRemoved means that messages expired, or that the queue was purged or deleted. In the last two cases the
	// number of removed messages may be zero.
	MessagesRemoved
	// MessageLost means that a message was dropped because its content is corrupt on every node.
	MessageLost
	// GroupParked means that a FIFO group was parked. Like MessageMoved, it is only for observers.
	GroupParked
	// GroupUnparked means that a FIFO group was unparked. Like MessageMoved, it is only for observers.
	GroupUnparked
)
