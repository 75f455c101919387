package checker

// Names of the coverage counters for topics.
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

// topicProperties returns the guarantees of topics.
func topicProperties() []Property {
	return []Property{{
		Name: "P14-fanout", check: checkFanOut,
		Text: "a published message reaches every matching subscriber: a queue once, and an endpoint at least once or else its dead-letter queue",
		Explanation: "Once Publish has succeeded, the publisher may discard the message. Each queue whose subscription and filter " +
			"certainly matched during the request must hold exactly one copy. Each matching endpoint must accept an attempt, or the " +
			"message must be in its dead-letter queue once; after a leader change, both can happen. A publish with an unknown " +
			"outcome reaches all subscribers or none, so one copy proves that the others are due. Nothing may arrive that was not " +
			"published. A missing copy counts as lost only after the final drain.",
	}, {
		Name: "P14-filter", check: checkFilters,
		Text: "a subscriber receives only messages that matched its filter at the time of the publish",
		Explanation: "Each message carries a numeric level, and each filter policy matches a range of levels. Filters change, and " +
			"subscriptions are added and removed, while messages are published. A copy is a violation if it matches none of the " +
			"filters that can have been in effect during the publish. A change with an unknown outcome may be in effect from the " +
			"time of its request. A message that is wrongly dropped by a later filter is reported under P14-fanout.",
	}, {
		Name: "P14-retry", check: checkRetries,
		Text: "deliveries are retried as the delivery policy specifies, and a new leader continues the schedule",
		Explanation: "The harness acts as the endpoint and records each attempt. Following a script, it fails, closes the " +
			"connection, stalls or rejects the delivery. Attempts must respect the policy's delays and retry count, and must stop " +
			"after a 2xx, a 3xx, or a 4xx other than 429. A leader can fail before it records an attempt, so one extra attempt is " +
			"allowed for each election during the life of the message. Unless a message was rejected permanently, it must not move " +
			"to the dead-letter queue before its retries can have been exhausted.",
	}, {
		Name: "P15-order", check: checkTopicOrder,
		Text: "each subscriber of a FIFO topic receives the messages of a group in publish order",
		Explanation: "One client drains each subscribed queue. Within a group, the topic's sequence numbers must increase and " +
			"match those that were acknowledged, and a message must never arrive after one whose publish started after its own had " +
			"completed. One subscriber lags, which must not affect the other.",
	}, {
		Name: "P15-dedup", check: checkTopicDedup,
		Text: "in a FIFO topic, a deduplication ID identifies one message within the window, and a new message after it",
		Explanation: "A publisher that gets no response can safely retry. The harness repeats deduplication IDs with new bodies. " +
			"It reports two message IDs that were certainly issued within one window, an old message ID returned after the window, " +
			"and two bodies delivered under one ID.",
	}, {
		Name: "P16-topics", check: checkTopicRegistry,
		Text: "operations on topics and subscriptions are linearizable",
		Explanation: "Several clients create, update, read, subscribe to and delete the same topic through different nodes. " +
			"Porcupine searches for an order of these operations, each placed between its request and its response, in which every " +
			"response is correct. An operation with an unknown outcome may take effect at any later time, or never. The first " +
			"response that no order explains is reported. If the search times out, the verdict is unknown.",
	}, {
		Name: "P16b-topics", check: checkTopicLists,
		Text: "ListTopics returns exactly the topics that exist",
		Explanation: "A listing, across all its pages, counts as a read of whether the topic exists. It must fit into an order of " +
			"the other operations on that topic, as in P16-topics. This detects a node that lists topics from stale state.",
	}}
}
