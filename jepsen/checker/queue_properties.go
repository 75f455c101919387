package checker

// queueProperties are the promises of queues.
var queueProperties = []Property{
	{
		Name: "P1-loss", check: checkLoss,
		Text: "an acknowledged message stays until somebody deletes it",
		Explanation: "Once a send is acknowledged, the sender may forget the message. At the end of a run every fault is healed " +
			"and every queue emptied. By then each acknowledged message must have been deleted by a client or handed " +
			"out, from its queue or from one that it was moved to. A delete or purge without an answer counts as done. " +
			"A message that stays hidden for ever is lost, too. Typical cause: an answer before the message is on the " +
			"disks of a majority.",
	},
	{
		Name: "P2-phantom", check: checkPhantom,
		Text: "what is handed out was sent, unchanged, to this queue, under the acknowledged id",
		Explanation: "Each body names its one send and carries a checksum. A message that is handed out must be whole, have the " +
			"right MD5, and come from a send that had begun and was not refused, to this queue or one that leads to " +
			"it. Typical cause: damaged storage that is read without a check, or a refusal of what was done all the " +
			"same.",
	},
	{
		Name: "P3-copies", check: checkCopies,
		Text: "one send is stored once",
		Explanation: "The clients never repeat a send, so one body under two message ids in a queue is the broker's own " +
			"duplicate. Typical cause: a node that passes a request on again after a change of leader.",
	},
	{
		Name: "P4-lease", check: checkLease,
		Text: "a message in flight is handed out to nobody else before its visibility deadline",
		Explanation: "A receive hides a message for its visibility timeout: the lease, in which one consumer works on it alone. " +
			"The check takes the earliest moment at which a lease can have ended, with every change of visibility that " +
			"may have shortened it, and finds a receive that got the message before. Typical cause: leases missing " +
			"from a snapshot, or judged by a wrong clock.",
	},
	{
		Name: "P4b-stuck", check: checkStuck,
		Text: "a message whose deadline has passed is available",
		Explanation: "When a consumer dies, another must get its message. The check finds a receive from a standard queue that " +
			"was told there is nothing, although a lease was over and the message was still there. Some slack is " +
			"allowed, and all the time that faults lasted. Typical cause: timers that a new leader does not set again.",
	},
	{
		Name: "P5-handle", check: checkHandle,
		Text: "a receipt handle acts as long as its message exists; in FIFO queues while its lease lasts, and not after",
		Explanation: "Behind a load balancer a handle is used on any node, also after a restart or a change of leader, and must " +
			"not be refused. In a FIFO queue it is a fence as well: when its lease is over it must not delete or " +
			"change what another consumer now holds. Typical cause: handles that live in the memory of one node.",
	},
	{
		Name: "P6-count", check: checkCount,
		Text: "receive counts rise by one with each hand-out and never start again",
		Explanation: "Applications tell poison messages by ApproximateReceiveCount. It must not repeat or go back, and may skip " +
			"a number only if a receive without an answer can have taken the message. In a dead-letter queue it goes " +
			"on. Typical cause: counts missing from a snapshot.",
	},
	{
		Name: "P7-receives", check: checkMaxReceives,
		Text: "a message becomes a dead letter after exactly maxReceiveCount receives",
		Explanation: "With a redrive policy a message gets its full number of tries and no more. The check finds a hand-out " +
			"above maxReceiveCount, and a dead letter that cannot have had so many, counting the receives without an " +
			"answer. Typical cause: a comparison that is off by one.",
	},
	{
		Name: "P8-order", check: checkOrder,
		Text: "a message of a FIFO group comes after those before it, and not while one of them is in flight",
		Explanation: "For each message that is handed out, every earlier one of its group must stand before it in the same " +
			"answer, or may have been deleted or moved by then. Otherwise two consumers work on one group, or out of " +
			"order. Typical cause: a lock that looks at the first message of the group only.",
	},
	{
		Name: "P8b-search", check: checkWindows, secondOpinion: true,
		Text: "the calls on a FIFO group take effect one after the other",
		Explanation: "A second opinion on FIFO groups, asked when no other check finds anything. For each six neighbours of a " +
			"group, porcupine searches for an order of their sends, receives and deletes that a plain queue would " +
			"answer alike. It finds calls that overlap and cannot all have succeeded, such as a delete and a new " +
			"hand-out of one message.",
	},
	{
		Name: "P9-dedup", check: checkDedup,
		Text: "within the window a deduplication id stands for one message, and after it for a new one",
		Explanation: "A producer that got no answer sends again with the same deduplication id, and relies on one message being " +
			"stored. The check finds two messages of one id within a window, and sends that were dropped as duplicates " +
			"after the window or of another id. The window runs from the first send and outlasts the message. Typical " +
			"cause: ids forgotten in a change of leader.",
	},
	{
		Name: "P10-delay", check: checkDelay,
		Text: "a delayed message appears at its time",
		Explanation: "A message is never handed out before its own DelaySeconds, or that of its queue, has passed since the " +
			"send began. Afterwards receives must find it, with the slack of P4b. Typical cause: delays missing from a " +
			"snapshot, or judged by a wrong clock.",
	},
	{
		Name: "P11-delete", check: checkDelete,
		Text: "a deleted message never comes back",
		Explanation: "Work that is done is not done again. No receive that begins after a delete was acknowledged gets the " +
			"message, and what was deleted during its lease does not become a dead letter. Typical cause: a delete " +
			"that is acknowledged before it is stored.",
	},
	{
		Name: "P12-purge", check: checkPurge,
		Text: "a purge, or the deletion of a queue, removes all that was sent before it",
		Explanation: "No message that was in a queue before PurgeQueue or DeleteQueue is handed out after it, also not by a new " +
			"queue of that name; what is sent afterwards stays (P1). Where the time between two purges is known, a " +
			"second one within it is refused, and none after it. Typical cause: a purge that passes over messages in " +
			"flight.",
	},
	{
		Name: "P13-move", check: checkMove,
		Text: "a message that is moved is in one queue at any time",
		Explanation: "A move, to a dead-letter queue or by a move task, takes a message out and puts it in as one step, also if " +
			"the task is cancelled. The check finds a message that its new queue handed out while the old one still " +
			"had it, and one that moved without a task. One that arrives nowhere is lost (P1). Typical cause: a move " +
			"made of a send and a delete.",
	},
	{
		Name: "P13-residue", check: checkResidue,
		Text: "an emptied queue counts no messages",
		Explanation: "At the end each queue is received from until it counts nothing, or has handed out nothing for much longer " +
			"than any lease or delay. Its counts of visible, in-flight and delayed messages must then be zero. Typical " +
			"cause: a lease that never ends, or counters that drift.",
	},
	{
		Name: "P16-queues", check: checkQueueRegistry,
		Text: "queues, their attributes and tags are the same through every node: no answer is outdated",
		Explanation: "Whichever node is asked, an answer shows all that was acknowledged before the question (linearizability); " +
			"so does a refusal. For each queue name, porcupine searches for an order of the calls that make, change, " +
			"read and delete it; a call without an answer may take effect late or never. Queues that nobody deletes " +
			"must stay. Typical cause: a deposed leader that answers from memory.",
	},
	{
		Name: "P16b-queue-lists", check: checkQueueLists,
		Text: "ListQueues shows the queues that exist, and no others",
		Explanation: "A queue that exists while all pages are read is on one of them, and one that does not exist in that time " +
			"is on none. Each list joins the search of P16 as a read of each name. Typical cause: a node that lags, or " +
			"pages that shift when a queue is deleted.",
	},
	{
		Name: "P17-sequence", check: checkSequence,
		Text: "sequence numbers are unique and rise in the order of sends",
		Explanation: "A message of a FIFO queue has one SequenceNumber in all answers, no other message has it, and a message " +
			"that was stored later has a higher one. Typical cause: a counter that goes back in a change of leader.",
	},
	{
		Name: "P20-time", check: checkTime,
		Text: "the timestamps of a message never change",
		Explanation: "SentTimestamp and ApproximateFirstReceiveTimestamp are the same each time a queue hands a message out, " +
			"through any node. Typical cause: each node stamps messages by its own clock.",
	},
	{
		Name: "P21-batch", check: checkBatch,
		Text: "each entry of a batch succeeds or fails by itself",
		Explanation: "The answer to a batch names every entry once. An entry with a forbidden character fails and its " +
			"neighbours do not, and the entries of a FIFO group are stored in their order. Beyond that every entry is " +
			"judged like a single call. Typical cause: results that shift by one behind a failure.",
	},
	{
		Name: "P22-limits", check: checkLimits,
		Text: "receives keep to their size, their wait and the limit of messages in flight",
		Explanation: "A receive gets no more messages than it asked for. Where the limit of messages in flight is known it is " +
			"never passed, and OverLimit is said only when it may have been reached, and never to a long poll. Without " +
			"faults, long polls end on time: ten late ones in a row are a violation. Typical cause: a count of leases " +
			"that drifts.",
	},
}
