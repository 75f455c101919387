package checker

// queueProperties are the guarantees of queues.
var queueProperties = []Property{
	{
		Name: "P1-loss", check: checkLoss, controlled: checkLoss,
		Text: "an acknowledged message is kept until it is deleted",
		Explanation: "Once a send is acknowledged, the sender may discard the message. At the end of a run, the harness heals " +
			"every fault and drains every queue. By then, each acknowledged message must have been deleted by a client or received, " +
			"either from its queue or from a queue that it was moved to. A delete or purge with an unknown outcome counts as " +
			"applied. A message that stays invisible forever is also lost. Typical cause: responding before a quorum has the " +
			"message on disk.",
	},
	{
		Name: "P2-phantom", check: checkPhantom, controlled: checkPhantom, mapped: checkPhantom,
		Text: "every received message was sent to that queue, is unchanged, and has the acknowledged ID",
		Explanation: "Each body identifies its send and carries a checksum. A received message must be intact, have the right MD5, " +
			"and come from a send that had started and was not rejected, to this queue or to one of its source queues. Typical " +
			"cause: reading corrupt storage without verifying it, or returning an error for a request that was applied.",
	},
	{
		Name: "P3-copies", check: checkCopies, controlled: checkCopies, mapped: checkCopies,
		Text: "each send is stored once",
		Explanation: "The clients never retry a send, so one body under two message IDs in a queue is a duplicate created by the " +
			"broker. Typical cause: a node forwards a request again after a leader change.",
	},
	{
		Name: "P4-lease", check: checkVisibility, controlled: checkControlledVisibility,
		Text: "a message in flight is not delivered again before its visibility timeout expires",
		Explanation: "A receive hides a message for its visibility timeout, during which one consumer processes it exclusively. " +
			"The check computes the earliest time at which the timeout can have expired, allowing for every visibility change that " +
			"may have shortened it, and looks for a receive that returned the message sooner. Typical cause: visibility deadlines " +
			"that are missing from a snapshot or compared with a wrong clock.",
	},
	{
		Name: "P4b-stuck", check: checkStuck,
		Text: "a message is available again after its visibility timeout expires",
		Explanation: "When a consumer crashes, another consumer must get its message. The check looks for a receive from a " +
			"standard queue that returned nothing although a message's visibility timeout had expired and the message still " +
			"existed. It allows some slack, plus the duration of any faults. Typical cause: a new leader does not restart the " +
			"timers.",
	},
	{
		Name: "P5-handle", check: checkHandle,
		Text: "a receipt handle is valid while its message exists; in a FIFO queue, only until the visibility timeout expires",
		Explanation: "Behind a load balancer, a receipt handle can reach any node, also after a restart or a leader change, and " +
			"must be accepted. In a FIFO queue the handle is also a fencing token: after the visibility timeout expires, it must " +
			"not delete or change a message that another consumer holds. Typical cause: handles are kept in the memory of one node.",
	},
	{
		Name: "P6-count", check: checkCount,
		Text: "the receive count increases by one with each delivery and never resets",
		Explanation: "Applications detect poison messages by ApproximateReceiveCount. The count must not repeat or decrease, and " +
			"may skip a number only if a receive with an unknown outcome can have taken the message. The count continues in a " +
			"dead-letter queue. Typical cause: counts are missing from a snapshot.",
	},
	{
		Name: "P7-receives", check: checkMaxReceives,
		Text: "a message moves to the dead-letter queue after exactly maxReceiveCount receives",
		Explanation: "With a redrive policy, a message gets the configured number of attempts and no more. The check looks for a " +
			"delivery beyond maxReceiveCount, and for a message that was dead-lettered with fewer receives, counting those with an " +
			"unknown outcome. Typical cause: an off-by-one comparison.",
	},
	{
		Name: "P8-order", check: checkOrder, controlled: checkOrder,
		Text: "messages of a FIFO group are delivered in order, and not while an earlier message is in flight",
		Explanation: "For each received message, every earlier message of its group must either precede it in the same response or " +
			"possibly have been deleted or moved by then. Otherwise two consumers process one group concurrently or out of order. " +
			"Typical cause: the group lock considers only the first message of the group.",
	},
	{
		Name: "P8b-search", check: checkWindows, secondOpinion: true,
		Text: "the operations on a FIFO group are linearizable",
		Explanation: "This is a second check of FIFO groups, which runs when no other check finds a violation. For each window of " +
			"six consecutive messages in a group, Porcupine searches for an order of their sends, receives and deletes in which a " +
			"sequential queue would give the same responses. It finds overlapping operations that cannot all have succeeded, such " +
			"as a delete and a redelivery of the same message.",
	},
	{
		Name: "P9-dedup", check: checkDedup,
		Text: "a deduplication ID identifies one message within the window, and a new message after it",
		Explanation: "A producer that gets no response retries with the same deduplication ID, and relies on only one message " +
			"being stored. The check looks for two messages with one ID within a window, and for sends that were dropped as " +
			"duplicates after the window or under a different ID. The window starts at the first send and continues after the " +
			"message is deleted. Typical cause: IDs are lost in a leader change.",
	},
	{
		Name: "P10-delay", check: checkDelay,
		Text: "a delayed message becomes visible on time",
		Explanation: "A message is never delivered before its own DelaySeconds, or its queue's, has elapsed since the send " +
			"started. After that, receives must return it, with the same slack as in P4b. Typical cause: delays that are missing " +
			"from a snapshot or compared with a wrong clock.",
	},
	{
		Name: "P11-delete", check: checkDelete, controlled: checkDelete,
		Text: "a deleted message is never delivered again",
		Explanation: "A receive that starts after a delete was acknowledged must not return the message, and a message that was " +
			"deleted while in flight must not move to a dead-letter queue. Typical cause: a delete is acknowledged before it is " +
			"durable.",
	},
	{
		Name: "P12-purge", check: checkPurge,
		Text: "purging or deleting a queue removes every message that was sent before",
		Explanation: "A message that was in a queue before PurgeQueue or DeleteQueue is not delivered afterward, not even by a new " +
			"queue with the same name. Messages that are sent afterward are kept (P1). If the minimum interval between purges is " +
			"known, a second purge must be rejected within that interval and accepted after it. Typical cause: a purge skips " +
			"messages in flight.",
	},
	{
		Name: "P13-move", check: checkMove,
		Text: "a moved message is in exactly one queue at any time",
		Explanation: "A move to a dead-letter queue or by a move task is atomic, even if the task is canceled. The check looks for " +
			"a message that was received from its new queue while the source queue still had it, and for a message that moved " +
			"without a task. A message that arrives nowhere is lost (P1). Typical cause: a move is implemented as a send and a " +
			"delete.",
	},
	{
		Name: "P13-residue", check: checkResidue, controlled: checkResidue, mapped: checkResidue,
		Text: "a drained queue reports no messages",
		Explanation: "At the end of a run, the harness receives from each queue until the queue reports no messages, or has " +
			"returned nothing for much longer than any visibility timeout or delay. The counts of visible, in-flight and delayed " +
			"messages must then be zero. Typical cause: a visibility timeout that never expires, or counters that drift.",
	},
	{
		Name: "P16-queues", check: checkQueueRegistry,
		Text: "queues, attributes and tags are linearizable: no node returns a stale response",
		Explanation: "On every node, a response or error reflects everything that was acknowledged before the request. For each " +
			"queue name, Porcupine searches for a valid order of the operations that create, update, read and delete it. An " +
			"operation with an unknown outcome may take effect late or never. A queue that is never deleted must continue to exist. " +
			"Typical cause: a deposed leader serves reads from memory.",
	},
	{
		Name: "P16b-queue-lists", check: checkQueueLists,
		Text: "ListQueues returns exactly the queues that exist",
		Explanation: "A queue that exists while all pages are read must be on one of them, and a queue that does not exist during " +
			"that time must be on none. Each listing is added to the search of P16 as a read of every name. Typical cause: a " +
			"lagging node, or pages that shift when a queue is deleted.",
	},
	{
		Name: "P17-sequence", check: checkSequence, controlled: checkSequence, mapped: checkSequence,
		Text: "sequence numbers are unique and increase in the order of sends",
		Explanation: "A message in a FIFO queue has the same SequenceNumber in every response, no other message has that number, " +
			"and a message that was stored later has a higher one. Typical cause: a counter that decreases in a leader change.",
	},
	{
		Name: "P20-time", check: checkTime, controlled: checkTime, mapped: checkTime,
		Text: "the timestamps of a message never change",
		Explanation: "SentTimestamp and ApproximateFirstReceiveTimestamp are the same each time a queue delivers a message, " +
			"through any node. Typical cause: each node timestamps messages with its local clock.",
	},
	{
		Name: "P21-batch", check: checkBatch,
		Text: "each entry of a batch succeeds or fails independently",
		Explanation: "The response to a batch lists every entry once. An entry with a forbidden character fails without affecting " +
			"the others, and the entries of a FIFO group are stored in order. Each entry is also checked like a single request. " +
			"Typical cause: results are shifted by one after a failed entry.",
	},
	{
		Name: "P22-limits", check: checkLimits,
		Text: "receives respect the requested size, the wait time and the in-flight limit",
		Explanation: "A receive returns no more messages than it requested. If the in-flight limit is known, it is never exceeded, " +
			"and OverLimit is returned only when the limit may have been reached, and never to a long poll. Without faults, long " +
			"polls return on time: ten consecutive late polls are a violation. Typical cause: the count of in-flight messages " +
			"drifts.",
	},
}
