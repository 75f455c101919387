package jepsen_test

import (
	"slices"
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
)

// Requests that change nothing must not add log entries: reads, malformed requests, and requests for queues and topics
// that do not exist.
func TestReadsStayOffTheLog(t *testing.T)        { testReadsStayOffTheLog(t, 1) }
func TestClusterReadsStayOffTheLog(t *testing.T) { testReadsStayOffTheLog(t, 3) }

func testReadsStayOffTheLog(t *testing.T, size int) {
	requireAll(t)
	times := 100
	if testenv.Long() {
		times = 10_000
	}
	nodes := newNodes(t, size)
	startAs(t, binary, nodes...)
	callers := callersOf(nodes...)
	prepare := func(r request) []byte {
		body, err := callers[0].call(r)
		testenv.Must(t, err)
		return body
	}
	prepare(createRequest("q", object{}))
	prepare(snsRequest("CreateTopic", "Name", "t"))
	subscription := between(prepare(subscribeRequest("t", "q")), "<SubscriptionArn>", "<")
	prepare(snsRequest("Publish", "TopicArn", topicARN+"t", "Message", "m"))
	handle := between(prepare(queueRequest("ReceiveMessage", "q", "VisibilityTimeout", 3600, "WaitTimeSeconds", 20)), `"ReceiptHandle":"`, `"`)
	term, before := status(t, nodes[0]).Term, lastApplied(t, nodes...)

	for _, r := range slices.Concat(accountReads(), queueReads("q"), topicReads("t"), []request{subscriptionRead(subscription)}) {
		inParallel(t, times, func(i int) error {
			_, err := callers[i%size].call(r)
			return err
		})
	}
	for _, r := range malformedRequests() {
		inParallel(t, times, func(i int) error { return callers[i%size].refused(r, "") })
	}
	for _, r := range append(requestsToNothing(handle), subscriptionRead(strings.Replace(subscription, ":t:", ":missing:", 1))) {
		inParallel(t, times, func(i int) error { return callers[i%size].refused(r, "exist") })
	}

	prepare(createRequest("last", object{})) // a marker entry, to prove that the dump reaches the end of the log
	awaitEqualStates(t, nodes...)
	allowed := []string{"Pulse", "OpenSession"}
	if status(t, nodes[0]).Term != term { // a busy machine caused an election
		allowed = append(allowed, "Noop", "Barrier")
	}
	killAll(t, nodes...)
	for i, n := range nodes {
		kinds := loggedKinds(t, binary, n, before)
		t.Logf("new in the log of n%d: %v", i+1, kinds)
		for _, kind := range allowed {
			if kinds[kind] < times { // tolerated if there is less than one entry per request
				delete(kinds, kind)
			}
		}
		if len(kinds) != 1 || kinds["CreateQueue"] != 1 {
			t.Errorf("n%d has logged %v, want only the last CreateQueue", i+1, kinds)
		}
	}
}

// malformedRequests returns requests that are invalid in any state. They assume that queue q and topic t exist.
func malformedRequests() []request {
	subscribeWith := func(name, value string) request {
		return snsRequest("Subscribe", "TopicArn", topicARN+"t", "Protocol", "sqs", "Endpoint", queueARN+"q",
			"Attributes.entry.1.key", name, "Attributes.entry.1.value", value)
	}
	return []request{
		{Target: "AmazonSQS.SendMessage", Body: `{"QueueUrl":`},
		sqsRequest("NoSuchAction", object{}),
		createRequest("no name", object{}),
		createRequest("other", object{"VisibilityTimeout": "-1"}),
		queueRequest("SendMessage", "q"),
		sendRequest("q", "\x00"),
		sendRequest("q", "m", "DelaySeconds", 901),
		queueRequest("SendMessageBatch", "q", "Entries", []object{}),
		queueRequest("ReceiveMessage", "q", "MaxNumberOfMessages", 11),
		queueRequest("DeleteMessage", "q", "ReceiptHandle", "no handle"),
		queueRequest("SetQueueAttributes", "q", "Attributes", object{"NoSuchAttribute": "1"}),
		queueRequest("GetQueueAttributes", "q", "AttributeNames", []string{"NoSuchAttribute"}),
		snsRequest("CreateTopic", "Name", "no name"),
		snsRequest("Publish", "TopicArn", topicARN+"t"),
		snsRequest("Publish", "TopicArn", "no ARN", "Message", "m"),
		snsRequest("Subscribe", "TopicArn", topicARN+"t", "Protocol", "pigeon", "Endpoint", "roof"),
		subscribeWith("FilterPolicy", "{"),
		subscribeWith("DeliveryPolicy", "{"),
		subscribeWith("RedrivePolicy", "{"),
		subscribeWith("ReplayPolicy", "{"),
		subscribeWith("RawMessageDelivery", "perhaps"),
		snsRequest("SetTopicAttributes", "TopicArn", topicARN+"t", "AttributeName", "DeliveryPolicy", "AttributeValue", "{"),
		snsRequest("CreateTopic", "Name", "t.fifo", "Attributes.entry.1.key", "FifoTopic", "Attributes.entry.1.value", "true",
			"Attributes.entry.2.key", "ArchivePolicy", "Attributes.entry.2.value", "{"),
		snsRequest("SetTopicAttributes", "TopicArn", topicARN+"t", "AttributeName", "NoSuchAttribute", "AttributeValue", "1"),
	}
}

// requestsToNothing returns requests for queues and topics that do not exist.
func requestsToNothing(handle string) []request {
	const name, topic = "missing", topicARN + "missing"
	return slices.Concat(queueReads(name), topicReads(name), []request{
		sendRequest(name, "m"),
		queueRequest("SendMessageBatch", name, "Entries", []object{{"Id": "1", "MessageBody": "m"}}),
		queueRequest("ReceiveMessage", name),
		queueRequest("ReceiveMessage", name, "WaitTimeSeconds", 20),
		queueRequest("ReceiveMessage", name+".fifo", "ReceiveRequestAttemptId", "a"),
		queueRequest("DeleteMessage", name, "ReceiptHandle", handle),
		queueRequest("ChangeMessageVisibility", name, "ReceiptHandle", handle, "VisibilityTimeout", 1),
		queueRequest("SetQueueAttributes", name, "Attributes", object{"DelaySeconds": "1"}),
		queueRequest("TagQueue", name, "Tags", object{"k": "v"}),
		queueRequest("UntagQueue", name, "TagKeys", []string{"k"}),
		queueRequest("RemovePermission", name, "Label", "l"),
		queueRequest("PurgeQueue", name),
		queueRequest("DeleteQueue", name),
		sqsRequest("StartMessageMoveTask", object{"SourceArn": queueARN + name}),
		snsRequest("Publish", "TopicArn", topic, "Message", "m"),
		subscribeRequest(name, "q"),
		snsRequest("SetTopicAttributes", "TopicArn", topic, "AttributeName", "DisplayName", "AttributeValue", "d"),
		snsRequest("TagResource", "ResourceArn", topic, "Tags.member.1.Key", "k", "Tags.member.1.Value", "v"),
		snsRequest("UntagResource", "ResourceArn", topic, "TagKeys.member.1", "k"),
		snsRequest("RemovePermission", "TopicArn", topic, "Label", "l"),
	})
}
