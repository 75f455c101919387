package checker

// The counters of topics.
const (
	CopiesInQueues      = "publishes copied to queues"
	FilteredOut         = "copies filtered out"
	FilterChanges       = "changes of filters"
	PostsRetried        = "retries at endpoints"
	RetriesAcrossFaults = "retry schedules across a fault"
	RetriesUsedUp       = "retry schedules used up"
	TopicInOrder        = "FIFO publishes in order"
	TopicDuplicates     = "duplicate publishes"
	TopicCalls          = "calls on topics that come and go"
	TopicLists          = "lists of topics"
)

// topicProperties returns the promises of topics.
func topicProperties() []Property {
	return []Property{{
		Name: "P14-fanout", check: checkFanOut,
		Text: "a published message reaches every subscriber that asked for it: a queue once, an endpoint at least once or else its dead-letter queue",
		Explanation: "Once Publish has succeeded, the publisher may forget the message. Each queue whose subscription and filter certainly matched " +
			"during the call must hold exactly one copy. Each such endpoint must accept an attempt, or the message must be in its dead-letter queue, once; " +
			"after a change of leader both can happen. A publish without an answer goes to all or to none: one copy proves that the others are owed. " +
			"Nothing may arrive that was not published. A missing copy counts as lost only after the final drain.",
	}, {
		Name: "P14-filter", check: checkFilters,
		Text: "a subscriber gets only what its filter matched at the moment of the publish",
		Explanation: "Each message carries a number, its level, and each filter policy passes a range of levels. Filters change, and subscriptions come and go, " +
			"while messages are published. A copy breaks the promise if none of the filters that can have held during the publish passes it. " +
			"A change without an answer is taken as possible from its call on. A message that a later filter holds back shows under P14-fanout.",
	}, {
		Name: "P14-retry", check: checkRetries,
		Text: "an endpoint is tried as often and as far apart as its policy says, and a new leader goes on with the schedule",
		Explanation: "The harness is the endpoint, and records each attempt. It fails, hangs up, stalls and refuses by a script. Attempts must keep the policy's " +
			"delay and number, and end with a 2xx, a 3xx or a 4xx other than 429. A leader can fall before it has recorded an attempt, so one more is allowed " +
			"for each election that the nodes' terms show during the life of the message. A message that was not refused for good " +
			"must not be a dead letter before its retries can have been used up.",
	}, {
		Name: "P15-order", check: checkTopicOrder,
		Text: "each subscriber of a FIFO topic gets the messages of a group in the order of their publishes",
		Explanation: "One client empties each subscribed queue. Within a group it must see the topic's sequence numbers rise, each as it was acknowledged, " +
			"and never a message after one whose publish began when its own had ended. One subscriber lags behind, which must not disturb the other.",
	}, {
		Name: "P15-dedup", check: checkTopicDedup,
		Text: "within the window of a FIFO topic a deduplication id stands for one message, and after it for a new one",
		Explanation: "A publisher that got no answer can safely publish again. The harness repeats deduplication ids with new bodies. Two message ids that were " +
			"certainly given within one window break the promise, as do an old id after the window and two bodies delivered under one id.",
	}, {
		Name: "P16-topics", check: checkTopicRegistry,
		Text: "topics and subscriptions are made, changed and deleted as if there were one server",
		Explanation: "Several clients create, change, read, subscribe to and delete the same topic through different nodes. Porcupine searches for one order " +
			"of these calls, each placed between its request and its answer, in which every answer is right (linearizability). A call without an answer " +
			"may take effect at any later time, or never. The first answer that no order explains is reported. A search that runs out of time makes the run unknown.",
	}, {
		Name: "P16b-topics", check: checkTopicLists,
		Text: "ListTopics names a topic that exists, and none that does not",
		Explanation: "A listing, over all its pages, counts as a read of whether the topic exists. It must fit into an order of the other calls on that topic, " +
			"as under P16-topics. So a node that lists from an outdated state is found.",
	}}
}
